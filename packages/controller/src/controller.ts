/** The controller: the cluster's facts in, addresses out. Only wiring. */
import { createHash, randomBytes } from 'node:crypto'
import { aborted as whenAborted } from 'node:util'
import { isRefusal, staleKinds } from '@clarion/cluster'
import { type Effect, isLeftToOthers, readUnanswered } from '@clarion/core'
import { createLog, lastingLog, namespaceOr, openMetrics, serveHealth, systemClock, VERSION } from '@clarion/program'
import { StartRefused } from '@clarion/program/error-of'
import { type Allocator, startAllocator } from './allocation/allocator.ts'
import { connectCluster } from './cluster.ts'
import { ConfigInForce, networksIn } from './configuration/in-force.ts'
import type { ControllerFlags } from './flags.ts'
import { makeGossipSecret } from './gossip-secret.ts'
import { startMarking } from './marking/start-marking.ts'
import { controllerMetrics } from './metrics.ts'
import { type AnnouncedConditions, startAnnounced } from './status/announced.ts'
import { createPoolStatus } from './status/pool-status.ts'
import { RefusedWrites } from './status/refused-writes.ts'
import { createReport, type Report } from './status/report.ts'
import { runWebhooks } from './webhook/run-webhooks.ts'

/** All addresses, of both families if the machine has both: the kubelet probes from outside. */
const ANY = undefined

/** Runs until `stop` is aborted. */
export async function runController(flags: ControllerFlags, warnings: readonly string[], stop: AbortSignal): Promise<void> {
  const log = createLog('controller', flags['log-level'], systemClock.now)
  const lasting = lastingLog(log, systemClock)
  const metrics = controllerMetrics(VERSION)
  for (const warning of warnings) log.warn(warning, { op: 'startup' })
  log.info('starting', { op: 'startup', version: VERSION })
  const namespace = await namespaceOr(flags.namespace)
  const { cluster, leader, review, settled, trouble, client, wallNow } = await connectCluster(flags, namespace, log)
  const leads = () => leader?.leads() !== false
  const mode = flags['webhook-mode']
  if (client === undefined && mode === 'onlywebhook')
    throw new StartRefused('a folder has no webhooks: --webhook-mode onlywebhook')
  const marksPods = flags['mark-pods-of-lost-nodes']
  if (client === undefined && marksPods) throw new StartRefused('a folder has no pods to mark: --mark-pods-of-lost-nodes')
  const perform = async (effect: Effect) => {
    const outcome = await cluster.perform(effect)
    if (!outcome.done && !isRefusal(outcome))
      lasting.warn('write failed', { effect: effect.do, reason: outcome.why, error: outcome.message })
  }

  const refused = new RefusedWrites(cluster, systemClock)
  let allocator: Allocator | undefined
  let announced: AnnouncedConditions | undefined
  let config: ConfigInForce | undefined
  let started = mode === 'onlywebhook'
  let synced = false
  const webhooks =
    client === undefined || mode === 'disabled'
      ? undefined
      : runWebhooks({
          flags,
          namespace,
          client: client.sibling(),
          known: () => ({
            config: cluster.facts.config,
            networks: networksIn(cluster.facts),
            reservations: cluster.facts.reservations,
            namespaces: cluster.facts.namespaces,
            claims: synced ? cluster.facts.claims.values() : undefined,
            allocator: synced ? { facts: cluster.facts, lbClass: flags['lb-class'] || undefined, now: wallNow() } : undefined,
          }),
          leads,
          log,
          record: (event) => void perform(event),
          onCertificate: metrics.webhookCertificate,
        })
  let reportBlocked: Report['blockedNodes'] | undefined
  const onBlocked = (nodes: readonly string[]) => reportBlocked?.(nodes)
  const marking =
    client && marksPods
      ? startMarking({ flags, namespace, cluster, client: client.sibling(), log, metrics, onBlocked })
      : undefined
  const missing = () => [
    ...(stop.aborted ? ['Stopping'] : []),
    ...(synced ? [] : ['NotSynced']),
    ...(started ? [] : ['FirstPassRunning']),
    ...[trouble() ?? []].flat(),
    ...(webhooks?.missing() ?? []),
    ...staleKinds(cluster).map(({ kind, why }) => `${kind}: ${why}`),
  ]
  const render = () => {
    if (allocator !== undefined) metrics.count(allocator.index)
    if (announced !== undefined) metrics.notAdvertised(announced.uncovered())
    metrics.notAnnounced(announced?.silent())
    const unwritten = [...refused.reasons().keys()].filter((key) => {
      const view = cluster.facts.services.get(key)
      return view?.isLoadBalancer === true && view.ips.length === 0
    })
    if (allocator !== undefined && leads()) metrics.decisions(allocator.decisions(), new Set(unwritten))
    else metrics.decisions(new Map(), new Set())
    metrics.stale([...staleKinds(cluster).map(({ kind }) => kind), ...(marking?.staleKinds() ?? [])])
    return metrics.registry.metrics()
  }
  const onFault = (why: string) => lasting.warn('port is not free yet', { error: why })
  const endpoints = [
    serveHealth(ANY, flags['health-probe-port'], missing, systemClock, onFault),
    ...(await openMetrics({ flags, review, render, name: 'controller.metallb', refused: metrics.metricsRefused, log })),
  ]
  const secret = { name: flags['ml-secret-name'], deployment: flags.deployment || undefined, bytes: () => randomBytes(16) }
  const stopMaking = secret.name === '' ? () => {} : makeGossipSecret({ ...secret, cluster, clock: systemClock, log })
  const poolStatus = createPoolStatus(systemClock, leads, (effect) => void perform(effect))
  const aborted = whenAborted(stop, cluster) // It also sees a signal that came during the start.
  const copy = await Promise.race([cluster.synced.then(cluster.keptConfig), aborted.then(() => undefined)])
  synced = !stop.aborted
  leader?.onChange(() => webhooks?.look())
  if (synced && mode === 'onlywebhook') {
    leader?.join()
    await aborted
  } else if (synced) {
    const report = createReport({ log, lasting, metrics, poolStatus, perform: (effect) => void perform(effect) })
    reportBlocked = report.blockedNodes
    report.leads(leader === undefined)
    refused.onChange((keys) => {
      report.refusedWrites(refused.reasons())
      for (const key of keys) announced?.decided(key)
    })
    const shares = {
      cluster,
      lbClass: flags['lb-class'] || undefined,
      clock: systemClock,
      random: Math.random,
    }
    const lacksSpeakers = () => client !== undefined && isLeftToOthers(cluster.facts, secret.name !== '')
    announced = startAnnounced({
      ...shares,
      isLeftToOthers: lacksSpeakers,
      leads,
      atRest: () => allocator?.atRest() === true,
      decision: (key) => allocator?.decisions().get(key),
      refusedWrite: (key) => refused.reasons().get(key),
      undone: ({ do: effect }, reason, error) => lasting.warn('write failed', { effect, reason, error }),
      // One line reports all Services of a pool without announcement, see `report`.
      unanswered({ service, message }, alone) {
        const { why: reason, message: error, remedy } = readUnanswered(message) ?? { why: 'NoSpeakerAnnounces', message }
        log[alone ? 'info' : 'debug']('no node answers', { event: 'notAnnounced', service, reason, error, remedy })
      },
    })
    if (copy !== undefined && 'unread' in copy) log.warn('kept configuration not read', { op: 'startup', error: copy.unread })
    config = new ConfigInForce({ cluster, clock: systemClock, lead: leader, copy, perform, isLeftToOthers: lacksSpeakers })
    config.onAnnouncing((kept, inForce) => {
      report.kept(kept)
      if (inForce !== undefined) announced?.use(inForce)
    })
    cluster.onChange(announced.changed)
    leader?.onChange((now) => {
      log.info(now ? 'leading' : 'standing by', { op: 'leaderElection' })
      report.leads(now)
      if (!now) return
      announced?.lead()
    })
    allocator = startAllocator({
      ...shares,
      wallNow,
      config,
      hash: (text) => createHash('sha256').update(text).digest('hex'),
      releaseDelayMs: flags['release-delay-seconds'] * 1_000,
      lead: leader,
      report: {
        ...report,
        decided(key, decision) {
          report.decided(key, decision)
          announced?.decided(key)
        },
      },
    })
    leader?.join()
    await Promise.race([allocator.started, aborted])
    started = true
    await aborted
  }
  log.info('stopping', { op: 'shutdown' })
  const left = webhooks?.leave() // the one that began first
  allocator?.stop()
  announced?.stop()
  config?.stop()
  refused.stop()
  marking?.stop()
  stopMaking()
  poolStatus.stop()
  await leader?.stop(settled)
  await left
  await Promise.all([...endpoints.map((e) => e.close()), cluster.close()])
}
