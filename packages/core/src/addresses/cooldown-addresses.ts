/**
 * The index of the addresses that are in cooldown: by address, by the Service that each is kept for, and by the time of release.
 * cooldowns.ts has the rules. An address that is planned for a Service no longer counts as in cooldown.
 */

import { type Family, familyOf, type Ip, type Mac } from '@clarion/inet'
import type { ClaimView, Cooldown } from '../facts.ts'
import { Heap } from '../heap.ts'
import { isInRuns, isPlain } from '../pools/free-addresses.ts'
import type { CooldownKind, Pool } from '../pools/pool.ts'
import type { PoolPosition } from '../pools/pools.ts'
import { compareIps, placeIn } from '../sorted.ts'
import { groupOfClaim } from './sharing.ts'

export interface CooldownAddress {
  readonly claim: ClaimView
  readonly cooldown: Cooldown
  /** The pool that contains the address, or undefined if none does. */
  readonly pool: Pool | undefined
  /** A reservation lists the address, so its cooldown adds nothing to what the pool can give to other Services. */
  readonly isReserved: boolean
  /** The address is in a pool, and neither reserved nor used by the cluster. */
  readonly isPlain: boolean
  readonly family: Family
}

const NONE: readonly Ip[] = []

/** The addresses that are in cooldown now. AddressRecords keeps it up to date. */
export class CooldownAddresses {
  readonly #all = new Map<Ip, CooldownAddress>()
  /** The addresses by the Service or sharing group that they are kept for, in the order of their release. */
  readonly #kept = new Map<string, CooldownAddress[]>()
  readonly #declined = new Map<Ip, CooldownAddress>()
  /** A heap for each pool and family, ordered by release. Entries whose cooldown has ended stay until they reach the top. */
  readonly #byRelease = new Map<string, Heap<CooldownAddress>>()

  get size(): number {
    return this.#all.size
  }

  get(ip: Ip): CooldownAddress | undefined {
    return this.#all.get(ip)
  }

  /** Whether the address is reserved and in an ordinary cooldown, which then matters only among the Services of its reservation. */
  isOnlyReserved(ip: Ip): boolean {
    const cooling = this.#all.get(ip)
    return cooling?.isReserved === true && !cooling.cooldown.isRestored
  }

  /** Returns all addresses in cooldown, in no particular order. */
  all(): IterableIterator<CooldownAddress> {
    return this.#all.values()
  }

  /** The declined addresses, of which there are few. They are in no heap. */
  get declined(): ReadonlyMap<Ip, CooldownAddress> {
    return this.#declined
  }

  declinedTo(mac: Mac): readonly Ip[] {
    return [...this.#declined].flatMap(([ip, { cooldown }]) => (cooldown.declinedTo === mac ? ip : []))
  }

  /** Returns the address of a pool that was declined longest ago, among those that pass `accepts`. Its machine is the likeliest to be gone. */
  findOldestDeclined(pool: Pool, family: Family, accepts: (ip: Ip) => boolean): Ip | undefined {
    const ofPool = [...this.#declined.values()].filter((entry) => entry.pool === pool && entry.family === family)
    return ofPool.sort(compareRelease).find(({ claim }) => accepts(claim.address))?.claim.address
  }

  /** Returns the addresses that are kept for a Service or a sharing group, the most recently released first. */
  keptFor(serviceOrGroup: string): readonly Ip[] {
    const kept = this.#kept.get(serviceOrGroup)
    return kept?.map(({ claim }) => claim.address).reverse() ?? NONE
  }

  /**
   * Returns the address of a pool that has been in an ordinary cooldown longest, among those that pass `accepts`. O(log n) if the oldest passes. It
   * also drops outdated entries from the heap.
   */
  findOldest(pool: string, family: Family, accepts: (ip: Ip) => boolean): Ip | undefined {
    const heap = this.#byRelease.get(heapKey(pool, family))
    if (heap === undefined) return undefined
    const skipped: CooldownAddress[] = []
    while (heap.first !== undefined) {
      const oldest = heap.first
      if (this.#isCurrent(oldest)) {
        if (accepts(oldest.claim.address)) break
        skipped.push(oldest)
      }
      heap.pop()
    }
    const found = heap.first?.claim.address
    for (const entry of skipped) heap.push(entry)
    return found
  }

  /** Records the cooldown of an address. Pass undefined as `claim` if the address has none, or is planned for a Service. */
  note(ip: Ip, claim: ClaimView | undefined, position: PoolPosition | undefined): void {
    this.#remove(ip)
    if (claim?.cooldown === undefined) return
    const pool = position?.pool
    const inCooldown: CooldownAddress = {
      claim,
      cooldown: claim.cooldown,
      pool,
      isReserved: position !== undefined && isInRuns(position.block.reserved, position.offset),
      isPlain: position !== undefined && isPlain(position),
      family: familyOf(ip),
    }
    this.#all.set(ip, inCooldown)
    if (claim.cooldown.declinedTo !== undefined) this.#declined.set(ip, inCooldown)
    for (const serviceOrGroup of beneficiariesOf(inCooldown)) {
      const kept = this.#kept.get(serviceOrGroup) ?? []
      this.#kept.set(serviceOrGroup, kept)
      kept.splice(placeIn(kept, inCooldown, compareRelease), 0, inCooldown)
    }
    if (pool === undefined) return
    pool.countInCooldown(familyOf(ip), 1, kindOf(inCooldown))
    if (kindOf(inCooldown) !== 'ordinary') return
    const name = heapKey(pool.name, familyOf(ip))
    const heap = this.#byRelease.get(name) ?? new Heap<CooldownAddress>((a, b) => compareRelease(a, b) < 0)
    this.#byRelease.set(name, heap)
    // Outdated entries are dropped once they are certain to make up most of the heap.
    if (heap.size > 2 * this.#all.size) heap.keep((entry) => this.#isCurrent(entry))
    heap.push(inCooldown)
  }

  /** Whether a heap entry is still valid. `note` creates a new object each time, so identity tells. */
  #isCurrent(inCooldown: CooldownAddress): boolean {
    return this.#all.get(inCooldown.claim.address) === inCooldown
  }

  #remove(ip: Ip): void {
    const inCooldown = this.#all.get(ip)
    if (inCooldown === undefined) return
    for (const serviceOrGroup of beneficiariesOf(inCooldown)) {
      const kept = this.#kept.get(serviceOrGroup) ?? []
      kept.splice(placeIn(kept, inCooldown, compareRelease), 1)
      if (kept.length === 0) this.#kept.delete(serviceOrGroup)
    }
    inCooldown.pool?.countInCooldown(familyOf(ip), -1, kindOf(inCooldown))
    this.#declined.delete(ip)
    this.#all.delete(ip)
  }
}

function kindOf({ isReserved, cooldown }: CooldownAddress): CooldownKind {
  if (isReserved) return 'reserved'
  return cooldown.declinedTo === undefined ? 'ordinary' : 'declined'
}

function compareRelease(a: CooldownAddress, b: CooldownAddress): number {
  return a.cooldown.since - b.cooldown.since || compareIps(a.claim.address, b.claim.address)
}

/** Returns the keys of `#kept` for an address: the Service that it is kept for, and the claim's sharing group. */
function beneficiariesOf({ claim, cooldown }: CooldownAddress): readonly string[] {
  if (cooldown.declinedTo !== undefined) return []
  // A claim with an order of `clarion restore --move` still has the sharing key of the Service that had to leave, so the address is not
  // kept for that group.
  return [cooldown.for, claim.move ? undefined : groupOfClaim(claim.sharing)].filter((whom) => whom !== undefined)
}

/** The key is unambiguous, because the name of a pool contains no line break. */
function heapKey(pool: string, family: Family): string {
  return `${pool}\n${family}`
}
