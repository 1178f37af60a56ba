/** A new Service does not take the IP of another machine: the real controller and speakers, on a simulated LAN with such machines. */
import { describe, expect, test } from '@jest/globals'
import { stringify } from 'yaml'
import { at } from '../../../packages/kinds/src/plain.ts'
import { poolYaml } from '../manifests.ts'
import { DUAL, GATEWAY, Site, type SiteOptions, upTo, v4, v6 } from './site.ts'

const MARK = 'status.clarion.dev/new-ips'
const DAY_MS = 24 * 3_600_000
const open = (options?: SiteOptions) => new Site({ nodes: ['n1', 'n2'], ...options }).start()
const markOf = ({ sim }: Site, name: string) => at(sim.api.admin.get('Service', `shop/${name}`), 'metadata', 'annotations', MARK)
const requesting = (ip: string) => ({ annotations: { 'metallb.io/loadBalancerIPs': ip } })
const sharing = (port: number) => ({ annotations: { 'metallb.io/allow-shared-ip': 'key' }, spec: { ports: [{ port }] } })
const PORTS = [53, 80, 443]
const WHOLE_POOL = upTo(128, 159).map(v4)

describe('a machine has the IP that the controller chooses', () => {
  test('nobody announces it, the Service gets the next within a second, and one event says so', async () => {
    const site = await open()
    const { mac } = site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(1_000)
    expect([site.servedAt('web'), [...site.announced.keys()]]).toEqual([[v4(129)], [v4(129)]])
    await site.sim.after(5_000)
    expect(site.warnings()).toEqual([
      `AddressDeclined: Another machine answers for 10.0.0.128 (${mac}). The Service gets 10.0.0.129 instead`,
    ])
    const { cooldown } = [...site.sim.facts.claims.values()].find(({ address }) => address === v4(128)) ?? {}
    expect(cooldown).toMatchObject({ for: undefined, declinedTo: mac })
    expect(Math.abs((cooldown?.until ?? 0) - site.sim.clock.now() - DAY_MS)).toBeLessThan(10_000)
    expect([markOf(site, 'web'), site.sim.facts.declines?.size]).toEqual([undefined, 0])
  })

  test('the nodes stall during the probe', async () => {
    const site = await open()
    site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(10)
    site.sim.clock.sleep(250)
    await site.sim.after(2_000)
    expect([site.servedAt('web'), [...site.announced.keys()]]).toEqual([[v4(129)], [v4(129)]])
  })

  test('a Service without a pod moves at once too', async () => {
    const site = await open()
    site.addMachine([v4(128)])
    site.create('web', { hasPod: false })
    await site.sim.after(2_000)
    expect([site.ipsOf('web'), site.announced.size]).toEqual([[v4(129)], 0])
  })

  test.each([
    ['IPv6', [v6(128)], [v4(128), v6(129)]],
    ['both', [v4(128), v6(128)], [v4(129), v6(129)]],
    ['IPv4, twice', [v4(128), v4(129)], [v4(130), v6(128)]],
  ])('a dual-stack Service replaces only what is taken: %s', async (_, taken, ips) => {
    const site = await open()
    for (const ip of taken) site.addMachine([ip])
    site.create('web', { spec: DUAL })
    await site.sim.after(3_000)
    expect([site.servedAt('web'), [...site.announced.keys()].sort()]).toEqual([ips, ips])
  })

  test('Services that share it move together', async () => {
    const site = await open()
    site.addMachine([v4(128)])
    site.create('web', sharing(80))
    site.create('dns', sharing(53))
    await site.sim.after(3_000)
    expect([site.servedAt('web'), site.servedAt('dns'), [...site.announced.keys()]]).toEqual([[v4(129)], [v4(129)], [v4(129)]])
  })

  test.each([
    [300, 0],
    [150, 450],
  ])('sharers return to no declined IP while writes take %i ms, and they come %i ms apart', async (admissionMs, gapMs) => {
    const site = await open()
    for (const ip of upTo(128, 131).map(v4)) site.addMachine([ip])
    site.sim.api.network.faults = { admissionMs }
    for (const port of PORTS) {
      site.create(`s${port}`, sharing(port))
      if (gapMs > 0) await site.sim.after(gapMs)
    }
    await site.sim.after(10_000)
    expect(PORTS.flatMap((port) => site.servedAt(`s${port}`))).toEqual(PORTS.map(() => v4(132)))
    expect([...site.announced.keys()]).toEqual([v4(132)])
  })

  test('it stays reported if one Service leaves it just as another arrives', async () => {
    const site = await open()
    const { admin } = site.sim.api
    site.addMachine([v4(128), v4(129)])
    site.sim.stopController()
    const assign = (name: string, ip: string) => {
      const uid = site.sim.facts.services.get(`shop/${name}`)?.uid
      const mark = JSON.stringify({ uid, ips: [ip], at: new Date(site.sim.clock.now()).toISOString() })
      admin.patchStatus('Service', `shop/${name}`, { loadBalancer: { ingress: [{ ip }] } })
      admin.patch('Service', `shop/${name}`, { metadata: { annotations: { [MARK]: mark } } })
    }
    for (const name of ['web', 'dns']) site.create(name)
    await site.sim.after(100)
    assign('web', v4(128))
    await site.sim.after(1_000)
    assign('web', v4(129))
    assign('dns', v4(128))
    await site.sim.after(1_000)
    expect([...(site.sim.facts.declines?.keys() ?? [])].sort()).toEqual([v4(128), v4(129)])
  })

  test.each(['n1', 'n2'])('it is a virtual IP on node %s', async (node) => {
    const site = await open()
    site.addVirtualIp(node, v4(128))
    site.sim.api.network.faults = { admissionMs: 1_000 } // The owner must wait for the other node's report.
    site.create('web')
    await site.sim.after(12_000)
    expect([site.servedAt('web'), [...site.announced.keys()]]).toEqual([[v4(129)], [v4(129)]])
  })

  test('it is the gateway’s own', async () => {
    const site = await open({ pool: [`${GATEWAY}-${v4(101)}`] })
    site.addMachine([GATEWAY])
    await site.sim.after(61_000) // The speakers learn the gateway's MAC.
    site.create('web')
    await site.sim.after(1_000)
    expect(site.servedAt('web')).toEqual([v4(101)])
  })

  test('it has nine IPs of the pool, as a server with aliases or a Wi-Fi repeater may', async () => {
    const site = await open()
    site.addMachine(upTo(128, 136).map(v4))
    site.create('web')
    await site.sim.after(5_000)
    expect([site.servedAt('web'), [...site.announced.keys()]]).toEqual([[v4(137)], [v4(137)]])
  })

  test('twenty machines have the first IPs, as the leases of a DHCP server do', async () => {
    const site = await open()
    for (const ip of upTo(128, 147).map(v4)) site.addMachine([ip])
    site.create('web')
    await site.sim.after(10_000)
    expect([site.servedAt('web'), [...site.announced.keys()]]).toEqual([[v4(148)], [v4(148)]])
  })

  test('the speakers start only after the assignment', async () => {
    const site = new Site()
    site.addMachine([v4(128)])
    site.addMachine([v4(129)])
    site.create('idle', { hasPod: false })
    site.create('web')
    await site.start()
    await site.sim.after(5_000)
    expect([[...site.ipsOf('idle'), ...site.ipsOf('web')].sort(), site.announced.size]).toEqual([[v4(130), v4(131)], 1])
  })

  test.each(['claim-address', 'mark-releasing', 'write-status', 'rest-claim'] as const)(
    'a new controller finishes the search of one that has died before %s',
    async (effect) => {
      const site = await open()
      const { mac } = site.addMachine([v4(128)])
      site.create('web')
      await site.sim.after(100)
      site.sim.controllerDiesBefore(effect)
      await site.sim.after(20_000)
      site.sim.startController()
      await site.sim.after(3_000)
      const declined = [...site.sim.facts.claims.values()].flatMap(({ cooldown }) => cooldown?.declinedTo ?? [])
      expect([site.servedAt('web'), [...site.announced.keys()], declined]).toEqual([[v4(129)], [v4(129)], [mac]])
    },
  )
})

describe('a declined IP', () => {
  test('comes after all others, and blocks nobody, even in a strict pool', async () => {
    const site = await open({ pool: [`${v4(128)}-${v4(130)}`], annotations: { 'clarion.dev/rest-released': '1h,strict' } })
    site.sim.api.write('spare.yaml', poolYaml('spare', { addresses: [`${v4(200)}/32`] }))
    site.addMachine([v4(128)])
    for (const name of ['a', 'b', 'c', 'd']) {
      site.create(name)
      await site.sim.after(1_000)
    }
    expect(['a', 'b', 'c', 'd'].flatMap((name) => site.servedAt(name))).toEqual([129, 130, 200, 128].map(v4))
  })
})

describe('the IP is announced although a machine answers', () => {
  test('if the Service requests it, or a reservation has only that one', async () => {
    const site = await open()
    site.addMachine([v4(130), v4(140)])
    const spec = { mode: 'Static', addresses: [v4(140)], autoBind: [{ namespace: 'shop', name: 'vip' }] }
    site.sim.api.write(
      'vip.yaml',
      stringify({ apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name: 'vip' }, spec }),
    )
    site.create('web', requesting(v4(130)))
    site.create('vip')
    await site.sim.after(500)
    expect([site.servedAt('web'), site.servedAt('vip')]).toEqual([[v4(130)], [v4(140)]])
    expect(site.warnings().join()).not.toMatch(/AddressKept/)
  })

  test('if the Service is recreated, or joins one that clients know', async () => {
    const site = await open()
    site.create('old')
    site.create('web', sharing(80))
    await site.sim.after(3_000)
    site.remove('old')
    await site.sim.after(1_000)
    site.addMachine([v4(128), v4(129)])
    site.create('old')
    site.create('dns', { ...sharing(53), hasPod: false })
    await site.sim.after(0)
    expect([markOf(site, 'old'), markOf(site, 'dns')]).toEqual([undefined, undefined])
    await site.sim.after(3_000)
    expect([site.servedAt('old'), site.ipsOf('dns')]).toEqual([[v4(128)], [v4(129)]])
  })

  test('if it was announced before a cold start', async () => {
    const site = await open()
    site.create('web')
    await site.sim.after(3_000)
    for (const node of site.sim.nodes.keys()) site.sim.killSpeaker(node)
    site.addMachine([v4(128)])
    await site.start()
    expect(site.servedAt('web')).toEqual([v4(128)])
  })

  test('without a warning, if the pool has nothing but the IPs of nodes', async () => {
    const site = await open({ pool: [`${v4(1)}-${v4(2)}`] })
    site.publishNodeIps()
    await site.sim.after(1_000)
    site.create('web')
    await site.sim.after(1_000)
    expect([site.servedAt('web'), site.warnings().filter((text) => text.startsWith('Address'))]).toEqual([[v4(1)], []])
  })

  test('if a reservation lists the IPs of nodes', async () => {
    const site = await open({ pool: [`${v4(1)}-${v4(20)}`] })
    site.publishNodeIps()
    await site.sim.after(1_000)
    const spec = { mode: 'Static', addresses: [`${v4(1)}-${v4(2)}`], autoBind: [{ namespace: 'shop', name: 'web' }] }
    site.sim.api.write(
      'nodes.yaml',
      stringify({ apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressReservation', metadata: { name: 'nodes' }, spec }),
    )
    site.create('web')
    await site.sim.after(1_000)
    expect(site.servedAt('web')).toEqual([v4(1)])
  })

  test('if no other is free', async () => {
    const site = await open({ pool: [`${v4(128)}/32`] })
    site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(1_000)
    expect(site.servedAt('web')).toEqual([v4(128)])
    expect(site.warnings()).toEqual([
      expect.stringMatching(/^AddressKept: .* no other IP is free/),
      expect.stringMatching(/^addressConflict/),
    ])
  })

  test('if it is the thirtieth that machines have', async () => {
    const site = await open()
    for (const ip of WHOLE_POOL) site.addMachine([ip])
    site.create('web')
    await site.sim.after(15_000)
    expect([site.servedAt('web'), site.announced.size]).toEqual([[v4(157)], 1])
  })

  test('if a proxy has answered for ten IPs, and then no further Service moves', async () => {
    const site = await open()
    site.addMachine(WHOLE_POOL)
    for (const name of ['web', 'dns']) {
      site.create(name)
      await site.sim.after(5_000)
    }
    expect([site.servedAt('web'), site.servedAt('dns')]).toEqual([[v4(137)], [v4(138)]])
  })

  test('at once, if Services share the IP that a proxy answers for', async () => {
    const site = await open()
    site.addMachine(WHOLE_POOL)
    site.sim.api.network.faults = { admissionMs: 300 }
    for (const port of [53, 80, 443]) site.create(`s${port}`, sharing(port))
    await site.sim.after(20_000)
    expect([53, 80, 443].map((port) => site.servedAt(`s${port}`).length)).toEqual([1, 1, 1])
  })

  test('and sharers stay together, although the cool-downs of their declined IPs begin late', async () => {
    const site = await open()
    site.addMachine(WHOLE_POOL)
    site.sim.api.network.faults = { admissionMs: 150 }
    for (const port of PORTS) site.create(`s${port}`, sharing(port))
    await site.sim.after(12_000)
    expect(PORTS.flatMap((port) => site.servedAt(`s${port}`))).toEqual(PORTS.map(() => v4(137)))
  })

  test('if a proxy answers for it, while the other family is still searched', async () => {
    const site = await open({ nodes: ['n1'] })
    site.addMachine(WHOLE_POOL)
    site.addMachine([v6(128)])
    site.create('first')
    await site.sim.after(5_000)
    site.create('web', { spec: DUAL, hasPod: false })
    await site.sim.after(2_000)
    expect(site.ipsOf('web')).toEqual([v4(138), v6(129)])
  })

  test.each([
    ['the gateway', (site: Site) => site.addMachine([GATEWAY, ...WHOLE_POOL])],
    ['a router on another LAN', (site: Site) => site.addMachine(WHOLE_POOL, 'eth1')],
    ['every node, with IPVS', (site: Site) => site.useIpvs(WHOLE_POOL)],
  ])('without a wait or a move, if it is %s', async (_, plugIn) => {
    const site = await open({ nodes: ['n1', 'n2', 'n3'], lans: ['eth0', 'eth1'] })
    plugIn(site)
    await site.sim.after(61_000)
    site.create('web')
    await site.sim.after(300)
    expect(site.servedAt('web')).toEqual([v4(128)])
  })

  test('after ten seconds, if the only other node answers by IPVS', async () => {
    const site = await open()
    site.useIpvs(WHOLE_POOL)
    site.create('web')
    await site.sim.after(11_000)
    expect(site.servedAt('web')).toEqual([v4(128)])
  })

  test('after a minute without a controller, and the one that returns leaves it there', async () => {
    const site = await open()
    site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(100)
    site.sim.stopController()
    await site.sim.after(58_000)
    expect(site.announced.size).toBe(0)
    await site.sim.after(4_000)
    site.sim.startController()
    await site.sim.after(3_000)
    expect(site.servedAt('web')).toEqual([v4(128)])
  })

  test('beside a speaker that declines nothing', async () => {
    const site = await open()
    site.sim.killSpeaker('n2')
    site.sim.startSpeaker('n2', true, ['--fast-failure-detection=false'])
    await site.sim.after(15_000)
    site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(1_000)
    expect(site.servedAt('web')).toEqual([v4(128)])
  })

  test('if BGP announces it too', async () => {
    const site = await open()
    const metadata = { name: 'all', namespace: 'metallb-system' }
    site.sim.api.write('bgp.yaml', stringify({ apiVersion: 'metallb.io/v1beta1', kind: 'BGPAdvertisement', metadata, spec: {} }))
    await site.sim.after(2_000)
    site.addMachine([v4(128)])
    site.create('web')
    await site.sim.after(0)
    expect(markOf(site, 'web')).toBeUndefined()
    await site.sim.after(500)
    expect(site.servedAt('web')).toEqual([v4(128)])
  })
})

describe('a report that is forged or stale moves no Service', () => {
  const forge = ({ sim }: Site) => {
    const lastTransitionTime = new Date(sim.clock.now()).toISOString()
    const condition = { type: 'declined.clarion.dev/v4-10-0-0-128', status: 'True', reason: 'AnsweredBy:02:00:00:00:00:99' }
    sim.api.admin.create('ConfigurationState', 'metallb-system/speaker-ghost', {
      status: { conditions: [{ ...condition, message: '', lastTransitionTime }] },
    })
  }

  test.each([
    ['whose IP is new: the control', 1_000, false, 129],
    ['whose mark has expired', 46_000, false, 128],
    ['whose IP is announced', 1_000, true, 128],
  ])('%s', async (_, ageMs, hasPod, expected) => {
    const site = await open()
    site.create('web', { hasPod })
    await site.sim.after(100)
    site.sim.stopController() // It leaves the mark behind.
    await site.sim.after(ageMs)
    forge(site)
    site.sim.startController()
    await site.sim.after(2_000)
    expect(site.ipsOf('web')).toEqual([v4(expected)])
  })
})

test('a free IP costs no write and no wait more than a requested one', async () => {
  const measure = async (words: object) => {
    const site = await open()
    const writes: string[] = []
    site.sim.api.server.onWrite(({ plural }) => void writes.push(plural))
    const createdAt = site.sim.clock.now()
    site.create('web', words)
    await site.sim.after(70_000)
    return { writes: writes.sort(), answeredAfterMs: (site.announced.get(v4(128)) ?? Number.NaN) - createdAt }
  }
  expect(await measure({})).toEqual(await measure(requesting(v4(128))))
})
