/**
 * The one order that decides whether a Service may gain an address. The first row that applies wins (docs/design/allocation.md):
 *
 *     1  InUse      a Service, a node or a foreign machine uses the address now
 *     2  Reserved   the operator has reserved or excluded it after the backup
 *     3  Restored   a restored claim names it
 *     4  Ordinary   cool-down, reservations and quotas decide
 *
 * The holders of a claim are not judged here, because the claim itself keeps everyone else out (`whyNotShared`).
 *
 * Some small clusters give a Service a node's address on purpose. So row 1 leaves a node aside if the Service requests the address, or
 * if the pool has only addresses of nodes in that family. The note of `clarion restore` also exempts a node's address if some Service
 * will have it anyway: one has it now, or the backup leaves no other address of the pool free. That is usual on a rented server, whose
 * pool includes its own IP.
 */
import type { Ip } from '@clarion/inet'
import type { ServiceKey, ServiceView } from '../facts.ts'
import type { Pools } from '../pools/pools.ts'
import { type Reservation, reservationHas } from '../reserve/reservations.ts'
import { spanOf, spansWithin } from '../span.ts'
import type { AddressRecords } from './address-record.ts'
import { type Constraints, refusalBy } from './constraints.ts'
import type { Refusal } from './decision.ts'
import { awaitsUntil, openMoveOf } from './restored-claims.ts'

export interface Precedence {
  readonly row: 'InUse' | 'Reserved' | 'Restored' | 'Ordinary'
  /** Without it the row is in favour of the Service. */
  readonly refusal?: Refusal
}

export interface PrecedenceFacts {
  readonly records: Pick<AddressRecords, 'at' | 'occupancyAt' | 'poolOf' | 'pools'>
  readonly constraints: Constraints
  serviceOf(key: ServiceKey): ServiceView | undefined
  /** A preview looks ahead to a sync with NetBox that brings no news. */
  readonly assumesSync: boolean
}

/** Among the reservations that a claim overrides, this stands for NetBox's exclusion, whose name changes with that of its pool. */
export const OF_NETBOX = '(NetBox)'
/** A claim that overrides this may have the address of a node. */
export const OF_NODE = '(Node)'

export function findPrecedence(ip: Ip, service: ServiceView, facts: PrecedenceFacts, now: number): Precedence {
  if (hasAddress(ip, service, facts)) return { row: 'InUse' }
  const { claim } = facts.records.at(ip)
  const move = openMoveOf(claim, now)
  if (awaitsUntil(claim, service, now) === undefined) {
    // The ordinary rules obey every user and every reservation, so only row 3 can come before them.
    const by = move?.to.keys().find((key) => mayMoveTo(ip, facts.serviceOf(key), facts))
    return by === undefined ? { row: 'Ordinary' } : { row: 'Restored', refusal: { why: 'AddressTaken', ip, by } }
  }
  const listing = [...facts.constraints.reserved.all()].filter((one) => reservationHas(one, ip))
  const overrides = move?.overrides ?? claim?.overrides
  const ofNode = overrides?.includes(OF_NODE) ? undefined : whyOfNode(ip, service, facts.records.pools)
  const used = ofNode ?? whyInUse(ip, listing, facts)
  if (used !== undefined) return { row: 'InUse', refusal: used }
  const later = listing.find((one) => isLater(one, ip, overrides) && !facts.constraints.isFor(one, service))
  if (later !== undefined) return { row: 'Reserved', refusal: refusalBy(later, ip) }
  const unsynced = whyUnsynced(ip, listing, facts)
  return unsynced === undefined ? { row: 'Restored' } : { row: 'Restored', refusal: unsynced }
}

/** A status counts: a Service keeps the address that it was found with, even if it was reserved since. */
function hasAddress(ip: Ip, { key, uid }: ServiceView, { records, serviceOf }: PrecedenceFacts): boolean {
  const { claim, plannedFor, shownBy } = records.at(ip)
  const isShown = shownBy.includes(key) && serviceOf(key)?.uid === uid
  return isShown || plannedFor.includes(key) || claim?.holders.some((holder) => holder.uid === uid) === true
}

function mayMoveTo(ip: Ip, service: ServiceView | undefined, { records }: PrecedenceFacts): boolean {
  if (service === undefined) return false
  const { ips, pool } = service.request
  const wantsOtherPool = pool !== undefined && pool !== records.poolOf(ip) && records.pools?.get(pool) !== undefined
  return !wantsOtherPool && (ips.length === 0 || ips.includes(ip))
}

/** A node may have got the address since the backup. A Service that requests it means it so. */
export function whyOfNode(ip: Ip, { request }: ServiceView, pools: Pools | undefined): Refusal | undefined {
  const node = request.ips.includes(ip) ? undefined : pools?.find(ip)?.pool.view.nodeIps?.get(ip)
  return node === undefined ? undefined : { why: 'AddressTaken', ip, by: undefined, node }
}

function whyInUse(ip: Ip, listing: readonly Reservation[], { records, constraints }: PrecedenceFacts): Refusal | undefined {
  const { services } = records.occupancyAt(ip)
  const by = records.at(ip).shownBy.find((key) => !services.has(key))
  if (by !== undefined) return { why: 'AddressTaken', ip, by }
  // A sync reads no records outside its ranges, so the other clusters of a shared pool may use any address there.
  const isShared = constraints.isShared(records.poolOf(ip))
  const foreign = listing.find((one) => isListedAs('foreign', one, ip) || (isShared && isListedAs('blocked', one, ip)))
  return foreign && refusalBy(foreign, ip)
}

/** Only `clarion restore` notes what a claim overrides. With any other tool, every reservation may be older than the backup. */
function isLater(reservation: Reservation, ip: Ip, overrides: readonly string[] | undefined): boolean {
  if (overrides === undefined) return false
  if (reservation.object.netbox === undefined) return !overrides.includes(reservation.name)
  return isListedAs('blocked', reservation, ip) && !overrides.includes(OF_NETBOX)
}

/** In a shared pool nobody knows whether row 1 applies, until a sync has opened the address. */
function whyUnsynced(ip: Ip, listing: readonly Reservation[], facts: PrecedenceFacts): Refusal | undefined {
  const { records, constraints, assumesSync } = facts
  const pool = records.poolOf(ip)
  if (pool === undefined || assumesSync || !constraints.isShared(pool)) return undefined
  const isClosed = listing.some(({ object }) => object.netbox !== undefined)
  return isClosed ? { why: 'NetBoxAwaited', pool } : constraints.whyUnseen(pool, ip)
}

function isListedAs(list: 'foreign' | 'blocked', reservation: Reservation, ip: Ip): boolean {
  return spansWithin(reservation[list], spanOf(ip)).length > 0
}
