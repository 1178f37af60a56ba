/** A client that sends all the time, and a witness of the answering node: measures the effect of an event on clients. */
import assert from 'node:assert/strict'
import { loadavg } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ConnectionsResult } from '../instruments/connections.ts'
import { epoch } from '../instruments/epoch.ts'
import { type ArpWatch, type Metered, startConnections, startMeter, watchArp } from '../instruments/instruments.ts'
import type { Lifetime } from '../machine/lifetime.ts'
import type { Host, Lan } from '../network/topology.ts'
import { type History, historyInWords, historyOf } from './history.ts'

const UDP_RATE = 1_000
const TCP_RATE = 100
const ECHO = 7
const ASK_EVERY = 20 // ms
const MAX_BOTH = 200 // ms
const MAX_SILENCE = 500 // ms; clients send ARP requests again after a second
const SETTLED = 1_500 // ms, before and after
const MAX_SILENCE_AFTER = 10_000 // ms

export interface Cost {
  readonly udp: Metered
  /** Datagrams lost on the way: not those that the meter or the echo was too slow to read. */
  readonly lost: number
  readonly tcp: ConnectionsResult
  /** The nodes that answered ARP for the address. */
  readonly history: History
  /** The result of `act`. */
  readonly ms: number
}

/** The sender and the target of the stream. */
export interface StreamOptions {
  readonly lan: Lan
  readonly lifetime: Lifetime
  readonly address: string
  /** The number of datagrams that the echo was too slow to read, so far. */
  readonly unread: () => Promise<number>
}

export interface TrafficStream {
  readonly address: string
  readonly watch: ArpWatch
  /** Resolves with the milliseconds from `since` until this node was first heard to answer. */
  answeredBy(node: Host, since: number, within: number): Promise<number>
  /** Whether any other node was heard to answer since then. */
  othersThan(node: Host, since: number): readonly string[]
  /** Measures both kinds of traffic during `act`, which returns the milliseconds that count. Prints the result. */
  during(what: string, act: () => Promise<number>): Promise<Cost>
}

export async function openStream({ lan, lifetime, address, unread }: StreamOptions): Promise<TrafficStream> {
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY, lifetime)
  const nameOf = (mac: string) => lan.nodes.find((node) => node.mac === mac)?.name ?? mac
  return {
    address,
    watch,
    async answeredBy(node, since, within) {
      const claim = await watch.waitFor(
        ({ ip, mac, kind, at }) => ip === address && mac === node.mac && kind === 'answer' && at > since,
        `${node.name} to answer for ${address}`,
        within,
      )
      return claim.at - since
    },
    othersThan(node, since) {
      const others = watch
        .records()
        .filter(({ ip, mac, kind, at }) => ip === address && mac !== node.mac && kind === 'answer' && at > since)
      return [...new Set(others.map(({ mac }) => nameOf(mac)))]
    },
    async during(what, act) {
      const meter = await startMeter(lan.client, { address, port: ECHO, rate: UDP_RATE }, lifetime)
      const connections = await startConnections(lan.client, { address, port: ECHO, rate: TCP_RATE }, lifetime)
      await sleep(SETTLED)
      const before = await unread()
      const from = epoch()
      const ms = await act()
      await sleep(SETTLED)
      const until = epoch()
      await watch.waitFor(({ at }) => at > until, 'a claim after the run', MAX_SILENCE_AFTER) // so all before it were read
      const [udp, tcp] = await Promise.all([meter.stop(), connections.stop()])
      assert.ok(udp.sent > UDP_RATE && tcp.opened > TCP_RATE, 'something has to be sent')
      const lost = udp.lost - udp.unread - (await unread()) + before
      const history = historyOf(watch.records(), address, from, until)
      const cost = { udp, lost, tcp, history, ms }
      console.log(`  figures: ${sentence(what, cost)}`)
      console.log(`  ${address}: ${historyInWords(history, nameOf)}`)
      return cost
    },
  }
}

function sentence(what: string, { udp, lost, tcp, history, ms }: Cost): string {
  const failed = Object.entries(tcp.failed).map(([why, count]) => `${count} ${why}`)
  return [
    `${what}: ${Math.round(ms)} ms`,
    `UDP ${lost} lost of ${udp.sent} (${udp.lost - lost} unread), longest gap ${Math.round(udp.longestGap.ms)} ms`,
    `longest silence ${Math.round(history.silence)} ms`,
    `TCP ${failed.join(', ') || '0'} failed of ${tcp.opened}, ${tcp.slow} slow, held one lost ${tcp.heldLost} times`,
    `load ${loadavg()[0]?.toFixed(1)}`,
  ].join('; ')
}

/** Connections that may be open at the moment of a move: the next node does not know them, and they are reset. */
const MAX_RESET = 20

/** No datagram lost, no connection failed; if the address has moved, except for those that were open just then. */
export function assertNothingLost({ lost, tcp: { failed } }: Cost, moved = false): void {
  const { ECONNRESET: reset = 0, ...others } = failed
  assert.deepEqual([lost, others], [0, {}], 'datagrams, connections')
  assert.ok(reset <= (moved ? MAX_RESET : 0), `${reset} connections reset`)
}

/** Nothing lost, and only one node answered ARP for the address, all the time. */
export function assertAnsweredAlone(cost: Cost): void {
  assertNothingLost(cost, true)
  const { both, silence } = cost.history
  assert.ok(both <= MAX_BOTH, `two nodes answered for ${both} ms`)
  assert.ok(silence <= MAX_SILENCE, `nobody answered for ${silence} ms`)
}

/** The same, and no other node announced the address. */
export function assertMovedAlone(cost: Cost): void {
  assertAnsweredAlone(cost)
  assert.deepEqual(cost.history.strays, [], 'announcements by nodes that do not answer')
}

/** How long it takes. */
export async function timed(act: () => Promise<unknown>): Promise<number> {
  const begun = epoch()
  await act()
  return epoch() - begun
}
