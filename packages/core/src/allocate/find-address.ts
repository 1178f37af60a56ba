/**
 * New addresses for a Service that can keep none. One function for each source, in the order in which they are tried: the addresses
 * that it requests, the reservation that it names, reservations that name it or its namespace, the pool that it names, pools for its
 * namespace, pools for all. Both addresses of a Service come from one pool.
 */

import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { type AllocationRequest, familiesOf, type Granted, ipFamilies, isRefusal, type Refusal } from '../addresses/decision.ts'
import { findAssignablePool, findLowestReserved, findNextFree } from '../addresses/next-address.ts'
import { addressesFor } from '../addresses/own-addresses.ts'
import { awaitsAllHolders } from '../addresses/restored-claims.ts'
import { sharingGroup } from '../addresses/sharing.ts'
import type { ServiceView } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import { isForService, type NotFor, whyNotFor } from '../pools/service-allocation.ts'
import { isExpired, type Reservation, reservationHas } from '../reserve/reservations.ts'

export type Found = Pick<Granted, 'ips' | 'pool' | 'how' | 'additional'>

export function findAddress(request: AllocationRequest, index: AddressIndex): Found | Refusal {
  const { pool } = request.service.request
  if (request.ips.length > 0) return requestedAddresses(request, index)
  if (request.reservation !== undefined) return fromReservation(request.reservation, request, index)
  const { key, namespace } = request.service
  const bound = fromBoundReservations(key, request, index) ?? fromBoundReservations(namespace, request, index)
  if (bound !== undefined) return bound
  return pool === undefined ? fromAnyPool(request, index) : fromNamedPool(pool, request, index)
}

/**
 * A PreferDualStack Service with one address gets one of the other family from the same pool. Unlike MetalLB this looks at its cluster
 * addresses, so that a Service of a single-stack cluster does not gain and lose a second address in turn. Undefined: it needs none.
 */
export function findSecondAddress(
  ips: readonly Ip[],
  pool: Pool,
  request: AllocationRequest,
  index: AddressIndex,
): Ip | Refusal | undefined {
  const [only] = ips
  if (!request.oneIsEnough || only === undefined || ips.length > 1) return undefined
  const family = familyOf(only) === 'ipv4' ? 'ipv6' : 'ipv4'
  const attempts = findSecondSources(only, pool, family, request, index).map((reservation) =>
    addressIn(pool, family, { ...request, reservation }, index, 'all'),
  )
  return (
    attempts.find((one) => typeof one === 'string') ?? attempts[0] ?? { why: 'PoolExhausted', pool: pool.name, wanted: family }
  )
}

/**
 * The reservation that the Service names, else those that bind it and have this family, beginning with that of its first address.
 * Undefined stands for the unreserved addresses.
 */
function findSecondSources(
  first: Ip,
  pool: Pool,
  family: Family,
  { service, reservation, now }: AllocationRequest,
  { constraints: { reserved } }: AddressIndex,
): readonly (Reservation | undefined)[] {
  const canServe = (one: Reservation) =>
    !isExpired(one, now) && reserved.ownOf(one).some((span) => span.family === family && pool.meets(span))
  const bound = [service.key, service.namespace]
    .map((name) => reserved.boundTo(name).filter(canServe))
    .find(({ length }) => length > 0)
  if (reservation !== undefined || bound === undefined) return [reservation]
  return bound.toSorted((a, b) => Number(reservationHas(b, first)) - Number(reservationHas(a, first)))
}

function requestedAddresses({ service, ips, now }: AllocationRequest, index: AddressIndex): Found | Refusal {
  const home = findAssignablePool(index, ips)
  if (isRefusal(home)) return home
  const { pool = home.name } = service.request
  if (home.name !== pool) return { why: 'PoolNotCompatible', ips, pool, home: home.name }
  const notFor = whyNotFor(home.view, service, index)
  if (notFor !== undefined) return { why: notFor, pool }
  for (const ip of ips) {
    const refusal = index.whyNotGain(ip, service, now) ?? index.whyNotHold(ip, service)
    if (refusal !== undefined) return refusal
  }
  return { ips, pool, how: 'Requested', additional: undefined }
}

/**
 * The pool of the address must still be for the Service. Its autoAssign does not matter: reserved addresses are not assigned automatically.
 */
function fromReservation(reservation: Reservation, request: AllocationRequest, index: AddressIndex): Found | Refusal {
  const { name } = reservation
  const { service, families, now } = request
  const { pool } = service.request
  const pools = poolsOf(reservation, index)
  const fitting = pools.filter((one) => pool === undefined || one.name === pool)
  const open = fitting.filter(({ view }) => whyNotFor(view, service, index) === undefined)
  if (pool !== undefined && pools.length > 0 && fitting.length === 0) {
    return { why: 'RequestContradicts', asked: `pool ${pool}`, reservation: name }
  }
  if (isExpired(reservation, now)) return { why: 'ReservationExpired', reservation: name }
  const limits: Refusal[] = []
  const tried = open.length > 0 ? open : fitting
  const found = firstPoolWith(tried, 'FromReservation', { ...request, reservation }, index, 'free', limits)
  return found ?? limits[0] ?? { why: 'ReservationExhausted', reservation: name, wanted: families }
}

/** By name. */
function poolsOf(reservation: Reservation, { pools, constraints }: AddressIndex): readonly Pool[] {
  const own = constraints.reserved.ownOf(reservation)
  return [...(pools?.all() ?? [])].filter((pool) => own.some((span) => pool.meets(span)))
}

/**
 * Reservations that bind the Service, or its namespace. While one has addresses of its families, the Service waits for one of them rather
 * than take another. Undefined: no reservation does.
 */
function fromBoundReservations(bound: string, request: AllocationRequest, index: AddressIndex): Found | Refusal | undefined {
  const { service, families, now } = request
  const { pool } = service.request
  const { reserved } = index.constraints
  let refusal: Refusal | undefined
  for (const reservation of reserved.boundTo(bound)) {
    const pools = poolsOf(reservation, index).filter(({ name }) => pool === undefined || name === pool)
    const spans = reserved.ownOf(reservation).filter(({ family }) => familiesOf(families).includes(family))
    if (isExpired(reservation, now) || !spans.some((span) => pools.some((one) => one.meets(span)))) continue
    const found = fromReservation(reservation, request, index)
    if (!isRefusal(found)) return found
    refusal ??= found
  }
  return refusal
}

function fromNamedPool(name: string, request: AllocationRequest, index: AddressIndex): Found | Refusal {
  const pool = index.pools?.get(name)
  return bestSupply(index, { why: 'PoolExhausted', pool: name, wanted: request.families }, (supply, limits) =>
    firstPoolWith(pool === undefined ? [] : [pool], 'FromPool', request, index, supply, limits),
  )
}

/**
 * The order of pools is made in pools/pools.ts. Unlike MetalLB's it is deterministic: pools of equal priority, and those for all, are tried
 * by name.
 */
function fromAnyPool(request: AllocationRequest, index: AddressIndex): Found | Refusal {
  const { service, families } = request
  const { its, unclear } = index.pinnedTo(service.namespace)
  if (unclear !== undefined) return { why: 'NamespaceUnknown', pool: unclear.name }
  const pinned = its.filter(({ view }) => isForService(view, service.labels))
  const open = index.pools?.open ?? []
  return bestSupply(
    index,
    { why: 'PoolsExhausted', wanted: families, untried: pinned.length + open.length === 0 },
    (supply, limits) =>
      firstPoolWith(pinned, 'Automatic', request, index, supply, limits) ??
      firstPoolWith(open, 'Automatic', request, index, supply, limits),
  )
}

/** Free addresses; also those that rest for other Services; also those that nodes, pods or cluster IPs use. */
type Supply = 'free' | 'resting-too' | 'all'

/** An address that rests for another Service, or that the cluster itself uses, is given only if all these pools together have nothing else. */
function bestSupply(
  index: AddressIndex,
  exhausted: Refusal,
  attempt: (supply: Supply, limits: Refusal[]) => Found | Refusal | undefined,
): Found | Refusal {
  const limits: Refusal[] = []
  let partial: Found | Refusal | undefined
  for (const supply of suppliesIn(index)) {
    const found = attempt(supply, supply === 'free' ? limits : [])
    if (found !== undefined && !isRefusal(found) && found.additional === undefined) return found
    partial ??= found
  }
  return partial ?? limits[0] ?? exhausted
}

function suppliesIn({ inCooldown, pools }: AddressIndex): readonly Supply[] {
  return [
    'free',
    ...(inCooldown.size > 0 ? ['resting-too' as const] : []),
    ...(pools?.usesClusterAddresses ? ['all' as const] : []),
  ]
}

/**
 * The first of these pools that has what the Service needs, those with an address of its own before the others. `limits` gets the reasons
 * why it may not have addresses that are free. A pool that waits for NetBox keeps its place, and the Service waits with it.
 */
function firstPoolWith(
  pools: readonly Pool[],
  how: Found['how'],
  request: AllocationRequest,
  index: AddressIndex,
  supply: Supply,
  limits: Refusal[],
): Found | Refusal | undefined {
  const { service, families, oneIsEnough, own, inherited } = request
  const needed = familiesOf(families)
  const homes = [...own, ...inherited].flatMap((ip) => (needed.includes(familyOf(ip)) ? (index.poolAt(ip) ?? []) : []))
  const ordered = homes.length === 0 ? pools : new Set([...homes.filter((home) => pools.includes(home)), ...pools])
  let primary: Found | Refusal | undefined
  let secondary: Found | Refusal | undefined
  for (const pool of ordered) {
    const notFor = whyNotFor(pool.view, service, index)
    if (notFor !== undefined) {
      limits.push({ why: notFor, pool: pool.name })
      continue
    }
    const { ips, missing, awaited } = tryPool(pool, request, index, supply)
    if (missing === undefined) return { ips, pool: pool.name, how, additional: undefined }
    if (missing.limit !== undefined) limits.push(missing.limit)
    const [ip] = ips
    const additional = missing.limit ?? ({ why: 'PoolExhausted', pool: pool.name, wanted: missing.family } as const)
    const best: Found | Refusal =
      ip !== undefined && oneIsEnough ? { ips, pool: pool.name, how, additional } : { why: 'NetBoxAwaited', pool: pool.name }
    if (missing.says === 'NetBoxAwaited') return best
    const family = ip === undefined ? awaited[0] : familyOf(ip)
    if (family === undefined || !oneIsEnough) continue
    if (family === service.primaryFamily) primary ??= best
    else secondary ??= best
  }
  return primary ?? secondary
}

interface Offer {
  /** IPv4 before IPv6, whatever the order of spec.ipFamilies. */
  readonly ips: readonly Ip[]
  /** The families that it may serve after the next pass of NetBox. */
  readonly awaited: readonly Family[]
  /** The first family that the pool cannot serve. One that is only awaited comes last. */
  readonly missing: Missing | undefined
}

interface Missing {
  readonly family: Family
  readonly says: 'NoSuchFamily' | 'Full' | 'QuotaExceeded' | 'NamespaceUnknown' | 'AddressResting' | 'NetBoxAwaited'
  /** Why the Service may not have the free addresses. */
  readonly limit: Refusal | undefined
}

function tryPool(pool: Pool, request: AllocationRequest, index: AddressIndex, supply: Supply): Offer {
  const ips: Ip[] = []
  const lacking: Missing[] = []
  for (const family of familiesOf(request.families)) {
    const found = addressIn(pool, family, request, index, supply)
    if (typeof found === 'string') ips.push(found)
    else if (found === undefined) lacking.push({ family, says: pool.has(family) ? 'Full' : 'NoSuchFamily', limit: undefined })
    else lacking.push({ family, says: limitWord(found), limit: found })
  }
  const awaited = lacking.flatMap(({ says, family }) => (says === 'NetBoxAwaited' ? family : []))
  return { ips, awaited, missing: lacking.find(({ says }) => says !== 'NetBoxAwaited') ?? lacking[0] }
}

function limitWord({ why }: Refusal): Missing['says'] {
  return why === 'NamespaceUnknown' || why === 'AddressResting' || why === 'NetBoxAwaited' ? why : 'QuotaExceeded'
}

/**
 * The Service's own address there, else the lowest that it may share, else one that rests for its sharing group, else a free one: sharing
 * saves addresses. Undefined: there is none.
 */
export function addressIn(
  pool: Pool,
  family: Family,
  request: AllocationRequest,
  index: AddressIndex,
  supply: Supply,
): Ip | Refusal | undefined {
  const { service, reservation, own, inherited, leaves, now } = request
  const { reserved } = index.constraints
  const isHere = (ip: Ip) => familyOf(ip) === family && index.poolAt(ip) === pool
  // Where reservations overlap, a Service keeps any listed address, but gains only those that count for this reservation.
  const mine =
    own.find((ip) => isHere(ip) && (reservation === undefined || reservationHas(reservation, ip))) ??
    inherited.find((ip) => isHere(ip) && (reservation === undefined || reserved.of(ip) === reservation))
  if (mine !== undefined) return mine
  const mayGain = (ip: Ip) => reserved.of(ip) === reservation && index.whyNotGain(ip, service, now) === undefined
  const mayHold = (ip: Ip) => !leaves?.includes(ip) && mayGain(ip) && index.whyNotHold(ip, service) === undefined
  // An address with a person's data in NetBox is shared only while it is in use, which a restored one may not be.
  const mayJoin = (ip: Ip) => mayHold(ip) && !(reserved.isKept(ip) && awaitsAllHolders(index.claimAt(ip)))
  const shared = index.shared.lowest(pool.name, family, service, mayJoin)
  if (shared !== undefined) return shared
  if (reservation !== undefined) return findLowestReserved(index, pool, family, reservation, request)
  const limit = index.whyNoMore(pool.name, family, service)
  if (limit !== undefined) return limit

  // A pool whose spares are used up is not full: the next pass brings more.
  const isPromised = (ip: Ip) => pool.view.isShared === true && index.inCooldown.get(ip)?.cooldown.isRestored === true
  const mayWake = (ip: Ip) => !reserved.isKept(ip) && !isPromised(ip) && mayHold(ip)
  const group = sharingGroup(service)
  const kept = group === undefined ? [] : index.inCooldown.keptFor(group)
  const free = kept.find((ip) => isHere(ip) && mayWake(ip)) ?? findNextFree(index, pool, family)
  if (free !== undefined) return free
  const lastResort =
    index.constraints.whyAwaited(pool.name, family) ?? (supply === 'all' ? pool.lowestUsedByCluster(family) : undefined)
  if (pool.inCooldown(family) === 0) return lastResort
  const isStrict = pool.view.cooldown?.strict === true
  const tryAll = (ip: Ip) => isStrict || mayWake(ip) // in strict mode the first decides: those behind it rest longer
  const longest = supply === 'free' ? undefined : index.inCooldown.longest(pool.name, family, tryAll)
  if (longest !== undefined && mayWake(longest)) return longest
  return lastResort ?? (isStrict ? { why: 'AddressResting', pool: pool.name } : undefined)
}

/** The answer of a pool to a Service that requests none in particular. */
export interface PoolAnswer {
  readonly pool: string
  /** HasOneFamily: it could give one address, and two are needed. */
  readonly says: 'HasRoom' | 'HasOneFamily' | 'NotAutoAssign' | Missing['says'] | NotFor
  /** The family that is missing or full. */
  readonly family?: Family
}

/**
 * For `clarion explain`: pools in the order in which they would be tried, then the others by name. Decisions do not include this, because
 * there may be many pools.
 */
export function explainPools(service: ServiceView, index: AddressIndex, now: number): readonly PoolAnswer[] {
  const { pools } = index
  const families = ipFamilies(service.clusterFamilies)
  if (pools === undefined || families === undefined) return []
  const asks = { ips: [], reservation: undefined, invalid: undefined }
  const request: AllocationRequest = { service, families, oneIsEnough: false, ...asks, ...addressesFor(index, service, now), now }
  return [...new Set([...pools.pinned, ...pools.open, ...pools.all()])].map((pool): PoolAnswer => {
    const { name } = pool
    const notFor = whyNotFor(pool.view, service, index)
    if (notFor !== undefined) return { pool: name, says: notFor }
    if (!pool.view.autoAssign && service.request.pool !== name) return { pool: name, says: 'NotAutoAssign' }
    const { ips, missing } = tryPool(pool, request, index, 'all')
    if (missing === undefined) return { pool: name, says: 'HasRoom' }
    return { pool: name, says: ips.length > 0 ? 'HasOneFamily' : missing.says, family: missing.family }
  })
}
