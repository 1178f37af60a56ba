import type { ServiceKey } from '../facts.ts'

/**
 * The Services that must be planned, and those whose planned writes are in progress. As in client-go's work queue, a Service that is marked
 * during its writes is handed out again only when they have ended.
 */
export class WorkQueue<Writes> {
  readonly #marked: SortedKeys
  readonly #writing = new Map<ServiceKey, Writes>()
  /** The Services that were being written when the configuration changed. The release guard can count their IPs only after those writes. */
  readonly #unevaluated = new Set<ServiceKey>()
  /** The Services that were marked while they were in `#writing` or `#unevaluated`. They are queued when they leave both. */
  readonly #deferred = new Set<ServiceKey>()

  constructor(order: (a: ServiceKey, b: ServiceKey) => number) {
    this.#marked = new SortedKeys(order)
  }

  /** The number of Services that wait to be planned. */
  get size(): number {
    return this.#marked.size
  }

  get writing(): ReadonlyMap<ServiceKey, Writes> {
    return this.#writing
  }

  mark(keys: Iterable<ServiceKey>): void {
    for (const key of keys) (this.#mustWait(key) ? this.#deferred : this.#marked).add(key)
  }

  /** Removes and returns at most `max` Services to plan. One that was marked between its plan and its first write is deferred here. */
  take(max: number): readonly ServiceKey[] {
    const keys = this.#marked.take(max)
    this.mark(keys.filter((key) => this.#mustWait(key)))
    return keys.filter((key) => !this.#mustWait(key))
  }

  /** Must be called when the configuration changes. The Services that are being written now are planned again when the last of them is done. */
  deferUntilWritesEnd(): void {
    for (const key of this.#writing.keys()) this.#unevaluated.add(key)
    this.mark(this.#writing.keys())
  }

  beginWrites(key: ServiceKey, writes: Writes): void {
    this.#writing.set(key, writes)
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

  #mustWait(key: ServiceKey): boolean {
    return this.#writing.has(key) || this.#unevaluated.has(key)
  }
}

/** A priority queue of Service keys without duplicates. New keys are sorted in lazily, at the next `take`. */
export class SortedKeys {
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
