/**
 * A Service keeps its addresses while another one has those that it requests in the same pool, because that request may be a copied annotation. But Services
 * that request each other's addresses would then wait for ever. This file finds such a circle, whose Services let go.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { isRefusal } from '../addresses/decision.ts'
import { whyNotGain } from '../addresses/gain.ts'
import { findReplaced } from '../addresses/moves.ts'
import { findAssignablePool } from '../addresses/next-address.ts'
import type { ServiceView } from '../facts.ts'
import { whyNotFor } from '../pools/service-allocation.ts'
import { reservationHas } from '../reserve/reservations.ts'
import { isSameSet, readRequest } from './keep-addresses.ts'

/**
 * Whether the Service gets the addresses that it requests if it gives up its own first: each Service in its way waits in turn only for
 * others that are leaving, and one of them waits for this one. `now` is in milliseconds since the epoch.
 */
export function isInSwap(service: ServiceView, index: AddressIndex, now: number): boolean {
  let isAwaited = false
  const circle = new Set([service]) // The loop also visits the Services that it adds.
  for (const waiter of circle) {
    if (!waitsOnlyForHolders(waiter, index, now)) return false
    for (const ip of waiter.request.ips) {
      for (const key of index.findInWay(ip, waiter)) {
        const holder = index.serviceOf(key)
        if (holder === undefined || holder.request.ips.includes(ip)) return false
        if (key === service.key || waitsInReservation(holder, ip, service, index)) isAwaited = true
        else circle.add(holder)
      }
    }
  }
  return isAwaited
}

/**
 * Whether the Service and all that share its addresses request the same other ones, and a quota has room for those only once the present
 * ones are free. That is a circle too, because each sharer keeps the quota full for the others.
 */
export function movesWithSharers(service: ServiceView, index: AddressIndex, now: number): boolean {
  const { namespace, request } = service
  const holders = service.ips.flatMap((ip) => index.claimAt(ip)?.holders ?? [])
  const sharers = holders.flatMap(({ service: key, uid }) => (uid === service.uid ? [] : [index.serviceOf(key)]))
  if (sharers.length === 0 || !sharers.every((other) => isSameSet(other?.request.ips ?? [], request.ips))) return false
  const fitsWithoutOwn = (ip: Ip) => {
    const replaced = findReplaced(service, familyOf(ip), index.uses).map((own) => ({ ...own, keptBy: new Set<string>() }))
    const pool = index.poolAt(ip)?.name ?? ''
    return index.constraints.counts.whyNotGain(ip, pool, namespace, new Set(), replaced) === undefined
  }
  const waitsForRoom = (ip: Ip) => whyNotGain(ip, service, index, now)?.why === 'QuotaExceeded' && fitsWithoutOwn(ip)
  const isAvailable = (ip: Ip) => index.whyNotHold(ip, service) === undefined
  return request.ips.every((ip) => isAvailable(ip) && (waitsForRoom(ip) || whyNotGain(ip, service, index, now) === undefined))
}

/** Whether the Service requests certain addresses, and nothing but their present holders keeps it from them. */
function waitsOnlyForHolders(service: ServiceView, index: AddressIndex, now: number): boolean {
  const request = readRequest(service, index, now)
  if (isRefusal(request) || request.invalid !== undefined || request.ips.length === 0) return false
  const pool = findAssignablePool(index, request.ips)
  if (isRefusal(pool) || (service.request.pool ?? pool.name) !== pool.name) return false
  // A strict cooldown would keep a released address from the Service, and so leave the whole circle without addresses until it ends.
  const mayGain = (ip: Ip) => whyNotGain(ip, service, index, now) === undefined && !index.cooldownRuleOf(ip)?.strict
  return whyNotFor(pool.view, service, index) === undefined && request.ips.every(mayGain)
}

/** Whether `holder` would leave `ip` for the addresses of `service`, which are in the reservation that it requests. */
function waitsInReservation(holder: ServiceView, ip: Ip, service: ServiceView, { constraints }: AddressIndex): boolean {
  const reservation = holder.request.ips.length > 0 ? undefined : constraints.reserved.get(holder.request.reservation ?? '')
  if (reservation === undefined || !constraints.isFor(reservation, holder) || reservationHas(reservation, ip)) return false
  return service.ips.every((own) => reservationHas(reservation, own))
}
