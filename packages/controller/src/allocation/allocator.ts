/**
 * The controller's loop: changes mark Services, a pass plans all marked ones from the present facts, and their effects are done: many
 * Services at once, the effects of one in order. An event only marks; it never decides.
 */

import type { Cluster, ObjectFault } from '@clarion/cluster'
import {
  AddressIndex,
  allKeys,
  type Decision,
  type Effect,
  type Intent,
  nextEndOfWait,
  type Outcome,
  plan,
  planOrder,
  type ServiceKey,
  whyWithheld,
} from '@clarion/core'
import { atDate, type Clock } from '@clarion/program'
import { createBackoff, createLimiter } from '../backoff.ts'
import type { ConfigInForce, ConfigVerdict } from '../configuration/in-force.ts'
import type { LeaderView } from '../leader/leader.ts'
import { createClaimCompletion } from './complete-claims.ts'
import { createEffectRunner } from './effect-runner.ts'
import { followChanges } from './follow-changes.ts'
import { createReleaseGuard, type GuardReport } from './mass-release.ts'
import { createForeignWrites, type OthersReport } from './other-allocator.ts'
import { createOverwritten } from './overwritten.ts'
import { Planning } from './planning.ts'
import { createReserving, type ReservingReport } from './reserving.ts'
import { createRestTimer } from './resting.ts'

const WRITES_IN_FLIGHT = 16

export interface AllocatorOptions {
  readonly cluster: Cluster
  readonly config: ConfigInForce
  readonly lbClass: string | undefined
  readonly clock: Clock
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly random: () => number
  /** Hexadecimal. */
  readonly hash: (text: string) => string
  /** How long a Service keeps an address that no pool has. */
  readonly releaseDelayMs?: number | undefined
  /** Decides whether this controller may write; without it, it may. */
  readonly lead?: LeaderView | undefined
  readonly report: AllocatorReport
}

/** The callbacks of the loop. */
export interface AllocatorReport extends GuardReport, OthersReport, ReservingReport {
  config(verdict: ConfigVerdict): void
  /** A Service's effects are done, or there were none; only for a new decision. */
  decided(key: ServiceKey, decision: Decision): void
  /** The unreadable objects changed. */
  faults(faults: readonly ObjectFault[]): void
  /** The counts of the index may have changed. */
  counted(index: AddressIndex): void
}

export interface Allocator {
  /** The first full pass is done, or another controller does it. */
  readonly started: Promise<void>
  readonly index: AddressIndex
  decisions(): ReadonlyMap<ServiceKey, Decision>
  onDecided(listener: (key: ServiceKey) => void): void
  /** No work is open. */
  atRest(): boolean
  stop(): void
}

/** Must be called when the cluster is synced. */
export function startAllocator(options: AllocatorOptions): Allocator {
  const { cluster, config, lbClass, clock, wallNow, random, hash, releaseDelayMs, lead, report } = options
  const { facts, refusals } = cluster
  const index = new AddressIndex(lbClass)
  const decisions = new Map<ServiceKey, Decision>()
  const listeners = [report.decided]
  const limiter = createLimiter(WRITES_IN_FLIGHT)
  const backoff = createBackoff(clock, random)
  const started = Promise.withResolvers<void>()
  let stopped = false
  const leads = () => lead?.leads() !== false
  const planning = new Planning({
    clock,
    order: planOrder(facts.services),
    may: () => !stopped && leads(),
    plan: (keys) => planSome(keys),
    passed() {
      counted()
      startedIfIdle()
    },
  })
  const mark = (keys: Iterable<ServiceKey>) => planning.mark(keys)
  const markAll = () => mark(allKeys(facts))
  // The repetition of a refused write may hang at a webhook, so no other work waits for it.
  const atRest = () => planning.isIdleExcept((key) => refusals?.has(addressesOf(key)) === true)
  const guard = createReleaseGuard({ facts, config, index, lbClass, clock, hash, releaseDelayMs, report, changed: markAll })
  const foreign = createForeignWrites({ index, lbClass, clock, report, changed: markAll })
  const runner = createEffectRunner({
    cluster,
    index,
    foreign,
    leads,
    isStopped: () => stopped,
    report,
    freed: () => mark(index.waiting),
  })
  const perform = async (effect: Effect) => {
    const outcome = await runner.perform(effect)
    report.counted(index)
    return outcome
  }
  const surroundings = { facts, index, clock, wallNow, leads, report, perform, refusals }
  const reserving = createReserving({ ...surroundings, chose: () => mark(index.waiting), expired: markAll })
  const resting = createRestTimer({
    ...surroundings,
    releaseDelayMs,
    isHeld: () => guard.now.blocked !== undefined,
    undone: report.undone,
  })

  const completion = createClaimCompletion({
    ...surroundings,
    claims: facts.claims,
    atRest,
    record: (event) => void perform(event),
    undone: report.undone,
  })

  /** Plans them after the guard has judged what they all would lose. */
  const markJudged = (keys: Iterable<ServiceKey>) => {
    guard.judge()
    planning.deferUntilWritesEnd()
    mark(keys)
  }

  const useConfig = (verdict: ConfigVerdict) => {
    report.config(verdict)
    if (verdict.taken === undefined) return
    const isFirst = index.pools === undefined
    const concerned = index.usePools(verdict.taken)
    reserving.changed()
    resting.poolsChanged()
    report.counted(index)
    markJudged(isFirst ? allKeys(facts) : concerned)
  }

  const counted = () => {
    report.counted(index)
    reserving.changed()
    resting.changed()
  }

  const cancelWaits = new Map<ServiceKey, () => void>()
  const planAgainAt = (key: ServiceKey, at: number | undefined) => {
    cancelWaits.get(key)?.()
    if (at === undefined) cancelWaits.delete(key)
    else
      cancelWaits.set(
        key,
        atDate(options, at, () => mark([key])),
      )
  }

  const planSome = (keys: readonly ServiceKey[]) => {
    const now = wallNow()
    const planned = plan({ services: facts.services, lbClass, index, now, withhold }, keys)
    for (const key of keys) {
      const decision = planned.decisions.get(key)
      if (decision === undefined) continue
      planAgainAt(key, nextEndOfWait(key, decision, index, now))
      const todo = overwritten.admit(planned.effects.get(key) ?? [])
      if (todo === undefined) {
        index.noteUndone(key)
        refusals?.end(addressesOf(key))
        continue
      }
      foreign.planned(key, decision, todo)
      void carryOut(key, decision, todo, planned.freed)
    }
    if (planned.unplanned) mark(index.waiting)
  }

  const overwritten = createOverwritten({
    clock,
    services: facts.services,
    again: (key) => mark([key]),
    report: (status, event) => {
      if (event.type === 'Warning') report.undone(status, event.reason, event.message)
      void perform(event)
    },
  })

  const startedIfIdle = () => {
    if (planning.idle) started.resolve()
  }

  const withhold = (intent: Intent) =>
    whyWithheld(intent, { factsComplete: facts.complete, otherAllocatorActive: foreign.active, guard: guard.now })

  /** Keeps the last decision for each existing Service, and reports it if it differs for a reader of the log. */
  const noteDecision = (key: ServiceKey, decision: Decision) => {
    const before = decisions.get(key)
    if ('why' in decision && decision.why === 'ServiceGone') decisions.delete(key)
    else decisions.set(key, decision)
    if (before === undefined || summary(before) !== summary(decision)) for (const listener of listeners) listener(key, decision)
  }

  const retry = (key: ServiceKey, effect: Effect, outcome: Outcome) => {
    const write = { object: addressesOf(key), effect: effect.do, service: key }
    const again = () => (leads() ? mark([key]) : refusals?.end(write.object))
    if (!refusals?.note(write, outcome, again)) backoff.failed(key, again)
  }

  const carryOut = async (key: ServiceKey, decision: Decision, todo: readonly Effect[], freed: boolean) => {
    planning.beginWrites(key)
    const result = todo.length === 0 ? 'done' : await limiter(() => runner.performAll(key, todo))
    if (planning.endWrites(key)) guard.judge()
    if (typeof result === 'object') retry(key, result.effect, result.outcome)
    else refusals?.end(addressesOf(key))
    if (result === 'done') {
      backoff.succeeded(key)
      foreign.done(key)
      overwritten.done(todo)
      noteDecision(key, decision)
      if (freed && todo.length > 0) mark(index.waiting)
    }
    startedIfIdle()
    counted()
    planning.schedulePass()
  }

  for (const [name, labels] of facts.namespaces) index.noteNamespace(name, labels)
  for (const [address, claim] of facts.claims) index.noteClaim(address, claim)
  for (const [key, view] of facts.services) {
    foreign.note(key, view, false)
    index.noteService(key, view)
  }
  reserving.take('quotas')
  reserving.take('reservations')
  config.onVerdict(useConfig)
  if (index.pools === undefined) markAll() // the configuration was refused, and waiting Services get that reason
  report.faults(facts.faults)
  const parts = { guard, foreign, reserving, completion, backoff }
  cluster.onChange(followChanges({ cluster, index, leads, report, mark, markAll, markJudged, ...parts }))
  lead?.onChange((now) => {
    if (!now) return
    reserving.forget()
    counted()
    completion.lead()
    markAll() // the changes of the former leader may have come in any order
  })
  if (planning.idle || !leads()) started.resolve()
  return {
    started: started.promise,
    index,
    decisions: () => decisions,
    onDecided: (listener) => void listeners.push(listener),
    atRest,
    stop() {
      stopped = true
      backoff.stop()
      guard.stop()
      foreign.stop()
      reserving.stop()
      resting.stop()
      completion.stop()
      overwritten.stop()
      for (const cancel of cancelWaits.values()) cancel()
    },
  }
}

const addressesOf = (key: ServiceKey): string => `addresses of ${key}`

function summary(decision: Decision): string {
  const refusal = 'refusal' in decision ? decision.refusal : undefined
  return JSON.stringify([
    decision.decision === 'Granted' ? 'Kept' : decision.decision,
    'ips' in decision ? decision.ips : [],
    refusal,
  ])
}
