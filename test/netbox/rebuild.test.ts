/** What `clarion restore`, the passes and `doctor` say in a rebuilt cluster, and what its controller then does. */
import { beforeEach, describe, expect, test } from '@jest/globals'
import type { ClusterConnection } from '../../packages/cli/src/cluster/connection.ts'
import { isRestored, renderRestore } from '../../packages/cli/src/commands/backup/restore.ts'
import { netBoxFindings } from '../../packages/cli/src/commands/doctor/netbox-findings.ts'
import { renderPass } from '../../packages/cli/src/commands/netbox/netbox.ts'
import { FakeNetBox } from './fake.ts'
import { openSite, type Site } from './site.ts'

const LATER = 6 * 60_000
const [FIRST, SECOND, RANGE] = ['192.0.2.128', '192.0.2.129', '192.0.2.128/28']
const SPARES = { 'clarion.dev/netbox-tag': 'clarion-prod', 'clarion.dev/netbox-spare': '1' }
const fixed = (ip: string) => ({ annotations: { 'metallb.io/loadBalancerIPs': ip } })

let netbox: FakeNetBox
let lost: Site
let site: Site

const restore = async () => site.restore(await lost.backUp())

beforeEach(async () => {
  netbox = new FakeNetBox({ tags: ['clarion-prod'], prefixes: [{ prefix: RANGE, is_pool: true, tags: [1] }] })
  lost = openSite(netbox)
  site = openSite(netbox, { id: '5e6f7a8b' })
  lost.pool('lan', [RANGE])
  await lost.create('web')
})

describe('a restore', () => {
  test.each<[string, () => unknown]>([
    ['RequestChanged', () => site.create('web', fixed(SECOND))],
    ['FamiliesChanged', () => site.create('web', { spec: { ipFamilies: ['IPv6'] } })],
    ['NotOurs', () => site.create('web', { spec: { loadBalancerClass: 'example.com/other' } })],
    ['AddressTaken', () => site.create('other', fixed(FIRST))],
    ['OutsideEveryPool', () => site.pool('lan', [`${SECOND}/32`])],
    ['NotForNamespace', () => site.pool('lan', [RANGE], {}, { serviceAllocation: { namespaces: ['lab'] } })],
    [
      'PoolChanged',
      () => {
        lost.pool('dmz', ['203.0.113.0/28'])
        return site.create('web', { annotations: { 'metallb.io/address-pool': 'dmz' } })
      },
    ],
    [
      'HasOther',
      () => {
        site.pool('dmz', ['203.0.113.0/28'])
        return site.create('web')
      },
    ],
  ])('says %s with a remedy, and the controller agrees', async (result, prepare) => {
    await prepare()
    const report = await restore()
    expect([isRestored(report), report.addresses]).toMatchObject([false, [{ result }]])
    expect(renderRestore(report)).toMatch(/^To give shop\/web 192.0.2.128, (?!nothing)/m)
    await site.sim.after(LATER)
    if (!site.sim.folder.facts.services.has('shop/web')) await site.create('web')
    expect(site.addressesOf('web')).not.toContain(FIRST)
  })

  test('promises an address that was excluded later, in a pool that selects Services by labels', async () => {
    const labelled = { labels: { tier: 'db' }, ...fixed('203.0.113.1') }
    lost.pool('db', ['203.0.113.0/28'], {}, { serviceAllocation: { serviceSelectors: [{ matchLabels: labelled.labels }] } })
    await lost.create('db', labelled)
    lost.reserve('old', { mode: 'Exclude', addresses: ['203.0.113.1'] })
    expect(renderRestore(await restore())).toMatch(
      /shop\/db .* Awaited .* within a day, although the reservation old excludes it/,
    )
    await site.sim.after(LATER)
    expect(renderRestore(await restore())).toMatch(/shop\/db .* Awaited .* before 1970-01-02/)
    expect(await site.create('db', labelled)).toEqual(['203.0.113.1'])
  })

  test('lets a renamed Service have the port of a missing one after five minutes', async () => {
    const on = (port: number, request = {}) => ({
      annotations: { 'metallb.io/allow-shared-ip': 'key', ...request },
      spec: { ports: [{ port }] },
    })
    await lost.create('a', on(80))
    await lost.create('b', on(81))
    await restore()
    expect(await site.create('renamed', on(80, fixed(SECOND).annotations))).toEqual([])
    await site.sim.after(LATER)
    expect([site.addressesOf('renamed'), await site.create('b', on(81))]).toEqual([[SECOND], [SECOND]])
  })
})

test('a pass leaves restored addresses open, and prints the adoption like doctor, but does not adopt', async () => {
  const { facts } = site.sim.folder
  const remedies = () =>
    netBoxFindings({ facts, namespace: 'metallb-system' } as ClusterConnection, Date.now()).flatMap(({ remedy }) => remedy ?? [])
  await lost.pass()
  await restore()
  expect(renderPass(await site.pass())).toMatch(/^NotAdopted: .* clarion netbox --adopt 1a2b3c4d$/m)
  expect(remedies()).toEqual([expect.stringContaining('clarion netbox --adopt 1a2b3c4d')])
  expect(facts.reservations.get('netbox-lan')?.spec.addresses).not.toContain(FIRST)
  expect(netbox.recordsOf(FIRST)[0]?.description).toBe('clarion/1a2b3c4d: shop/web')
  expect([(await site.pass({ adopt: lost.id })).conflicts, remedies()]).toEqual([[], []])
})

describe('before its first pass, a pool with spares', () => {
  test('serves restored claims, but does not give away the spares of the former cluster', async () => {
    lost.pool('lan', [RANGE], SPARES)
    await lost.pass()
    await restore()
    expect([await site.create('web'), await site.create('new')]).toEqual([[FIRST], []])
    expect(site.sim.folder.events.at(-1)?.message).toMatch(/waits for its first pass.*remove its annotation/)
    await site.pass()
    expect([await lost.create('late'), site.addressesOf('new')]).toEqual([[SECOND], ['192.0.2.130']])
  })

  test('chooses no address for a reservation, and does not delay other pools', async () => {
    await lost.pass()
    site.pool('lan', [RANGE], SPARES)
    site.pool('other', ['203.0.113.1/32'], {})
    site.reserve('team', { mode: 'Static', fromPool: { pool: 'lan', ipv4: 1 } })
    expect(await site.create('web')).toEqual(['203.0.113.1'])
    await site.pass()
    await site.sim.after(5_000)
    expect(site.sim.folder.facts.reservations.get('team')?.chosen).toEqual([SECOND])
  })
})
