/**
 * Tells whether a Service still requests what it has. If it does and yet must give up an address, an operator has edited the configuration,
 * which losses.ts calls a loss.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { findMetRequest } from '../addresses/met-request.ts'
import { isHeldBy } from '../addresses/sharing.ts'
import type { ClaimView, ServiceView } from '../facts.ts'
import { type Reservation, reservationHas } from '../reserve/reservations.ts'
import { isSameSet } from './keep-addresses.ts'

/**
 * Whether these addresses meet the Service's request: they fit its families and requested IPs, and lie in the pool and reservation that it
 * names, or did so earlier.
 */
export function meetsRequest(service: ServiceView, ips: readonly Ip[], index: AddressIndex): boolean {
  const { request } = service
  if (!fitsFamilies(service, ips)) return false
  if (request.ips.length > 0 && !isSameSet(request.ips, ips)) return false
  return ips.every((ip) => meetsPool(service, ip, index) && meetsReservation(service, ip, index))
}

function fitsFamilies({ clusterFamilies, familyPolicy }: ServiceView, ips: readonly Ip[]): boolean {
  const families = ips.map(familyOf)
  if (families.some((family) => !clusterFamilies.includes(family))) return false
  return familyPolicy === 'PreferDualStack' || clusterFamilies.every((family) => families.includes(family))
}

function meetsPool(service: ServiceView, ip: Ip, index: AddressIndex): boolean {
  const requested = service.request.pool
  if (requested === undefined) return true
  const claim = heldClaimAt(ip, service, index)
  const wasInPool = findMetRequest(service, claim).pool === requested
  if (wasInPool) return true
  // An address that no pool has any more still belongs to the pool that its claim or the Service's annotation names. If none is known, as
  // when another load balancer has assigned the address, it is taken to be from the requested one.
  const pool = index.poolAt(ip)?.name ?? claim?.pool ?? service.allocatedFromPool
  return pool === undefined || pool === requested
}

function meetsReservation(service: ServiceView, ip: Ip, index: AddressIndex): boolean {
  const requested = service.request.reservation
  if (requested === undefined) return true
  const wasInReservation = findMetRequest(service, heldClaimAt(ip, service, index)).reservation === requested
  if (wasInReservation) return true
  const reservation = requestedReservation(service, index)
  return reservation !== undefined && reservationHas(reservation, ip)
}

export function requestedReservation({ request }: ServiceView, index: AddressIndex): Reservation | undefined {
  return index.constraints.reserved.get(request.reservation ?? '')
}

/** Returns the claim of the address if the Service holds it. */
export function heldClaimAt(ip: Ip, service: ServiceView, index: AddressIndex): ClaimView | undefined {
  const claim = index.claimAt(ip)
  return claim && isHeldBy(claim, service) ? claim : undefined
}

/**
 * Whether the Service was edited so that it requests other addresses than it shows. Without `before`, it is assumed to have been edited.
 */
export function asksToMove(before: ServiceView | undefined, service: ServiceView, index: AddressIndex): boolean {
  return (
    (before === undefined || describeRequest(before) !== describeRequest(service)) && !meetsRequest(service, service.ips, index)
  )
}

function describeRequest({ request, familyPolicy, clusterFamilies }: ServiceView): string {
  return JSON.stringify([request.pool, request.ips.toSorted(), request.reservation, familyPolicy, clusterFamilies])
}
