import { BfdSessions } from '@clarion/bfd'
import { dice } from '@clarion/lab/sim/dice'
import type { Log } from '@clarion/program'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { memoryUdp } from '../../../../bfd/src/testing/memory-udp.ts'
import { MemoryRouter } from '../../../../bgp/src/testing/memory-router.ts'
import { PEER, ROUTE } from '../../../../bgp/src/testing/samples.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'
import { aLink, mapOf } from '../../../../link/src/testing/links.ts'
import type { PeerStatus, ResolvedPeer } from '../../bgp-protocol.ts'
import { logSessionChange } from '../../main/bgp/session-log.ts'
import { BgpAnnouncer, type BgpOptions, identifierOf } from './bgp-announcer.ts'

const [NODE, PREFIX] = [ip('192.0.2.11'), '203.0.113.1/32']
const LOWERED_MED = 4_000_000_001
const bfd = {
  name: 'fast',
  receiveInterval: 50,
  transmitInterval: 50,
  detectMultiplier: 3,
  echoInterval: 50,
  echoMode: false,
  passiveMode: false,
  minimumTtl: 1,
}
const AT_ROUTER = { local: ip('192.0.2.1'), remote: NODE, device: undefined, multihop: false, profile: bfd }

async function startAnnouncer(peer: Partial<ResolvedPeer> = {}) {
  const [clock, random, log, bfdFailures] = [virtualClock(), dice(1), [] as string[], [] as string[]]
  const neighbor = new MemoryRouter(clock).neighbor(NODE)
  const openUdp = memoryUdp(clock)
  const routerBfd = new BfdSessions({
    clock,
    random,
    openUdp,
    onChange() {},
    onDrop() {},
    onFailure: (_, why) => bfdFailures.push(why),
  })
  routerBfd.setWanted([AT_ROUTER])
  const note: Log['info'] = (msg, fields) => void log.push(`${msg} ${fields?.reason ?? ''}`.trim())
  let last: PeerStatus | undefined
  const report: BgpOptions['report'] = (message) => {
    const now = message.type === 'sessions' ? message.peers[0] : undefined
    if (now !== undefined) logSessionChange(last, now, { debug: note, info: note, warn: note, error: note })
    last = now
  }
  const announcer = new BgpAnnouncer({ node: 'n1', clock, random, report }, { transport: neighbor, openUdp })
  const sets = [new Map([['tor', ROUTE]]), new Map([['another', ROUTE]])]
  announcer.handle({
    announcer: 'bgp',
    type: 'routes',
    sets,
    deltas: [PREFIX, '203.0.113.2/32'].map((prefix, set) => ({ prefix, set })),
    isLast: true,
  })
  announcer.handle({ announcer: 'bgp', type: 'peers', peers: [{ ...PEER, name: 'tor', ebgpMultiHop: false, bfd, ...peer }] })
  await clock.pass(100)
  expect(neighbor.dialledAt).toEqual([])
  announcer.setLinks(mapOf(aLink({ addresses: [{ ip: NODE, prefixLength: 24 }] })))
  await clock.pass(200)
  expect([...neighbor.routes.keys()]).toEqual([PREFIX])
  log.length = 0
  const medAfter = (ms: number) => clock.pass(ms).then(() => neighbor.routes.get(PREFIX)?.med)
  return { clock, log, neighbor, routerBfd, bfdFailures, announcer, medAfter }
}

test('the pieces of one change share an UPDATE', async () => {
  const { announcer, clock, neighbor } = await startAnnouncer()
  const [before, sets] = [neighbor.received.length, [new Map([['tor', ROUTE]])]]
  for (const i of [1, 2, 3]) {
    announcer.handle({
      announcer: 'bgp',
      type: 'routes',
      sets,
      deltas: [{ prefix: `198.18.0.${i}/32`, set: 0 }],
      isLast: i === 3,
    })
    await clock.pass(5)
  }
  expect([neighbor.received.length - before, neighbor.routes.size]).toEqual([1, 4])
})

test('an unhealthy node that leaves falls behind the other unhealthy ones', async () => {
  const { announcer, medAfter } = await startAnnouncer()
  announcer.setLowered(true)
  void announcer.leave()
  expect(await medAfter(5)).toBe(LOWERED_MED + 1)
})

test('an isolated node lowers its routes', async () => {
  const { announcer, medAfter } = await startAnnouncer()
  announcer.setLowered(true)
  expect(await medAfter(5)).toBe(LOWERED_MED)
  announcer.setLowered(false)
  expect(await medAfter(5)).toBe(0)
})

test.each([
  [true, false],
  [false, true],
])('leaving lowers, withdraws and ceases (graceful restart: %s, successor: %s)', async (gracefulRestart, hasSuccessor) => {
  const { announcer, medAfter, neighbor, clock, bfdFailures } = await startAnnouncer({ gracefulRestart })
  if (hasSuccessor) announcer.handle({ announcer: 'bgp', type: 'restarting' })
  const left = announcer.leave()
  announcer.setLowered(false)
  expect([await medAfter(990), await medAfter(20), neighbor.received.at(-1)?.type]).toEqual([LOWERED_MED, undefined, 'update'])
  await Promise.all([clock.pass(1_000), left])
  expect(neighbor.received.at(-1)).toMatchObject({ code: 6, subcode: 2 })
  expect(bfdFailures).toEqual([])
})

test.each([
  [undefined, 119_000],
  [30, 29_000],
])('before a restart, BGP and BFD fall silent and the routes stay (restart time: %s)', async (restartSeconds, keptMs) => {
  const { announcer, medAfter, bfdFailures } = await startAnnouncer({ gracefulRestart: true, restartSeconds })
  announcer.handle({ announcer: 'bgp', type: 'restarting' })
  await announcer.leave()
  expect([await medAfter(keptMs), await medAfter(2_000), bfdFailures]).toEqual([0, undefined, ['BfdTimeExpired']])
})

/** Like FRR, the router ignores a new speaker while it has the session of the last one. Returns when the new speaker dials. */
async function restartBeside(routerIntervalMs: number | undefined, peer: Partial<ResolvedPeer>): Promise<number | undefined> {
  const clock = virtualClock()
  let isRestarted = false
  const openUdp = memoryUdp(clock, ({ from }) => !isRestarted || from !== NODE || routerBfd.statusOf(AT_ROUTER).state !== 'Up')
  const ports = { clock, random: dice(1), openUdp, onChange() {}, onDrop() {}, onFailure() {} }
  const [routerBfd, lastSpeaker] = [new BfdSessions(ports), new BfdSessions(ports)]
  const profile = { receiveInterval: routerIntervalMs, transmitInterval: routerIntervalMs }
  if (routerIntervalMs !== undefined) routerBfd.setWanted([{ ...AT_ROUTER, profile }])
  lastSpeaker.setWanted([{ ...AT_ROUTER, local: NODE, remote: AT_ROUTER.local, profile: peer.bfd ?? bfd }])
  await clock.pass(100)
  lastSpeaker.close()
  isRestarted = true
  const transport = new MemoryRouter(clock).neighbor(NODE)
  const announcer = new BgpAnnouncer({ ...ports, node: 'n1', report() {} }, { transport, openUdp })
  announcer.setLinks(mapOf(aLink({ addresses: [{ ip: NODE, prefixLength: 24 }] })))
  const peers = [{ ...PEER, name: 'tor', ebgpMultiHop: false, bfd, gracefulRestart: true, ...peer }]
  announcer.handle({ announcer: 'bgp', type: 'peers', peers })
  await clock.pass(20_000)
  return transport.dialledAt.map((at) => Math.round((at - 100) / 1_000))[0]
}

test.each([
  ["the router's old session of 50 ms × 3", 50, {}, 0],
  ["the router's old session of 2 s × 3", 2_000, {}, 6],
  ['10 s at most', 3_000, { bfd: { ...bfd, detectMultiplier: 9 } }, 10],
  ['a third of the restart time at most', 2_000, { restartSeconds: 12 }, 4],
  ['3 s if the router is silent', undefined, {}, 3],
  ['nothing without graceful restart', 2_000, { gracefulRestart: false }, 0],
])('the first dial waits for %s', async (_, routerIntervalMs, peer, seconds) => {
  expect(await restartBeside(routerIntervalMs, peer)).toBe(seconds)
})

test('silent BFD ends the session once; BGP then runs without it', async () => {
  const { routerBfd, clock, log } = await startAnnouncer()
  routerBfd.close()
  await clock.pass(10_000)
  expect(log).toEqual(['BGP session down BfdDown', 'BFD session down BfdTimeExpired', 'BGP session established'])
})

test.each([
  [0, 1],
  [5_000, 2],
])('the router replaces its BFD session after %d ms: %d dials', async (ms, dials) => {
  const { routerBfd, clock, neighbor } = await startAnnouncer()
  await clock.pass(ms)
  routerBfd.close()
  routerBfd.setWanted([AT_ROUTER])
  await clock.pass(2_000)
  expect(neighbor.dialledAt).toHaveLength(dials)
})

test('a router whose BFD comes back is dialled at once', async () => {
  const { routerBfd, clock, neighbor, medAfter } = await startAnnouncer({ timers: { ...PEER.timers, connect: 120_000 } })
  routerBfd.close()
  neighbor.refusal = 'ECONNREFUSED'
  neighbor.hangUp()
  await clock.pass(70_000)
  neighbor.refusal = undefined
  routerBfd.setWanted([AT_ROUTER])
  expect(await medAfter(100)).toBe(0)
})

test('a peer that stays down is logged once, and a removed one leaves no timer', async () => {
  const { announcer, routerBfd, clock, neighbor, log } = await startAnnouncer({ bfd: undefined })
  routerBfd.close()
  neighbor.refusal = 'ECONNREFUSED'
  neighbor.hangUp()
  await clock.pass(60_000)
  announcer.handle({ announcer: 'bgp', type: 'peers', peers: [] })
  await clock.pass(10)
  expect([log, clock.waiting()]).toEqual([['BGP session down ConnectionLost', 'failed to connect to peer ConnectionRefused'], 0])
})

test('BFD runs before the router accepts a connection, and again when its VRF is created again', async () => {
  const { announcer, routerBfd, clock, neighbor } = await startAnnouncer({ bfd: undefined })
  const withVrf = (index: number) =>
    announcer.setLinks(mapOf(aLink({ addresses: [{ ip: NODE, prefixLength: 24 }] }), aLink({ index, name: 'red' })))
  withVrf(7)
  neighbor.refusal = 'ECONNREFUSED'
  announcer.handle({ announcer: 'bgp', type: 'peers', peers: [{ ...PEER, name: 'tor', ebgpMultiHop: false, bfd, vrf: 'red' }] })
  await clock.pass(2_000)
  expect(routerBfd.statusOf(AT_ROUTER)).toMatchObject({ state: 'Up', upEvents: 1 })
  withVrf(8)
  await clock.pass(5_000)
  expect(routerBfd.statusOf(AT_ROUTER)).toMatchObject({ state: 'Up', upEvents: 2 })
})

test("router IDs are MetalLB's, unless routers refuse them", () => {
  const ids = Array.from({ length: 2_000 }, (_, i) => identifierOf(`worker-${i}`))
  expect(ids.filter((id) => /^(0|127|22[4-9]|2[3-5]\d)\./.test(id))).toEqual([])
  expect([new Set(ids).size, identifierOf('worker-21')]).toEqual([2_000, '111.39.27.126'])
  expect(identifierOf('123456789')).toBe('38.57.244.203') // The check value of CRC-32 is CBF43926.
})

test('a session survives when its peer becomes the default gateway, and ends 5 s after the default route', async () => {
  const { announcer, clock, neighbor } = await startAnnouncer()
  const link = aLink({ addresses: [{ ip: NODE, prefixLength: 24 }] })
  const routed = mapOf({ ...link, defaultRoutes: [{ ip: AT_ROUTER.local, table: 254, metric: 0 }] })
  announcer.setLinks(routed)
  const peer = { ...PEER, name: 'tor', at: { gateway: 'ipv4' }, ebgpMultiHop: false, bfd } as const
  announcer.handle({ announcer: 'bgp', type: 'peers', peers: [peer] })
  for (const links of [routed, mapOf(link), routed, mapOf(link)]) {
    announcer.setLinks(links)
    await clock.pass(4_000)
    expect([neighbor.dialledAt.length, neighbor.routes.size]).toEqual([1, 1])
  }
  await clock.pass(1_100)
  expect(neighbor.routes.size).toBe(0)
})
