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
  readonly #underWay = new UnderWay()
  #scheduled = false

  constructor(options: PlanningOptions) {
    this.#options = options
    this.#marked = new WorkQueue(options.order)
  }

  /** Nothing is marked, and no effect is open. */
  get idle(): boolean {
    return this.#marked.size === 0 && this.#underWay.size === 0
  }

  /** Whether nothing is marked, and only these Services have open effects. */
  isIdleExcept(isExcepted: (key: ServiceKey) => boolean): boolean {
    return this.#marked.size === 0 && this.#underWay.keys().every(isExcepted)
  }

  mark(keys: Iterable<ServiceKey>): void {
    for (const key of keys) if (!this.#underWay.defers(key)) this.#marked.add(key)
    this.goOn()
  }

  /** See UnderWay. */
  unjudge(): ReadonlySet<ServiceKey> {
    return this.#underWay.unjudge()
  }

  begin(key: ServiceKey): void {
    this.#underWay.begin(key)
  }

  /** Marks its new events. True: it was the last one that was open at a new configuration, and all of them must be judged. */
  end(key: ServiceKey): boolean {
    const { judge, again } = this.#underWay.end(key)
    for (const one of again) this.#marked.add(one)
    return judge
  }

  goOn(): void {
    if (this.#scheduled || !this.#isDue()) return
    this.#scheduled = true
    queueMicrotask(() => this.#pass())
  }

  #isDue(): boolean {
    return this.#marked.size > 0 && this.#underWay.size <= AHEAD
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

/**
 * Services whose effects are being done. Events of a Service wait for its effects. After a new configuration they wait for all Services
 * that were open then: their addresses are known only afterwards, and can be judged.
 */
export class UnderWay {
  readonly #busy = new Set<ServiceKey>()
  readonly #unjudged = new Set<ServiceKey>()
  readonly #again = new Set<ServiceKey>()
  /** The number of unjudged ones that are not done. */
  #awaited = 0

  get size(): number {
    return this.#busy.size
  }

  keys(): SetIterator<ServiceKey> {
    return this.#busy.keys()
  }

  /** Whether the Service must be planned later; `end` returns when. */
  defers(key: ServiceKey): boolean {
    const later = this.#holds(key)
    if (later) this.#again.add(key)
    return later
  }

  begin(key: ServiceKey): void {
    this.#busy.add(key)
  }

  /** `judge`: it was the last one that was open at a new configuration. `again`: it must be planned once more, after that. */
  end(key: ServiceKey): { readonly judge: boolean; readonly again: readonly ServiceKey[] } {
    this.#busy.delete(key)
    const judge = this.#unjudged.has(key) && --this.#awaited === 0
    const over = judge ? [...this.#unjudged] : [key]
    if (judge) this.#unjudged.clear()
    return { judge, again: over.filter((one) => !this.#holds(one) && this.#again.delete(one)) }
  }

  /** The configuration changed. Returns the open ones. */
  unjudge(): ReadonlySet<ServiceKey> {
    for (const key of this.#busy) this.#unjudged.add(key)
    this.#awaited = this.#busy.size
    return this.#busy
  }

  #holds(key: ServiceKey): boolean {
    return this.#busy.has(key) || this.#unjudged.has(key)
  }
}

/** Services to plan, each once, in an order that new ones may join at any time. */

export class WorkQueue {
  readonly #order: (a: ServiceKey, b: ServiceKey) => number
  readonly #pending = new Set<ServiceKey>()
  /** Waiting, and not sorted in yet. */
  #news: ServiceKey[] = []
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
    this.#news.push(key)
  }

  /** Removes and returns the first ones. */
  take(most: number): readonly ServiceKey[] {
    if (this.#news.length > 0) this.#sortIn()
    const keys = this.#sorted.slice(this.#at, this.#at + most)
    this.#at += keys.length
    for (const key of keys) this.#pending.delete(key)
    return keys
  }

  /** O(n) for the waiting ones, n log n for the new ones only. */
  #sortIn(): void {
    const news = this.#news.sort(this.#order)
    const merged: ServiceKey[] = []
    let next = 0
    for (const key of this.#sorted.slice(this.#at)) {
      for (let one = news[next]; one !== undefined && this.#order(one, key) < 0; one = news[++next]) merged.push(one)
      merged.push(key)
    }
    this.#sorted = merged.concat(news.slice(next))
    this.#at = 0
    this.#news = []
  }
}
