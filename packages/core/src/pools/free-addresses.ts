/**
 * The free addresses of a pool, in the order in which its CIDRs were written and lowest first inside each. Nothing is scanned: a trie over the
 * CIDRs says which is the first with room, a trie in each says where.
 */
import { BITS, type Cidr, cidrSize, ipFromInt, rangeCidrs } from '@clarion/inet'
import type { PoolView } from '../facts.ts'
import type { Reserved } from '../reserve/reservations.ts'
import { firstPlace } from '../sorted.ts'
import { type Span, spanOfCidr, spansMeet } from '../span.ts'
import { BitTrie, type Born, MAX_BITS } from './bit-trie.ts'

/** One CIDR of a pool. Offsets count from its first address; past 2^50 they are rounded and only ever counted. */
export interface Block {
  readonly cidr: Cidr
  /** Its place among the pool's blocks of its family. */
  readonly place: number
  /** Never to be found here. */
  readonly reserved: readonly FreeRange[]
  /** Nor these, but in `onlyUsedByCluster`. */
  readonly usedByCluster: readonly FreeRange[]
}

/** An address, by its place among those of its pool and family. */
export interface Spot {
  readonly block: Block
  readonly offset: number
}

export class FreeAddresses {
  readonly #blocks: readonly Block[]
  readonly #tries: readonly BitTrie[]
  /** Places of blocks without room. */
  readonly #full: BitTrie

  constructor(blocks: readonly Block[], born?: (cidr: Cidr) => Born) {
    this.#blocks = blocks
    this.#full = new BitTrie(blocks.length)
    this.#tries = blocks.map(({ cidr }) => new BitTrie(reachOf(cidr), born?.(cidr)))
    for (const { reserved, usedByCluster, place } of blocks) {
      for (const { first, last } of [...reserved, ...usedByCluster]) this.#tries[place]?.addRun(first, last)
      this.#note(place)
    }
  }

  /** O(log n), n the number of addresses taken. */
  lowest(): Spot | undefined {
    const place = this.#full.lowestMissing()
    const block = place === undefined ? undefined : this.#blocks[place]
    const offset = block && this.#tries[block.place]?.lowestMissing()
    return block === undefined || offset === undefined ? undefined : { block, offset }
  }

  take({ place }: Block, offset: number): void {
    if (offset >= REACH) return
    this.#tries[place]?.add(offset)
    this.#note(place)
  }

  give({ place }: Block, offset: number): void {
    if (offset >= REACH) return
    this.#tries[place]?.delete(offset)
    this.#note(place)
  }

  #note(place: number): void {
    if (this.#tries[place]?.lowestMissing() === undefined) this.#full.add(place)
    else this.#full.delete(place)
  }
}

function reachOf(cidr: Cidr): number {
  return BITS[cidr.family] - cidr.length > MAX_BITS ? REACH : Number(cidrSize(cidr))
}

// Reserved addresses of a CIDR are not chosen automatically, in use or not.

/** No more than this is ever in use of a larger block, so the lowest free one is among these. */
const REACH = 2 ** MAX_BITS

/** First and last, counted from the CIDR's first address. */
export interface FreeRange {
  readonly first: number
  readonly last: number
}

const WIDE = BigInt(REACH / 2)
const NONE: readonly FreeRange[] = []

/** The runs of these spans of the CIDR, ascending; runs past REACH are not kept. */
export function runsOf(cidr: Cidr, spans: Iterable<Span>): readonly FreeRange[] {
  const runs: FreeRange[] = []
  for (const { first, last } of spans) {
    const from = Number(first - cidr.first)
    if (from >= REACH) break
    runs.push({ first: from, last: Math.min(Number(last - cidr.first), REACH - 1) })
  }
  return runs.length === 0 ? NONE : runs
}

/** O(log n) */
export function isInRuns(runs: readonly FreeRange[], offset: number): boolean {
  const run = runs[firstPlace(runs, ({ last }) => last < offset)]
  return run !== undefined && run.first <= offset
}

/** The spans of one CIDR of a pool that the cluster uses itself, ascending. */
export function usedWithin(cidr: Cidr, { usedByCluster = [] }: Pick<PoolView, 'usedByCluster'>): readonly Span[] {
  return usedByCluster.flatMap((used) => spansMeet(spanOfCidr(used), spanOfCidr(cidr)) ?? [])
}

/** The same blocks, with nothing to be found but what the cluster uses. */
export function onlyUsedByCluster(blocks: readonly Block[]): readonly Block[] {
  return blocks.map((block) => {
    const gaps: FreeRange[] = []
    let from = 0
    for (const { first, last } of block.usedByCluster) {
      if (first > from) gaps.push({ first: from, last: first - 1 })
      from = last + 1
    }
    const end = reachOf(block.cidr) - 1
    return { ...block, usedByCluster: from > end ? gaps : [...gaps, { first: from, last: end }] }
  })
}

/**
 * A CIDR too large to be looked at as a whole, in pieces: what is not given first in it and reaches far makes pieces of its own, or what lies
 * behind it would be out of reach.
 */
export function splitCidr(cidr: Cidr, reserved: Reserved, view: Pick<PoolView, 'usedByCluster'>): readonly Cidr[] {
  if (BITS[cidr.family] - cidr.length <= MAX_BITS) return [cidr]
  const whole = spanOfCidr(cidr)
  const pieces: Cidr[] = []
  let at = whole.first
  const addUpTo = (end: bigint) => {
    if (at > end) return
    pieces.push(...rangeCidrs(ipFromInt(at, cidr.family), ipFromInt(end, cidr.family)))
    at = end + 1n
  }
  const apart = [...reserved.within(whole), ...usedWithin(cidr, view)].sort((a, b) => (a.first < b.first ? -1 : 1))
  for (const { first, last } of apart) {
    if (last - first < WIDE) continue
    addUpTo(first - 1n)
    addUpTo(last)
  }
  addUpTo(whole.last)
  return pieces
}
