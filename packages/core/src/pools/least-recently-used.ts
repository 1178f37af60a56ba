/**
 * The order of a pool with the annotation clarion.dev/order: least-recently-used. Addresses that were never assigned come first, lowest
 * first, and then the released ones, in the order of their release.
 *
 * The order lives in memory only, and for at most MAX_REMEMBERED released addresses. Beyond that, the oldest counts as never assigned. A
 * restart forgets the order, except of the addresses that are still in cooldown: those arrive here only when their cooldown ends.
 */
import { type Block, type FreeAddresses, isInRuns, type Spot } from './free-addresses.ts'

export const MAX_REMEMBERED = 65_536

interface Link extends Spot {
  before: Link | undefined
  after: Link | undefined
}

export class LeastRecentlyUsed {
  /** The addresses that were never assigned, or whose release is forgotten. */
  readonly #neverAssigned: FreeAddresses
  readonly #max: number
  /**
   * The released addresses, by `nameOf`. Their order is a linked list from `#first`, the oldest. The Map's own order would be slow, because
   * finding its first entry skips all entries that were deleted before it.
   */
  readonly #released = new Map<string, Link>()
  #first: Link | undefined
  #last: Link | undefined

  constructor(fresh: FreeAddresses, max = MAX_REMEMBERED) {
    this.#neverAssigned = fresh
    this.#max = max
  }

  /** Yields the released addresses, in the order of their release. */
  *released(): IterableIterator<Spot> {
    for (let link = this.#first; link !== undefined; link = link.after) yield link
  }

  /** Returns the address to assign next, without taking it. */
  next(): Spot | undefined {
    return this.#neverAssigned.lowest() ?? this.#first
  }

  take(block: Block, offset: number): void {
    this.#neverAssigned.take(block, offset)
    const link = this.#released.get(nameOf(block, offset))
    if (link !== undefined) this.#forget(link)
  }

  /** Appends a released address to the order, unless it is reserved or used by the cluster. It must not be in the order already. */
  giveBack(block: Block, offset: number): void {
    if (isInRuns(block.reserved, offset) || isInRuns(block.usedByCluster, offset)) return
    // `take` has usually marked the address already, but not when a new Pool copies the order of its predecessor.
    this.#neverAssigned.take(block, offset)
    const link: Link = { block, offset, before: this.#last, after: undefined }
    if (this.#last === undefined) this.#first = link
    else this.#last.after = link
    this.#last = link
    this.#released.set(nameOf(block, offset), link)
    if (this.#released.size <= this.#max || this.#first === undefined) return
    this.#neverAssigned.release(this.#first.block, this.#first.offset)
    this.#forget(this.#first)
  }

  #forget({ block, offset, before, after }: Link): void {
    if (before === undefined) this.#first = after
    else before.after = after
    if (after === undefined) this.#last = before
    else after.before = before
    this.#released.delete(nameOf(block, offset))
  }
}

function nameOf({ place }: Block, offset: number): string {
  return `${place} ${offset}`
}
