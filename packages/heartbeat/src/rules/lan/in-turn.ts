/** Iterates round-robin over a collection that may change, a few items per call. */
export class InTurn<T> {
  readonly #all: () => Iterable<T>
  #remaining: IteratorObject<T> = [].values()

  constructor(all: () => Iterable<T>) {
    this.#all = all
  }

  next(count: number): readonly T[] {
    const items = [...this.#remaining.take(count)]
    if (items.length === count) return items
    this.#remaining = Iterator.from(this.#all())
    return [...new Set([...items, ...this.#remaining.take(count - items.length)])]
  }
}
