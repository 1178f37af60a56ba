import type { ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'

/** Services planned in one portion, and milliseconds after which a pass lets other work run. */
const PORTION = 64
const PASS_MS = 10
/** Services with open effects at which the next ones wait: enough that no write waits for a plan. */
const AHEAD = 64

export interface PlanningOptions {
  readonly clock: Clock
  readonly order: (a: ServiceKey, b: ServiceKey) => number
  /** Called before each pass. If it returns false, everything stays marked. */
  readonly may: () => boolean
  readonly plan: (keys: readonly ServiceKey[]) => void
  readonly passed: () => void
}

/**
 * Decides when marked Services are planned. It plans in portions, so that events, answers and leases are handled in between. A Service with
 * open effects waits. Only a few are planned ahead, because a plan takes memory until it is done, and a key takes almost none.
 */
export class Planning {
  readonly #options: PlanningOptions
  readonly #marked: WorkQueue
  /** The Services whose effects are being done. */
  readonly #writing = new Set<ServiceKey>()
  /** The Services that were writing when the configuration changed. The guard can judge their addresses only after those writes. */
  readonly #unevaluated = new Set<ServiceKey>()
  /** The Services that were marked while they were writing or unjudged. */
  readonly #deferred = new Set<ServiceKey>()
  #scheduled = false

  constructor(options: PlanningOptions) {
    this.#options = options
    this.#marked = new WorkQueue(options.order)
  }

  /** Nothing is marked, and no effect is open. */
  get idle(): boolean {
    return this.#marked.size === 0 && this.#writing.size === 0
  }

  /** Whether nothing is marked, and only these Services have open effects. */
  isIdleExcept(isExcepted: (key: ServiceKey) => boolean): boolean {
    return this.#marked.size === 0 && this.#writing.keys().every(isExcepted)
  }

  mark(keys: Iterable<ServiceKey>): void {
    for (const key of keys) (this.#mustWait(key) ? this.#deferred : this.#marked).add(key)
    this.schedulePass()
  }

  /** The configuration has changed. The Services that are writing now are planned again when the last of them has ended. */
  deferUntilWritesEnd(): void {
    for (const key of this.#writing) this.#unevaluated.add(key)
    this.mark(this.#writing)
  }

  beginWrites(key: ServiceKey): void {
    this.#writing.add(key)
  }

  /** Returns true if it was the last unjudged Service that was writing, so that the guard must judge now. */
  endWrites(key: ServiceKey): boolean {
    this.#writing.delete(key)
    const mustEvaluate = this.#unevaluated.has(key) && !this.#writing.keys().some((other) => this.#unevaluated.has(other))
    const ended = mustEvaluate ? [...this.#unevaluated] : [key]
    if (mustEvaluate) this.#unevaluated.clear()
    for (const one of ended) if (!this.#mustWait(one) && this.#deferred.delete(one)) this.#marked.add(one)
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
    return this.#marked.size > 0 && this.#writing.size <= AHEAD
  }

  #pass(): void {
    const { clock, may, plan, passed } = this.#options
    if (may()) {
      const began = clock.now()
      do plan(this.#marked.take(PORTION))
      while (this.#isDue() && clock.now() - began < PASS_MS)
      passed()
      if (this.#isDue()) {
        clock.after(0, () => this.#pass())
        return
      }
    }
    this.#scheduled = false
  }
}

/** Services to plan, each once, in an order that new ones may join at any time. */
export class WorkQueue {
  readonly #order: (a: ServiceKey, b: ServiceKey) => number
  readonly #pending = new Set<ServiceKey>()
  /** Waiting, and not sorted in yet. */
  #unsorted: ServiceKey[] = []
  #sorted: readonly ServiceKey[] = []
  #at = 0

  /** `order` may change for some keys; they are only out of order then. */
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

  /** Removes and returns the first ones. */
  take(max: number): readonly ServiceKey[] {
    if (this.#unsorted.length > 0) this.#sortIn()
    const keys = this.#sorted.slice(this.#at, this.#at + max)
    this.#at += keys.length
    for (const key of keys) this.#pending.delete(key)
    return keys
  }

  /** O(n) for the waiting ones, n log n for the new ones only. */
  #sortIn(): void {
    const added = this.#unsorted.sort(this.#order)
    const merged: ServiceKey[] = []
    let next = 0
    for (const key of this.#sorted.slice(this.#at)) {
      for (let one = added[next]; one !== undefined && this.#order(one, key) < 0; one = added[++next]) merged.push(one)
      merged.push(key)
    }
    this.#sorted = merged.concat(added.slice(next))
    this.#at = 0
    this.#unsorted = []
  }
}
