/**
 * The admission webhook's warnings when an AddressReservation or an AddressQuota is applied, or a reservation is deleted. They say what
 * the object's status will report, and how many Services are affected. They never deny the request.
 */
import type { Ip } from '@clarion/inet'
import { Constraints, namespaceOf } from '../addresses/constraints.ts'
import type { ConfigObject, IPAddressPoolSpec } from '../config/objects.ts'
import { readPools } from '../config/pools.ts'
import type { ClaimView, Labels, ServiceKey } from '../facts.ts'
import { Pools } from '../pools/pools.ts'
import type { QuotaView, ReservationView } from '../reserve/objects.ts'
import { quotaStatus } from '../reserve/quotas.ts'
import { isExpired, readReservations, reservationHas } from '../reserve/reservations.ts'
import type { Span } from '../span.ts'
import { clashText } from './reservation-status.ts'

/** What the webhook knows of the cluster. An AddressClaim records one assigned address and the Services that hold it. */
export interface StoredObjects {
  readonly pools: readonly ConfigObject<IPAddressPoolSpec>[]
  /** The reservations that exist before the request, by name. */
  readonly reservations: ReadonlyMap<string, ReservationView>
  readonly namespaces: ReadonlyMap<string, Labels>
  /** The AddressClaims, or undefined while they were not read yet. */
  readonly claims: Iterable<Pick<ClaimView, 'address' | 'holders'>> | undefined
  /** The time in milliseconds since the epoch. */
  readonly now: number
}

/** One warning names at most this many entries. */
const MAX_NAMED = 3

export function reservationWarnings(incoming: ReservationView, context: StoredObjects): readonly string[] {
  const { constraints, pools } = constraintsWith(context, incoming)
  const reservation = constraints.reserved.get(incoming.name)
  if (reservation === undefined) return []
  const { entries, fromPool, faults } = reservation
  const isInPool = (span: Span) => [...pools.all()].some((pool) => pool.meets(span))
  const outside = entries.filter(({ span }) => !isInPool(span)).map(({ written }) => written)
  const uses = [...(context.claims ?? [])].flatMap(({ address: ip, holders }) => holders.map(({ service: by }) => ({ ip, by })))
  const remarks = [
    ...(isExpired(reservation, context.now) ? ['it has expired already: no Service gets its addresses'] : []),
    ...(outside.length === 0 ? [] : [`${listFirstFew(outside)}: in no IPAddressPool yet`]),
    ...(fromPool === undefined || pools.get(fromPool.pool) !== undefined ? [] : [`there is no pool ${fromPool.pool} yet`]),
    ...constraints.reserved.clashesOf(reservation).map(clashText),
  ]
  return [
    ...faults.map(({ message }) => message),
    ...remarks.map((text) => `AddressReservation/${incoming.name}: ${text}`),
    ...exclusionWarnings(incoming, uses),
  ]
}

/**
 * Warns of the Services that use addresses of an incoming exclusion, which is a reservation with the mode Exclude. An exclusion takes no
 * address away, so it resolves no conflict until they have moved.
 */
export function exclusionWarnings(
  incoming: ReservationView,
  uses: readonly { readonly ip: Ip; readonly by: ServiceKey }[],
): readonly string[] {
  const [reservation] = readReservations([incoming])
  if (reservation?.mode !== 'Exclude') return []
  const kept = uses.filter(({ ip }) => reservationHas(reservation, ip)).map(({ ip, by }) => `${by} keeps ${ip}`)
  const step = 'To move a Service, set its annotation metallb.io/loadBalancerIPs to an address from `clarion addresses --free 1`'
  return kept.length === 0 ? [] : [`AddressReservation/${incoming.name}: ${listFirstFew(kept)}. ${step}`]
}

/** Warns, when a reservation is deleted, how many Services hold its addresses. They keep them. */
export function releaseWarnings(gone: ReservationView, context: StoredObjects): readonly string[] {
  const { name } = gone
  if (context.claims === undefined) return [`AddressReservation/${name}: whether Services hold addresses of it is not known yet`]
  const { reserved } = constraintsWith(context, gone).constraints
  const held = [...context.claims].filter(({ address, holders }) => reserved.of(address)?.name === name && holders.length > 0)
  const services = new Set(held.flatMap(({ holders }) => holders.map(({ service }) => service))).size
  if (services === 0) return []
  const addresses = held.length === 1 ? '1 address of it is' : `${held.length} addresses of it are`
  const by = services === 1 ? '1 Service, which keeps' : `${services} Services, which keep`
  return [
    `AddressReservation/${name}: ${addresses} held by ${by} ${held.length === 1 ? 'it' : 'them'}; released addresses are free for all Services`,
  ]
}

export function quotaWarnings(incoming: QuotaView, context: StoredObjects): readonly string[] {
  const { constraints } = constraintsWith(context)
  constraints.useQuotas([incoming])
  const [quota] = constraints.quotas
  if (quota === undefined) return []
  const warning = (text: string | undefined) => (text === undefined ? [] : [`AddressQuota/${incoming.name}: ${text}`])
  const exceeded = quotaStatus(quota, constraints.counts.usedOf(quota)).conditions.find(({ type }) => type === 'Exceeded')
  return [
    ...quota.faults.map(({ message }) => message),
    ...warning(context.claims === undefined ? 'how many addresses are in use is not known yet' : undefined),
    ...warning(exceeded?.status === 'True' ? exceeded.message : undefined),
  ]
}

/** Builds the reservations as they would be with `incoming` stored, and lets quotas count the addresses of the claims. */
function constraintsWith(
  { pools: written, reservations, namespaces, claims, now }: StoredObjects,
  incoming?: ReservationView,
): { readonly constraints: Constraints; readonly pools: Pools } {
  const pools = new Pools(readPools(written).pools)
  const uses = () =>
    [...(claims ?? [])].flatMap(({ address: ip, holders }) => {
      const pool = pools.find(ip)?.pool.name
      return pool === undefined ? [] : { ip, pool, namespaces: new Set(holders.map(({ service }) => namespaceOf(service))) }
    })
  const constraints = new Constraints(() => ({ pools, labelsOf: (name) => namespaces.get(name), uses }))
  const others = [...reservations.values()].filter(({ name }) => name !== incoming?.name)
  constraints.useReservations(incoming === undefined ? others : [...others, withCreationTime(incoming, now)])
  return { constraints, pools }
}

/** An object that is being created has no creationTimestamp yet, so it gets the current time, and counts as the youngest. */
function withCreationTime(object: ReservationView, now: number): ReservationView {
  return object.created === 0 ? { ...object, created: now } : object
}

function listFirstFew(entries: readonly string[]): string {
  const more = entries.length > MAX_NAMED ? [`and ${entries.length - MAX_NAMED} more`] : []
  return [...entries.slice(0, MAX_NAMED), ...more].join(', ')
}
