/**
 * Free addresses by turns (annotation clarion.dev/order: least-recently-used): those that were never given, lowest first, then those given
 * back, the first given back first. It is remembered as long as the program runs, of so many addresses; of the rest that is given up
 * first. In a pool with a cool-down the order survives a restart: addresses are given back when they have rested.
 */
import { type Block, type FreeAddresses, isInRuns, type Spot } from './free-addresses.ts'

export const MAX_REMEMBERED = 65_536

interface Link extends Spot {
  before: Link | undefined
  after: Link | undefined
}

export class LeastRecentlyUsed {
  /** Addresses that were never given, as far as is remembered. */
  readonly #fresh: FreeAddresses
  readonly #max: number
  /** Free again: links of a list, for a Map walks past all that was deleted at its beginning. */
  readonly #back = new Map<string, Link>()
  #first: Link | undefined
  #last: Link | undefined

  constructor(fresh: FreeAddresses, max = MAX_REMEMBERED) {
    this.#fresh = fresh
    this.#max = max
  }

  /** The first given back first. */
  *back(): IterableIterator<Spot> {
    for (let link = this.#first; link !== undefined; link = link.after) yield link
  }

  next(): Spot | undefined {
    return this.#fresh.lowest() ?? this.#first
  }

  take(block: Block, offset: number): void {
    this.#fresh.take(block, offset)
    const link = this.#back.get(nameOf(block, offset))
    if (link !== undefined) this.#forget(link)
  }

  giveBack(block: Block, offset: number): void {
    if (isInRuns(block.reserved, offset) || isInRuns(block.usedByCluster, offset)) return
    this.#fresh.take(block, offset)
    const link: Link = { block, offset, before: this.#last, after: undefined }
    if (this.#last === undefined) this.#first = link
    else this.#last.after = link
    this.#last = link
    this.#back.set(nameOf(block, offset), link)
    if (this.#back.size <= this.#max || this.#first === undefined) return
    this.#fresh.give(this.#first.block, this.#first.offset)
    this.#forget(this.#first)
  }

  #forget({ block, offset, before, after }: Link): void {
    if (before === undefined) this.#first = after
    else before.after = after
    if (after === undefined) this.#last = before
    else after.before = before
    this.#back.delete(nameOf(block, offset))
  }
}

function nameOf({ place }: Block, offset: number): string {
  return `${place} ${offset}`
}
