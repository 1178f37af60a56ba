/**
 * Writes the conditions of marked Services. Nothing depends on them, so all other writes come first. They are written while no assignment
 * is open, few at a time, and only on change. A missing announcement must last for a moment before it is written: a speaker's report comes
 * a little after the address, and a planned move is over by then.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Cluster, staleKinds } from '@clarion/cluster'
import {
  ANNOUNCED,
  type ConditionView,
  type Outcome,
  type RemoveCondition,
  readUnanswered,
  type ServiceKey,
  shownCondition,
  type WriteCondition,
} from '@clarion/core'
import { type Repair, Repairs } from '@clarion/kube'
import type { Clock } from '@clarion/program'
import { statusOverwritten } from '../allocation/overwritten.ts'
import { createBackoff, createLimiter } from '../backoff.ts'

const GATHER_MS = 1_000 // between looks, and from a change to its write
const SETTLE_MS = 5_000 // no node announces: written when it lasts, because the next speaker may just be taking over
const UNEXPLAINED_MS = 8_000
const IN_FLIGHT = 4 // of the client's 16: assignments find room
const AT_ONCE = 256 // per look, so per second at most: every kube-proxy gets each write

export type ConditionStep = WriteCondition | RemoveCondition

export interface WriterOptions {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly random: () => number
  readonly leads: () => boolean
  /** No assignment is open. */
  readonly atRest: () => boolean
  /** No condition is written for a while. */
  readonly undone: (effect: ConditionStep, why: string, message: string) => void
}

interface WantedConditions {
  /** Returns the writes for the missing or outdated conditions of a Service. */
  findSteps(key: ServiceKey): readonly ConditionStep[]
  noteWritten(step: ConditionStep): void
  reportUnannounced(step: WriteCondition, before: ConditionView | undefined): Promise<void>
}

/** While the speakers' reports are unread or old, missing reports would look like missing announcements. */
export const hasCurrentReports = (cluster: Cluster): boolean =>
  !staleKinds(cluster).some(({ kind }) => kind === 'ServiceL2Status')

export class ConditionWriter {
  readonly #options: WriterOptions
  readonly #wanted: WantedConditions
  /** Services that may need a write, and since when their state lasts. */
  readonly #marked = new Map<ServiceKey, number>()
  readonly #limitWrites = createLimiter(IN_FLIGHT)
  readonly #serviceBackoff: ReturnType<typeof createBackoff<ServiceKey>>
  readonly #serverBackoff: ReturnType<typeof createBackoff<'server'>>
  readonly #repairs: Repairs
  #cancelPass: (() => void) | undefined
  #isWriting = false
  #isStopped = false

  constructor(options: WriterOptions, wanted: WantedConditions) {
    const { clock, random } = options
    this.#options = options
    this.#wanted = wanted
    this.#serviceBackoff = createBackoff(clock, random)
    this.#serverBackoff = createBackoff(clock, random)
    this.#repairs = new Repairs(clock)
  }

  mark(key: ServiceKey, since = this.#marked.get(key) ?? this.#options.clock.now()): void {
    this.#marked.set(key, since)
    this.#schedulePass(GATHER_MS)
  }

  /** The Service has a new state, which must last from now on. */
  markChanged(key: ServiceKey): void {
    this.mark(key, this.#options.clock.now())
  }

  markAll(): void {
    for (const key of this.#options.cluster.facts.services.keys()) this.mark(key)
  }

  endPause(): void {
    this.#serverBackoff.hurry()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelPass?.()
    for (const part of [this.#repairs, this.#serviceBackoff, this.#serverBackoff]) part.stop()
  }

  /** The writer pauses after a failure of the API server. The pause is the back-off's wait itself, so it cannot outlive its timer. */
  get #isPaused(): boolean {
    return this.#serverBackoff.isWaiting('server')
  }

  #schedulePass(ms: number): void {
    if (this.#isStopped || this.#isWriting || this.#marked.size === 0) return
    this.#cancelPass ??= this.#options.clock.after(ms, () => {
      this.#cancelPass = undefined
      void this.#writeMarked()
    })
  }

  async #writeMarked(): Promise<void> {
    const { clock, leads, atRest } = this.#options
    if (!leads()) return this.#marked.clear() // Everything is marked when it leads again.
    if (this.#isPaused || !atRest()) return this.#schedulePass(GATHER_MS)
    this.#isWriting = true
    const began = clock.now()
    const steps = this.#takeDueSteps()
    await Promise.all(steps.map((step) => this.#limitWrites(() => this.#write(step))))
    this.#isWriting = false
    this.#schedulePass(steps.length < AT_ONCE ? GATHER_MS : Math.max(0, began + GATHER_MS - clock.now()))
  }

  /** Unmarks the Services that are written now, and those that need no write. */
  #takeDueSteps(): readonly ConditionStep[] {
    const { cluster, clock } = this.#options
    const steps: ConditionStep[] = []
    const isCurrent = hasCurrentReports(cluster)
    const hasLasted = (step: ConditionStep, since: number) => clock.now() - since >= settling(step, this.#findShown(step)?.status)
    for (const [key, since] of this.#marked) {
      if (steps.length === AT_ONCE) break
      const wanted = this.#wanted.findSteps(key)
      const due = wanted.filter((step) => hasLasted(step, since) && (isCurrent || step.type !== ANNOUNCED))
      if (wanted.length > 0 && due.length === 0) continue
      this.#marked.delete(key)
      if (wanted.length === 0) {
        this.#serviceBackoff.succeeded(key)
        cluster.refusals?.end(conditionsOf(key))
      }
      const step = due.find((one) => !this.#repairs.holdsBack(this.#toRepair(one)))
      if (step !== undefined) steps.push(step) // Another write follows when this one is done.
    }
    return steps
  }

  async #write(step: ConditionStep): Promise<void> {
    const { cluster, clock, leads } = this.#options
    const { service: key } = step
    if (this.#isStopped || this.#isPaused || !leads()) return void this.#marked.set(key, clock.now())
    const before = this.#findShown(step)
    const outcome = await cluster.perform(step)
    const write = { object: conditionsOf(key), effect: step.do, service: key }
    if (cluster.refusals?.note(write, outcome, () => this.#repeatRefused(step))) return
    if (!outcome.done) return this.#noteFailure(step, outcome)
    this.#repairs.done(this.#toRepair(step))
    this.#wanted.noteWritten(step)
    const isUnannounced = step.do === 'write-condition' && step.type === ANNOUNCED && step.status === 'False'
    if (isUnannounced) await this.#wanted.reportUnannounced(step, before)
    this.#noteSuccess(step)
  }

  #noteFailure(step: ConditionStep, { why, message }: Outcome & { readonly done: false }): void {
    if (why === 'Unavailable') {
      this.#marked.set(step.service, this.#options.clock.now())
      if (!this.#isPaused) this.#pause(step, why, message) // The other writes would fail too.
    } else if (why !== 'NotFound') this.#markAfterBackoff(step.service) // The watch reports a deleted Service.
  }

  #noteSuccess(step: ConditionStep): void {
    const { service: key } = step
    // A write that was sent before the pause does not show that the API server has recovered.
    if (!this.#isPaused) this.#serverBackoff.succeeded('server')
    const left = this.#wanted.findSteps(key)
    // The same condition is wanted again if it has changed meanwhile, or if the server changes the value.
    if (left.some(({ type }) => type === step.type)) this.#markAfterBackoff(key)
    else {
      this.#serviceBackoff.succeeded(key)
      if (left.length > 0) this.mark(key)
    }
  }

  /** Repeats a refused write beside the first tries, which would otherwise wait for it. If another one is wanted now, that is a first try. */
  #repeatRefused(step: ConditionStep): void {
    const { cluster, leads } = this.#options
    const { service: key } = step
    const wanted = leads() ? this.#wanted.findSteps(key).find(({ type }) => type === step.type) : undefined
    if (wanted === undefined) {
      cluster.refusals?.end(conditionsOf(key))
      this.mark(key)
    } else if (!this.#marked.has(key) || isDeepStrictEqual(wanted, step)) void this.#write(wanted)
  }

  #markAfterBackoff(key: ServiceKey): void {
    this.#serviceBackoff.failed(key, () => this.mark(key))
  }

  #pause(step: ConditionStep, why: string, message: string): void {
    this.#options.undone(step, why, message)
    this.#serverBackoff.failed('server', () => this.#schedulePass(0))
  }

  #findShown({ service, type }: ConditionStep): ConditionView | undefined {
    return shownCondition(this.#options.cluster.facts.services.get(service), type)
  }

  #toRepair(step: ConditionStep): Repair {
    const { cluster } = this.#options
    return {
      object: `${step.service} ${step.type}`,
      content: JSON.stringify(step),
      again: () => this.mark(step.service),
      report() {
        const view = cluster.facts.services.get(step.service)
        if (view !== undefined) void cluster.perform(statusOverwritten(view, 'the conditions'))
      },
    }
  }
}

const conditionsOf = (key: ServiceKey): string => `conditions of ${key}`

/** How long it must have lasted. A speaker's reason has lasted already; for a missing report the wait covers the time in which one would come. */
const settling = (step: ConditionStep, shown: ConditionView['status'] | undefined): number => {
  if (step.type !== ANNOUNCED || step.do !== 'write-condition' || step.status === 'True') return 0
  if (['NoSpeakerAnnounces', 'NoSessionReported'].includes(readUnanswered(step.message)?.why ?? '')) return UNEXPLAINED_MS
  return step.status === 'Unknown' || shown === 'True' ? SETTLE_MS : 0
}
