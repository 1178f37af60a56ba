import type { ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'

const SERVICES_PER_BATCH = 64
/** A pass yields to the event loop after this time. */
const MAX_PASS_MS = 10
/** Planning pauses while more Services than this have unfinished writes. So many are enough to keep all parallel writes in use. */
const MAX_PLANNED_AHEAD = 64

export interface PlanningOptions {
  readonly clock: Clock
  readonly order: (a: ServiceKey, b: ServiceKey) => number
  /** Called before each pass. If it returns false, nothing is planned, and the Services stay in the queue. */
  readonly mayPlan: () => boolean
  /** Plans a batch of Services, and starts their writes. */
  readonly plan: (keys: readonly ServiceKey[]) => void
  /** Is called after each pass. */
  readonly onPassDone: () => void
}

/**
 * Schedules the planning of marked Services. It plans in batches, so that watch events, answers and Lease renewals are handled in between.
 * A Service with unfinished writes is not planned again until they end. Only a few Services are planned ahead of their writes, because a
 * plan takes memory until it is written, and a queued key takes almost none.
 */
export class Planning {
  readonly #options: PlanningOptions
  readonly #marked: WorkQueue
  /** The Services whose writes are in progress. */
  readonly #writing = new Set<ServiceKey>()
  /** The Services that were being written when the configuration changed. The release guard can count their IPs only after those writes. */
  readonly #unevaluated = new Set<ServiceKey>()
  /** The Services that were marked while they were in `#writing` or `#unevaluated`. They are queued when they leave both. */
  readonly #deferred = new Set<ServiceKey>()
  #scheduled = false

  constructor(options: PlanningOptions) {
    this.#options = options
    this.#marked = new WorkQueue(options.order)
  }

  /** Whether no Service is queued or being written. */
  get idle(): boolean {
    return this.#marked.size === 0 && this.#writing.size === 0
  }

  /** Like `idle`, but ignores the writes of the excepted Services. */
  isIdleExcept(isExcepted: (key: ServiceKey) => boolean): boolean {
    return this.#marked.size === 0 && this.#writing.keys().every(isExcepted)
  }

  mark(keys: Iterable<ServiceKey>): void {
    for (const key of keys) (this.#mustWait(key) ? this.#deferred : this.#marked).add(key)
    this.schedulePass()
  }

  /** Must be called when the configuration changes. The Services that are being written now are planned again when the last of them is done. */
  deferUntilWritesEnd(): void {
    for (const key of this.#writing) this.#unevaluated.add(key)
    this.mark(this.#writing)
  }

  beginWrites(key: ServiceKey): void {
    this.#writing.add(key)
  }

  /** Returns true if the last write from before a change of the configuration has ended. The caller must then run the release guard. */
  endWrites(key: ServiceKey): boolean {
    this.#writing.delete(key)
    const mustEvaluate = this.#unevaluated.has(key) && !this.#writing.keys().some((other) => this.#unevaluated.has(other))
    const ended = mustEvaluate ? [...this.#unevaluated] : [key]
    if (mustEvaluate) this.#unevaluated.clear()
    for (const candidate of ended) if (!this.#mustWait(candidate) && this.#deferred.delete(candidate)) this.#marked.add(candidate)
    return mustEvaluate
  }

  schedulePass(): void {
    if (this.#scheduled || !this.#isDue()) return
    this.#scheduled = true
    queueMicrotask(() => this.#pass())
  }

  #mustWait(key: ServiceKey): boolean {
    return this.#writing.has(key) || this.#unevaluated.has(key)
  }

  #isDue(): boolean {
    return this.#marked.size > 0 && this.#writing.size <= MAX_PLANNED_AHEAD
  }

  #pass(): void {
    const { clock, mayPlan, plan, onPassDone } = this.#options
    if (mayPlan()) {
      const began = clock.now()
      do plan(this.#marked.take(SERVICES_PER_BATCH))
      while (this.#isDue() && clock.now() - began < MAX_PASS_MS)
      onPassDone()
      if (this.#isDue()) {
        clock.after(0, () => this.#pass())
        return
      }
    }
    this.#scheduled = false
  }
}

/** A priority queue of Service keys without duplicates. New keys are sorted in lazily, at the next `take`. */
export class WorkQueue {
  readonly #order: (a: ServiceKey, b: ServiceKey) => number
  readonly #pending = new Set<ServiceKey>()
  /** The keys that were added since the last `take`. */
  #unsorted: ServiceKey[] = []
  #sorted: readonly ServiceKey[] = []
  #nextIndex = 0

  /** `order` may change while keys are queued. Such keys come out of order, but none is lost. */
  constructor(order: (a: ServiceKey, b: ServiceKey) => number) {
    this.#order = order
  }

  get size(): number {
    return this.#pending.size
  }

  add(key: ServiceKey): void {
    if (this.#pending.has(key)) return
    this.#pending.add(key)
    this.#unsorted.push(key)
  }

  /** Removes and returns the first `max` keys. */
  take(max: number): readonly ServiceKey[] {
    if (this.#unsorted.length > 0) this.#sortIn()
    const keys = this.#sorted.slice(this.#nextIndex, this.#nextIndex + max)
    this.#nextIndex += keys.length
    for (const key of keys) this.#pending.delete(key)
    return keys
  }

  /** Merges the new keys into the sorted ones. Only the new keys are sorted, so a long queue costs linear time. */
  #sortIn(): void {
    const added = this.#unsorted.sort(this.#order)
    const merged: ServiceKey[] = []
    let next = 0
    for (const key of this.#sorted.slice(this.#nextIndex)) {
      for (let candidate = added[next]; candidate !== undefined && this.#order(candidate, key) < 0; candidate = added[++next])
        merged.push(candidate)
      merged.push(key)
    }
    this.#sorted = merged.concat(added.slice(next))
    this.#nextIndex = 0
    this.#unsorted = []
  }
}
