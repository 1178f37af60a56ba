/** The guards of the controller, on its real loop and an API server in memory: mass releases are held, another allocator is left alone. */

import { type Simulation, simulate } from '@clarion/lab/sim/simulate'
import { ipOf } from '@clarion/lab/sim/speaker'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { stringify } from 'yaml'
import { claimName, claimObject } from '../../packages/kinds/src/clarion/address-claim.ts'
import * as manifests from './manifests.ts'

const NAMES = ['a', 'b', 'c', 'd', 'e', 'f']

let sim: Simulation

beforeEach(() => {
  sim = simulate({ nodes: [] })
  sim.clock.sleep(2 * 3_600_000)
})

const settle = () => sim.after(1_000)
const addPool = (name: string, ...addresses: readonly string[]) =>
  sim.api.write(`pool-${name}.yaml`, manifests.poolYaml(name, { addresses }))
const removePool = (name: string) => sim.api.write(`pool-${name}.yaml`, undefined)
/** All Services are two hours old. */
const addService = (name: string, words: manifests.ServiceWords = {}) =>
  sim.api.write(`service-${name}.yaml`, manifests.serviceYaml(`shop/${name}`, { ...words, createdAt: 0 }))
const removeService = (name: string) => sim.api.write(`service-${name}.yaml`, undefined)
const confirm = (token: string) =>
  sim.api.write(
    'namespace.yaml',
    stringify({
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: 'metallb-system', annotations: { 'clarion.dev/confirm-release': token } },
    }),
  )

/** Names and addresses of all Services with an address. */
const shown = () =>
  [...sim.facts.services.values()].filter(({ ips }) => ips.length > 0).map(({ name, ips }) => [name, ...ips].join(' '))
const claimed = () =>
  [...sim.facts.claims.values()].flatMap(({ address, holders: [first] }) => (first ? `${first.service} ${address}` : [])).sort()
const why = (name: string) => {
  const decision = sim.decisions().get(`shop/${name}`)
  return decision?.decision === 'Refused' ? decision.refusal.why : decision?.decision
}
const eventsOf = (reason: string) => sim.operatorEvents.filter((event) => event.reason === reason)
const logged = (event: string) => sim.lines.filter(({ fields }) => fields.event === event)
const state = () => JSON.stringify(sim.api.admin.get('ConfigurationState', 'metallb-system/controller')?.status)
const token = () => String(logged('MassReleaseHeld').at(-1)?.fields.token)

const allOfThem = NAMES.map((name, i) => `${name} 192.0.2.${i + 1}`)

describe('mass release', () => {
  beforeEach(async () => {
    addPool('web', '192.0.2.1-192.0.2.9')
    for (const name of NAMES) addService(name)
    sim.startController()
    await settle()
    sim.clock.sleep(3_700_000) // A first IP is young for an hour.
    expect(shown()).toEqual(allOfThem)
  })

  test('the last pool is deleted: everything stays, with the reason; it ends when the pool is back', async () => {
    removePool('web')
    await settle()
    expect([shown(), claimed().length]).toEqual([allOfThem, 6])
    expect(NAMES.map(why)).toEqual(Array(6).fill('MassReleaseHeld'))
    expect(logged('MassReleaseHeld')).toHaveLength(1)
    expect(eventsOf('MassReleaseHeld')).toHaveLength(1)
    expect(state()).toMatch(
      /"Invalid".*MassReleaseHeld: 6 of the Services would lose.*clarion\.dev\/confirm-release: [0-9a-f]{8}/,
    )
    addPool('web', '192.0.2.1-192.0.2.9')
    addService('g')
    await settle()
    expect(shown()).toEqual([...allOfThem, 'g 192.0.2.7'])
    expect(NAMES.map(why)).toEqual(Array(6).fill('Kept'))
    expect([logged('MassReleaseEnded').length, eventsOf('MassReleaseEnded').length, state()]).toEqual([
      1,
      1,
      expect.stringContaining('"Valid"'),
    ])
  })

  const warned = () => sim.events.filter(({ reason }) => reason === 'MassReleaseHeld')

  test('the Warning of each held Service has the command that confirms the release, also after the hold has shrunk', async () => {
    addPool('web', '198.51.100.1-198.51.100.9')
    await sim.after(5_000)
    removeService('f')
    await sim.after(22_000)
    const message = warned().findLast(({ service }) => service === 'shop/b')?.message ?? ''
    expect([warned().length, message]).toEqual([11, expect.stringMatching(/no pool offers the address any more\..*address-pool/)])
    confirm(/kubectl annotate namespace metallb-system clarion.dev\/confirm-release=(\w+) --overwrite$/.exec(message)?.[1] ?? '')
    await settle()
    expect(shown()).toEqual(NAMES.slice(0, -1).map((name, i) => `${name} 198.51.100.${i + 1}`))
    expect([...logged('ipChanged'), ...logged('ipReleased')].filter(({ fields }) => fields.service === 'shop/b')).toMatchObject([
      { fields: { from: ['192.0.2.2'], to: ['198.51.100.2'] } },
      { fields: { ip: '192.0.2.2' } },
    ])
    expect(logged('ipReleased')[0]).toMatchObject({ fields: { service: 'shop/f', ip: '192.0.2.6' } })
  })

  test('the next hold warns the same Services again', async () => {
    for (const range of ['198.51.100.1-198.51.100.9', '192.0.2.1-192.0.2.9', '198.51.100.1-198.51.100.9']) {
      addPool('web', range)
      await sim.after(5_000)
    }
    expect(warned()).toHaveLength(2 * NAMES.length)
  })

  test('another pool instead serves new Services and takes nothing from the others', async () => {
    addPool('web', '198.51.100.1-198.51.100.9')
    await settle()
    expect(shown()).toEqual(allOfThem)
    addService('g')
    await settle()
    expect(shown()).toEqual([...allOfThem, 'g 198.51.100.1'])
  })

  test('confirmed: exactly that is released', async () => {
    removePool('web')
    await settle()
    confirm('00000000')
    await sim.after(10_000)
    expect(shown()).toEqual(allOfThem)
    confirm(token())
    await settle()
    expect([shown(), claimed()]).toEqual([[], []])
    expect(NAMES.map(why)).toEqual(Array(6).fill('NoPools'))
  })

  test('a restart during a hold keeps it, with the same token', async () => {
    removePool('web')
    await settle()
    const before = token()
    sim.stopController()
    sim.startController()
    await settle()
    expect([shown(), logged('MassReleaseHeld').length, token()]).toEqual([allOfThem, 2, before])
  })

  test('statuses without claims, as MetalLB leaves them, are protected in the first pass', async () => {
    sim.stopController()
    for (const ip of NAMES.map((_, i) => ipOf(`192.0.2.${i + 1}`))) sim.api.admin.delete('AddressClaim', claimName(ip))
    removePool('web')
    sim.startController()
    await settle()
    expect([shown(), claimed(), why('a')]).toEqual([allOfThem, [], 'MassReleaseHeld'])
    // This is also a migration before its first pool, in which a confirmation could only take the IPs away.
    for (const said of [warned().at(-1)?.message, logged('MassReleaseHeld').at(-1)?.fields.error]) {
      expect(said).toContain('Otherwise create an IPAddressPool')
      expect(said).not.toMatch(/confirm|address-pool/)
    }
  })

  test('a Service that is deleted, changes its type or requests something else is not held', async () => {
    addPool('other', '203.0.113.1-203.0.113.9')
    await settle()
    removePool('web')
    await settle()
    expect(shown()).toEqual(allOfThem)
    removeService('a')
    addService('b', { spec: { type: 'ClusterIP' } })
    addService('c', { annotations: { 'metallb.io/address-pool': 'other' } })
    await settle()
    expect(shown()).toEqual([...allOfThem.slice(3), 'c 203.0.113.1'].sort())
    expect(claimed()).toHaveLength(4)
  })

  test('a hold outlasts a restart, also if a reservation was renumbered with its pool, and then a part is restored', async () => {
    const reserve = (...addresses: string[]) => {
      const spec = { mode: 'Static', addresses, autoBindNamespaces: ['shop'] }
      const object = { apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name: 'team' }, spec }
      sim.api.write('team.yaml', JSON.stringify(object))
      addPool('web', ...addresses)
    }
    reserve('192.0.2.0/24')
    const annotations = { 'clarion.dev/reservation': 'team' }
    for (const name of NAMES) addService(name, { annotations })
    await sim.after(1_000)
    reserve('198.51.100.0/24')
    await sim.after(20_000)
    sim.startController()
    await sim.after(1_000)
    reserve('198.51.100.0/24', '192.0.2.1-192.0.2.2')
    await sim.after(20_000)
    expect([shown(), why('a'), why('f')]).toEqual([allOfThem, 'Kept', 'MassReleaseHeld'])
  })

  test('a hold lasts when some of its Services are deleted, also over a restart, and ends with the last one', async () => {
    addPool('other', '203.0.113.1-203.0.113.9')
    await settle()
    removePool('web')
    await settle()
    const before = token()
    for (const name of ['a', 'b', 'c']) removeService(name)
    await sim.after(2_000)
    expect([token(), state()]).toEqual([before, expect.stringContaining('3 of the Services')])
    addPool('more', '198.51.100.1-198.51.100.9')
    await sim.after(20_000)
    sim.startController()
    await sim.after(20_000)
    expect([shown(), logged('MassReleaseEnded').length]).toEqual([allOfThem.slice(3), 0])
    for (const name of ['d', 'e', 'f']) removeService(name)
    await sim.after(2_000)
    expect([logged('MassReleaseEnded').length, state()]).toEqual([1, expect.stringContaining('"Valid"')])
  })

  test('an owner whose Service requests a fixed IP moves it by following its event', async () => {
    addPool('other', '203.0.113.1-203.0.113.9')
    addService('a', { annotations: { 'metallb.io/loadBalancerIPs': '192.0.2.1' } })
    await settle()
    removePool('web')
    await settle()
    expect(warned().find(({ service }) => service === 'shop/a')?.message).toContain(
      'set the annotation metallb.io/loadBalancerIPs',
    )
    addService('a', { annotations: { 'metallb.io/loadBalancerIPs': '203.0.113.1' } })
    await settle()
    addPool('web', '192.0.2.1-192.0.2.9')
    await settle()
    expect(shown()).toEqual(['a 203.0.113.1', ...allOfThem.slice(1)])
  })
})

describe('a held Service with another load balancer’s IPs', () => {
  const DUAL = { ipFamilyPolicy: 'RequireDualStack', ipFamilies: ['IPv4', 'IPv6'] }
  const byIp = (ips: string) => ({ 'metallb.io/loadBalancerIPs': ips })
  const byPool = { 'metallb.io/address-pool': 'web' }

  async function holdAndReadEvent(g: manifests.ServiceWords) {
    addPool('web', '192.0.2.1-192.0.2.9')
    addPool('other', '203.0.113.1-203.0.113.9', '2001:db8::1-2001:db8::9')
    for (const [i, name] of NAMES.entries()) addService(name, { status: [`198.51.100.${i + 1}`] })
    addService('g', g)
    sim.startController()
    await sim.after(5_000)
    return sim.events.find(({ reason, service }) => reason === 'MassReleaseHeld' && service === 'shop/g')?.message
  }

  test.each([
    {
      advice: 'one free IP for each of its IP families',
      before: { spec: DUAL, status: ['198.51.100.9', '2001:db8:1::9'] },
      halfFollowed: { spec: DUAL, annotations: byIp('203.0.113.1') },
      followed: { spec: DUAL, annotations: byIp('203.0.113.1,2001:db8::1') },
      wanted: 'g 203.0.113.1 2001:db8::1',
    },
    {
      advice: 'from one pool',
      before: { spec: DUAL, status: ['198.51.100.9', '2001:db8:1::9'] },
      halfFollowed: { spec: DUAL, annotations: byIp('192.0.2.1,2001:db8::1') },
      followed: { spec: DUAL, annotations: byIp('203.0.113.1,2001:db8::1') },
      wanted: 'g 203.0.113.1 2001:db8::1',
    },
    {
      advice: 'Remove its other requests: spec.loadBalancerIP',
      before: { spec: { loadBalancerIP: '198.51.100.9' }, status: ['198.51.100.9'] },
      halfFollowed: { spec: { loadBalancerIP: '198.51.100.9' }, annotations: byIp('203.0.113.1') },
      followed: { annotations: byIp('203.0.113.1') },
      wanted: 'g 203.0.113.1',
    },
    {
      advice: 'spec.loadBalancerIP, a pool',
      before: { annotations: byPool, status: ['198.51.100.9'] },
      halfFollowed: { annotations: { ...byPool, ...byIp('203.0.113.1') } },
      followed: { annotations: byIp('203.0.113.1') },
      wanted: 'g 203.0.113.1',
    },
  ])('moves only if its owner also heeds “$advice”', async ({ advice, before, halfFollowed, followed, wanted }) => {
    expect(await holdAndReadEvent(before)).toContain(advice)

    addService('g', { ...halfFollowed, status: before.status })
    await sim.after(12_000)
    expect([why('g'), shown().at(-1)]).toEqual(['MassReleaseHeld', ['g', ...before.status].join(' ')])
    expect(sim.events.findLast(({ service }) => service === 'shop/g')?.message).toContain('Its request is refused')

    addService('g', { ...followed, status: before.status })
    await settle()
    expect([why('a'), shown().at(-1)]).toEqual(['MassReleaseHeld', wanted])
  })

  test('keeps its IP when a pool adopts the range, if its owner has undone a request that did not move it', async () => {
    const status = ['198.51.100.9']
    expect(await holdAndReadEvent({ status })).toContain('If it does not move, undo your edit.')
    addService('g', { annotations: byIp('192.0.2.200'), status })
    await settle()
    expect(why('g')).toBe('MassReleaseHeld')

    addService('g', { status })
    await settle()
    addPool('adopted', '198.51.100.1-198.51.100.9')
    await sim.after(15_000)
    expect(claimed()).toContain('shop/g 198.51.100.9')
    expect(shown().at(-1)).toBe('g 198.51.100.9')
  })
})

/** MetalLB's controller: one write of status and annotation, and no claim. */
function foreign(name: string, ip: string): void {
  const body = {
    metadata: { annotations: { 'metallb.io/ip-allocated-from-pool': 'web' } },
    status: { loadBalancer: { ingress: [{ ip }] } },
  }
  sim.api.server.answer({ method: 'PATCH', path: `/api/v1/namespaces/shop/services/${name}/status`, body })
}

describe('another allocator', () => {
  beforeEach(async () => {
    addPool('web', '192.0.2.1-192.0.2.9')
    sim.startController()
    await settle()
  })

  /** A new Service that the other one served first. */
  const served = async (name: string, ip: string) => {
    addService(name)
    foreign(name, ip)
    await settle()
  }

  test('three Services served by another allocator: ours only adopts from then on, until the other is quiet', async () => {
    await served('a', '192.0.2.9')
    await served('b', '192.0.2.8')
    expect(logged('OtherAllocatorActive')).toEqual([])
    await served('c', '192.0.2.7')
    expect([logged('OtherAllocatorActive').length, eventsOf('OtherAllocatorActive').length]).toEqual([1, 1])
    expect(state()).toMatch(/"Invalid".*OtherAllocatorActive: another controller assigns addresses/)
    addService('d')
    await settle()
    expect([why('d'), shown()]).toEqual(['OtherAllocatorActive', ['a 192.0.2.9', 'b 192.0.2.8', 'c 192.0.2.7']])
    foreign('d', '192.0.2.6')
    foreign('a', '192.0.2.5')
    removeService('b')
    await settle()
    expect(claimed()).toEqual(['shop/a 192.0.2.5', 'shop/c 192.0.2.7', 'shop/d 192.0.2.6'])
    addService('e')
    await sim.after(58_000)
    expect(why('e')).toBe('OtherAllocatorActive')
    await sim.after(3_000)
    expect(shown()).toContain('e 192.0.2.1')
    expect([logged('OtherAllocatorQuiet').length, state()]).toEqual([1, expect.stringContaining('"Valid"')])
  })

  test('an address that it gave twice stays undecided while it is active, and is repaired afterwards', async () => {
    for (const [name, ip] of [
      ['a', '192.0.2.9'],
      ['b', '192.0.2.8'],
      ['c', '192.0.2.7'],
    ] as const)
      await served(name, ip)
    await served('d', '192.0.2.9')
    expect([why('d'), shown().filter((line) => line.endsWith('.9'))]).toEqual([
      'OtherAllocatorActive',
      ['a 192.0.2.9', 'd 192.0.2.9'],
    ])
    await sim.after(61_000)
    expect(shown().filter((line) => line.endsWith('.9'))).toEqual(['a 192.0.2.9'])
  })

  test('manual edits of statuses are no allocator', async () => {
    for (const name of NAMES) addService(name)
    await settle()
    for (const [i, name] of NAMES.entries()) {
      foreign(name, `192.0.2.${9 - i}`)
      await settle()
    }
    for (const name of NAMES) sim.api.admin.patchStatus('Service', `shop/${name}`, { loadBalancer: { ingress: null } })
    await settle()
    expect(logged('OtherAllocatorActive')).toEqual([])
    expect(shown()).toHaveLength(6)
  })

  test('nor is another Clarion controller, which claims first', async () => {
    for (const [i, name] of NAMES.entries()) {
      const address = ipOf(`192.0.2.${9 - i}`)
      addService(name)
      const serviceUid = sim.facts.services.get(`shop/${name}`)?.uid ?? ''
      const claim = claimObject(
        { do: 'claim-address', address, pool: 'web', service: `shop/${name}`, serviceUid, sharing: undefined, ports: [] },
        0,
      )
      foreign(name, address)
      sim.api.admin.create('AddressClaim', claimName(address), claim)
      await settle()
    }
    expect(shown()).toEqual(NAMES.map((name, i) => `${name} 192.0.2.${9 - i}`))
    expect(logged('OtherAllocatorActive')).toEqual([])
  })
})
