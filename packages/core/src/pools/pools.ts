/** All pools at once: by name, and by address in O(log n) of the number of CIDRs. Pools do not overlap (checked with the configuration). */
import { type Cidr, cidrLast, type Family, familyOf, type Ip, ipFromInt, ipToInt, ipv4Int } from '@clarion/inet'
import type { PoolView } from '../facts.ts'
import { noReservations, type Reserved } from '../reserve/reservations.ts'
import { firstPlace } from '../sorted.ts'
import type { Block } from './free-addresses.ts'
import { Pool } from './pool.ts'
import { isForSame } from './service-allocation.ts'

/** The position of an address. */
export interface PoolPosition {
  readonly pool: Pool
  readonly block: Block
  /** From the block's first address; rounded past 2^53. */
  readonly offset: number
}

export class Pools {
  readonly #byName: ReadonlyMap<string, Pool>
  /** With autoAssign, for everybody; in order of name. */
  readonly open: readonly Pool[]
  /** With autoAssign, pinned; in the order they are asked: lower priorities first, 0 last, then by name. */
  readonly pinned: readonly Pool[]
  readonly #reserved: Reserved
  readonly #pinnedAgain = new Set<Pool>()
  readonly #ipv4: Spans<number>
  readonly #ipv6: Spans<bigint>

  /**
   * A pool of `before` with the same addresses keeps its used ones: it is the same index, with another view, as far as
   * the same addresses are set apart. All others keep the order of use.
   */
  constructor(views: readonly PoolView[], reserved: Reserved = noReservations(), before?: Pools) {
    const sorted = views.toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const known = before !== undefined && isSameReserved(before.#reserved, reserved) ? before : undefined
    this.#reserved = reserved
    const indexes = sorted.map((view) => {
      const old = known?.get(view.name)
      if (old === undefined || !hasSameAddresses(old.view, view)) return new Pool(view, reserved)
      if (!isForSame(old.view.allocation, view.allocation)) this.#pinnedAgain.add(old)
      old.view = view
      return old
    })
    this.#byName = new Map(indexes.map((index) => [index.name, index]))
    const auto = [...this.all()].filter(({ view }) => view.autoAssign)
    this.open = auto.filter(({ view }) => view.allocation === undefined)
    this.pinned = auto.filter(({ view }) => view.allocation !== undefined).sort((a, b) => rank(a) - rank(b)) // stable: by name
    this.#ipv4 = new Spans(this.#edges('ipv4', Number))
    this.#ipv6 = new Spans(this.#edges('ipv6', (n) => n))
    for (const index of indexes) this.#keepTurns(index, before?.get(index.name))
  }

  /** A pool has addresses that the cluster uses itself. */
  get usesClusterAddresses(): boolean {
    return [...this.all()].some(({ view }) => view.usedByCluster !== undefined)
  }

  /** It has the addresses it had before, for others. */
  isForOthersNow(pool: Pool): boolean {
    return this.#pinnedAgain.has(pool)
  }

  get size(): number {
    return this.#byName.size
  }

  get(name: string): Pool | undefined {
    return this.#byName.get(name)
  }

  /** In order of name. */
  all(): IterableIterator<Pool> {
    return this.#byName.values()
  }

  /** Which pool an address belongs to; undefined where none has it, or where its pool avoids it. */
  find(ip: Ip): PoolPosition | undefined {
    if (familyOf(ip) === 'ipv6') {
      const at = ipToInt(ip)
      const edge = this.#ipv6.find(at)
      return edge && { pool: edge.pool, block: edge.block, offset: Number(at - edge.first) }
    }
    const at = ipv4Int(ip)
    const edge = this.#ipv4.find(at)
    if (edge === undefined || (edge.pool.view.avoidBuggyIps && isBuggy(at))) return undefined
    return { pool: edge.pool, block: edge.block, offset: at - edge.first }
  }

  #keepTurns(index: Pool, before: Pool | undefined): void {
    if (index === before) return
    for (const family of ['ipv4', 'ipv6'] as const) {
      for (const { block, offset } of before?.leastRecentlyUsed(family)?.back() ?? []) {
        const home = this.find(ipFromInt(block.cidr.first + BigInt(offset), family))
        if (home?.pool === index) index.leastRecentlyUsed(family)?.giveBack(home.block, home.offset)
      }
    }
  }

  #edges<N>(family: Family, toNumber: (n: bigint) => N): Edge<N>[] {
    return [...this.all()].flatMap((pool) =>
      pool.blocks(family).map((block) => {
        const { cidr } = block
        return { pool, block, first: toNumber(cidr.first), last: toNumber(cidrLast(cidr)) }
      }),
    )
  }
}

function isSameReserved(a: Reserved, b: Reserved): boolean {
  return a === b || (a.size === 0 && b.size === 0)
}

function hasSameAddresses(a: PoolView, b: PoolView): boolean {
  const isUsedAlike = areSame(a.usedByCluster ?? [], b.usedByCluster ?? [])
  return a.avoidBuggyIps === b.avoidBuggyIps && a.order === b.order && isUsedAlike && areSame(a.cidrs, b.cidrs)
}

/** In the same order. */
function areSame(a: readonly Cidr[], b: readonly Cidr[]): boolean {
  const same = (cidr: Cidr, i: number) => {
    const other = b[i]
    return other?.first === cidr.first && other.length === cidr.length && other.family === cidr.family
  }
  return a.length === b.length && a.every(same)
}

function rank({ view: { allocation } }: Pool): number {
  const priority = allocation?.priority ?? 0
  return priority > 0 ? priority : Number.MAX_SAFE_INTEGER
}

function isBuggy(address: number): boolean {
  const low = address & 255
  return low === 0 || low === 255
}

interface Edge<N> {
  readonly pool: Pool
  readonly block: Block
  readonly first: N
  readonly last: N
}

/** IPv4 searches among numbers, IPv6 among bigints. */
class Spans<N extends number | bigint> {
  readonly #edges: readonly Edge<N>[]

  constructor(edges: readonly Edge<N>[]) {
    this.#edges = edges.toSorted((a, b) => (a.first < b.first ? -1 : 1))
  }

  find(at: N): Edge<N> | undefined {
    const edge = this.#edges[firstPlace(this.#edges, ({ last }) => last < at)]
    return edge !== undefined && edge.first <= at ? edge : undefined
  }
}
