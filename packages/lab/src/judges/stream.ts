/** Measures what an event costs clients: it sends UDP and TCP traffic throughout, and records which node answers ARP. */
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
const ECHO_PORT = 7
const ASK_EVERY_MS = 20
const MAX_TWO_ANSWERERS_MS = 200
const MAX_SILENCE_MS = 500 // clients repeat an ARP request after a second
/** The traffic also runs this long before and after the event. */
const MARGIN_MS = 1_500
const LAST_FRAME_TIMEOUT_MS = 10_000

export interface Cost {
  readonly udp: Metered
  /** Datagrams lost on the way: not those that the meter or the echo was too slow to read. */
  readonly lost: number
  readonly tcp: ConnectionsResult
  /** The nodes that answered ARP for the address. */
  readonly history: History
  /** The duration of the event, as the callback of `during` has returned it. */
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
  /** Lists the other nodes that have answered ARP since that time. */
  othersThan(node: Host, since: number): readonly string[]
  /** Measures UDP and TCP while `act` runs, and prints the result. `act` returns the duration to report, in ms. */
  during(what: string, act: () => Promise<number>): Promise<Cost>
}

export async function openStream({ lan, lifetime, address, unread }: StreamOptions): Promise<TrafficStream> {
  const watch = await watchArp(lan.watcher, [address], ASK_EVERY_MS, lifetime)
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
      const meter = await startMeter(lan.client, { address, port: ECHO_PORT, rate: UDP_RATE }, lifetime)
      const connections = await startConnections(lan.client, { address, port: ECHO_PORT, rate: TCP_RATE }, lifetime)
      await sleep(MARGIN_MS)
      const before = await unread()
      const from = epoch()
      const ms = await act()
      await sleep(MARGIN_MS)
      const until = epoch()
      // Records arrive in order, so a later one proves that all of the run have been read.
      await watch.waitFor(({ at }) => at > until, 'a claim after the run', LAST_FRAME_TIMEOUT_MS)
      const [udp, tcp] = await Promise.all([meter.stop(), connections.stop()])
      assert.ok(udp.sent > UDP_RATE && tcp.opened > TCP_RATE, 'something has to be sent')
      // Receive buffer overflows are no loss of the network: neither the meter's, nor those on the nodes during the event.
      const lost = udp.lost - udp.unread - (await unread()) + before
      const history = historyOf(watch.records(), address, from, until)
      const cost = { udp, lost, tcp, history, ms }
      console.log(`  figures: ${describeCost(what, cost)}`)
      console.log(`  ${address}: ${historyInWords(history, nameOf)}`)
      return cost
    },
  }
}

function describeCost(what: string, { udp, lost, tcp, history, ms }: Cost): string {
  const failed = Object.entries(tcp.failed).map(([why, count]) => `${count} ${why}`)
  return [
    `${what}: ${Math.round(ms)} ms`,
    `UDP ${lost} lost of ${udp.sent} (${udp.lost - lost} unread), longest gap ${Math.round(udp.longestGap.ms)} ms`,
    `longest silence ${Math.round(history.silence)} ms`,
    `TCP ${failed.join(', ') || '0'} failed of ${tcp.opened}, ${tcp.slow} slow, held one lost ${tcp.heldLost} times`,
    `load ${loadavg()[0]?.toFixed(1)}`,
  ].join('; ')
}

/** A move may reset this many connections: those that are open just then, which the new owner does not know. */
const MAX_RESET = 20
/**
 * One of them may hang instead. If the new owner's conntrack remembers an earlier connection from the same client port, it takes the
 * segments for invalid, and kube-proxy's rules drop them.
 */
const MAX_UNANSWERED = 1

/** Asserts that no datagram was lost and no connection failed. If the IP has `moved`, those that were open just then may fail. */
export function assertNothingLost({ lost, tcp: { failed } }: Cost, moved = false): void {
  const { ECONNRESET: reset = 0, 'no answer': unanswered = 0, ...others } = failed
  assert.deepEqual([lost, others], [0, {}], 'datagrams, connections')
  assert.ok(reset <= (moved ? MAX_RESET : 0), `${reset} connections reset`)
  assert.ok(unanswered <= (moved ? MAX_UNANSWERED : 0), `${unanswered} connections got no answer`)
}

/** Asserts that only the connections of a move failed, nothing else was lost, and one node answered ARP but for a short handover. */
export function assertAnsweredAlone(cost: Cost): void {
  assertNothingLost(cost, true)
  const { both, silence } = cost.history
  assert.ok(both <= MAX_TWO_ANSWERERS_MS, `two nodes answered for ${both} ms`)
  assert.ok(silence <= MAX_SILENCE_MS, `nobody answered for ${silence} ms`)
}

/** Like `assertAnsweredAlone`, and also asserts that only the answering node sent gratuitous ARP. */
export function assertMovedAlone(cost: Cost): void {
  assertAnsweredAlone(cost)
  assert.deepEqual(cost.history.strays, [], 'announcements by nodes that do not answer')
}

/** Returns how many milliseconds `act` takes. */
export async function timed(act: () => Promise<unknown>): Promise<number> {
  const begun = epoch()
  await act()
  return epoch() - begun
}
