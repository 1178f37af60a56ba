/** A binary heap, whose `first` item comes before all others. Push and pop are O(log n). */
export class Heap<T> {
  readonly #comesFirst: (a: T, b: T) => boolean
  #all: T[]

  constructor(comesFirst: (a: T, b: T) => boolean) {
    this.#comesFirst = comesFirst
    this.#all = []
  }

  get size(): number {
    return this.#all.length
  }

  get first(): T | undefined {
    return this.#all[0]
  }

  push(item: T): void {
    const all = this.#all
    let at = all.length
    all.push(item)
    while (at > 0) {
      const above = (at - 1) >> 1
      const parent = all[above]
      if (parent === undefined || !this.#comesFirst(item, parent)) break
      all[at] = parent
      at = above
    }
    all[at] = item
  }

  pop(): T | undefined {
    const all = this.#all
    const [first] = all
    const last = all.pop()
    if (last === undefined || all.length === 0) return first
    let at = 0
    for (;;) {
      const below = this.#firstChild(at)
      const child = all[below]
      if (child === undefined || !this.#comesFirst(child, last)) break
      all[at] = child
      at = below
    }
    all[at] = last
    return first
  }

  /** Removes the items that fail `predicate`. O(n log n) */
  keep(predicate: (item: T) => boolean): void {
    const kept = this.#all.filter(predicate)
    this.#all = []
    for (const item of kept) this.push(item)
  }

  /** Returns the index of the child of `at` that comes first. It lies beyond the end if `at` has no child. */
  #firstChild(at: number): number {
    const [left, right] = [this.#all[2 * at + 1], this.#all[2 * at + 2]]
    return left !== undefined && right !== undefined && this.#comesFirst(right, left) ? 2 * at + 2 : 2 * at + 1
  }
}
