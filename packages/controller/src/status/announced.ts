/**
 * Keeps the conditions of our Services up to date: clarion.dev/Announced (core, status/announced-condition.ts), and
 * clarion.dev/AddressAssigned if it did not come with the address (core, allocate/messages.ts). Nothing depends on them, so all other
 * writes come first. They are written while no assignment is open, few at a time, and only on change. A missing announcement must last for
 * a moment before it is written: a speaker's report comes a little after the address, and a planned move is over by then.
 */

import { isDeepStrictEqual } from 'node:util'
import { type Change, type Cluster, staleKinds } from '@clarion/cluster'
import {
  ANNOUNCED,
  answers,
  assignedStep,
  type ConditionView,
  type Configuration,
  conditionStep,
  type Decision,
  type FormerConfigOf,
  isUncovered,
  type RemoveCondition,
  readUnanswered,
  refusedWriteStep,
  type ServiceKey,
  shownCondition,
  stoppedSpeakers,
  type WriteCondition,
} from '@clarion/core'
import { type Repair, Repairs } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { statusOverwritten } from '../allocation/overwritten.ts'
import { createBackoff, createLimiter } from '../backoff.ts'
import { type Coverages, createCoverages } from './coverages.ts'
import { createReaches } from './reaches.ts'

const GATHER_MS = 1_000 // between looks, and from a change to its write
const SETTLE_MS = 5_000 // no node announces: written when it lasts, because the next speaker may just be taking over
const UNEXPLAINED_MS = 8_000
const IN_FLIGHT = 4 // of the client's 16: assignments find room
const AT_ONCE = 256 // per look, so per second at most: every kube-proxy gets each write

const OF_ALL_ROUTES: readonly Change['kind'][] = ['sessions', 'node', 'readiness']

export interface AnnouncedOptions {
  readonly cluster: Cluster
  readonly lbClass: string | undefined
  readonly clock: Clock
  readonly random: () => number
  readonly leads: () => boolean
  /** Another program announces the addresses. */
  readonly isLeftToOthers?: () => boolean
  /** No assignment is open. */
  readonly atRest: () => boolean
  /** The last decision about its addresses, if there is one. */
  readonly decision: (key: ServiceKey) => Decision | undefined
  /** The server's reason, while the cluster refuses a write for the Service. */
  readonly refusedWrite?: (key: ServiceKey) => string | undefined
  /** No condition is written for a while. */
  readonly undone: (effect: WriteCondition | RemoveCondition, why: string, message: string) => void
  /** A Service has a new reason why no node answers for it. `alone`: others of its pool are announced. */
  readonly unanswered: (said: WriteCondition, alone: boolean) => void
}

export interface AnnouncedConditions {
  changed(changes: readonly Change[]): void
  /** The decision about its addresses changed. */
  decided(key: ServiceKey): void
  /** A configuration is in force from now on. */
  use(config: Configuration, formerOf?: FormerConfigOf): void
  /** The number of Services with an address that nothing announces. */
  readonly uncovered: Coverages['uncovered']
  /** The number of Services that a speaker should announce and none does; undefined while the speakers' reports are not known. */
  silent(): number | undefined
  /** This controller leads from now on: the writes of the former leader are not known. */
  lead(): void
  stop(): void
}

/** Must be called when the cluster is synced. */
export function startAnnounced(options: AnnouncedOptions): AnnouncedConditions {
  const { cluster, lbClass, clock, random, leads, atRest, undone } = options
  const { facts, refusals } = cluster
  /** Services that may need a write, and since when their state lasts. */
  const marked = new Map<ServiceKey, number>()
  const reaches = createReaches(cluster, lbClass)
  const coverages = createCoverages(facts.services, lbClass, reaches.get, options.isLeftToOthers)
  const limiter = createLimiter(IN_FLIGHT)
  const singly = createBackoff<ServiceKey>(clock, random)
  const together = createBackoff<'server'>(clock, random)
  const repairs = new Repairs(clock)
  /** Services that may get a missing annotation for backups: each once, after this controller has begun to lead. */
  let unchecked = new Set(facts.services.keys())
  let cancel: (() => void) | undefined
  let writing = false
  let isPaused = false
  let stopped = false

  const mark = (key: ServiceKey, since = marked.get(key) ?? clock.now()) => {
    marked.set(key, since)
    arm(GATHER_MS)
  }

  const arm = (ms: number) => {
    if (stopped || writing || marked.size === 0) return
    cancel ??= clock.after(ms, () => {
      cancel = undefined
      void look()
    })
  }

  /** The speakers' reports were not read, or are old: missing reports would look like missing announcements. */
  const isCurrent = () => !staleKinds(cluster).some(({ kind }) => kind === 'ServiceL2Status')

  const isDown = (node: string) => facts.nodes.get(node)?.notReady === true
  const down = new Set([...facts.nodes.keys()].filter(isDown))

  /** Its readiness may have changed. */
  const noteNode = (name: string) => {
    if (isDown(name) === down.has(name)) return
    if (!down.delete(name)) down.add(name)
    markReportedBy(name)
  }

  const markReportedBy = (name: string) => {
    for (const [key, by] of facts.announced) if (by.some(({ node }) => node === name)) mark(key, clock.now())
  }

  let crashed = stoppedSpeakers(facts.speakers)
  const reportsOf = (key: ServiceKey) => (facts.announced.get(key) ?? []).filter(({ node }) => !crashed.has(node))

  let hadSpeakers = facts.speakers.size > 0

  const noteSpeakers = () => {
    if (hadSpeakers !== facts.speakers.size > 0) {
      hadSpeakers = !hadSpeakers
      for (const key of facts.services.keys()) coverages.note(key)
      markAll()
    }
    const before = crashed
    crashed = stoppedSpeakers(facts.speakers)
    const changed = [...before, ...crashed].filter((name) => before.has(name) !== crashed.has(name))
    for (const name of changed) markReportedBy(name)
    if (changed.length > 0 && reaches.renew()) markAll()
  }

  const look = async () => {
    if (!leads()) return marked.clear() // everything is marked when it leads again
    if (isPaused || !atRest()) return arm(GATHER_MS)
    writing = true
    const began = clock.now()
    const steps = due()
    await Promise.all(steps.map((step) => limiter(() => carryOut(step))))
    writing = false
    arm(steps.length < AT_ONCE ? GATHER_MS : Math.max(0, began + GATHER_MS - clock.now()))
  }

  /** Removes from the list the Services that are written now, and those that need no write. */
  const due = (): readonly (WriteCondition | RemoveCondition)[] => {
    const steps: (WriteCondition | RemoveCondition)[] = []
    const current = isCurrent()
    const isRipe = (step: WriteCondition | RemoveCondition, since: number) =>
      clock.now() - since >= settling(step, shownCondition(facts.services.get(step.service), step.type)?.status)
    for (const [key, since] of marked) {
      if (steps.length === AT_ONCE) break
      const wanted = stepsOf(key)
      const ripe = wanted.filter((step) => isRipe(step, since) && (current || step.type !== ANNOUNCED))
      if (wanted.length > 0 && ripe.length === 0) continue
      marked.delete(key)
      if (wanted.length === 0) {
        singly.succeeded(key)
        refusals?.end(conditionsOf(key))
      }
      const step = ripe.find((one) => !repairs.holdsBack(repairOf(one)))
      if (step !== undefined) steps.push(step) // another write follows when this one is done
    }
    return steps
  }

  const repairOf = (step: WriteCondition | RemoveCondition): Repair => ({
    object: `${step.service} ${step.type}`,
    content: JSON.stringify(step),
    again: () => mark(step.service),
    report() {
      const view = facts.services.get(step.service)
      if (view !== undefined) void cluster.perform(statusOverwritten(view, 'the conditions'))
    },
  })

  /** The missing or outdated condition of a Service. */
  const stepsOf = (key: ServiceKey): readonly (WriteCondition | RemoveCondition)[] => {
    const view = facts.services.get(key)
    if (view === undefined) return []
    if (view.lacksBackup !== true) unchecked.delete(key)
    const refusal = view.isLoadBalancer && view.ips.length === 0 ? options.refusedWrite?.(key) : undefined
    const decision = options.decision(key)
    const assigned =
      refusal === undefined ? assignedStep(view, decision, lbClass, unchecked.has(key)) : refusedWriteStep(view, refusal)
    const [covered, reach] = [coverages.get(key), reaches.get(key)]
    const isUnknown = covered?.by === 'OnlyBGP' && reach === undefined
    const announced = isUnknown ? undefined : conditionStep(view, reportsOf(key), lbClass, covered, isDown, reach)
    return [assigned ?? [], announced ?? []].flat()
  }

  const carryOut = async (step: WriteCondition | RemoveCondition) => {
    const { service: key } = step
    if (stopped || isPaused || !leads()) return void marked.set(key, clock.now())
    const before = shownCondition(facts.services.get(key), step.type)
    const outcome = await cluster.perform(step)
    if (refusals?.note({ object: conditionsOf(key), effect: step.do, service: key }, outcome, () => repeat(step))) return
    if (outcome.done) {
      repairs.done(repairOf(step))
      if ('backsUp' in step) unchecked.delete(key)
      if (step.do === 'write-condition' && step.type === ANNOUNCED && step.status === 'False') await tell(step, before)
      together.succeeded('server')
      const left = stepsOf(key)
      if (left.some(({ type }) => type === step.type)) {
        singly.failed(key, () => mark(key)) // changed meanwhile, or the server changes the value
        return
      }
      singly.succeeded(key)
      if (left.length > 0) mark(key)
      return
    }
    if (outcome.why === 'NotFound') return // it is deleted, and the watch will report it
    if (outcome.why === 'Unavailable') {
      marked.set(key, clock.now()) // the others would fail too
      if (!isPaused) pause(step, outcome.why, outcome.message)
    } else singly.failed(key, () => mark(key))
  }

  /** Repeats a refused write beside the first tries, which would otherwise wait for it. If another one is wanted now, that is a first try. */
  const repeat = (step: WriteCondition | RemoveCondition) => {
    const { service: key } = step
    const wanted = leads() ? stepsOf(key).find(({ type }) => type === step.type) : undefined
    if (wanted !== undefined && (!marked.has(key) || isDeepStrictEqual(wanted, step))) void carryOut(wanted)
    else if (wanted === undefined) {
      refusals?.end(conditionsOf(key))
      mark(key)
    }
  }

  /** Once for each occurrence: the condition remembers it, also for the next controller. */
  const tell = async (said: WriteCondition, before: ConditionView | undefined) => {
    const { service, uid, reason, message } = said
    if (isUncovered(reason) && before?.reason === reason) return // the advertisements in its message changed
    options.unanswered(said, !isUncovered(reason) || (coverages.get(service)?.others.length ?? 0) > 0)
    await cluster.perform({ do: 'record-event', service, uid, type: 'Warning', reason, message })
  }

  const pause = (step: WriteCondition | RemoveCondition, why: string, message: string) => {
    isPaused = true
    undone(step, why, message)
    together.failed('server', () => {
      isPaused = false
      arm(0)
    })
  }

  const markAll = () => {
    for (const key of facts.services.keys()) mark(key)
  }

  markAll()
  return {
    changed(changes) {
      if (changes.some(({ kind }) => OF_ALL_ROUTES.includes(kind)) && reaches.renew()) markAll()
      for (const change of changes) {
        if (change.kind === 'announced') mark(change.key, clock.now())
        else if (change.kind === 'endpoints') mark(change.key)
        else if (change.kind === 'node' || change.kind === 'readiness') noteNode(change.name)
        else if (change.kind === 'speakers') noteSpeakers()
        else if (change.kind === 'service') {
          coverages.note(change.key)
          mark(change.key)
        } else if (change.kind === 'health' && staleKinds(cluster).length === 0) together.hurry()
      }
    },
    use(config, formerOf) {
      if (reaches.renew(config, formerOf)) markAll()
      for (const key of coverages.use(config, formerOf)) mark(key, clock.now())
    },
    uncovered: coverages.uncovered,
    silent: () =>
      isCurrent()
        ? coverages.silent((key) => reportsOf(key).some((report) => answers(report) && !isDown(report.node)))
        : undefined,
    decided: (key) => mark(key),
    lead() {
      unchecked = new Set(facts.services.keys())
      together.hurry()
      markAll()
    },
    stop() {
      stopped = true
      cancel?.()
      repairs.stop()
      singly.stop()
      together.stop()
    },
  }
}

const conditionsOf = (key: ServiceKey): string => `conditions of ${key}`

/** How long it must have lasted. A speaker's reason has lasted already; for a missing report the wait covers the time in which one would come. */
const settling = (step: WriteCondition | RemoveCondition, shown: ConditionView['status'] | undefined): number => {
  if (step.type !== ANNOUNCED || step.do !== 'write-condition' || step.status === 'True') return 0
  if (['NoSpeakerAnnounces', 'NoSessionReported'].includes(readUnanswered(step.message)?.why ?? '')) return UNEXPLAINED_MS
  return step.status === 'Unknown' || shown === 'True' ? SETTLE_MS : 0
}
