/**
 * The storage behind the AddressIndex: a record for each address in use. An address is in use if it has an AddressClaim, if a Service's
 * status shows it, or if it is "planned": chosen for a Service whose claim is not written yet. A claim that cannot be read counts too
 * (`hidden`). Each change also updates the pools, the shared addresses, the cooldowns and the quotas.
 */

import { familyOf, type Ip } from '@clarion/inet'
import type { ClaimView, Configuration, ServiceKey, ServiceView } from '../facts.ts'
import { type PoolPosition, Pools } from '../pools/pools.ts'
import type { Reserved } from '../reserve/reservations.ts'
import { compareIps } from '../sorted.ts'
import { type Constraints, namespaceOf } from './constraints.ts'
import { CooldownAddresses } from './cooldown-addresses.ts'
import { type AddressRecord, type Occupancy, occupancyOf, SharedAddresses } from './sharing.ts'

const FREE: AddressRecord = { claim: undefined, shownBy: [], plannedFor: [], hidden: false }

/** What the records need to know about the LoadBalancer Services of our class. */
export interface KnownServices {
  serviceOf(key: ServiceKey): ServiceView | undefined
  /** Whether a Service of this sharing group (same sharing key and backends) waits for an address. */
  hasWaiting(sharingGroup: string): boolean
}

export class AddressRecords {
  readonly #services: KnownServices
  readonly #constraints: Pick<Constraints, 'hasQuotas' | 'noteNamespaces'>
  readonly #records = new Map<Ip, AddressRecord>()
  /** Where each recorded address lies in the pools. An address outside all pools has no entry. */
  readonly #positions = new Map<Ip, PoolPosition>()
  readonly shared = new SharedAddresses()
  /** The addresses in cooldown that no Service shows or is about to get. */
  readonly inCooldown = new CooldownAddresses()
  #pools: Pools | undefined

  constructor(services: KnownServices, constraints: Pick<Constraints, 'hasQuotas' | 'noteNamespaces'>) {
    this.#services = services
    this.#constraints = constraints
  }

  get pools(): Pools | undefined {
    return this.#pools
  }

  /** Applies a new configuration, and returns the addresses in use whose pool is changed, new or gone. */
  usePools(config: Configuration | undefined, reserved: Reserved): readonly Ip[] {
    const pools = config && new Pools(config.pools, reserved, this.#pools)
    this.#pools = pools
    return [...this.#records.keys()].filter((ip) => this.#placeInPools(ip, pools))
  }

  /** Looks up an address in the new pools. Returns true if its Services must be planned again. */
  #placeInPools(ip: Ip, pools: Pools | undefined): boolean {
    const before = this.#positions.get(ip)
    // If the edit has kept the Pool object (pools/pools.ts), the address is still marked as taken in it.
    if (before !== undefined && pools?.get(before.pool.name) === before.pool) return pools.hasChangedAllocation(before.pool)
    this.#positions.delete(ip)
    this.#take(ip)
    this.#noteCooldown(ip)
    this.refresh(ip)
    return before !== undefined || this.#positions.has(ip)
  }

  at(ip: Ip): AddressRecord {
    return this.#records.get(ip) ?? FREE
  }

  /** Returns the Services that rightfully use the address, and their ports. */
  occupancyAt(ip: Ip): Occupancy {
    return this.shared.occupancyAt(ip) ?? occupancyOf(this.at(ip), this.#services.serviceOf)
  }

  entries(): IterableIterator<[Ip, AddressRecord]> {
    return this.#records.entries()
  }

  /** Where each recorded address lies in the pools. */
  get positions(): ReadonlyMap<Ip, PoolPosition> {
    return this.#positions
  }

  poolOf(ip: Ip): string | undefined {
    return this.#positions.get(ip)?.pool.name
  }

  /**
   * Updates the record of an address. Returns true if that may help a waiting Service: the address became free or shareable, its cooldown
   * began or ended, or a quota has more room.
   */
  change(ip: Ip, part: Partial<AddressRecord>): boolean {
    const before = this.#records.get(ip)
    const after = { ...(before ?? FREE), ...part }
    const freesQuota = this.#noteNamespaces(ip, before ?? FREE, after)
    if (isFree(after)) return this.#free(ip)
    this.#records.set(ip, after)
    if (before === undefined) this.#take(ip)
    const cooldownChanged = this.#noteCooldown(ip)
    const wasReleasing = before?.claim?.phase === 'Releasing' && after.claim?.phase !== 'Releasing'
    return this.refresh(ip, wasReleasing) || freesQuota || cooldownChanged
  }

  /** Returns an address to its pool. The result is true if the address was in use. */
  #free(ip: Ip): boolean {
    const position = this.#positions.get(ip)
    if (position !== undefined) {
      position.pool.release(position.block, position.offset)
      position.pool.leastRecentlyUsed(familyOf(ip))?.giveBack(position.block, position.offset)
    }
    this.#positions.delete(ip)
    this.shared.note(ip, undefined, undefined)
    this.inCooldown.note(ip, undefined, undefined)
    return this.#records.delete(ip)
  }

  /**
   * Recomputes who shares an address, as is needed after one of its Services has changed its sharing key or ports. `wasReleasing` says
   * that the claim has just left the phase Releasing, in which no Service could join. Returns true if a waiting Service may now be able
   * to join.
   */
  refresh(ip: Ip, wasReleasing = false): boolean {
    const record = this.at(ip)
    const before = this.shared.occupancyAt(ip)
    const after = this.#mayBeShared(record) ? occupancyOf(record, this.#services.serviceOf) : undefined
    if (before === undefined && after?.group === undefined) return false
    this.shared.note(ip, this.poolOf(ip), after)
    return after?.group !== undefined && (wasReleasing || mayAdmitMore(before, after)) && this.#services.hasWaiting(after.group)
  }

  /**
   * Whether the claim or one of the address's Services has a sharing key. Most addresses have none, and no occupancy is stored for them.
   */
  #mayBeShared({ claim, plannedFor, shownBy }: AddressRecord): boolean {
    const shares = (key: ServiceKey | undefined) => key !== undefined && (this.#services.serviceOf(key)?.sharingKey ?? '') !== ''
    return claim?.sharing !== undefined || shares(claim?.holders[0]?.service) || plannedFor.some(shares) || shownBy.some(shares)
  }

  /** Updates `inCooldown` for an address. Returns true if its cooldown began or ended. */
  #noteCooldown(ip: Ip): boolean {
    const record = this.at(ip)
    const before = this.inCooldown.get(ip)
    this.inCooldown.note(ip, isOnlyInCooldown(record) ? record.claim : undefined, this.#positions.get(ip))
    return (before !== undefined) !== isOnlyInCooldown(record)
  }

  /** Updates the counters of the quotas for an address. Returns true if a quota may have more room now. */
  #noteNamespaces(ip: Ip, before: AddressRecord, after: AddressRecord): boolean {
    if (!this.#constraints.hasQuotas) return false
    const pool = this.#pools?.find(ip)?.pool.name
    return pool !== undefined && this.#constraints.noteNamespaces(ip, pool, namespacesOf(before), namespacesOf(after))
  }

  /** Marks the address as taken in its pool. The pool counts each call, so call it only once for each address and Pool object. */
  #take(ip: Ip): void {
    const position = this.#pools?.find(ip)
    if (position === undefined) return
    this.#positions.set(ip, position)
    position.pool.take(position.block, position.offset)
    position.pool.leastRecentlyUsed(familyOf(ip))?.take(position.block, position.offset)
  }
}

/** Whether a change of an address's users may admit a Service that could not share the address before. */
function mayAdmitMore(before: Occupancy | undefined, after: Occupancy): boolean {
  if (before === undefined || before.group !== after.group) return true
  return after.services.size < before.services.size || [...before.ports.keys()].some((port) => !after.ports.has(port))
}

const NO_NAMESPACES: ReadonlySet<string> = new Set()

/**
 * Returns the namespaces whose Services have the address, or get it back from a backup. Only Services that pass `counts` are considered.
 */
export function namespacesOf(
  { claim, shownBy, plannedFor }: AddressRecord,
  counts: (key: ServiceKey) => boolean = () => true,
): ReadonlySet<string> {
  const keys = [...shownBy, ...(claim?.holders ?? []).map(({ service }) => service), ...plannedFor]
  if (keys.length === 0 && claim?.cooldown?.isRestored && claim.cooldown.for !== undefined) keys.push(claim.cooldown.for)
  return keys.length === 0 ? NO_NAMESPACES : new Set(keys.filter(counts).map(namespaceOf))
}

/** Whether the address has a claim in cooldown (phase Resting), and no other use. */
function isOnlyInCooldown({ claim, ...others }: AddressRecord): boolean {
  return claim?.phase === 'Resting' && isFree({ claim: undefined, ...others })
}

export function isFree({ claim, shownBy, plannedFor, hidden }: AddressRecord): boolean {
  return claim === undefined && shownBy.length === 0 && plannedFor.length === 0 && !hidden
}

const NO_IPS: readonly Ip[] = []

/** An index from the name of a Service to the addresses whose claims list it. `listedIn` says which Services a claim lists. */
export class ClaimsByService {
  readonly #ips = new Map<ServiceKey, readonly Ip[]>()
  readonly #listedIn: (claim: ClaimView) => readonly ServiceKey[]

  constructor(listedIn: (claim: ClaimView) => readonly ServiceKey[]) {
    this.#listedIn = listedIn
  }

  /** Returns the addresses of a Service, in ascending order. */
  of(key: ServiceKey): readonly Ip[] {
    return this.#ips.get(key) ?? NO_IPS
  }

  replace(before: ClaimView | undefined, after: ClaimView | undefined): void {
    const [oldKeys, newKeys] = [before, after].map((claim) => new Set(claim && this.#listedIn(claim)))
    if (before !== undefined) for (const key of oldKeys ?? []) if (!newKeys?.has(key)) this.#remove(key, before.address)
    if (after !== undefined) for (const key of newKeys ?? []) if (!oldKeys?.has(key)) this.#add(key, after.address)
  }

  #add(key: ServiceKey, ip: Ip): void {
    this.#ips.set(key, [...this.of(key), ip].sort(compareIps))
  }

  #remove(key: ServiceKey, ip: Ip): void {
    const others = this.of(key).filter((other) => other !== ip)
    if (others.length === 0) this.#ips.delete(key)
    else this.#ips.set(key, others)
  }
}
