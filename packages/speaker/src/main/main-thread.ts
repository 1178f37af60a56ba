/**
 * The speaker's main thread: the cluster's facts go to the fast worker as a table, the worker's reports go to the operator. It may
 * be late without harm. The same in the program and in simulations.
 */

import { type Change, isRefusal, type ObjectFault, staleKinds } from '@clarion/cluster'
import type { ConfigObjects, Effect, ServiceKey, Unanswered } from '@clarion/core'
import { isBgpKind } from '@clarion/kinds'
import { createConfigKeeper } from '@clarion/kube'
import { lastingLog, standingFaults } from '@clarion/program'
import type { FromBgpWorker, PeerStatus } from '../bgp-protocol.ts'
import type { FromWorker } from '../protocol.ts'
import { type AnnouncerHost, changedServices, hasChangeOf } from './announcer.ts'
import { BgpAnnouncer } from './bgp/bgp-announcer.ts'
import { createConfigInForce } from './config-in-force.ts'
import { gossipKey } from './gossip-key.ts'
import { type NodeChecks, watchNode } from './health/checks.ts'
import { HealthReport } from './health/report.ts'
import type { KeptFacts } from './kept-facts.ts'
import type { AnnouncementDecision } from './l2/decider.ts'
import { createL2Announcer, type L2Options } from './l2/l2-announcer.ts'
import { createLostNodesReporter } from './lost-nodes.ts'
import { NodeReport } from './node-report.ts'
import { type ProxyChecks, ProxyReadiness } from './proxy/readiness.ts'

export interface MainThreadOptions extends L2Options {
  readonly proxyChecks?: ProxyChecks | undefined
  /** Without them the node's health is not checked. */
  readonly nodeChecks?: NodeChecks | undefined
  /** false: the speaker ignores all BGP objects. */
  readonly bgp?: boolean | undefined
  readonly reportsLostNodes?: boolean | undefined
  /** Keeps the facts for a speaker that starts while the API server is away. */
  readonly keep?: ((facts: KeptFacts) => void) | undefined
}

export interface MainThread {
  receive(message: FromWorker | FromBgpWorker): void
  /** The cluster does not answer: joins the gossip cluster with the kept facts. `serve` follows when it does. */
  begin(kept: KeptFacts, secret: Uint8Array | undefined): void
  /**
   * The cluster is synced: processes all facts, then the changes, and makes the worker join the gossip cluster. `former`: the configuration
   * that was in force before this speaker started. It begins with that one, and changes to the present one as if it had never stopped.
   */
  serve(secret: Uint8Array | undefined, former?: ConfigObjects): void
  /** The Secret was replaced: its keys are the newest from now on. */
  newGossipSecret(secret: Uint8Array): void
  /** Writes into the ConfigurationState whether the gossip Secret is missing. It may come before `serve`. */
  reportGossipSecret(isMissing: boolean): void
  /** The reasons why it is not ready: words. */
  missing(): readonly string[]
  decisions(): ReadonlyMap<ServiceKey, AnnouncementDecision>
  /** Why no node answers for a Service with this decision, as far as this speaker knows. */
  unanswered(decision: AnnouncementDecision): Unanswered | undefined
  /** The BGP peers that the worker dials. */
  sessions(): readonly PeerStatus[]
  /** Tells the worker to leave. */
  leave(): Promise<void>
  /** The worker has left the gossip cluster and stopped. */
  readonly left: Promise<void>
  /** Deletes this node's reports from the cluster. */
  end(): Promise<void>
}

/** Facts are kept so long after a change, and again while they are true: their age counts. */
const KEEP_MS = 10_000
const KEEP_AGAIN_MS = 3_600_000

export function createMainThread(options: MainThreadOptions): MainThread {
  const { node, cluster, clock, log, metrics, bgp: hasBgp = true } = options
  const left = Promise.withResolvers<void>()
  let isSynced = false

  const lasting = lastingLog(log, clock)
  const perform = async (effect: Effect): Promise<void> => {
    const outcome = await cluster.perform(effect)
    if (outcome.done) return
    metrics.updateErrors.inc()
    if (!isRefusal(outcome)) lasting.error('write failed', { effect: effect.do, reason: outcome.why, error: outcome.message })
  }
  const reportFaults = standingFaults<ObjectFault>(({ fault, where, message }) =>
    log.error('object refused', { fault, where, error: message }),
  )
  const nodeReport = new NodeReport(node, perform)
  const config = createConfigInForce({ node, facts: cluster.facts, bgp: hasBgp, log, metrics, nodeReport })
  const keeper = createConfigKeeper(cluster, clock, () => look([{ kind: 'config' }]))

  /** A role without the BGP kinds does not stop layer 2. */
  const findStale = () => staleKinds(cluster).filter(({ kind, why }) => !(isBgpKind(kind) && why === 'Forbidden'))

  let cancelKeep = () => {}
  let keepsSoon = false
  const keepIn = (ms: number): void => {
    if (options.keep === undefined || keepsSoon) return
    keepsSoon = ms === KEEP_MS
    cancelKeep()
    cancelKeep = clock.after(ms, () => {
      keepsSoon = false
      if (findStale().length > 0) return keepIn(KEEP_MS)
      options.keep?.({ ...l2.kept(), ...bgp?.kept() })
      keepIn(KEEP_AGAIN_MS)
    })
  }

  const proxy = new ProxyReadiness({ node, facts: cluster.facts, checks: options.proxyChecks, clock, log })
  const reportWait = (): void => nodeReport.setNodeState({ wait: proxy.bootWait() ?? bgp?.wait })
  proxy.onChange(reportWait)
  const interfaceOf = (address: string) => options.observed.links().interfaceOf?.get(address)
  const stopChecks = options.nodeChecks && watchNode(options.nodeChecks, { ...options, interfaceOf })
  const healthReport = new HealthReport({ ...options, perform, writeState: (health) => nodeReport.setNodeState({ health }) })
  const host: AnnouncerHost = {
    config: config.now,
    configWithFormerPool: config.withFormerPool,
    isBgpRefused: config.isBgpRefused,
    reportWait,
    perform,
    proxy,
    keepSoon: () => keepIn(KEEP_MS),
  }
  const l2 = createL2Announcer(options, host, nodeReport)
  const bgp = hasBgp ? new BgpAnnouncer(options, host, nodeReport) : undefined
  const announcers = bgp === undefined ? [l2] : [l2, bgp]
  const reportLostNodes = options.reportsLostNodes ? createLostNodesReporter(options, nodeReport) : undefined

  const look = (changes: readonly Change[] | undefined) => {
    metrics.updates.inc(changes?.length ?? 1)
    proxy.update(changes && changedServices(changes))
    const isConfigNew =
      keeper.look(changes) || changes === undefined || (hasChangeOf(changes, 'node') && config.hasOtherLabels(keeper.now.objects))
    const verdict = isConfigNew ? config.take(keeper.now.objects) : undefined
    for (const announcer of announcers) announcer.pass(changes, isConfigNew)
    reportWait()
    if (verdict !== undefined) config.report(verdict, keeper.now)
    if (hasChangeOf(changes, 'faults')) reportFaults(cluster.facts.faults)
  }

  /** Gives the worker all keys of the secret, and returns Clarion's own. */
  const takeSecret = (secret: Uint8Array | undefined): Uint8Array | undefined => {
    const key = secret && gossipKey(secret)
    if (secret === undefined || key === undefined) return undefined
    l2.newGossipSecret(secret)
    bgp?.newGossipKey(key)
    return key
  }

  return {
    receive(message) {
      if (message.type === 'sessions') bgp?.receive(message)
      else l2.receive(message)
      if (isSynced && (message.type === 'verdict' || message.type === 'counters')) reportLostNodes?.(message)
      if (message.type === 'health') healthReport.take(message.health)
      if (message.type === 'left') left.resolve()
    },
    begin(kept, secret) {
      if (isSynced) return
      const secretKey = takeSecret(secret)
      for (const announcer of announcers) announcer.begin(kept, secretKey)
    },
    serve(secret, former) {
      isSynced = true
      if (former !== undefined) {
        keeper.begin(hasBgp ? former : { ...former, bgp: undefined }, ['L2Advertisement'])
        config.take(former)
        for (const announcer of announcers) announcer.pass(undefined, true)
      }
      look(undefined)
      cluster.onChange(look)
      const secretKey = takeSecret(secret)
      for (const announcer of announcers) announcer.serve(secretKey)
    },
    newGossipSecret: takeSecret,
    reportGossipSecret: (lacksGossipSecret) => void nodeReport.write({ lacksGossipSecret }),
    missing: () => [
      ...(isSynced ? [] : ['NotSynced']),
      ...(config.now() === undefined ? ['ConfigNotLoaded'] : []),
      ...announcers.flatMap((announcer) => announcer.missing()),
      ...findStale().map(({ kind, why }) => `${kind}: ${why}`),
    ],
    decisions: l2.decisions,
    unanswered: l2.unanswered,
    sessions: () => bgp?.statuses() ?? [],
    async leave() {
      await Promise.all(announcers.map((announcer) => announcer.prepareLeave()))
      options.send({ type: 'leave' })
    },
    left: left.promise,
    async end() {
      keeper.stop()
      proxy.stop()
      stopChecks?.()
      healthReport.stop()
      cancelKeep()
      await Promise.all(announcers.map((announcer) => announcer.end()))
    },
  }
}
