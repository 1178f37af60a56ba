/** The moments at which an address moves: which node stops when, and which starts only then. */

import type { TableEntry } from '@clarion/core'
import type { Heartbeat } from '@clarion/heartbeat'
import { type Ip, type Mac, parseIp, parseMac } from '@clarion/inet'
import type { Responder, ResponderOptions } from '@clarion/l2'
import { memoryHost } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { type Member, type MemberEvent, type Memberlist, virtualClock } from 'memberlist-ts'
import type { FromWorker, GossipOptions, HeartbeatOptions } from '../../protocol.ts'
import type { Gossip } from '../gossip/gossip.ts'
import { encodeMeta, nicsOf } from '../gossip/meta.ts'
import { Layer2 } from './layer2.ts'

const VIP = ip('192.0.2.40')
const OTHER = ip('192.0.2.41')
const OUR_MAC = mac('02:00:00:00:00:01')

function ip(text: string): Ip {
  const parsed = parseIp(text)
  if (parsed === undefined) throw new Error(`no address: ${text}`)
  return parsed
}

function mac(text: string): Mac {
  const parsed = parseMac(text)
  if (parsed === undefined) throw new Error(`no MAC: ${text}`)
  return parsed
}

const entry = (address: Ip, ...candidates: readonly string[]): TableEntry => ({
  address,
  service: 'shop/web',
  candidates,
  rankedBy: address,
  interfaces: 'all',
})

const members = (...names: readonly string[]): readonly Member[] =>
  names.map((name) => ({ name, address: name, port: 7946, state: 'alive', incarnation: 1, meta: new Uint8Array(0) }))

const host = (counting: readonly Link[], ports: readonly Link[] = []) =>
  new Map([...counting, ...ports.map((port) => ({ ...port, master: counting[0]?.index }))].map((link) => [link.index, link]))

/** For a speaker on a LAN without other heartbeats. */
const UNHEARD = { intervalMs: 100, returnAfterMs: 90_000 }

/** Layer 2 of node a with gossip members and a responder that the test controls and records. */
function stage(heartbeats?: HeartbeatOptions, { hasGossip = true } = {}) {
  const clock = virtualClock()
  const did: string[] = []
  const reports: FromWorker[] = []
  const sent: Heartbeat[] = []
  const table = new Map<Ip, readonly string[]>()
  /** The other machines that answer a probe, each with our link. */
  const strangers = new Map<Ip, ReadonlyMap<Mac, string>>()
  const gossip = {
    members: members('a', 'b'),
    meta: new Uint8Array() as Uint8Array,
    joined: Promise.withResolvers<number>(),
    left: Promise.withResolvers<boolean>(),
    join: (_addresses: readonly string[]): Promise<number> => gossip.joined.promise,
  }
  let onMember = (_event: MemberEvent) => {}
  const memberlist: Memberlist = {
    localPort: 7946,
    members: () => gossip.members,
    isAnyAlive: (passes) => gossip.members.some(({ name, state }) => state === 'alive' && passes(name)),
    join: (addresses) => gossip.join(addresses),
    leave: () => gossip.left.promise,
    updateMeta: async () => true,
    move: async () => {},
    async shutdown() {
      did.push('shut down')
    },
    on(listener) {
      onMember = listener
      return () => {}
    },
    addKey: () => {},
    removeKey() {},
    behind: () => [],
    health: () => 0,
  }
  const responder = {
    setLinks() {},
    announce(address: Ip, links: readonly string[]) {
      table.set(address, [...links])
      did.push(`announce ${address}`)
    },
    announcements: {
      listIgnored: () => [],
      repeat: (address: Ip) => void did.push(`announce again ${address}`),
      repeatOnce: (address: Ip) => void did.push(`announce once ${address}`),
    },
    withdraw(address: Ip) {
      table.delete(address)
      did.push(`withdraw ${address}`)
    },
    linksOf: (address: Ip) => new Set(table.get(address)),
    standInOf: () => undefined,
    isOpen: () => true,
    questions: {
      whoHas: async () => new Map(),
      findConflicts: () => new Promise((resolve) => clock.after(200, () => resolve(new Map(strangers)))),
    },
    quiet: () => void did.push('quiet'),
    answering: () => table,
    kernelDrops: () => 0,
    close: () => void did.push('close'),
  }
  const wire = {} as Required<ResponderOptions> & { onReachable(is: boolean): void }
  const idle = { setMeta() {}, links() {}, setPodAddress() {}, addKey() {}, stop() {}, health: () => 0, members: () => [] }
  const fast = new Layer2(
    { node: 'a', gossip: hasGossip ? ({} as GossipOptions) : undefined, exclude: [], heartbeats, refreshMs: 0 },
    {
      ...memoryHost([]),
      openHeartbeats: () =>
        ({ send: (heartbeat: Heartbeat) => sent.push(heartbeat), drain() {}, kernelDrops: () => 0, close() {} }) as never,
      transport: undefined,
      clock,
      random: () => 0.5,
      report: (message) => void reports.push(message),
    },
    {
      createGossip(_, { onReachable }): Gossip {
        Object.assign(wire, { onReachable })
        return { ...idle, open: async () => memberlist, contact: () => 'InTouch' }
      },
      createResponder(options) {
        Object.assign(wire, options)
        return responder as unknown as Responder
      },
    },
  )
  const link = (name: string, index: number, carrier: boolean): Link => ({
    index,
    name,
    mac: OUR_MAC,
    up: true,
    carrier,
    broadcast: true,
    loopback: false,
    noArp: false,
    master: undefined,
    parent: undefined,
    kind: undefined,
    addresses: [],
    gateways: [],
    mtu: 1_500,
  })
  const carrier = (yes: boolean): void => fast.setLinks(host([link('eth0', 2, yes)]))
  const stage = {
    clock,
    fast,
    wire,
    gossip,
    reports,
    sent,
    carrier,
    link,
    table,
    strangers,
    /** Links on which the responder answers for the first address. */
    speaking: () => table.get(VIP),
    /** The calls of the responder and the gossip since the last look. */
    did: () => did.splice(0),
    rest: () => new Promise<void>((resolve) => setImmediate(resolve)),
    member(type: 'join' | 'leave' | 'update' | 'accused', name: string, state: Member['state'], ...present: readonly string[]) {
      gossip.members = members(...present).map((one) => ({ ...one, meta: gossip.meta }))
      const [member] = members(name)
      if (member !== undefined) onMember({ type, member: { ...member, state } })
    },
    tell: (event: MemberEvent) => onMember(event),
    /** Serves, with a table of which both addresses are its own. */
    async serving() {
      carrier(true)
      fast.handle({ type: 'peers', addresses: ['b'] })
      fast.handle({
        type: 'table',
        deltas: [VIP, OTHER].map((address) => ({ do: 'set', entry: entry(address, 'a', 'b') })),
      })
      fast.handle({ type: 'serve', secretKey: undefined })
      await stage.rest()
      gossip.joined.resolve(1)
      await stage.rest()
    },
  }
  return stage
}

test('nothing is announced before the gossip cluster was joined, all addresses of this node then', async () => {
  const { fast, gossip, carrier, did, rest } = stage()
  carrier(true)
  fast.handle({ type: 'peers', addresses: ['b'] })
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'a', 'b') }] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  expect(did()).toEqual([])
  gossip.joined.resolve(1)
  await rest()
  expect(did()).toEqual([`announce ${VIP}`])
})

test('a speaker does not greet itself where another node had its address', async () => {
  const { fast, gossip, carrier, rest } = stage()
  const greeted: string[] = []
  gossip.join = async (addresses) => greeted.push(...addresses)
  carrier(true)
  fast.handle({ type: 'peers', addresses: ['a', 'b'] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  expect(greeted).toEqual(['b'])
})

test('the first member that counts this speaker as alive is enough: no dead one is waited for', async () => {
  const { clock, fast, gossip, carrier, did, rest } = stage()
  const never = new Promise<number>(() => {})
  gossip.join = ([address]) => (address === 'b' ? gossip.joined.promise : never)
  carrier(true)
  fast.handle({ type: 'peers', addresses: ['dead', 'b'] })
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'a', 'b') }] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  gossip.joined.resolve(1)
  await rest()
  expect(did()).toEqual([`announce ${VIP}`])
  expect(clock.now()).toBe(0)
})

test('a member that counts this speaker as dead is informed once more, and waited for no longer than 150 ms', async () => {
  const { clock, fast, gossip, carrier, did, rest } = stage()
  let exchanges = 0
  gossip.join = async () => {
    if (++exchanges > 1) return gossip.joined.promise
    gossip.members = members('a', 'b').map((member) => ({ ...member, incarnation: 2 })) // refuted
    return 1
  }
  carrier(true)
  fast.handle({ type: 'peers', addresses: ['b'] })
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'a', 'b') }] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  expect([exchanges, did()]).toEqual([2, []])
  clock.advance(149)
  await rest()
  expect(did()).toEqual([])
  clock.advance(1)
  await rest()
  expect(did()).toEqual([`announce ${VIP}`])
})

test('the addresses of a lost member are taken over, and given back when it returns', async () => {
  const { fast, did, member, serving } = stage()
  await serving()
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'b', 'a') }] })
  expect(did().at(-1)).toBe(`withdraw ${VIP}`)
  member('leave', 'b', 'dead', 'a')
  expect(did()).toEqual([`announce ${VIP}`])
  member('join', 'b', 'alive', 'a', 'b')
  expect(did()).toEqual([`withdraw ${VIP}`])
})

test('without gossip, the address of a pod that is gone is taken over, and given back when the new speaker claims it', async () => {
  const { fast, wire, carrier, did, reports, rest } = stage(undefined, { hasGossip: false })
  const setPods = (isReady: Record<string, boolean>) => fast.handle({ type: 'pods', nodes: new Map(Object.entries(isReady)) })
  carrier(true)
  setPods({ a: true, b: true })
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'b', 'a') }] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  expect(did()).toEqual([])
  setPods({ a: true })
  expect(did()).toEqual([`announce ${VIP}`])
  setPods({ a: true, b: false })
  expect(did()).toEqual([])
  wire.onForeign({ address: VIP, mac: mac('02:00:00:00:00:02'), link: 'eth0' })
  expect([did(), reports.filter(({ type }) => type === 'foreign')]).toEqual([[`withdraw ${VIP}`], []])
})

test('a speaker that was declared dead, or lost a member that returns, announces its addresses again: another may have claimed them', async () => {
  const { clock, fast, did, member, serving } = stage()
  await serving()
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(OTHER, 'b', 'a') }] })
  did()
  const again = [`announce again ${VIP}`]
  member('accused', 'a', 'alive', 'a', 'b')
  member('accused', 'a', 'alive', 'a', 'b')
  clock.advance(499)
  expect(did()).toEqual([])
  clock.advance(1)
  expect(did()).toEqual(again)
  member('leave', 'b', 'dead', 'a')
  member('join', 'b', 'alive', 'a', 'b')
  did()
  clock.advance(500)
  expect(did()).toEqual(again)
  member('leave', 'b', 'left', 'a')
  member('join', 'b', 'alive', 'a', 'b')
  did()
  clock.advance(500)
  expect(did()).toEqual([])
})

test('a second speaker with the name of a member is reported', async () => {
  const { tell, reports, serving } = stage()
  await serving()
  const [member] = members('b')
  if (member !== undefined) tell({ type: 'conflict', member, other: { ...member, address: '192.0.2.99' } })
  expect(reports.at(-1)).toEqual({ type: 'fault', fault: 'MemberNameTwice', fields: { member: 'b', address: '192.0.2.99' } })
})

test('an address that leaves the table is not answered any more', async () => {
  const { fast, did, serving } = stage()
  await serving()
  did()
  fast.handle({ type: 'table', deltas: [{ do: 'delete', address: VIP }] })
  expect(did()).toEqual([`withdraw ${VIP}`])
})

test('the last carrier goes: everything is withdrawn at once; it is back: first the gossip cluster, then the addresses', async () => {
  const { gossip, did, reports, carrier, rest, serving } = stage()
  const joined = () => reports.filter(({ type }) => type === 'joined').length
  await serving()
  did()
  carrier(false)
  expect(did()).toEqual([`withdraw ${VIP}`, `withdraw ${OTHER}`])
  gossip.joined = Promise.withResolvers()
  carrier(true)
  await rest()
  expect([did(), joined()]).toEqual([[], 1])
  gossip.joined.resolve(1)
  await rest()
  expect([did(), joined()]).toEqual([[`announce ${VIP}`, `announce ${OTHER}`], 2])
})

test('beside a link that kept its carrier, a returned one is used only after the members were met again', async () => {
  const { fast, gossip, link, speaking, rest, serving } = stage()
  const overlay = link('vxlan.calico', 3, true)
  await serving()
  fast.setLinks(host([link('eth0', 2, true), overlay]))
  await rest()
  fast.setLinks(host([link('eth0', 2, false), overlay]))
  expect(speaking()).toEqual(['vxlan.calico'])
  gossip.joined = Promise.withResolvers()
  fast.setLinks(host([link('eth0', 2, true), overlay]))
  await rest()
  expect(speaking()).toEqual(['vxlan.calico'])
  gossip.joined.resolve(1)
  await rest()
  expect(speaking()).toEqual(['eth0', 'vxlan.calico'])
})

test('a link that is lost and back once more during that is waited for once more', async () => {
  const { fast, gossip, link, speaking, rest, serving } = stage()
  const overlay = link('vxlan.calico', 3, true)
  const cable = (carrier: boolean) => fast.setLinks(host([link('eth0', 2, carrier), overlay]))
  await serving()
  cable(false)
  await rest()
  const first = Promise.withResolvers<number>()
  gossip.joined = first
  cable(true)
  await rest()
  cable(false)
  cable(true)
  gossip.joined = Promise.withResolvers()
  first.resolve(1)
  await rest()
  expect(speaking()).toEqual(['vxlan.calico'])
  gossip.joined.resolve(1)
  await rest()
  expect(speaking()).toEqual(['eth0', 'vxlan.calico'])
})

test('a port of a bridge has its cable again: missing members are joined at once', async () => {
  const { fast, gossip, link, rest, serving } = stage()
  const bridge = link('br0', 2, true)
  await serving()
  fast.setLinks(host([bridge], [link('eth0', 3, false)]))
  await rest()
  gossip.members = members('a')
  const joined: string[] = []
  gossip.join = async (addresses) => joined.push(...addresses)
  fast.setLinks(host([bridge], [link('eth0', 3, true)]))
  await rest()
  expect(joined).toEqual(['b'])
})

test('a leaving speaker answers for each address until its successor is heard, then shuts down', async () => {
  const { fast, wire, gossip, did, rest, serving } = stage()
  await serving()
  did()
  const left = fast.leave()
  await rest()
  expect(did()).toEqual(['quiet'])
  wire.onForeign({ address: OTHER, mac: mac('02:00:00:00:00:02'), link: 'eth0' })
  expect(did()).toEqual([`withdraw ${OTHER}`])
  gossip.left.resolve(true)
  await rest()
  expect(did()).toEqual([])
  wire.onForeign({ address: VIP, mac: mac('02:00:00:00:00:02'), link: 'eth0' })
  await rest()
  expect(did()).toEqual([`withdraw ${VIP}`, 'close', 'shut down'])
  await left
})

test('a successor that is never heard is waited for no longer than a second', async () => {
  const { clock, fast, gossip, did, rest, serving } = stage()
  await serving()
  did()
  void fast.leave()
  gossip.left.resolve(true)
  clock.advance(999)
  await rest()
  expect(did()).toEqual(['quiet'])
  clock.advance(1)
  await rest()
  expect(did()).toEqual(['close', 'shut down'])
})

test('after SIGTERM to a pod that does not terminate, a change of the pods does not take the leave back', async () => {
  const { clock, fast, sent, serving } = stage(UNHEARD)
  await serving()
  await clock.pass(5_000)
  void fast.leave()
  fast.handle({ type: 'pods', nodes: new Map(Object.entries({ a: false, b: true })) })
  await clock.pass(300)
  expect(sent.at(-1)).toMatchObject({ leaving: true })
})

test('the only candidate has no successor to wait for', async () => {
  const { fast, gossip, did, rest, serving } = stage()
  await serving()
  fast.handle({ type: 'table', deltas: [VIP, OTHER].map((address) => ({ do: 'set', entry: entry(address, 'a') })) })
  did()
  void fast.leave()
  gossip.left.resolve(true)
  await rest()
  expect(did()).toEqual(['quiet', 'close', 'shut down'])
})

test('a better candidate that stops sending heartbeats has the address by MetalLB’s rule', async () => {
  const { clock, fast, wire, gossip, carrier, did, rest, member } = stage(UNHEARD)
  const sending = members('a', 'b').map((one) => ({ ...one, meta: encodeMeta({ sendsHeartbeats: true, nics: [] }) }))
  gossip.members = sending
  carrier(true)
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, 'b', 'a') }] })
  fast.handle({ type: 'serve', secretKey: undefined })
  await rest()
  clock.advance(5_000)
  expect(did()).toEqual([`announce ${VIP}`]) // no node was heard to hold it
  member('update', 'b', 'alive', 'a', 'b')
  wire.onForeign({ address: VIP, mac: mac('02:00:00:00:00:02'), link: 'eth0' })
  expect(did()).toEqual([`withdraw ${VIP}`])
})

test('missing interfaces are reported once, and again when others disappear or none is left', async () => {
  const { clock, fast, link, reports, serving } = stage()
  const missing = () => reports.splice(0).filter(({ type }) => type === 'interface-missing')
  const name = (...interfaces: readonly string[]) =>
    fast.handle({ type: 'table', deltas: [{ do: 'set', entry: { ...entry(VIP, 'a'), interfaces } }] })
  await serving()
  name('eth0', 'eth7')
  clock.advance(5_000)
  expect(missing()).toMatchObject([{ address: VIP, interfaces: ['eth7'], nowhere: false }])
  name('eth7')
  expect(missing()).toMatchObject([{ interfaces: ['eth7'], nowhere: true }])
  name('eth0')
  fast.setLinks(host([link('eth1', 3, true)]))
  expect(missing()).toMatchObject([{ interfaces: ['eth0'], nowhere: true }])
})

test('the pass restores an answer that got lost without an event, and counts it', async () => {
  const { clock, reports, table, did, serving } = stage()
  const corrections = () => reports.reduce((sum, one) => sum + ((one.type === 'counters' && one.counters.corrections) || 0), 0)
  await serving()
  clock.advance(5_000)
  expect([did().length, corrections()]).toEqual([2, 0])
  table.delete(OTHER)
  clock.advance(1_000)
  expect([did(), corrections()]).toEqual([[`announce ${OTHER}`], 1])
})

test('preferred nodes answer only while every member knows of preferences', async () => {
  const { fast, gossip, did, member, reports, serving } = stage()
  await serving()
  did()
  fast.handle({
    type: 'table',
    deltas: [{ do: 'set', entry: { ...entry(VIP, 'b', 'a'), preferred: ['a', 'b'], scores: [10, 0] } }],
  })
  expect([did(), reports.at(-1)]).toMatchObject([[`withdraw ${VIP}`], { msg: 'preferredNodeSelectors ignored' }])
  gossip.meta = encodeMeta({ sendsHeartbeats: false, nics: [] })
  member('update', 'b', 'alive', 'a', 'b')
  expect(did()).toEqual([`announce ${VIP}`])
})

test('a stand-in tells the checks of speakers from the requests of clients', async () => {
  const { wire, gossip, member, serving } = stage()
  const [speaker, client] = [mac('02:00:00:00:00:02'), mac('02:00:00:00:00:99')]
  await serving()
  gossip.meta = encodeMeta({ sendsHeartbeats: true, nics: [{ mac: speaker, subnet: 0, lacksIpv6: false }] })
  member('update', 'b', 'alive', 'a', 'b')
  expect([speaker, OUR_MAC, client].map((from) => wire.onStandInRequest(VIP, 'eth0', from))).toEqual([false, false, true])
})

test('an address that a client has asked for may exceed the share of the router’s entries, and one that a speaker has probed may not', async () => {
  const { fast, wire, gossip, link, member, serving } = stage()
  await serving()
  const [speaker, client] = [mac('02:00:00:00:00:0b'), mac('02:00:00:00:00:99')]
  gossip.meta = encodeMeta({ sendsHeartbeats: false, nics: nicsOf([{ ...link('eth0', 2, true), mac: speaker }]) })
  member('update', 'b', 'alive', 'a', 'b')
  const others = Array.from({ length: 600 }, (_, i) => entry(ip(`10.0.${i >> 8}.${i & 255}`), 'b'))
  fast.handle({ type: 'table', deltas: others.map((one) => ({ do: 'set', entry: one })) })
  wire.onAnswered(VIP, 'eth0', client)
  wire.onAnswered(OTHER, 'eth0', speaker)
  expect([VIP, OTHER].map((address) => wire.maxRouterEntries('eth0', address))).toEqual([512, 256])
})

test('speakers share the router’s entries from the first piece of a large table, until it shrinks', async () => {
  const { fast, wire, member, serving } = stage()
  await serving()
  member('update', 'b', 'alive', 'a', 'b')
  const shares = [600, 2].map((finalSize) => {
    fast.handle({ type: 'table', deltas: [], finalSize })
    return wire.maxRouterEntries('eth0', VIP)
  })
  expect(shares).toEqual([256, 512])
})

test('a node that gossip cannot reach withdraws its addresses, because the others take them', async () => {
  const { wire, table, serving } = stage()
  await serving()
  expect(table.size).toBe(2)
  wire.onReachable(false)
  expect(table.size).toBe(0)
})

test('the first of hundreds of candidates keeps its name, and gets the address when it joins', async () => {
  const { fast, member, speaking, serving } = stage()
  await serving()
  const others = Array.from({ length: 300 }, (_, i) => `n${i}`)
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(VIP, ...others, 'a') }] })
  expect(speaking()).toEqual(['eth0'])
  member('join', 'n0', 'alive', 'a', 'n0')
  expect(speaking()).toBeUndefined()
})

test('an interface in a VRF is used as soon as an advertisement names it', async () => {
  const { fast, link, serving, speaking, clock } = stage()
  await serving()
  const red = { ...link('red', 4, true), kind: 'vrf', vrfTable: 10, noArp: true }
  fast.setLinks(host([red, link('eth0', 2, true)], [link('eth1', 3, true)]))
  await clock.pass(5_000)
  expect(speaking()).toEqual(['eth0'])
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: { ...entry(VIP, 'a', 'b'), interfaces: ['eth1'] } }] })
  await clock.pass(5_000)
  expect(speaking()).toEqual(['eth1'])
})

test('the main thread hears when another machine answers for an address, and when it stops', async () => {
  const { fast, serving, member, reports, clock, strangers } = stage(UNHEARD)
  const address = ip('192.0.2.42')
  const listConflicts = () => reports.flatMap((one) => (one.type === 'conflict' ? [one.machine?.mac ?? 'nobody'] : []))
  strangers.set(address, new Map([[mac('02:00:00:00:00:99'), 'eth0']]))
  await serving()
  member('leave', 'b', 'left', 'a') // The MACs of b are unknown, so it could be that machine.
  fast.handle({ type: 'peers', addresses: [] })
  await clock.pass(60_000)
  fast.handle({ type: 'table', deltas: [{ do: 'set', entry: entry(address, 'a') }] })
  await clock.pass(120_000)
  expect(listConflicts()).toEqual(['02:00:00:00:00:99'])
  strangers.clear()
  await clock.pass(600_000)
  expect(listConflicts()).toEqual(['02:00:00:00:00:99', 'nobody'])
})
