/** Whole passes between a simulated cluster and the fake NetBox. */
import { beforeEach, describe, expect, test } from '@jest/globals'
import { listAddresses, renderAddresses } from '../../packages/cli/src/commands/addresses.ts'
import { renderPass } from '../../packages/cli/src/commands/netbox/netbox.ts'
import { describeAddressUse } from '../../packages/cli/src/commands/ui/view/address-map.ts'
import { netBoxFindings } from '../../packages/diagnosis/src/checks/settings/netbox.ts'
import type { ClusterConnection } from '../../packages/diagnosis/src/cluster/connection.ts'
import { SETTINGS } from '../../packages/diagnosis/src/cluster/testing/test-cluster.ts'
import { explainService } from '../../packages/diagnosis/src/explain/explain-service.ts'
import type { SendHttp } from '../../packages/netbox/src/client.ts'
import { FakeNetBox, type FakePlan, stampsOf, TOKEN } from './fake.ts'
import { type Gate, openSite, type Site, sendTo, writesOf } from './site.ts'

const MINUTE = 60_000
const DAY = 24 * 60 * MINUTE
const RANGE = { start_address: '192.0.2.128/24', end_address: '192.0.2.143/24', tags: [1] }
const PRINTER = { address: '192.0.2.128/24', description: 'printer', tenant: 2 }
const TAGGED = { 'clarion.dev/netbox-tag': 'clarion-prod' }
const SPARES = { ...TAGGED, 'clarion.dev/netbox-spare': '2' }
const fixed = (ip: string) => ({ annotations: { 'metallb.io/loadBalancerIPs': ip } })

let now: number
let netbox: FakeNetBox
let site: Site

function open(plan: Partial<FakePlan>, addresses = ['192.0.2.128/28'], annotations: Record<string, string> = TAGGED): void {
  const names = {
    tags: ['clarion-prod', 'other'],
    tenants: ['platform', 'office'],
    vrfs: [{ name: 'dmz' }, { name: 'lab', enforce_unique: false }],
  }
  netbox = new FakeNetBox(
    { ...names, ...plan },
    stampsOf(() => now),
  )
  site = openSite(netbox, { now: () => now })
  site.pool('lan', addresses, annotations)
}

beforeEach(() => {
  now = Date.parse('2026-05-01T10:00:00Z')
  open({ 'ip-ranges': [RANGE], 'ip-addresses': [PRINTER] })
})

const exclusion = (pool = 'lan') => site.sim.facts.reservations.get(`netbox-${pool}`)
const closed = (pool = 'lan') => exclusion(pool)?.netbox?.closed
const records = () =>
  netbox.lists['ip-addresses'].map(({ address, status = 'active', description }) => `${address} ${status} ${description}`)
const recordOf = (ip: string) => netbox.recordsOf(ip)[0] ?? { id: 0 }
const connection = () =>
  ({
    facts: site.sim.facts,
    namespace: 'metallb-system',
    unknownNames: [],
    unread: new Map(),
    ask: async () => [],
    speakers: () => [],
    settings: SETTINGS,
  }) as unknown as ClusterConnection
const findings = () => netBoxFindings(connection(), now).map(({ level, message }) => `${level} ${message}`)

describe('what is open', () => {
  test('a prefix, without its ends, its children, other ranges and the records of its VRF', async () => {
    open(
      {
        prefixes: [
          { prefix: '198.51.0.0/16', vrf: 1 },
          { prefix: '198.51.100.0/27', vrf: 1, tags: [1] },
          { prefix: '198.51.100.4/30', vrf: 1, description: 'routers' },
          { prefix: '198.51.100.16/30', vrf: 1, tags: [1], status: 'reserved' },
          { prefix: '198.51.100.8/30' },
        ],
        'ip-ranges': [{ start_address: '198.51.100.28/24', end_address: '198.51.100.40/24', vrf: 1, description: 'DHCP' }],
        'ip-addresses': [
          { address: '198.51.100.9/27', vrf: 1, dns_name: 'nas.example' },
          { address: '198.51.100.10/27' },
          { address: '198.51.100.11/27', vrf: 1, tags: [1], description: 'ingress, by hand' },
          { address: '198.51.100.12/27', vrf: 1, tags: [1], description: 'clarion/99999999: a/b' },
          { address: '198.51.100.13/27', vrf: 1, tags: [1], description: 'clarion/1a2b3c4d: a/b', assigned_object_id: 7 },
        ],
      },
      ['198.51.100.0/26'],
    )
    await site.pass()
    expect(closed()).toEqual({
      '198.51.100.0': 'not usable in its prefix',
      '198.51.100.4/30': 'in the prefix routers',
      '198.51.100.9': 'recorded for nas.example',
      '198.51.100.12': 'recorded for clarion/99999999: a/b',
      '198.51.100.13': 'recorded for clarion/1a2b3c4d: a/b',
      '198.51.100.16/30': 'in the prefix 198.51.100.16/30',
      '198.51.100.28-198.51.100.40': 'in the IP range DHCP',
      '198.51.100.41-198.51.100.63': 'in no active prefix or IP range with the tag clarion-prod',
    })
    expect(writesOf(site).filter((one) => !one.startsWith('APPLY'))).toEqual([])
  })

  test('no range that gets the tag during the pass, because its records were not read', async () => {
    const late = netbox.add('ip-ranges', { start_address: '192.0.2.144/24', end_address: '192.0.2.159/24' })
    site.pool('lan', ['192.0.2.128/27'])
    const gate: Gate = (_, request) => {
      if (site.requests.length === 3) netbox.edit(late, { tags: [1] })
      return request()
    }
    await site.pass({ gate })
    expect(exclusion()?.spec.addresses).toEqual(['192.0.2.128', '192.0.2.144/28'])
  })

  test('no address that is tagged in two VRFs', async () => {
    open({ 'ip-ranges': [RANGE, { ...RANGE, start_address: '192.0.2.140/24', vrf: 1 }] })
    await site.pass()
    expect(closed()).toEqual({ '192.0.2.140/30': 'tagged in two VRFs' })
  })

  test('everything, and the exclusion still records the pass', async () => {
    open({ prefixes: [{ prefix: '192.0.2.128/28', is_pool: true, tags: [1] }] })
    await site.pass()
    expect(exclusion()?.spec.addresses).toEqual([expect.stringMatching(/^100::/)])
    expect(await site.create('web')).toEqual(['192.0.2.128'])
    expect(findings()).toEqual(['ok pool lan follows NetBox: a successful sync was recorded 0s ago'])
  })

  test('a full exclusion closes the smallest gaps, but none that another pool has', async () => {
    const everyThird = Array.from({ length: 300 }, (_, n) => ({ address: `198.18.${(3 * n) >> 8}.${(3 * n) & 255}/22` }))
    const prefixes = [{ prefix: '198.18.0.0/22', is_pool: true, tags: [1] }]
    open({ prefixes, 'ip-addresses': everyThird }, ['198.18.0.0/32', '198.18.0.3-198.18.3.255'])
    site.pool('other', ['198.18.0.1-198.18.0.2'], {})
    expect((await site.pass()).notes).toEqual([
      'The exclusion of the pool lan is full, so it also excludes 88 available addresses.',
    ])
    expect(exclusion()?.spec.addresses).toHaveLength(256)
    expect(await site.create('a', fixed('198.18.0.1'))).toEqual(['198.18.0.1'])
    expect(await site.create('b', fixed('198.18.0.6'))).toEqual([])
  })
})

describe('records', () => {
  test('have the VRF, tenant and mask of their grant in both families, and no role', async () => {
    const prefixes = [{ prefix: '2001:db8::/64', vrf: 1, tenant: 2, tags: [1] }]
    open({ prefixes, 'ip-ranges': [{ ...RANGE, tenant: 1 }] }, ['192.0.2.128/28', '2001:db8::/64'])
    await site.pass()
    await site.create('web', { spec: { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' } })
    await site.pass()
    const common = { status: 'active', description: 'clarion/1a2b3c4d: shop/web', tags: [1] }
    expect(netbox.lists['ip-addresses'].map(({ id, created, last_updated, ...written }) => written)).toEqual([
      { ...common, address: '192.0.2.128/24', vrf: null, tenant: 1 },
      { ...common, address: '2001:db8::1/64', vrf: 1, tenant: 2 },
    ])
  })

  test('are deprecated after the cool-down and deleted a day later, unless someone has added to them', async () => {
    site.pool('lan', ['192.0.2.128/28'], { ...TAGGED, 'clarion.dev/rest-released': '1s' })
    await site.pass()
    for (const name of ['a', 'b', 'c']) await site.create(name)
    await site.pass()
    netbox.edit(recordOf('192.0.2.130'), { dns_name: 'b.example' })
    netbox.edit(recordOf('192.0.2.131'), { tags: [1, 2] })
    for (const name of ['a', 'b', 'c']) await site.remove(name)
    const released = [129, 130, 131].map((n) => `192.0.2.${n}/24 deprecated clarion/1a2b3c4d: released`)
    for (const [wait, left] of [
      [0, released],
      [DAY - MINUTE, released],
      [2 * MINUTE, released.slice(1)],
    ] as const) {
      now += wait
      await site.pass()
      expect(records().slice(1)).toEqual(left)
    }
  })

  test('are reserved in a cool-down and for a small reservation', async () => {
    site.pool('lan', ['192.0.2.128/28'], { ...TAGGED, 'clarion.dev/rest-released': '24h' })
    site.reserve('team', { mode: 'Static', addresses: ['192.0.2.140'] })
    site.reserve('wide', { mode: 'Static', addresses: ['192.0.2.141', '10.0.0.0/24'] })
    await site.pass()
    await site.create('web')
    await site.remove('web')
    await site.pass()
    expect(records().slice(1)).toEqual([
      '192.0.2.140/24 reserved clarion/1a2b3c4d: reservation team',
      '192.0.2.129/24 reserved clarion/1a2b3c4d: cool-down for shop/web',
    ])
  })

  test('of a shared address stay until its last Service is gone, also if NetBox tells local times', async () => {
    const send: SendHttp = async (request) => {
      const { status, text } = await sendTo(netbox)(request)
      return { status, text: text.replaceAll(/T10:(.{12})Z/g, 'T12:$1+02:00') }
    }
    const annotations = { ...fixed('192.0.2.130').annotations, 'metallb.io/allow-shared-ip': 'dns' }
    await site.create('a', { annotations })
    await site.create('b', { annotations, spec: { ports: [{ port: 53 }] } })
    await site.pass({ send })
    expect(records()[1]).toBe('192.0.2.130/24 active clarion/1a2b3c4d: shop/a, shop/b')
    await site.remove('a')
    await site.pass({ send })
    expect(records()[1]).toBe('192.0.2.130/24 active clarion/1a2b3c4d: shop/b')
  })

  test('are not written into a populated range', async () => {
    open({ 'ip-ranges': [{ ...RANGE, mark_populated: true }] })
    await site.create('web')
    expect([(await site.pass()).conflicts, records()]).toEqual([[], []])
  })

  test('are released although their range has lost the tag', async () => {
    const second = netbox.add('ip-ranges', { start_address: '203.0.113.1/24', end_address: '203.0.113.9/24', tags: [1] })
    site.pool('second', ['203.0.113.1-203.0.113.9'])
    await site.create('web', fixed('203.0.113.1'))
    await site.pass()
    netbox.edit(second, { tags: [] })
    expect((await site.pass()).conflicts).toMatchObject([{ address: '203.0.113.1', reason: 'AddressClosed' }])
    await site.remove('web')
    await site.pass()
    expect(recordOf('203.0.113.1').status).toBe('deprecated')
  })

  test('of another pool stay as they are in a pass for one pool', async () => {
    site.pool('lan', ['192.0.2.128/29'])
    site.pool('second', ['192.0.2.136/29'], SPARES)
    await site.pass()
    await site.create('web', fixed('192.0.2.136'))
    await site.pass()
    await site.pass({ pools: ['lan'] })
    expect([writesOf(site), recordOf('192.0.2.136').status]).toEqual([[], 'active'])
  })

  test('that a person takes over during the pass are not overwritten', async () => {
    await site.create('web', fixed('192.0.2.129'))
    await site.pass()
    await site.remove('web')
    const gate: Gate = (what, request) => {
      if (what.startsWith('PATCH')) netbox.edit(recordOf('192.0.2.129'), { description: 'mine now' })
      return request()
    }
    const { conflicts } = await site.pass({ gate })
    expect(conflicts.map(({ message }) => message)).toEqual([
      'NetBox refused to update 192.0.2.129 with 412: Precondition failed.',
    ])
    expect(records()[1]).toBe('192.0.2.129/24 active mine now')
  })

  test('are written for 40 s, and the next pass goes on', async () => {
    site.reserve('team', { mode: 'Static', addresses: ['192.0.2.136/29'] })
    const gate: Gate = (what, request) => {
      if (what.startsWith('POST')) now += 9_000
      return request()
    }
    expect((await site.pass({ gate })).notes).toEqual(['3 more records with the tag clarion-prod wait for the next sync.'])
    expect([(await site.pass({ gate })).notes, records().length]).toEqual([[], 9])
  })
})

test('a dry run prints the changes, and writes nothing', async () => {
  await site.create('web', fixed('192.0.2.130'))
  site.pool('lan', ['192.0.2.128/29'])
  expect(renderPass(await site.pass({ dryRun: true, grow: true }))).toBe(
    `ACTION   ADDRESS          STATUS   DETAIL
close    192.0.2.128      -        recorded for printer (office)
create   192.0.2.130      active   clarion/1a2b3c4d: shop/web
grow     192.0.2.136/29   -        pool lan

The sync of the cluster 1a2b3c4d would make 3 changes, and made none.`,
  )
  expect(writesOf(site)).toEqual([])
})

test('10,000 records take at most 20 requests, whoever wrote them', async () => {
  const addresses = Array.from({ length: 10_000 }, (_, n) => ({
    address: `198.18.${n >> 8}.${n & 255}/16`,
    tags: n % 2 ? [1] : [],
  }))
  open({ prefixes: [{ prefix: '198.18.0.0/16', tags: [1] }], 'ip-addresses': addresses }, ['198.18.39.0/24'])
  await site.pass()
  expect(site.requests.filter((one) => one.startsWith('GET'))).toHaveLength(15)
  expect(Object.keys(closed() ?? {}).at(-1)).toBe('198.18.39.14')
})

describe('a failed pass changes nothing, and records its cause', () => {
  const answering =
    (status: number, text: string): SendHttp =>
    (request) =>
      request.url.pathname.endsWith('ip-addresses/') ? Promise.resolve({ status, text }) : sendTo(netbox)(request)
  const one = (results: unknown[], next: string | null = null) => JSON.stringify({ count: 1, next, results })

  test.each<[string, string | SendHttp, string]>([
    ['an expired token', 'expired', 'with 403: Token expired'],
    ['a hidden range', 'narrow-view', 'No prefix and no IP range in NetBox has the tag clarion-prod'],
    ['a database that is down', 'database-down', 'with 500: connection failed'],
    ['a page of HTML', 'redis-down', 'with 500: the answer is empty or not JSON'],
    ['an empty answer', answering(200, ''), 'with 200: the answer is empty or not JSON'],
    ['an empty object', answering(200, '{}'), 'list of ip-addresses cannot be read: count'],
    ['a redirect', answering(302, ''), 'with 302: a redirect'],
    ['too many requests', answering(429, '{"detail": "Slow down."}'), 'with 429: Slow down.'],
    ['a record without fields', answering(200, one([{ id: 1 }])), 'list of ip-addresses cannot be read: vrf'],
    ['pages without an end', answering(200, one([], 'more')), 'does not advance to the next page'],
    [
      'a proxy that quotes the token',
      answering(403, `{"detail": "no Bearer ${TOKEN}\\u001b[2J"}`),
      'no Bearer nbt_KEY.[redacted]\\u001b[2J',
    ],
  ])('%s', async (_, fault, cause) => {
    await site.pass()
    await site.create('web')
    netbox.remove('ip-addresses', 1)
    netbox.trouble = typeof fault === 'string' ? fault : undefined
    const { failures } = await site.pass(typeof fault === 'string' ? {} : { send: fault })
    expect(failures).toEqual([expect.stringContaining(cause)])
    expect([exclusion()?.spec.addresses, records()]).toEqual([['192.0.2.128'], []])
    expect(findings()).toEqual([
      `problem PassFailed: pool lan: a successful sync was recorded 0s ago, and the last one failed: ${failures[0]}`,
    ])
    expect(await site.create('next')).toEqual(['192.0.2.130'])
  })

  test('a token that may not write never makes the pass look good in between', async () => {
    netbox.trouble = 'read-only'
    await site.create('web', fixed('192.0.2.130'))
    await site.pass()
    expect([exclusion()?.spec.addresses, findings()]).toEqual([['192.0.2.128'], [expect.stringContaining('403')]])
    await site.pass()
    expect(writesOf(site)).toEqual(['POST /api/ipam/ip-addresses/'])
    netbox.trouble = undefined
    await site.pass()
    expect(findings()).toEqual([expect.stringMatching(/^ok/)])
  })

  test('a person’s reservation of the same name, an unknown pool and an unreadable annotation stop only their pools', async () => {
    site.reserve('netbox-mine', { mode: 'Exclude', addresses: ['203.0.113.1'] })
    site.pool('mine', ['203.0.113.0/28'])
    site.pool('shared', ['203.0.113.16/28'], { ...TAGGED, 'clarion.dev/netbox-spare': 'five' })
    expect((await site.pass({ pools: ['mine', 'lab', 'shared', 'lan'] })).failures).toEqual([
      expect.stringContaining('The sync of the pool mine needs the name of the AddressReservation netbox-mine'),
      expect.stringContaining('There is no IPAddressPool "lab"'),
      expect.stringContaining('The pool shared lacks the annotation'),
    ])
    expect(new Set(writesOf(site))).toEqual(new Set(['APPLY netbox-lan']))
  })
})

describe('what operators see', () => {
  test('doctor: no pass, a pass each minute, an overdue pass, and a pool that has lost its annotation', async () => {
    expect(findings()).toEqual([expect.stringMatching(/^problem NoPassYet/)])
    await site.pass()
    let writes = 0
    for (let minute = 0; minute < 20; minute++) {
      now += MINUTE
      expect(findings()).toEqual([expect.stringMatching(/^ok/)])
      await site.pass()
      writes += writesOf(site).length
    }
    expect(writes).toBe(4)
    now += 11 * MINUTE
    expect(findings()).toEqual([expect.stringMatching(/^problem PassOverdue: pool lan: a successful sync was recorded 11m ago/)])
    site.pool('lan', ['192.0.2.128/28'], {})
    expect(findings()).toEqual([expect.stringContaining('AddressReservation/netbox-lan still excludes addresses')])
  })

  test('a conflict, in which the Service and the record both stay', async () => {
    await site.untagged('lan', () => site.create('web'))
    await site.pass()
    expect([site.addressesOf('web'), records()]).toEqual([['192.0.2.128'], ['192.0.2.128/24 active printer']])
    expect(findings()[1]).toBe(
      'warning pool lan: shop/web has 192.0.2.128, which is unavailable in NetBox: recorded for printer (office)',
    )
  })

  test('addresses, the page and explain name the record on one line, and events do not tell tenants about it', async () => {
    await site.untagged('lan', () => site.create('old'))
    netbox.add('ip-addresses', { address: '192.0.2.129/24', description: 'camera\n\u001b[31m<b>\u202e' })
    await site.pass()
    await site.create('new', fixed('192.0.2.129'))
    expect(renderAddresses(listAddresses(connection(), { pools: [] }), 'table')).toMatch(
      /192\.0\.2\.129 +1 +lan +excluded +- +unavailable in NetBox: recorded for camera \[31m<b>\n/,
    )
    const { entries } = listAddresses(connection(), { pools: [], state: 'excluded' })
    expect(entries.map(describeAddressUse)).toEqual(['excluded, unavailable in NetBox: recorded for camera [31m<b>'])
    const explain = (key: string) => explainService(key, connection(), '')
    expect((await explain('shop/new')).decision.no?.remedy).toContain('unavailable in NetBox: recorded for camera')
    expect((await explain('shop/old')).notes).toContainEqual(
      expect.stringContaining('unavailable in NetBox: recorded for printer'),
    )
    expect(JSON.stringify(site.sim.events)).toMatch(/^(?!.*camera).*192\.0\.2\.129 is excluded/)
  })
})

describe('--grow', () => {
  beforeEach(() => site.pool('lan', ['192.0.2.136/29']))

  test('appends the tagged addresses after their exclusion', async () => {
    expect((await site.pass()).notes).toEqual([expect.stringMatching(/^No pool has 192\.0\.2\.128\/29.*use --grow/)])
    await site.create('waiting', fixed('192.0.2.128'))
    await site.pass({ grow: true })
    expect(site.sim.facts.config.pools[0]?.spec.addresses).toEqual(['192.0.2.136/29', '192.0.2.128/29'])
    expect(site.addressesOf('waiting')).toEqual([])
  })

  test('does not choose between two pools of one tag', async () => {
    site.pool('second', ['192.0.2.128/30'])
    expect((await site.pass({ grow: true })).notes).toEqual([expect.stringMatching(/192\.0\.2\.132\/30.*cannot choose/)])
    expect(writesOf(site)).not.toContainEqual(expect.stringContaining('GROW'))
  })
})

test('a cluster with the same manifests leaves the records alone, until it adopts them', async () => {
  await site.create('web', fixed('192.0.2.130'))
  await site.pass()
  site = openSite(netbox, { id: '5e6f7a8b', now: () => now })
  site.pool('lan', ['192.0.2.128/28'])
  await site.pass()
  expect([await site.create('web', fixed('192.0.2.130')), records()[1]]).toEqual([
    [],
    '192.0.2.130/24 active clarion/1a2b3c4d: shop/web',
  ])
  await site.pass({ adopt: '1a2b3c4d' })
  await site.pass()
  expect([site.addressesOf('web'), records()[1]]).toEqual([['192.0.2.130'], '192.0.2.130/24 active clarion/5e6f7a8b: shop/web'])
})

describe('spares', () => {
  test('serve Services while NetBox is down, and are replaced afterwards', async () => {
    site.pool('lan', ['192.0.2.128/28'], SPARES)
    await site.pass()
    expect(records().slice(1)).toEqual([129, 130].map((n) => `192.0.2.${n}/24 reserved clarion/1a2b3c4d: spare`))
    expect([await site.create('a'), await site.create('b'), await site.create('c')]).toEqual([
      ['192.0.2.129'],
      ['192.0.2.130'],
      [],
    ])
    await site.pass()
    expect(site.addressesOf('c')).toEqual(['192.0.2.131'])
  })

  test.each([null, 2])('do not open if another cluster records them in the same moment, in VRF %s', async (vrf) => {
    open({ 'ip-ranges': [{ ...RANGE, vrf }] }, ['192.0.2.128/28'], SPARES)
    const gate: Gate = (what, request) => {
      const rival = { address: '192.0.2.128/24', vrf, tags: [1], description: 'clarion/99999999: spare' }
      if (what.startsWith('POST') && netbox.lists['ip-addresses'].length === 0) netbox.add('ip-addresses', rival)
      return request()
    }
    await site.pass({ gate })
    expect([await site.create('a'), await site.create('b')]).toEqual([['192.0.2.129'], []])
  })
})
