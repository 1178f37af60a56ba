/**
 * The fast worker is the half of the speaker that answers ARP and NDP, sends heartbeats, and runs gossip and BGP. This file passes
 * messages and interface changes to its two announcers. The worker runs in its own thread (worker.ts), or on in-memory sockets in
 * simulations, and never waits for the main thread.
 *
 * The main thread has a lower priority (speaker.ts), and the worker handles many addresses in small portions, so that heartbeats go
 * out in between. Otherwise 10,000 new Services on a busy node silence its heartbeats for up to three seconds, and others take its
 * addresses.
 */
import type { Ip } from '@clarion/inet'
import type { WatchLinks } from '@clarion/link/net'
import { createLimit } from '@clarion/program'
import type { FromBgpWorker, ToBgpWorker } from '../bgp-protocol.ts'
import type { FromWorker, ToWorker, WorkerOptions } from '../protocol.ts'
import { LazyBgp, type LoadBgp } from './bgp/lazy-bgp.ts'
import { Layer2, type Layer2Deps } from './l2/layer2.ts'

/** The rate limit for each kind of fault or log line, so that packets from outside cannot flood the log. */
const REPORTS_AT_ONCE = 100
const REPORTS_PER_SECOND = 20

/** The sockets, clock and links of the fast worker. */
export interface WorkerDeps extends Layer2Deps {
  readonly watchLinks: WatchLinks
  readonly loadBgp: LoadBgp
  readonly report: (message: FromWorker | FromBgpWorker) => void
  /** Ends the watch of the links. */
  readonly signal: AbortSignal
}

export interface FastWorker {
  handle(message: ToWorker | ToBgpWorker): void
  /** Returns the names of the gossip members, or an empty list if gossip is off. */
  members(): readonly string[]
  /** Returns the addresses that this node answers for, each with its interfaces. */
  answering(): ReadonlyMap<Ip, readonly string[]>
  /** Returns the total number of dropped frames and packets, by reason. */
  drops(): ReadonlyMap<string, number>
  /** Stops without informing other nodes. */
  close(): void
}

/** Faults and log lines are limited for each text. All other reports have no key, and are never dropped. */
function rateLimitKey(message: FromWorker | FromBgpWorker): string | undefined {
  if (message.type === 'fault') return message.fault
  if (message.type === 'log') return message.msg
  return undefined
}

export function startFastWorker(options: WorkerOptions, deps: WorkerDeps): FastWorker {
  const { clock, random, signal } = deps
  const limit = createLimit(REPORTS_AT_ONCE, REPORTS_PER_SECOND)
  const report: WorkerDeps['report'] = (message) => {
    // Layer 2 evaluates the node's health, and BGP learns it here. A node that ranks last for its health makes its routes less preferred.
    if (message.type === 'health') bgp.setLowered(message.health?.effect === 'RanksLast')
    const limitKey = rateLimitKey(message)
    if (limitKey === undefined || limit(limitKey, clock.now()) !== undefined) deps.report(message)
  }
  const onLocalAddress = (local: Ip): void => layer2.selectLinkToRouter(local)
  const bgp = new LazyBgp(deps.loadBgp, { node: options.node, clock, random, report, onLocalAddress })
  const layer2 = new Layer2(options, { ...deps, report })
  const announcers = [layer2, bgp]
  let leaving: Promise<void> | undefined

  deps.watchLinks({
    clock,
    signal,
    onChange(links) {
      for (const announcer of announcers) announcer.setLinks(links)
    },
    onFault: (why) => report({ type: 'fault', fault: 'LinkWatch', fields: { error: why.message } }),
  })

  const leave = async (): Promise<void> => {
    await Promise.all(announcers.map((announcer) => announcer.leave()))
    report({ type: 'left' })
  }

  return {
    handle(message) {
      if (leaving !== undefined) return
      if (message.type === 'leave') leaving = leave()
      else if ('announcer' in message) bgp.handle(message)
      else layer2.handle(message)
    },
    members: () => layer2.gossip?.members().map(({ name }) => name) ?? [],
    answering: () => layer2.responder.answering(),
    drops: layer2.tally.drops,
    close() {
      for (const announcer of announcers) announcer.close()
    },
  }
}
