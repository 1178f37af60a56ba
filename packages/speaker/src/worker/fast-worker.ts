/**
 * The fast worker passes messages and links to its announcers. On real sockets it runs in a thread of its own (worker.ts), on memory twins
 * in simulations; nothing in it waits for the main thread.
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

/** Faults and log lines of one kind: the limit for a flood from outside. */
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
  members(): readonly string[]
  /** Addresses with answers now, and their links. */
  answering(): ReadonlyMap<Ip, readonly string[]>
  /** Drops by reason. */
  drops(): ReadonlyMap<string, number>
  /** Stops without informing other nodes. */
  close(): void
}

export function startFastWorker(options: WorkerOptions, deps: WorkerDeps): FastWorker {
  const { clock, random, signal } = deps
  const limit = createLimit(REPORTS_AT_ONCE, REPORTS_PER_SECOND)
  const report: WorkerDeps['report'] = (message) => {
    if (message.type === 'health') bgp.setLowered(message.health?.effect === 'RanksLast')
    const kind = message.type === 'fault' ? message.fault : message.type === 'log' ? message.msg : undefined
    if (kind === undefined || limit(kind, clock.now()) !== undefined) deps.report(message)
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
