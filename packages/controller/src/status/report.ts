/** Turns the allocator's decisions and problems into log lines, metrics, events and the controller's ConfigurationState. */
import { type Cluster, isRefusal } from '@clarion/cluster'
import {
  BLOCKED_NODE_MESSAGE,
  BLOCKED_NODE_REMEDY,
  type ConfigFault,
  type Decision,
  type Effect,
  type KeptConfig,
  keptMessage,
  type Others,
  othersMessage,
  type ReleaseHold,
  refusalMessage,
  releaseHoldMessage,
  type ServiceKey,
  unmatchedConfirmationMessage,
} from '@clarion/core'
import { type Clock, type Log, trackFaults } from '@clarion/program'
import type { AllocatorReport } from '../allocation/deps.ts'
import type { FreshLead } from '../leader/fresh-lead.ts'
import type { ControllerMetrics } from '../metrics.ts'
import { LossWarnings } from './loss-warnings.ts'
import { createPoolStatus } from './pool-status.ts'

interface ReportOptions {
  readonly cluster: Pick<Cluster, 'facts'>
  readonly namespace: string
  readonly log: Log
  /** The log for lasting problems, which suppresses repeated lines. */
  readonly lasting: Log
  readonly metrics: ControllerMetrics
  readonly clock: Clock
  /** The leader election. A standby only logs and sets metrics, and writes the ConfigurationState when it becomes the leader. */
  readonly lead?: Pick<FreshLead, 'leads' | 'onChange'> | undefined
  readonly perform: (effect: Effect) => void
}

export interface Report extends AllocatorReport {
  /** Reports the kinds whose objects are all deleted, but from whose last objects the speakers still announce. */
  kept(now: KeptConfig): void
  /** Reports that the kept copy is too long to be stored whole, or with undefined that it fits. */
  keptCopySize(warning: string | undefined): void
  /** Reports the Services whose writes the API server refuses, each with its message. */
  refusedWrites(now: ReadonlyMap<ServiceKey, string>): void
  /** Reports the living nodes whose gossip port the controller cannot reach. */
  blockedNodes(now: readonly string[]): void
  stop(): void
}

const fieldsOf = ({ message: error, nodes: _, ...place }: ConfigFault) => ({ ...place, error })

export function createReport({ cluster, namespace, log, lasting, metrics, clock, lead, perform }: ReportOptions): Report {
  const leads = () => lead?.leads() !== false
  const poolStatus = createPoolStatus(clock, leads, perform)
  const lossWarnings = new LossWarnings({ clock, namespace, leads, perform, serviceOf: (key) => cluster.facts.services.get(key) })
  // The last reported state of each problem. `publish` writes them all into one object.
  let verdict: { readonly errors: readonly string[]; readonly warnings: readonly string[] } | undefined
  let releaseHold: ReleaseHold | undefined
  /** Another allocator, while one is active. */
  let others: Others | undefined
  /** The message about deleted kinds whose last objects are still in force. */
  let kept: string | undefined
  let sizeWarning: string | undefined
  let refusedWrites: ReadonlyMap<ServiceKey, string> | undefined
  let blockedNodes: readonly string[] = []
  /** Whether one of them has changed while this controller did not lead. */
  let isUnpublished = false
  const reportRefused = trackFaults<ConfigFault>((fault) =>
    log.error('configuration refused', { ...fieldsOf(fault), event: 'configStale' }),
  )
  // A missing advertisement is only info, because every new pool lacks one for a moment. If that lasts, its Services get a condition.
  const reportWarnings = trackFaults<ConfigFault>((fault) =>
    log[fault.fault === 'PoolNotAdvertised' ? 'info' : 'warn']('configuration warning', fieldsOf(fault)),
  )

  /**
   * Writes the ConfigurationState `controller`. It is Invalid for faults of pools, L2Advertisements and Communities, a release hold,
   * another allocator, and deleted kinds whose last objects stay in force. Faults of other BGP objects are only warnings.
   */
  const publish = () => {
    isUnpublished = !leads()
    if (isUnpublished || verdict === undefined) return
    const held = releaseHold === undefined ? [] : [`MassReleaseHeld: ${releaseHoldMessage(releaseHold, { isLasting: true })}`]
    const foreign = others === undefined ? [] : [`OtherAllocatorActive: ${othersMessage(others)}`]
    const gone = kept === undefined ? [] : [`ConfigurationKept: ${kept}`]
    const errors = [...verdict.errors, ...held, ...foreign, ...gone]
    const result = errors.length > 0 ? 'Invalid' : 'Valid'
    const warnings = [...(sizeWarning === undefined ? [] : [`KeptCopyTooLong: ${sizeWarning}`]), ...verdict.warnings]
    perform({ do: 'write-configuration-state', name: 'controller', result, errors, warnings, refusedWrites, blockedNodes })
  }

  const recordEvent = (type: 'Normal' | 'Warning', reason: string, message: string) => {
    if (leads()) perform({ do: 'record-operator-event', type, reason, message })
  }

  const logDecision = (service: ServiceKey, decision: Decision) => {
    if (decision.decision === 'Granted')
      log.info('ip allocated', { event: 'ipAllocated', service, ips: decision.ips, pool: decision.pool, how: decision.how })
    else if (decision.decision === 'Kept')
      log.info('ip kept', { event: 'ipKept', service, ips: decision.ips, pool: decision.pool })
    else if (decision.decision === 'Refused') {
      const { refusal, ips } = decision
      // These two reasons can apply to thousands of Services, and `releaseHoldChanged` and `others` log one line for all of them.
      const level = refusal.why === 'MassReleaseHeld' || refusal.why === 'OtherAllocatorActive' ? 'debug' : 'warn'
      log[level]('no ip allocated', {
        event: 'allocationFailed',
        service,
        reason: refusal.why,
        error: refusalMessage(refusal),
        ...('reservation' in refusal && { reservation: refusal.reservation }), // Only the log names it, because some messages to tenants must not.
        keeps: ips,
      })
    } else log.debug('not ours', { service, reason: decision.why })
  }

  metrics.leader.set(Number(leads()))
  lead?.onChange((isLeading, isNewLead) => {
    log.info(isLeading ? 'leading' : 'standing by', { op: 'leaderElection' })
    metrics.leader.set(Number(isLeading))
    if (isNewLead) poolStatus.forget()
    if (isNewLead || isUnpublished) publish()
  })

  return {
    config({ faults, bgpFaults, warnings, taken }) {
      const refused = [...faults, ...bgpFaults]
      metrics.updates.inc()
      metrics.configStale.set(refused.length > 0 ? 1 : 0)
      if (taken !== undefined) metrics.configLoaded.set(1)
      reportRefused(refused)
      reportWarnings(warnings)
      if (taken !== undefined) log.info('config loaded', { event: 'configLoaded', pools: taken.pools.map((p) => p.name) })
      // MetalLB's controller reads only Communities of the BGP objects, so the other faults make only the speakers Invalid.
      const { own = [], ofSpeakers = [] } = Object.groupBy(bgpFaults, ({ object }) =>
        object.startsWith('Community/') ? 'own' : 'ofSpeakers',
      )
      verdict = {
        errors: [...faults, ...own].map(({ message }) => message),
        warnings: [...ofSpeakers, ...warnings].map(({ message }) => message),
      }
      publish()
    },
    releaseHoldChanged(now) {
      const before = releaseHold
      releaseHold = now
      metrics.massReleaseHeld.set(now?.lost.size ?? 0)
      if (now !== undefined) {
        const message = releaseHoldMessage(now)
        log.error('mass release held', {
          event: 'MassReleaseHeld',
          reason: now.why,
          services: now.lost.size,
          token: now.token,
          error: message,
        })
        recordEvent('Warning', 'MassReleaseHeld', message)
      } else if (before !== undefined) {
        log.info('mass release no longer held', { event: 'MassReleaseEnded', token: before.token })
        recordEvent('Normal', 'MassReleaseEnded', 'the change was undone, the release was confirmed, or its Services are gone')
      }
      publish()
    },
    confirmationUnmatched() {
      const message = unmatchedConfirmationMessage(releaseHold)
      // Without a hold, the token has probably come ahead of its edit.
      const isMistake = releaseHold !== undefined
      log[isMistake ? 'warn' : 'info']('confirmation matches no held release', { event: 'ConfirmationUnmatched', error: message })
      recordEvent(isMistake ? 'Warning' : 'Normal', 'ConfirmationUnmatched', message)
    },
    delayedChanged: (count) => metrics.releasesDelayed.set(count),
    unreadChanged(scope, failure) {
      if (failure === undefined) log.info('configuration read again', { event: 'ConfigurationRead', scope })
      else log.error('configuration not read', { event: 'ConfigurationUnread', scope, error: failure.message })
    },
    released: (service, ip) => log.info('ip released', { event: 'ipReleased', service, ip }),
    moved(service, from, to) {
      if (to.length > 0) log.info('ip changed', { event: 'ipChanged', service, from, to })
      else log.info('ip removed', { event: 'ipRemoved', service, from })
    },
    others(now) {
      others = now
      metrics.otherAllocatorActive.set(now === undefined ? 0 : 1)
      if (now !== undefined) {
        const message = othersMessage(now)
        log.error('another allocator is active', { event: 'OtherAllocatorActive', error: message })
        recordEvent('Warning', 'OtherAllocatorActive', message)
      } else {
        log.info('the other allocator is quiet', { event: 'OtherAllocatorQuiet' })
        recordEvent('Normal', 'OtherAllocatorQuiet', 'Clarion assigns addresses again')
      }
      publish()
    },
    kept(now) {
      const kinds = now.kept.filter((kind) => kind !== 'IPAddressPool') // Missing pools are reported as a release hold.
      const before = kept
      kept = kinds.length > 0 ? keptMessage({ ...now, kept: kinds }) : undefined
      metrics.kept(now.kept)
      if (kept === before) return
      if (kept !== undefined) log.error('configuration is gone', { event: 'configKept', kinds, error: kept })
      else log.info('configuration is back', { event: 'configBack' })
      publish()
    },
    keptCopySize(warning) {
      if (warning === sizeWarning) return
      sizeWarning = warning
      if (warning !== undefined) log.warn('kept configuration too long', { event: 'KeptCopyTooLong', error: warning })
      publish()
    },
    refusedWrites(now) {
      refusedWrites = now
      publish()
    },
    blockedNodes(nodes) {
      if (nodes.join() === blockedNodes.join()) return
      blockedNodes = nodes
      if (nodes.length === 0) log.info('nodes reached again', { op: 'marking' })
      else log.warn('nodes not reached', { op: 'marking', nodes, error: BLOCKED_NODE_MESSAGE, remedy: BLOCKED_NODE_REMEDY })
      publish()
    },
    decided(service, decision) {
      metrics.updates.inc()
      logDecision(service, decision)
      lossWarnings.noteDecision(service, decision)
    },
    writeFailed(effect, why, message) {
      metrics.updateErrors.inc()
      if (!isRefusal({ why, message }))
        lasting.warn('write failed, will retry', { effect: effect.do, reason: why, error: message })
    },
    reserving: trackFaults((fault) => log.error('reservation or quota refused', { ...fault, error: fault.message })),
    unreserved(reservation, held) {
      const examples = held.slice(0, 10).map(({ ip, by }) => `${ip} (${by})`)
      const more = held.length > examples.length ? ` and ${held.length - examples.length} more` : ''
      const message = `AddressReservation ${reservation} was deleted while Services have its addresses: ${examples.join(', ')}${more}. They keep them; released addresses are free for all Services.`
      log.warn('reservation deleted', { event: 'ReservationDeleted', reservation, held: held.length, error: message })
      recordEvent('Warning', 'ReservationDeleted', message)
    },
    faults: trackFaults(({ fault, where, message }) => log.error('object refused', { fault, where, error: message })),
    counted: poolStatus.changed,
    stop() {
      poolStatus.stop()
      lossWarnings.stop()
    },
  }
}
