/** Heartbeats on real sockets: two speakers at the ends of a cable, and a machine between them that records and replays frames. */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { afterEach, describe, test } from 'node:test'
import type { Heartbeat } from '@clarion/heartbeat'
import { type HeartbeatPort, heartbeatKey, heartbeatPorts } from '@clarion/heartbeat/net'
import { eventually } from '@clarion/lab/machine/eventually'
import { loadNative, openPacketSocket, readMessages } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { backgroundClock } from '@clarion/program'
import { mac } from '../../../packages/inet/src/testing/addresses.ts'
import { layCable, rawSender, runIp } from './cable.ts'

const PATIENCE_MS = 5_000
const CLUSTER = '1122334455667788'
const KEY = heartbeatKey(new Uint8Array(32).fill(1))

const id = (n: number) => n.toString(16).padStart(8, '0').repeat(2)
const head = { ready: true, leaving: false, isolated: false, linkIndex: 2, intervalMs: 100, revision: 0n, sequence: 0 }
const empty = { holdCount: 0, holdDigest: 0, reports: [], holds: [], nonce: undefined }
const beat = (n: number, cluster: string): Heartbeat => ({ ...head, ...empty, kind: 'beat', cluster, node: id(n), boot: id(n) })

const opened: (() => void)[] = []

interface Speaker {
  readonly port: HeartbeatPort
  /** A node's number for each heartbeat, or a drop. */
  readonly told: (number | string)[]
  readonly ats: number[]
  say(): boolean
}

function speaker(link: Link, n: number, { key = KEY, cluster = CLUSTER } = {}): Speaker {
  const told: (number | string)[] = []
  const ats: number[] = []
  const port = heartbeatPorts({ open: openPacketSocket, clock: backgroundClock })(link, {
    clusters: () => [cluster],
    keys: () => [key],
    onHeartbeat(heartbeat, _from, at) {
      told.push(Number.parseInt(heartbeat.node.slice(8), 16))
      ats.push(at)
    },
    onDrop: (why) => told.push(why),
    onClosed: (why) => told.push(why),
  })
  opened.push(() => port.close())
  return { port, told, ats, say: () => port.send(beat(n, cluster)) }
}

/** Sends until the condition holds: a carrier, and an echo, need their time. */
async function sendUntil(holds: () => boolean, what: string, ...speaking: readonly Speaker[]): Promise<void> {
  const holdsOrSay = (): boolean => {
    if (holds()) return true
    for (const one of speaking) one.say()
    return false
  }
  await eventually(what, holdsOrSay, PATIENCE_MS, 5)
}

/** Two speakers that hear each other. */
async function pair() {
  const cable = layCable()
  opened.push(cable.remove)
  const [a, b] = [speaker(cable.a, 1), speaker(cable.b, 2)]
  await sendUntil(() => a.told.includes(2) && b.told.includes(1), 'both are heard', a, b)
  const quiet = async () => {
    await new Promise((resolve) => setTimeout(resolve, 20))
    for (const { told, ats } of [a, b]) {
      told.length = 0
      ats.length = 0
    }
  }
  await quiet()
  return { cable, a, b, quiet }
}

/** All frames on a link, from its kernel. */
function recorder(link: Link): Uint8Array[] {
  const frames: Uint8Array[] = []
  const { Socket } = loadNative()
  const socket = new Socket(17, 3, 0)
  const stop = readMessages(socket, 2_000, {
    onMessage: ({ bytes }) => frames.push(bytes.slice()),
    onUnmatched() {},
    onError() {},
  })
  const address = new Uint8Array(20)
  new DataView(address.buffer).setInt32(4, link.index, true)
  address.set([17, 0, 0x88, 0xb5])
  socket.bind(address)
  opened.push(stop)
  return frames
}

describe('heartbeats', () => {
  afterEach(() => {
    for (const close of opened.splice(0).reverse()) close()
  })

  test('pass, dated by the kernel, and are available as soon as they are read', async () => {
    const { a, b } = await pair()
    const before = performance.now()
    assert.equal(a.say(), true)
    const after = performance.now()
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50) // no program reads
    b.port.drain()
    assert.deepEqual(b.told, [1])
    const [at = 0] = b.ats
    // Until the kernel dates frames, waiting ones seem new.
    assert.ok(at >= before - 1 && at <= after + 60, `${at} of ${before} to ${after}`)
  })

  test('that are recorded, foreign, forged or cut short are dropped by name', async () => {
    const { cable, a, b, quiet } = await pair()
    const frames = recorder(cable.b)
    a.say()
    await sendUntil(() => frames.length > 0, 'a frame is recorded')
    await quiet()
    const [frame = new Uint8Array()] = frames
    const thrower = rawSender(cable.a)
    opened.push(() => thrower.close())
    thrower.send(frame)
    speaker(cable.a, 3, { cluster: id(9) }).say()
    speaker(cable.a, 4, { key: heartbeatKey(undefined) }).say()
    thrower.send(frame.subarray(0, 60))
    await sendUntil(() => b.told.length >= 4, 'all are judged')
    const words = ['heartbeat-replayed', 'heartbeat-foreign-cluster', 'heartbeat-not-authentic', 'heartbeat-truncated']
    assert.deepEqual(b.told, words)
  })

  test('of a recorded process do not count', async () => {
    const { cable, a, b, quiet } = await pair()
    const frames = recorder(cable.b)
    for (let i = 0; i < 3; i++) a.say()
    await sendUntil(() => frames.length >= 3, 'a life is recorded')
    a.port.close()
    b.port.close()
    const again = speaker(cable.b, 2)
    again.say()
    await quiet()
    const thrower = rawSender(cable.a)
    opened.push(() => thrower.close())
    for (const frame of frames) thrower.send(frame)
    await sendUntil(() => again.told.length >= 3, 'all are judged')
    assert.deepEqual(again.told, Array(3).fill('heartbeat-unproven'))
  })

  test('are heard again after the link was switched off and on', async () => {
    const { cable, a, b } = await pair()
    runIp(`link set ${cable.b.name} down`)
    assert.equal(b.say(), false)
    runIp(`link set ${cable.b.name} up`)
    await sendUntil(() => a.told.includes(2) && b.told.includes(1), 'both are heard again', a, b)
  })

  test('need the membership in their group: a macvlan forwards no others', async () => {
    const { cable, a } = await pair()
    const joined = () =>
      execFileSync('ip', ['maddress', 'show', 'dev', 'child'], { encoding: 'utf8' }).includes('03:43:4c:41:00:01')
    /** The number of heartbeats that a macvlan without membership receives. */
    const unjoined = async () => {
      runIp(`link add link ${cable.b.name} name child address 02:00:00:00:ff:0d type macvlan mode bridge`)
      runIp('link set child up')
      const child = { ...cable.b, name: 'child', index: loadNative().ifindex('child'), mac: mac('02:00:00:00:ff:0d') }
      let strangers = 0
      const options = { etherType: 0x88b5, onFrame: () => strangers++, onDrop() {}, onClosed() {} }
      const deaf = openPacketSocket(child, options)
      for (let i = 0; i < 5; i++) a.say()
      await new Promise((resolve) => setTimeout(resolve, 50))
      deaf.close()
      return { child, strangers }
    }
    // The kernel keeps groups as 256 hashes with a seed for each macvlan: one in a hundred receives the group by chance.
    let { child, strangers } = await unjoined()
    for (let more = 3; strangers > 0 && more > 0; more--) {
      runIp('link del child')
      ;({ child, strangers } = await unjoined())
    }
    assert.deepEqual([strangers, joined()], [0, false])
    const c = speaker(child, 3)
    await sendUntil(() => c.told.includes(1), 'heard through the macvlan', a, c)
    runIp('link set child down')
    runIp('link set child up')
    c.told.length = 0
    await sendUntil(() => c.told.includes(1), 'heard again', a, c)
    assert.equal(joined(), true)
  })
})
