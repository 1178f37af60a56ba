import { heartbeatPorts } from '@clarion/heartbeat/net'
import type { Ip } from '@clarion/inet'
import type { OpenPacketSocket, PacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { ETH0 } from '../main/testing/sample-facts.ts'
import { startFastWorker, type WorkerDeps } from './fast-worker.ts'

const VIP = '192.0.2.40' as Ip

/** The fast worker of node a with one link, without gossip. */
function stage(openPacketSocket: OpenPacketSocket, report: WorkerDeps['report'], intervalMs?: number) {
  const clock = virtualClock()
  let onLinks = (_links: ReadonlyMap<number, Link>) => {}
  const worker = startFastWorker(
    {
      ...{ node: 'a', gossip: undefined, exclude: [], refreshMs: 0 },
      heartbeats: intervalMs === undefined ? undefined : { intervalMs, returnAfterMs: 90_000 },
    },
    {
      clock,
      random: () => 0,
      openPacketSocket,
      watchLinks({ onChange }) {
        onLinks = onChange
        onChange(new Map([[ETH0.index, ETH0]]))
      },
      transport: undefined,
      loadBgp: () => Promise.reject(new Error('the bundle is missing')),
      report,
      openHeartbeats: heartbeatPorts({ open: openPacketSocket, clock }),
      openLinkCounters: () => ({ received: () => 0, close() {} }),
      signal: new AbortController().signal,
    },
  )
  const pass = async (ms: number) => {
    for (let i = 0; i < ms; i += 100) {
      clock.advance(100)
      await new Promise(setImmediate)
    }
  }
  return { clock, worker, pass, become: (link: Partial<Link>) => onLinks(new Map([[ETH0.index, { ...ETH0, ...link }]])) }
}

const ENTRY = { address: VIP, service: 'shop/web', candidates: ['a'], rankedBy: VIP, interfaces: 'all' } as const

test('frames that the kernel dropped are counted', () => {
  const dropped = [3, 0, 0, 0, 4] // of two sockets
  const socket: Partial<PacketSocket> = { send: () => true, match() {}, kernelDrops: () => dropped.shift() ?? 0 }
  const counted: (number | undefined)[] = []
  const { clock } = stage(
    () => socket as PacketSocket,
    (message) => {
      if (message.type === 'counters') counted.push(message.counters.drops.get('frame-queue-full'))
    },
  )
  clock.advance(2_000)
  expect(counted).toEqual([3, undefined, 4])
})

const quiet: Partial<PacketSocket> = {
  ...{ send: () => true, match() {}, join() {}, filterGroups() {}, receive() {}, forgetAnswers() {} },
  ...{ kernelDrops: () => 0, close() {} },
}

test('dropped heartbeats are counted under their own reason', async () => {
  const drops: ReadonlyMap<string, number>[] = []
  const { clock, worker } = stage(
    (_, { etherType }) => ({ ...quiet, kernelDrops: () => Number(etherType === 0x88b5) }) as PacketSocket,
    (message) => {
      if (message.type === 'counters') drops.push(message.counters.drops)
    },
    100,
  )
  worker.handle({ type: 'serve', secretKey: undefined })
  await new Promise(setImmediate)
  clock.advance(1_000)
  expect(drops.at(-1)).toEqual(new Map([['heartbeat-queue-full', 1]]))
})

test('a link whose sockets the kernel refused gets them when it can, without another event', async () => {
  const world = { refuses: true, opened: 0 }
  const open: OpenPacketSocket = () => {
    if (world.refuses) throw new Error('ENOBUFS')
    world.opened++
    return quiet as PacketSocket
  }
  const faults: (string | undefined)[] = []
  const { worker, pass } = stage(
    open,
    (message) => message.type === 'owners' && faults.push(...message.changes.map((one) => one.ownFault)),
    100,
  )
  worker.handle({ type: 'table', deltas: [{ do: 'set', entry: ENTRY }] })
  worker.handle({ type: 'serve', secretKey: undefined })
  await pass(10_000)
  expect(worker.answering()).toEqual(new Map())
  world.refuses = false
  await pass(2_000)
  expect(worker.answering()).toEqual(new Map([[VIP, [ETH0.name]]]))
  expect(faults).toStrictEqual(['SocketClosed', undefined])
  expect(world.opened).toBe(4) // for ARP, neighbour discovery, heartbeats and greetings
})

test.each([undefined, 100])(
  'a link that is renamed while it is up answers for its addresses, heartbeats every %s ms',
  async (intervalMs) => {
    const { worker, pass, become } = stage(
      () => quiet as PacketSocket,
      () => {},
      intervalMs,
    )
    worker.handle({ type: 'table', deltas: [{ do: 'set', entry: ENTRY }] })
    worker.handle({ type: 'serve', secretKey: undefined })
    await pass(10_000)
    expect(worker.answering()).toEqual(new Map([[VIP, [ETH0.name]]]))
    become({ name: 'lan0' })
    expect(worker.answering()).toEqual(new Map([[VIP, ['lan0']]]))
    await pass(10_000)
    expect(worker.answering()).toEqual(new Map([[VIP, ['lan0']]]))
  },
)

test.each([undefined, 100])(
  'an address for certain interfaces follows their new names, heartbeats every %s ms',
  async (intervalMs) => {
    const { worker, pass, become } = stage(
      () => quiet as PacketSocket,
      () => {},
      intervalMs,
    )
    worker.handle({ type: 'table', deltas: [{ do: 'set', entry: { ...ENTRY, interfaces: ['lan0'] } }] })
    worker.handle({ type: 'serve', secretKey: undefined })
    await pass(10_000)
    expect(worker.answering()).toEqual(new Map())
    become({ name: 'lan0' })
    await pass(10_000)
    expect(worker.answering()).toEqual(new Map([[VIP, ['lan0']]]))
    become({ name: 'eth0' })
    await pass(10_000)
    expect(worker.answering()).toEqual(new Map())
  },
)

test('a failure of BGP is logged, and the worker can still leave', async () => {
  const socket: Partial<PacketSocket> = { send: () => true, match() {}, kernelDrops: () => 0, forgetAnswers() {}, close() {} }
  const reports: string[] = []
  const { worker, pass } = stage(
    () => socket as PacketSocket,
    (message) => reports.push(message.type === 'log' ? message.msg : message.type),
  )
  worker.handle({ announcer: 'bgp', type: 'peers', peers: [] })
  worker.handle({ type: 'leave' })
  await pass(2_000)
  expect(reports).toEqual(expect.arrayContaining(['BGP failed', 'left']))
})
