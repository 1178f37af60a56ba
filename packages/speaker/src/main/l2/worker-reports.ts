/** Turns the worker's messages about layer 2, and the decisions of each pass, into logs, metrics, Events, statuses and readiness. */
import { coverage, type Rank, type ServiceKey, type Unanswered } from '@clarion/core'
import type { Log } from '@clarion/program'
import type { FromWorker } from '../../protocol.ts'
import type { AnnouncerHost, AnnouncerOptions } from '../announcer.ts'
import type { NodeReport } from '../node-report.ts'
import { AnnouncedHere } from './announced-here.ts'
import { createConflictReport } from './conflict-report.ts'
import type { AnnouncementDecision, Pass } from './decider.ts'
import type { Observed } from './observed.ts'
import { Reporter } from './reporter.ts'
import { createRouterReport } from './router-report.ts'
import { createStatuses } from './statuses.ts'
import { createUnanswered } from './unanswered.ts'

export interface ReportOptions extends Pick<AnnouncerOptions, 'node' | 'cluster' | 'clock' | 'log' | 'metrics'> {
  readonly rank: Rank
  /** The state that the worker has reported. `receive` updates it with each message before it does anything else. */
  readonly observed: Observed
}

interface ReportSources {
  readonly host: Pick<AnnouncerHost, 'config' | 'configWithFormerPool' | 'perform'>
  readonly nodeReport: NodeReport
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  readonly hasGossip: boolean
}

export interface WorkerReports {
  receive(message: FromWorker): void
  notePass(decided: Pass['decided'], isConfigNew: boolean): void
  whyUnanswered(decision: AnnouncementDecision): Unanswered | undefined
  /** Returns the reasons why the speaker is not ready in layer 2. */
  whyNotReady(): readonly string[]
  /** Stops the timers, and deletes this node's statuses. */
  end(): Promise<void>
}

/** After these messages of the worker, the set of Services that no node answers for may have changed. */
const DIRTYING_MESSAGES: ReadonlySet<FromWorker['type']> = new Set(['joined', 'member', 'owners', 'answering', 'links'])

export function createWorkerReports(
  { node, rank, cluster, clock, log, metrics, observed }: ReportOptions,
  { host, nodeReport, decisions, hasGossip }: ReportSources,
): WorkerReports {
  const { facts } = cluster
  const { config, configWithFormerPool, perform } = host

  function isLeftToBgp(key: ServiceKey, pool: string): boolean {
    const service = facts.services.get(key)
    const inForce = configWithFormerPool(key) ?? config()
    return service !== undefined && inForce !== undefined && coverage(service, pool, inForce)?.by === 'OnlyBGP'
  }

  function absentNodes(): readonly string[] {
    if (!hasGossip) return [] // Without gossip, a node whose heartbeats are not heard may be alive on another LAN.
    const living = new Set([node, ...(observed.members() ?? []), ...(observed.heardNodes() ?? [])])
    return Array.from(facts.speakers.values(), (pod) => pod.node).filter((name) => !living.has(name))
  }

  /** Whether gossip has only this speaker, although at least two others have pods. */
  const isAlone = (): boolean => observed.members()?.length === 1 && facts.speakers.size > 2
  const configLoaded = (): boolean => config() !== undefined

  const here = new AnnouncedHere(node)
  const common = { node, clock, log, metrics, facts, decisions, observed, perform }
  const unanswered = createUnanswered({ ...common, rank, configLoaded, isLeftToBgp, gossip: hasGossip })
  const statuses = createStatuses({ ...common, here, unanswered, nodeReport })
  const reportConflict = createConflictReport({ ...common, changed: statuses.review })
  const reportRouters = createRouterReport(common)
  const reporter = new Reporter({ ...common, here, statuses, interfaces: observed.interfaces, isAlone, absentNodes })
  metrics.losses(observed.losses)

  let hasLinks = false
  let hasJoinedGossip = false
  let speakersWithOtherKey: readonly string[] = []

  return {
    receive(message) {
      observed.take(message)
      if (message.type === 'links') hasLinks = message.counting.length > 0
      if (message.type === 'joined') hasJoinedGossip = true
      if (message.type === 'other-key') speakersWithOtherKey = message.addresses
      if (message.type === 'counters') reportRouters(message.counters.ignoredRequests ?? [])
      if (hasJoinedGossip && DIRTYING_MESSAGES.has(message.type)) unanswered.markDirty()
      if (message.type === 'conflict' || message.type === 'arp-proxy') reportConflict(message)
      reporter.receive(message)
    },
    notePass(decided, isConfigNew) {
      const latest = decided.map(({ now }) => now)
      reporter.noteDecisions(latest)
      for (const decision of latest) logDecision(decision, log)
      if (decided.length > 0 || isConfigNew) unanswered.markDirty()
    },
    whyUnanswered: unanswered.why,
    whyNotReady: () => [
      ...(hasLinks ? [] : ['NoLinks']),
      ...(hasJoinedGossip ? [] : ['NotJoined']),
      ...speakersWithOtherKey.map((address) => `OtherGossipKey: ${address}`),
    ],
    end() {
      reporter.stop()
      return statuses.end()
    },
  }
}

function logDecision(decision: Pass['decided'][number]['now'], log: Log): void {
  if ('why' in decision) {
    log.debug('not announced', { ...decision, service: decision.service, reason: decision.why })
    return
  }
  const { service, ips, candidates, outOfTheRunning } = decision
  log.debug('candidates', { service, ips, candidates, others: outOfTheRunning })
}
