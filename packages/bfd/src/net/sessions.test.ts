import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ip } from '../../../inet/src/testing/addresses.ts'
import { memoryUdp } from '../testing/memory-udp.ts'
import type { WantedSession } from './neighbor.ts'
import { BfdSessions } from './sessions.ts'
import type { OpenUdp } from './udp.ts'

const profile = { receiveInterval: 50, transmitInterval: 50 }
const AT_NODE: WantedSession = { local: ip('192.0.2.11'), remote: ip('192.0.2.1'), device: undefined, multihop: false, profile }
const AT_ROUTER = { ...AT_NODE, local: AT_NODE.remote, remote: AT_NODE.local }

function openPair() {
  const [clock, random, failures] = [virtualClock(), dice(1), [] as string[]]
  const wire = { reachesNode: () => true }
  const openUdp = memoryUdp(clock, ({ to }) => to !== AT_NODE.local || wire.reachesNode())
  const open = (name: string) =>
    new BfdSessions({
      clock,
      random,
      openUdp,
      onChange() {},
      onDrop() {},
      onFailure: (_, reason) => failures.push(`${name} ${reason}`),
    })
  const [node, router] = [open('node'), open('router')]
  const start = (atNode: Partial<WantedSession> = {}, atRouter: Partial<WantedSession> = {}) => {
    node.setWanted([{ ...AT_NODE, ...atNode }])
    router.setWanted([{ ...AT_ROUTER, ...atRouter }])
    clock.advance(100)
  }
  return { clock, random, failures, wire, openUdp, node, router, start }
}

test('a session survives the loss of two packets in three, and notices silence in time', () => {
  const { clock, failures, wire, start } = openPair()
  start()
  let count = 0
  wire.reachesNode = () => count++ % 3 === 0
  clock.advance(60_000)
  expect(failures).toEqual([])
  wire.reachesNode = () => false
  clock.advance(152)
  expect(failures).toEqual(['node BfdTimeExpired', 'router BfdDownAtPeer'])
})

test('no change of profiles takes a session down', () => {
  const { random, failures, node, start } = openPair()
  const interval = () => 10 + Math.floor(random() ** 3 * 2_000)
  const anyProfile = () => ({ profile: { receiveInterval: interval(), transmitInterval: interval() } })
  for (let i = 0; i < 2_000; i++) start(anyProfile(), anyProfile())
  expect([failures, node.statusOf(AT_NODE).state]).toEqual([[], 'Up'])
})

test('a session follows the port that the peer uses', () => {
  const { node, start } = openPair()
  start({ profile: { passiveMode: true } }, { multihop: true })
  expect(node.statusOf(AT_NODE)).toMatchObject({ state: 'Up', multihop: true })
})

test('a removed session is no failure for the peer, and frees its ports; a closed one falls silent', () => {
  const { clock, failures, openUdp, node, start } = openPair()
  start()
  node.setWanted([])
  clock.advance(5_000)
  openUdp(AT_NODE, 3784, () => {}).close()
  expect(failures).toEqual([])
  start()
  node.close()
  clock.advance(200)
  expect(failures).toEqual(['router BfdTimeExpired'])
})

test('while another daemon has a port, nothing is sent', () => {
  const { clock, openUdp, node, router, start } = openPair()
  const other = openUdp(AT_NODE, 4784, () => {})
  start()
  expect([node.statusOf(AT_NODE).reason, router.statusOf(AT_ROUTER).packetsReceived]).toEqual(['BfdPortTaken', 0])
  other.close()
  clock.advance(1_000)
  expect(node.statusOf(AT_NODE).state).toBe('Up')
})

test('packets with our discriminator count, from any address', () => {
  const { clock, random, openUdp, node } = openPair()
  const fromFirstAddress: OpenUdp = (end, port, onPacket) =>
    openUdp(port < 49_152 ? end : { ...end, local: ip('192.0.2.2') }, port, onPacket)
  const router = new BfdSessions({ clock, random, openUdp: fromFirstAddress, onChange() {}, onDrop() {}, onFailure() {} })
  node.setWanted([AT_NODE])
  router.setWanted([AT_ROUTER])
  clock.advance(3_000)
  expect([node.statusOf(AT_NODE).state, router.statusOf(AT_ROUTER).state]).toEqual(['Up', 'Up'])
})

test.each([
  ['the address is missing', 'EADDRNOTAVAIL', () => true],
  ['the random source port is in use', 'EADDRINUSE', (port: number) => port >= 49_152],
])('no other daemon is blamed if %s', (_, code, fails) => {
  const { clock, random, openUdp, router } = openPair()
  let isBroken = true
  const openOrFail: OpenUdp = (end, port, onPacket) => {
    if (isBroken && fails(port)) throw Object.assign(new Error('bind'), { code })
    return openUdp(end, port, onPacket)
  }
  const codes = new Set<string>()
  const node = new BfdSessions({
    clock,
    random,
    openUdp: openOrFail,
    onChange() {},
    onDrop() {},
    onFailure() {},
    onOpenFailed: (_, code) => void codes.add(code),
  })
  node.setWanted([AT_NODE])
  router.setWanted([AT_ROUTER])
  expect(node.statusOf(AT_NODE)).toMatchObject({ state: 'Down', reason: 'BfdNoAnswer' })
  expect([...codes]).toEqual([code])
  isBroken = false
  clock.advance(2_000)
  expect(node.statusOf(AT_NODE).state).toBe('Up')
})
