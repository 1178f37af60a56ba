/**
 * Tracks which addresses of one pool are in use, and which is assigned next. The AddressIndex calls `take` and `release`. A "block" is one
 * CIDR of the pool. An address in cooldown was released but is still kept for its former Service, so it counts as taken. "The cluster
 * itself uses" the addresses of nodes, pods, cluster IPs and spec.externalIPs.
 */
import { type Cidr, type Family, familyOf, type Ip, ipFromInt } from '@clarion/inet'
import type { WritePoolStatus } from '../effects.ts'
import type { PoolView } from '../facts.ts'
import type { Reserved } from '../reserve/reservations.ts'
import { joinSpans, type Span, spanOf, spanOfCidr, spansMeet, spansWithin } from '../span.ts'
import type { InitialMask } from './bit-trie.ts'
import {
  type Block,
  FreeAddresses,
  isInRuns,
  onlyUsedByCluster,
  runsOf,
  type Spot,
  splitCidr,
  usedWithin,
} from './free-addresses.ts'
import { LeastRecentlyUsed } from './least-recently-used.ts'

export class Pool {
  /** The pool's settings. An edit that keeps the Pool (pools.ts) replaces this view. */
  view: PoolView
  readonly #byFamily: Readonly<Record<Family, FamilyState>>

  constructor(view: PoolView, reserved: Reserved) {
    this.view = view
    this.#byFamily = { ipv4: new FamilyState(view, 'ipv4', reserved), ipv6: new FamilyState(view, 'ipv6', reserved) }
  }

  get name(): string {
    return this.view.name
  }

  blocks(family: Family): readonly Block[] {
    return this.#byFamily[family].blocks
  }

  has(family: Family): boolean {
    return this.#byFamily[family].blocks.length > 0
  }

  /** Whether the pool has any address of the span. */
  meets(span: Span): boolean {
    return this.blocks(span.family).some(({ cidr }) => spansMeet(spanOfCidr(cidr), span) !== undefined)
  }

  /** Yields the pool's addresses in a span, in order. Those that avoidBuggyIPs leaves out are included. */
  *addressesIn(span: Span): IterableIterator<Ip> {
    const { family } = span
    for (const { cidr } of this.blocks(family)) {
      const common = spansMeet(span, spanOfCidr(cidr))
      for (let at = common?.first ?? 0n; common !== undefined && at <= common.last; at++) {
        const ip = ipFromInt(at, family)
        // An IPv4-mapped address in an IPv6 block would come out as IPv4.
        if (familyOf(ip) === family) yield ip
      }
    }
  }

  /**
   * Returns the lowest free address that is neither reserved nor used by the cluster, or undefined if there is none of this family. O(log
   * n) for n addresses in use.
   */
  lowestFree(family: Family): Ip | undefined {
    return ipAt(this.#byFamily[family].free.lowest())
  }

  /** Returns the free address that is assigned next, by the pool's annotation clarion.dev/order. */
  nextFree(family: Family): Ip | undefined {
    const order = this.leastRecentlyUsed(family)
    return order === undefined ? this.lowestFree(family) : ipAt(order.next())
  }

  /**
   * Returns the lowest unassigned address among those that the cluster itself uses. A search takes them only if no other address is free.
   * It never returns a node's address that is in the pool by accident, because a Service there would capture the node's own ports.
   */
  lowestUsedByCluster(family: Family): Ip | undefined {
    return ipAt(this.#byFamily[family].ofCluster?.lowest())
  }

  /** Returns the pool's order of released addresses, or undefined if it simply assigns the lowest free one. */
  leastRecentlyUsed(family: Family): LeastRecentlyUsed | undefined {
    return this.#byFamily[family].leastRecentlyUsed
  }

  /** Counts the addresses in use, without those in cooldown. */
  inUse(family: Family): number {
    const { taken, inCooldown } = this.#byFamily[family]
    return taken - inCooldown.ordinary - inCooldown.reserved - inCooldown.declined
  }

  /** Counts the addresses that are taken only because they are in an ordinary cooldown. */
  inCooldown(family: Family): number {
    return this.#byFamily[family].inCooldown.ordinary
  }

  /** Records that one more, or one fewer, of the taken addresses is in cooldown. */
  countInCooldown(family: Family, more: 1 | -1, kind: CooldownKind): void {
    this.#byFamily[family].inCooldown[kind] += more
  }

  /** Marks an address as taken. It must have been free. The caller updates `leastRecentlyUsed` itself, here and in `release`. */
  take(block: Block, offset: number): void {
    this.#byFamily[block.cidr.family].take(block, offset)
  }

  /** Marks an address as free again. It must have been taken. */
  release(block: Block, offset: number): void {
    this.#byFamily[block.cidr.family].release(block, offset)
  }
}

/** Only an `ordinary` cooldown can be strict. A `declined` address is one that another machine has. */
export type CooldownKind = 'ordinary' | 'reserved' | 'declined'

class FamilyState {
  readonly blocks: readonly Block[]
  /** The free addresses that are neither reserved nor used by the cluster. */
  readonly free: FreeAddresses
  /** The unassigned addresses among those that the cluster itself uses. It is undefined if the cluster uses none of the pool. */
  readonly ofCluster: FreeAddresses | undefined
  readonly leastRecentlyUsed: LeastRecentlyUsed | undefined
  /** The number of taken addresses, including the reserved ones and those in cooldown. */
  taken = 0
  readonly inCooldown: Record<CooldownKind, number> = { ordinary: 0, reserved: 0, declined: 0 }

  constructor(view: PoolView, family: Family, reserved: Reserved) {
    const cidrs = view.cidrs.filter((cidr) => cidr.family === family).flatMap((cidr) => splitCidr(cidr, reserved, view))
    const initialMask = view.avoidBuggyIps && family === 'ipv4' ? endingIn0Or255 : undefined
    const nodeSpans = joinSpans(Array.from(view.nodeIps?.keys() ?? [], spanOf))
    this.blocks = cidrs.map((cidr, place) => {
      const spans = [...reserved.within(spanOfCidr(cidr))]
      return {
        cidr,
        place,
        reserved: runsOf(cidr, spans),
        usedByCluster: runsOf(cidr, usedWithin(cidr, view)),
        ofNodes: runsOf(cidr, spansWithin(nodeSpans, spanOfCidr(cidr))),
      }
    })
    this.free = new FreeAddresses(this.blocks, initialMask)
    const isUsed = this.blocks.some(({ usedByCluster }) => usedByCluster.length > 0)
    this.ofCluster = isUsed ? new FreeAddresses(onlyUsedByCluster(this.blocks), initialMask) : undefined
    this.leastRecentlyUsed =
      view.order === 'least-recently-used' ? new LeastRecentlyUsed(new FreeAddresses(this.blocks, initialMask)) : undefined
  }

  take(block: Block, offset: number): void {
    this.taken++
    if (!isInRuns(block.reserved, offset)) this.#setOf(block, offset)?.take(block, offset)
  }

  release(block: Block, offset: number): void {
    this.taken--
    if (!isInRuns(block.reserved, offset)) this.#setOf(block, offset)?.release(block, offset)
  }

  /** Returns the set in which a search finds the address while it is free. */
  #setOf(block: Block, offset: number): FreeAddresses | undefined {
    if (isInRuns(block.ofNodes, offset)) return undefined
    return this.ofCluster !== undefined && isInRuns(block.usedByCluster, offset) ? this.ofCluster : this.free
  }
}

function ipAt(spot: Spot | undefined): Ip | undefined {
  return spot && ipFromInt(spot.block.cidr.first + BigInt(spot.offset), spot.block.cidr.family)
}

/** Implements avoidBuggyIPs: for each group of 32 addresses of the CIDR, it masks those that end in .0 or .255. */
function endingIn0Or255(cidr: Cidr): InitialMask {
  const first = Number(cidr.first & 0xffn)
  return (leaf) => {
    // `low` is the last byte of the group's first address. Eight groups make 256 addresses, so the pattern then repeats.
    const low = (first + 32 * (leaf & 7)) & 255
    const ends255 = 255 - low
    return (low === 0 ? 1 : 0) | (ends255 < 32 ? 1 << ends255 : 0)
  }
}

// The counters in a pool's status are capped at the largest int64. MetalLB's overflow and become negative.
const MAX_COUNT = 2n ** 63n - 1n

export function capCount(size: bigint): bigint {
  return size < MAX_COUNT ? size : MAX_COUNT
}

export type PoolCounters = Omit<WritePoolStatus, 'do'>

/** `available` comes from `AddressIndex.findAvailable`. */
export function poolCounters(pool: Pool, available: Readonly<Record<Family, { readonly count: bigint }>>): PoolCounters {
  return {
    pool: pool.name,
    assignedIPv4: BigInt(pool.inUse('ipv4')),
    assignedIPv6: BigInt(pool.inUse('ipv6')),
    availableIPv4: available.ipv4.count,
    availableIPv6: available.ipv6.count,
  }
}
