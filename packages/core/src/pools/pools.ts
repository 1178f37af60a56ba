/**
 * All pools, for lookups by name, and by address in O(log n) for n CIDRs. The lookups assume that pools do not overlap.
 *
 * Each change of the configuration or the reservations builds a new Pools object. `reserved` has the reservations, whose addresses a Pool
 * never offers as free. A "block" is one CIDR of a pool.
 */
import { type Cidr, cidrLast, type Family, familyOf, type Ip, ipFromInt, ipToInt, ipv4Int } from '@clarion/inet'
import type { PoolView } from '../facts.ts'
import { noReservations, type Reserved } from '../reserve/reservations.ts'
import { firstPlace } from '../sorted.ts'
import type { Block } from './free-addresses.ts'
import { Pool } from './pool.ts'
import { admitsSame } from './service-allocation.ts'

/** Where an address lies in the pools. */
export interface PoolPosition {
  readonly pool: Pool
  readonly block: Block
  /** The distance from the block's first address. It is rounded beyond 2^53. */
  readonly offset: number
}

export class Pools {
  readonly #byName: ReadonlyMap<string, Pool>
  /** The pools with autoAssign and without spec.serviceAllocation, in order of name. */
  readonly open: readonly Pool[]
  /**
   * The pools with autoAssign and spec.serviceAllocation, in the order in which they are tried: lower priorities first, 0 last, then by
   * name.
   */
  readonly pinned: readonly Pool[]
  readonly #reserved: Reserved
  readonly #withChangedAllocation = new Set<Pool>()
  readonly #ipv4: BlockSearch<number>
  readonly #ipv6: BlockSearch<bigint>

  /**
   * A Pool of `before` is reused, with its addresses in use, if its addresses, their order, the cluster's use of them and the reservations
   * are unchanged. Its `view` is then replaced, which `before` sees too. Any other Pool starts empty, so the caller must take its addresses
   * again. It inherits only the least-recently-used order of its predecessor.
   */
  constructor(views: readonly PoolView[], reserved: Reserved = noReservations(), before?: Pools) {
    const sorted = views.toSorted((a, b) => (a.name < b.name ? -1 : 1))
    const known = before !== undefined && isSameReserved(before.#reserved, reserved) ? before : undefined
    this.#reserved = reserved
    const pools = sorted.map((view) => {
      const old = known?.get(view.name)
      if (old === undefined || !hasSameAddresses(old.view, view)) return new Pool(view, reserved)
      if (!admitsSame(old.view.allocation, view.allocation)) this.#withChangedAllocation.add(old)
      old.view = view
      return old
    })
    this.#byName = new Map(pools.map((pool) => [pool.name, pool]))
    const auto = [...this.all()].filter(({ view }) => view.autoAssign)
    this.open = auto.filter(({ view }) => view.allocation === undefined)
    this.pinned = auto.filter(({ view }) => view.allocation !== undefined).sort((a, b) => priorityOf(a) - priorityOf(b)) // the sort is stable, so equal priorities stay in order of name
    this.#ipv4 = new BlockSearch(this.#blockRanges('ipv4', Number))
    this.#ipv6 = new BlockSearch(this.#blockRanges('ipv6', (n) => n))
    for (const pool of pools) this.#copyReleaseOrder(pool, before?.get(pool.name))
  }

  /** Whether any pool has addresses that nodes, pods, cluster IPs or spec.externalIPs use. */
  get usesClusterAddresses(): boolean {
    return [...this.all()].some(({ view }) => view.usedByCluster !== undefined)
  }

  /** Whether a reused pool admits other namespaces or Services than before the edit. */
  hasChangedAllocation(pool: Pool): boolean {
    return this.#withChangedAllocation.has(pool)
  }

  get size(): number {
    return this.#byName.size
  }

  get(name: string): Pool | undefined {
    return this.#byName.get(name)
  }

  /** Returns all pools, in order of name. */
  all(): IterableIterator<Pool> {
    return this.#byName.values()
  }

  /** Returns where an address lies. It is undefined if no pool has the address, or if avoidBuggyIPs leaves it out. */
  find(ip: Ip): PoolPosition | undefined {
    if (familyOf(ip) === 'ipv6') {
      const at = ipToInt(ip)
      const range = this.#ipv6.find(at)
      return range && { pool: range.pool, block: range.block, offset: Number(at - range.first) }
    }
    const at = ipv4Int(ip)
    const range = this.#ipv4.find(at)
    if (range === undefined || (range.pool.view.avoidBuggyIps && isBuggy(at))) return undefined
    return { pool: range.pool, block: range.block, offset: at - range.first }
  }

  #copyReleaseOrder(pool: Pool, before: Pool | undefined): void {
    if (pool === before) return
    for (const family of ['ipv4', 'ipv6'] as const) {
      for (const { block, offset } of before?.leastRecentlyUsed(family)?.released() ?? []) {
        const home = this.find(ipFromInt(block.cidr.first + BigInt(offset), family))
        if (home?.pool === pool) pool.leastRecentlyUsed(family)?.giveBack(home.block, home.offset)
      }
    }
  }

  #blockRanges<N>(family: Family, toNumber: (n: bigint) => N): BlockRange<N>[] {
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
  const nodeIpsOf = ({ nodeIps }: PoolView) => [...(nodeIps?.keys() ?? [])].sort().join()
  const isUsedAlike = areSameCidrs(a.usedByCluster ?? [], b.usedByCluster ?? []) && nodeIpsOf(a) === nodeIpsOf(b)
  return a.avoidBuggyIps === b.avoidBuggyIps && a.order === b.order && isUsedAlike && areSameCidrs(a.cidrs, b.cidrs)
}

/** The order of the CIDRs matters, because it decides which address is assigned next. */
function areSameCidrs(a: readonly Cidr[], b: readonly Cidr[]): boolean {
  const same = (cidr: Cidr, i: number) => {
    const other = b[i]
    return other?.first === cidr.first && other.length === cidr.length && other.family === cidr.family
  }
  return a.length === b.length && a.every(same)
}

function priorityOf({ view: { allocation } }: Pool): number {
  const priority = allocation?.priority ?? 0
  return priority > 0 ? priority : Number.MAX_SAFE_INTEGER
}

function isBuggy(address: number): boolean {
  const low = address & 255
  return low === 0 || low === 255
}

interface BlockRange<N> {
  readonly pool: Pool
  readonly block: Block
  readonly first: N
  readonly last: N
}

/** Finds the block of an address by binary search. IPv4 uses numbers, which are faster, and IPv6 needs bigints. */
class BlockSearch<N extends number | bigint> {
  readonly #blockRanges: readonly BlockRange<N>[]

  constructor(ranges: readonly BlockRange<N>[]) {
    this.#blockRanges = ranges.toSorted((a, b) => (a.first < b.first ? -1 : 1))
  }

  find(at: N): BlockRange<N> | undefined {
    const range = this.#blockRanges[firstPlace(this.#blockRanges, ({ last }) => last < at)]
    return range !== undefined && range.first <= at ? range : undefined
  }
}
