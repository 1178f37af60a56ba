import type { Mac } from '@clarion/inet'
import { type MemoryPort, memoryLan } from '@clarion/link/net'
import { encodeEthernet } from '@clarion/link/wire'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { mac } from '../../../inet/src/testing/addresses.ts'
import { aLink } from '../../../link/src/testing/links.ts'
import type { Heartbeat } from '../wire/heartbeat.ts'
import { heartbeatKey, heartbeatPorts } from './open-port.ts'
import type { HeartbeatPort } from './port.ts'

const CLUSTER = '1122334455667788'
const KEY = heartbeatKey(new Uint8Array(32).fill(1))

const id = (n: number) => n.toString(16).padStart(8, '0').repeat(2)

function beat(node: number, boot: number, of: Partial<Heartbeat> = {}): Heartbeat {
  return {
    kind: 'beat',
    ready: true,
    leaving: false,
    isolated: false,
    cluster: CLUSTER,
    node: id(node),
    linkIndex: 2,
    boot: id(boot),
    sequence: 0,
    intervalMs: 100,
    revision: 0n,
    holdCount: 0,
    holdDigest: 0,
    reports: [],
    holds: [],
    nonce: undefined,
    ...of,
  }
}

interface Speaker {
  readonly port: HeartbeatPort
  readonly plug: MemoryPort
  /** Its events, in order: `boot@time`, or a drop. */
  readonly told: string[]
  say(to?: Mac): boolean
}

/** Speakers on one LAN, on a clock that the test moves. */
function lan() {
  const clock = virtualClock()
  const wire = memoryLan(clock)
  const frames: Uint8Array[] = []
  const spy = wire.attach(aLink({ mac: mac('02:00:00:00:01:99') }))
  const ear = spy.open(spy.link, {
    etherType: 0x88b5,
    onFrame: ({ bytes }) => frames.push(bytes.slice()),
    onDrop() {},
    onClosed() {},
  })
  ear.join(mac('03:43:4c:41:00:01'))
  const plugIn = (node: number) => wire.attach(aLink({ mac: mac(`02:00:00:00:00:${id(node).slice(-2)}`) }))
  let nonces = 0
  const speaker = (
    node: number,
    { boot = node, key = KEY, cluster = CLUSTER, former = [] as readonly string[], plug = plugIn(node) } = {},
  ): Speaker => {
    const told: string[] = []
    const port = heartbeatPorts({ open: plug.open, clock, nonce: () => id(++nonces) })(plug.link, {
      clusters: () => [cluster, ...former],
      keys: () => [key],
      onHeartbeat: (heartbeat, from, at) =>
        told.push(`${Number.parseInt(heartbeat.boot.slice(8), 16)} of ${from.slice(-2)} @${at}`),
      onDrop: (why) => told.push(why),
      onClosed: (why) => told.push(why),
    })
    return { port, plug, told, say: (to) => port.send(beat(node, boot, { cluster }), to) }
  }
  /** A moment in which frames arrive. */
  const turn = (ms = 0) => clock.advance(ms)
  return { clock, frames, speaker, plugIn, turn }
}

/** Two speakers that know each other. */
function pair() {
  const world = lan()
  const [a, b] = [world.speaker(1), world.speaker(2)]
  for (let i = 0; i < 2; i++) {
    a.say()
    b.say()
    world.turn()
  }
  world.turn(100)
  a.told.length = 0
  b.told.length = 0
  return { ...world, a, b }
}

test('a speaker counts as soon as it has returned a nonce', () => {
  const { speaker, turn } = lan()
  const [a, b] = [speaker(1), speaker(2)]
  b.say()
  turn()
  a.say()
  turn()
  expect(b.told).toEqual(['heartbeat-unproven'])
  turn(100)
  a.say()
  turn()
  expect(b.told).toEqual(['heartbeat-unproven', '1 of 01 @100'])
})

test('a heartbeat to one member is received only by that one', () => {
  const { speaker, turn, a, b } = pair()
  const c = speaker(3)
  a.say(b.plug.link.mac)
  turn()
  expect([b.told, c.told]).toEqual([['1 of 01 @100'], []])
})

test('a recorded frame counts once, also if another was faster', () => {
  const { frames, turn, a, b } = pair()
  frames.length = 0
  a.say()
  a.say()
  turn()
  const [first = new Uint8Array(), second = new Uint8Array()] = frames
  b.told.length = 0
  for (const frame of [first, second, first]) b.plug.arrive(frame)
  expect(b.told).toEqual(Array(3).fill('heartbeat-replayed'))
})

test('frames that overtake each other count', () => {
  const { frames, turn, a, b } = pair()
  frames.length = 0
  b.plug.cut()
  for (let i = 0; i < 40; i++) a.say()
  turn()
  b.plug.heal()
  const [tooLate, ...rest] = frames
  for (const frame of rest.slice(-31).reverse()) b.plug.arrive(frame)
  expect(b.told).toEqual(Array(31).fill('1 of 01 @100'))
  if (tooLate !== undefined) b.plug.arrive(tooLate)
  expect(b.told.at(-1)).toBe('heartbeat-replayed')
})

test('a recorded boot id does not come back', () => {
  const { frames, speaker, turn, a, b } = pair()
  frames.length = 0
  for (let i = 0; i < 5; i++) a.say()
  turn()
  a.port.close()
  a.plug.remove()
  const again = speaker(1, { boot: 77 })
  const fresh = speaker(4)
  for (const one of [again, fresh, b, again]) {
    one.say()
    turn(100)
  }
  fresh.told.length = 0
  for (const frame of frames.slice(0, 5)) {
    fresh.plug.arrive(frame)
    turn(100)
  }
  expect(fresh.told).toEqual(Array(5).fill('heartbeat-unproven'))
  again.say()
  turn()
  expect(fresh.told.at(-1)).toBe('77 of 01 @1000')
})

test('foreign and incomplete frames are dropped by name', () => {
  const { frames, speaker, turn, a, b } = pair()
  speaker(5, { cluster: id(9) }).say()
  speaker(6, { key: heartbeatKey(undefined) }).say()
  turn()
  frames.length = 0
  a.say()
  turn()
  b.told.splice(2)
  b.plug.arrive(frames[0]?.subarray(0, 70) ?? new Uint8Array())
  expect(b.told).toEqual(['heartbeat-foreign-cluster', 'heartbeat-not-authentic', 'heartbeat-truncated'])
})

test('speakers hear each other with a former id of their cluster', () => {
  const { speaker, turn, a } = pair()
  const renamed = speaker(3, { cluster: id(9), former: [CLUSTER] })
  renamed.port.send(beat(3, 3, { cluster: id(9) })) // a hears nothing of it yet
  for (let i = 0; i < 3; i++) {
    a.say()
    turn(100)
  }
  expect(renamed.told).toEqual(['heartbeat-unproven', '1 of 01 @200', '1 of 01 @300'])
})

test('waiting frames are passed on when they are read, dated by their arrival', () => {
  const { turn, a, b } = pair()
  b.plug.freeze()
  a.say()
  turn(5_000)
  expect(b.told).toEqual([])
  b.port.drain()
  expect(b.told).toEqual(['1 of 01 @100'])
})

test('a speaker that has returned to a snapshot is challenged again, and heard', () => {
  const { turn, speaker, a, b } = pair()
  for (let i = 0; i < 100; i++) a.say()
  turn(1_000)
  a.port.close()
  const restored = speaker(1, { plug: a.plug }) // the same boot id with an earlier sequence
  b.told.length = 0
  for (let i = 0; i < 2; i++) {
    restored.say()
    turn(100)
  }
  expect([b.told[0], b.told.at(-1)]).toEqual(['heartbeat-replayed', '1 of 01 @1200'])
})

test('a reopened port continues its sequence', () => {
  const { clock, speaker, plugIn, turn } = lan()
  const b = speaker(2)
  const plug = plugIn(3)
  const open = heartbeatPorts({ open: plug.open, clock })
  const options = { clusters: () => [CLUSTER], keys: () => [KEY], onHeartbeat() {}, onDrop() {}, onClosed() {} }
  b.say()
  turn()
  for (let i = 0; i < 3; i++) {
    const port = open(plug.link, options)
    port.send(beat(9, 9))
    turn(50)
    port.send(beat(9, 9))
    turn(50)
    port.close()
  }
  expect(b.told).toEqual(['heartbeat-unproven', ...[50, 100, 150, 200, 250].map((at) => `9 of 03 @${at}`)])
})

test('while a heartbeat waits, a known answer is not given before it is read', () => {
  const { turn, plugIn, a, b } = pair()
  const client = plugIn(9)
  const of = { etherType: 0x88b6, onFrame() {}, onDrop() {}, onClosed() {} }
  const answers: (number | undefined)[] = []
  const asking = client.open(client.link, { ...of, onFrame: ({ bytes }) => answers.push(bytes[14]) })
  const frame = (to: Mac, from: Mac, mark: number) =>
    encodeEthernet({ destination: to, source: from, etherType: of.etherType, payload: Uint8Array.of(mark) })
  const ask = () => {
    asking.send(frame(b.plug.link.mac, client.link.mac, 0))
    turn()
  }
  let decided = 0
  const answering = b.plug.open(b.plug.link, {
    ...of,
    onFrame: () => void answering.answer(() => frame(client.link.mac, b.plug.link.mac, ++decided)),
  })
  ask()
  ask()
  b.plug.freeze()
  a.say()
  ask()
  answering.receive()
  turn()
  expect(answers).toEqual([1, 1, 2])
})

test('reports that its link is gone', () => {
  const { b } = pair()
  b.plug.remove()
  expect([b.told, b.say()]).toEqual([['eth0 is gone'], false])
})

test('a speaker that starts among 252 others exceeds its proofs of one second, and meets the last ones in the next', () => {
  const { speaker, turn } = lan()
  const newcomer = speaker(255)
  const others = Array.from({ length: 252 }, (_, i) => speaker(i + 1))
  const countMetAfter = (ms: number) => {
    turn(ms)
    for (const { told } of [newcomer, ...others]) told.length = 0
    for (const other of others) other.say(newcomer.plug.link.mac)
    newcomer.say()
    turn()
    return [newcomer, ...others].flatMap(({ told }) => told.filter((line) => line.includes(' of '))).length
  }
  expect([0, 100, 1_000, 100].map(countMetAfter)).toEqual([0, 500, 500, 2 * 252])
})
