/**
 * Reads what a Service requests, and decides whether it can keep certain addresses.
 *
 * decide.ts asks this first, and searches for new addresses only if none can stay. The families of a Service are those of its cluster IPs.
 */

import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import {
  type AllocationRequest,
  familiesOf,
  type IpFamilies,
  ipFamilies,
  isRefusal,
  type Refusal,
} from '../addresses/decision.ts'
import { findAssignablePool } from '../addresses/next-address.ts'
import { type Assignment, addressesFor } from '../addresses/own-addresses.ts'
import type { ServiceView } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import { whyNotFor } from '../pools/service-allocation.ts'
import { reservationHas } from '../reserve/reservations.ts'
import { isOvertaken, mayBeOutbid } from './unpublished.ts'

interface KeepOptions {
  /** The addresses stand for the whole status of the Service, which cannot stay if it also has unreadable entries. */
  readonly isStatus?: boolean
  /** Disregards other Services that have the addresses. */
  readonly ignoresHolders?: boolean
}

/** Returns why the Service could not keep these addresses even if it had their AddressClaims, or undefined if it could. */
export function whyNotKeep(
  ips: readonly Ip[],
  service: ServiceView,
  index: AddressIndex,
  options: KeepOptions = {},
): Refusal | undefined {
  const request = readTerms(service, index)
  const pool = isRefusal(request) ? request : poolToKeep(ips, request, index, options)
  return isRefusal(pool) ? pool : undefined
}

/**
 * Returns a refusal if no decision is possible, as without pools. A mistake in the Service's own request is returned in the field
 * `invalid`.
 */
export function readRequest(service: ServiceView, index: AddressIndex, now: number): AllocationRequest | Refusal {
  const terms = readTerms(service, index)
  if (isRefusal(terms)) return terms
  const { own, inherited } = addressesFor(index, service, now)
  return { ...terms, own: own.filter((ip) => !isOvertaken(ip, service, index, now)), inherited, now }
}

/** The part of a request that says which addresses suit the Service. */
type Terms = Omit<AllocationRequest, 'own' | 'inherited' | 'now'>

function readTerms(service: ServiceView, index: AddressIndex): Terms | Refusal {
  const { clusterFamilies, familyPolicy } = service
  if (index.pools === undefined) return { why: 'PoolsUnknown' }
  if (index.pools.size === 0) return { why: 'NoPools' }
  const families = ipFamilies(clusterFamilies)
  if (families === undefined) return { why: 'NoClusterIPs' }
  if (familyPolicy === 'RequireDualStack' && families !== 'dual') return { why: 'NotEnoughClusterIPs', has: clusterFamilies }
  const oneIsEnough = familyPolicy === 'PreferDualStack' && families === 'dual'
  const asked = requestedBy(service, families, index)
  const { pool } = service.request
  const unknown: Refusal | undefined =
    pool !== undefined && index.pools.get(pool) === undefined ? { why: 'UnknownPool', pool } : undefined
  const request = isRefusal(asked) ? { ips: [], reservation: undefined, invalid: asked } : { ...asked, invalid: unknown }
  return { service, families, oneIsEnough, ...request }
}

/** Returns the addresses or the reservation that the Service requests, or why the request does not fit its families or that reservation. */
function requestedBy(
  service: ServiceView,
  families: IpFamilies,
  { constraints }: AddressIndex,
): Pick<AllocationRequest, 'ips' | 'reservation'> | Refusal {
  const { fault, ips, reservation: name } = service.request
  if (fault !== undefined) return { why: 'RequestInvalid', message: fault }
  const asked = ips.length === 0 ? families : familiesOfAddresses(ips)
  if (isRefusal(asked)) return asked
  if (asked !== families) return { why: 'FamilyMismatch', ips, wanted: families }
  if (name === undefined) return { ips, reservation: undefined }
  const reservation = constraints.reserved.get(name)
  if (reservation === undefined) return { why: 'ReservationUnknown', reservation: name }
  if (!constraints.isFor(reservation, service)) return { why: 'ReservationDenied', reservation: name }
  if (ips.length === 0) return { ips, reservation }
  const hasAll = ips.every((ip) => reservationHas(reservation, ip))
  return hasAll ? { ips, reservation: undefined } : { why: 'RequestContradicts', asked: ips.join(' and '), reservation: name }
}

/** Returns the families of a valid list of addresses: one address, or two of different families. Any other list is refused. */
function familiesOfAddresses(ips: readonly Ip[]): IpFamilies | Refusal {
  const [first, second] = ips.map(familyOf)
  if (first === undefined) return { why: 'NoAddress' }
  if (ips.length > 2) return { why: 'TooManyAddresses', ips }
  if (second === undefined) return first
  return first === second ? { why: 'SameFamilyTwice', ips } : 'dual'
}

export interface ToKeep extends Assignment {
  /** The pool of `ips`. It is undefined if the Service can keep no address. */
  readonly pool: Pool | undefined
  /** Why the Service cannot keep the addresses that its status shows. */
  readonly lost: Refusal | undefined
}

/** Returns the addresses that the Service can keep: those in its status, or else the first of each family in `request.own`. */
export function addressesToKeep(request: AllocationRequest, index: AddressIndex): ToKeep {
  const { service, families } = request
  const poolOfStatus = poolToKeep(service.ips, request, index, { isStatus: true })
  if (!isRefusal(poolOfStatus)) return { ips: service.ips, isStatus: true, pool: poolOfStatus, lost: undefined }
  const lost = poolOfStatus.why === 'NoAddress' ? undefined : poolOfStatus

  // An address that may be outbid is left to the search, which returns it again unless a reservation has a better one.
  const own = request.own.filter((ip) => !mayBeOutbid(ip, service, index))
  const claimed = familiesOf(families).flatMap((family) => own.find((ip) => familyOf(ip) === family) ?? [])
  const pool = poolToKeep(claimed, request, index)
  if (isRefusal(pool)) return { ips: [], isStatus: false, pool: undefined, lost }
  return { ips: claimed, isStatus: false, pool, lost }
}

/** Returns the pool of these addresses, or why the Service cannot keep them. */
export function poolToKeep(
  ips: readonly Ip[],
  request: Terms,
  index: AddressIndex,
  { isStatus = false, ignoresHolders = false }: KeepOptions = {},
): Pool | Refusal {
  const { service, families, oneIsEnough, invalid, reservation } = request
  if (isStatus && service.unreadableIps.length > 0) return { why: 'UnreadableAddresses', texts: service.unreadableIps }
  const present = familiesOfAddresses(ips)
  if (isRefusal(present)) return present
  if (present !== families && !oneIsEnough) return { why: 'FamiliesChanged', ips, wanted: families }
  const pool = findAssignablePool(index, ips)
  if (isRefusal(pool)) return pool
  for (const ip of ignoresHolders ? [] : ips) {
    const refusal = index.whyNotHold(ip, service)
    if (refusal !== undefined) return refusal
  }
  const notFor = whyNotFor(pool.view, service, index)
  // While the labels of the namespace are unknown, no address is taken away.
  if (notFor !== undefined && notFor !== 'NamespaceUnknown') return { why: notFor, pool: pool.name }
  const wanted = service.request.pool
  const wantsAnother = wanted !== undefined && wanted !== pool.name && index.pools?.get(wanted) !== undefined
  if (wantsAnother) return { why: 'PoolChanged', from: pool.name, to: wanted }
  if (invalid !== undefined) return pool // an invalid request, such as one for an unknown pool, takes no address away
  const isMet =
    reservation === undefined
      ? isSameSet(request.ips, ips) || request.ips.length === 0
      : ips.every((ip) => reservationHas(reservation, ip))
  return isMet ? pool : { why: 'RequestChanged', ips, pool: pool.name, asked: request.ips }
}

export function isSameSet(a: readonly Ip[], b: readonly Ip[]): boolean {
  return a.length === b.length && a.every((ip) => b.includes(ip))
}
