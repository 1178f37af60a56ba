/**
 * The order of preference among the addresses of one pool (docs/reference/pools.md#which-ip-a-service-gets). find-address.ts chooses the
 * pools, and asks `pickAddress` for each. The search records nothing.
 *
 * An address in cooldown was released, and is kept for its former Service for a while. A pool that other clusters share through NetBox
 * assigns only "spares": addresses that a sync has recorded there for this cluster.
 */

import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { namespaceOf } from '../addresses/constraints.ts'
import type { AllocationRequest, Refusal } from '../addresses/decision.ts'
import { whyNoMore, whyNotGain } from '../addresses/gain.ts'
import { findLowestReserved, findNextFree } from '../addresses/next-address.ts'
import { whyOfNode } from '../addresses/precedence.ts'
import { awaitsAllHolders } from '../addresses/restored-claims.ts'
import { sharingGroup } from '../addresses/sharing.ts'
import type { Pool } from '../pools/pool.ts'
import { reservationHas } from '../reserve/reservations.ts'

/**
 * How far a search may go. All pools are tried with one supply before any is tried with the next.
 *
 * - `unused` permits the addresses that nothing outside the Service's namespace uses.
 * - `shared-too` adds those that Services of another namespace offer to share. Keys such as `true` or `default` match by chance, and the
 *   two teams could then take ports, and so the address, from each other.
 * - `all` adds those that are probably taken: a router's, the ends of the nodes' subnet, and those of pods, cluster IPs or externalIPs.
 * - `declined-too` adds those for which another machine has answered.
 */
export type Supply = 'unused' | 'shared-too' | 'all' | 'declined-too'

/**
 * Returns the best address of one family in one pool. The result is undefined if the pool has none, and a refusal if something else keeps
 * the Service from the pool's addresses.
 */
export function pickAddress(
  pool: Pool,
  family: Family,
  request: AllocationRequest,
  index: AddressIndex,
  supply: Supply,
): Ip | Refusal | undefined {
  const search = new PoolSearch(pool, family, request, index)
  const known = search.findOwn() ?? search.findShared('in-namespace')
  if (known !== undefined) return known
  if (request.reservation !== undefined)
    return search.findKeptForGroup('in-namespace') ?? findLowestReserved(index, pool, family, request.reservation, request)

  const limit = whyNoMore(pool.name, family, request.service, index)
  const unused = limit
    ? undefined
    : (search.findKeptForGroup('in-namespace') ?? search.findFree() ?? search.findOldestInCooldown())
  if (unused !== undefined) return unused
  const awaited = limit ?? index.constraints.whyAwaited(pool.name, family)
  // Sharing needs no room in a quota that counts the address already, and no sync with NetBox.
  const shared = supply === 'unused' ? undefined : (search.findShared('anywhere') ?? search.findKeptForGroup('anywhere'))
  if (shared !== undefined) return shared
  if (awaited !== undefined) return awaited
  const probablyTaken = supply === 'all' || supply === 'declined-too' ? pool.lowestUsedByCluster(family) : undefined
  const declined = supply === 'declined-too' ? search.findDeclined() : undefined
  return probablyTaken ?? declined ?? search.whyStrictCooldown()
}

/** Whether only Services of the asking Service's namespace count as partners for sharing. */
type Partners = 'in-namespace' | 'anywhere'

/** The places in which `pickAddress` looks. */
class PoolSearch {
  readonly #pool: Pool
  readonly #family: Family
  readonly #request: AllocationRequest
  readonly #index: AddressIndex

  constructor(pool: Pool, family: Family, request: AllocationRequest, index: AddressIndex) {
    this.#pool = pool
    this.#family = family
    this.#request = request
    this.#index = index
  }

  /** Finds an address that the Service has, or else one that a Service of its name had. */
  findOwn(): Ip | undefined {
    const { service, reservation, own, inherited } = this.#request
    const { constraints, pools, inCooldown } = this.#index
    // Where reservations overlap, a Service keeps any address that its reservation lists, but gains only those that belong to it.
    const mayKeep = (ip: Ip) => reservation === undefined || reservationHas(reservation, ip)
    const mayRegain = (ip: Ip) => {
      if (reservation !== undefined) return constraints.reserved.of(ip) === reservation
      const isOfReservation = inCooldown.isOnlyReserved(ip) && !constraints.reserved.isKept(ip)
      return whyOfNode(ip, service, pools) === undefined && !isOfReservation
    }
    return own.find((ip) => this.#isInPool(ip) && mayKeep(ip)) ?? inherited.find((ip) => this.#isInPool(ip) && mayRegain(ip))
  }

  /** Finds the lowest address that other Services have, and that this one can share. */
  findShared(partners: Partners): Ip | undefined {
    const { service } = this.#request
    const index = this.#index
    // `isKept`: the address's NetBox record has data of a person or of a former cluster. Such an address is shared only while a Service
    // uses it, and a claim from a backup whose Services are all still missing does not prove that.
    const isInDoubt = (ip: Ip) => index.constraints.reserved.isKept(ip) && awaitsAllHolders(index.claimAt(ip))
    const hasPartner = (ip: Ip) => partners === 'anywhere' || index.isUsedIn(ip, service.namespace)
    return index.shared.lowest(
      this.#pool.name,
      this.#family,
      service,
      (ip) => hasPartner(ip) && this.#mayHold(ip) && !isInDoubt(ip),
    )
  }

  /** Finds an address in cooldown whose last Service could have shared it with this one. */
  findKeptForGroup(partners: Partners): Ip | undefined {
    const { service } = this.#request
    const { inCooldown } = this.#index
    const group = sharingGroup(service)
    if (group === undefined) return undefined
    const hadPartner = (ip: Ip) =>
      partners === 'anywhere' || namespaceOf(inCooldown.get(ip)?.cooldown.for ?? '') === service.namespace
    return inCooldown.keptFor(group).find((ip) => this.#isInPool(ip) && hadPartner(ip) && this.#mayEndCooldown(ip))
  }

  findFree(): Ip | undefined {
    return findNextFree(this.#index, this.#pool, this.#family)
  }

  /** Finds the address that was released first. It comes before the next pool, which may be announced on another network. */
  findOldestInCooldown(): Ip | undefined {
    if (this.#pool.inCooldown(this.#family) === 0) return undefined
    // In a strict pool only the address that was released first is tried, because the cooldowns of the others end later.
    const isCandidate = (ip: Ip) => this.#isStrict || this.#mayEndCooldown(ip)
    const oldest = this.#index.inCooldown.findOldest(this.#pool.name, this.#family, isCandidate)
    return oldest !== undefined && this.#mayEndCooldown(oldest) ? oldest : undefined
  }

  findDeclined(): Ip | undefined {
    return this.#index.inCooldown.findOldestDeclined(this.#pool, this.#family, (ip) => this.#mayEndCooldown(ip))
  }

  whyStrictCooldown(): Refusal | undefined {
    return this.#isStrict && this.#pool.inCooldown(this.#family) > 0
      ? { why: 'AddressResting', pool: this.#pool.name }
      : undefined
  }

  get #isStrict(): boolean {
    return this.#pool.view.cooldown?.strict === true
  }

  #isInPool(ip: Ip): boolean {
    return familyOf(ip) === this.#family && this.#index.poolAt(ip) === this.#pool
  }

  #mayEndCooldown(ip: Ip): boolean {
    return !this.#index.constraints.reserved.isKept(ip) && this.#mayHold(ip)
  }

  /** Whether the Service may have an address that it has not requested. */
  #mayHold(ip: Ip): boolean {
    const { service, reservation, leaves, now } = this.#request
    const index = this.#index
    if (leaves?.includes(ip) || index.constraints.reserved.of(ip) !== reservation) return false
    const refusal = whyOfNode(ip, service, index.pools) ?? whyNotGain(ip, service, index, now) ?? index.whyNotHold(ip, service)
    return refusal === undefined
  }
}
