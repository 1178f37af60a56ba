/**
 * Released addresses in cool-down (annotation clarion.dev/rest-released of the pool): the claim stays without a holder, and the address is
 * kept for the Service that had it. An address that is planned for a Service does not rest any more.
 *
 * The claim of a resting address has the time at which it ends, so no controller has to remember it. These times are wall clock: a
 * wrong clock makes a cool-down shorter or longer, and assigns no address twice.
 *
 * - Resting addresses are tried last, after all pools that the Service may use.
 * - The current annotation decides whether the cool-down is strict. The annotation at the time of the release decides how long it is.
 */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { ClaimView, Cooldown, CooldownRule, ServiceView } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import { compareIps, placeIn } from '../sorted.ts'
import type { Refusal } from './decision.ts'
import { groupOfClaim, sharingGroup } from './sharing.ts'

export interface CooldownAddress {
  readonly claim: ClaimView
  readonly cooldown: Cooldown
  /** Undefined: no pool has it. */
  readonly pool: Pool | undefined
}

/** The part of the address index that ends rests. */
interface CooldownIndex {
  readonly inCooldown: Pick<CooldownAddresses, 'all'>
  mayCoolDown(ip: Ip): boolean
}

const NONE: readonly Ip[] = []

export class CooldownAddresses {
  readonly #all = new Map<Ip, CooldownAddress>()
  /** By the name of a Service, or by sharing group: the first released first. */
  readonly #kept = new Map<string, CooldownAddress[]>()
  /** By pool and family. Some do not rest any more: they are removed when they reach the front. */
  readonly #byRelease = new Map<string, Heap<CooldownAddress>>()

  get size(): number {
    return this.#all.size
  }

  get(ip: Ip): CooldownAddress | undefined {
    return this.#all.get(ip)
  }

  /** In no order. */
  all(): IterableIterator<CooldownAddress> {
    return this.#all.values()
  }

  /** Kept for a Service, or for a sharing group: the last released first. */
  keptFor(serviceOrGroup: string): readonly Ip[] {
    const kept = this.#kept.get(serviceOrGroup)
    return kept?.map(({ claim }) => claim.address).reverse() ?? NONE
  }

  /** The first released of a pool for which `may` holds. O(log n) if it holds for the first. */
  longest(pool: string, family: Family, may: (ip: Ip) => boolean): Ip | undefined {
    const heap = this.#byRelease.get(heapOf(pool, family))
    const passed: CooldownAddress[] = []
    let found: Ip | undefined
    for (let first = heap?.first; first !== undefined && found === undefined; first = heap?.first) {
      const { address } = first.claim
      if (this.#isCurrent(first) && may(address)) found = address
      else {
        if (this.#isCurrent(first)) passed.push(first)
        heap?.pop()
      }
    }
    for (const inCooldown of passed) heap?.push(inCooldown)
    return found
  }

  /** `claim` undefined: the address does not rest, or is planned for a Service. */
  note(ip: Ip, claim: ClaimView | undefined, pool: Pool | undefined): void {
    this.#remove(ip)
    if (claim?.cooldown === undefined) return
    const inCooldown: CooldownAddress = { claim, cooldown: claim.cooldown, pool }
    this.#all.set(ip, inCooldown)
    for (const whom of keptForWhom(inCooldown)) {
      const kept = this.#kept.get(whom) ?? []
      this.#kept.set(whom, kept)
      kept.splice(placeIn(kept, inCooldown, compareRelease), 0, inCooldown)
    }
    if (pool === undefined) return
    pool.countInCooldown(familyOf(ip), 1)
    const name = heapOf(pool.name, familyOf(ip))
    const heap = this.#byRelease.get(name) ?? new Heap<CooldownAddress>((a, b) => compareRelease(a, b) < 0)
    this.#byRelease.set(name, heap)
    if (heap.size > 2 * this.#all.size) heap.keep((one) => this.#isCurrent(one))
    heap.push(inCooldown)
  }

  #isCurrent(inCooldown: CooldownAddress): boolean {
    return this.#all.get(inCooldown.claim.address) === inCooldown
  }

  #remove(ip: Ip): void {
    const inCooldown = this.#all.get(ip)
    if (inCooldown === undefined) return
    for (const whom of keptForWhom(inCooldown)) {
      const kept = this.#kept.get(whom) ?? []
      kept.splice(placeIn(kept, inCooldown, compareRelease), 1)
      if (kept.length === 0) this.#kept.delete(whom)
    }
    inCooldown.pool?.countInCooldown(familyOf(ip), -1)
    this.#all.delete(ip)
  }
}

function compareRelease(a: CooldownAddress, b: CooldownAddress): number {
  return a.cooldown.since - b.cooldown.since || compareIps(a.claim.address, b.claim.address)
}

function keptForWhom({ claim, cooldown }: CooldownAddress): readonly string[] {
  // The sharing key in a claim with a move is that of the Service that had to leave.
  return [cooldown.for, claim.move ? undefined : groupOfClaim(claim.sharing)].filter((whom) => whom !== undefined)
}

/** The name of a pool has no line break. */
function heapOf(pool: string, family: Family): string {
  return `${pool}\n${family}`
}

/** Why a Service may not gain a resting address: it is kept strictly for another Service. `now`: milliseconds since the epoch. */
export function whyKept(
  claim: ClaimView | undefined,
  rule: CooldownRule | undefined,
  service: ServiceView,
  now: number,
): Refusal | undefined {
  if (claim?.cooldown === undefined || rule?.strict !== true || claim.cooldown.until <= now) return undefined
  const group = sharingGroup(service)
  const isKeptForIt = claim.cooldown.for === service.key || (group !== undefined && groupOfClaim(claim.sharing) === group)
  return isKeptForIt ? undefined : { why: 'AddressResting', ip: claim.address, until: claim.cooldown.until }
}

/** The limit of one pool. A claim is an object of the cluster, and an IPv6 pool has no end. */
const MAX_IN_COOLDOWN = 10_000

export interface CooldownsToEnd {
  /** In the order in which they were released. */
  readonly ended: readonly CooldownAddress[]
  /** The end of the next rest; milliseconds since the epoch. */
  readonly nextAt: number | undefined
}

/**
 * Rests to end: those that are over, those in no pool with a cool-down, and the first released if a pool has too many. `inDoubt`: a pool
 * may be missing for the moment only, so its addresses rest until their time is over. O(addresses that rest)
 */
export function cooldownsToEnd(index: CooldownIndex, now: number, inDoubt: boolean, max = MAX_IN_COOLDOWN): CooldownsToEnd {
  const isOver = ({ claim, cooldown }: CooldownAddress) =>
    cooldown.until <= now || (!inDoubt && !index.mayCoolDown(claim.address))
  const { over = [], young = [] } = Object.groupBy(index.inCooldown.all(), (one) => (isOver(one) ? 'over' : 'young'))
  const surplus = [...Map.groupBy(young, ({ pool }) => pool).values()].flatMap((its) =>
    its.length > max ? its.sort(bySince).slice(0, its.length - max) : [],
  )
  const nextAt = young.reduce((next, { cooldown }) => Math.min(next, cooldown.until), Number.POSITIVE_INFINITY)
  return { ended: [...over, ...surplus].sort(bySince), nextAt: young.length > 0 ? nextAt : undefined }
}

function bySince(a: CooldownAddress, b: CooldownAddress): number {
  return a.cooldown.since - b.cooldown.since
}

/** Knows its first item; the others are in no order. Push and pop are O(log n). */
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

  push(one: T): void {
    const all = this.#all
    let at = all.length
    all.push(one)
    while (at > 0) {
      const above = (at - 1) >> 1
      const parent = all[above]
      if (parent === undefined || !this.#comesFirst(one, parent)) break
      all[at] = parent
      at = above
    }
    all[at] = one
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

  /** Keeps only these. O(n log n) */
  keep(suits: (one: T) => boolean): void {
    const kept = this.#all.filter(suits)
    this.#all = []
    for (const one of kept) this.push(one)
  }

  #firstChild(at: number): number {
    const [left, right] = [this.#all[2 * at + 1], this.#all[2 * at + 2]]
    return left !== undefined && right !== undefined && this.#comesFirst(right, left) ? 2 * at + 2 : 2 * at + 1
  }
}
