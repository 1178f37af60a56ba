/**
 * Computes the status of an AddressReservation: each address with its holder, and whether the reservation is in force as written.
 *
 * A "clash" is a part of its addresses that another reservation wins: an older one, or an exclusion.
 */
import { type Ip, ipFromInt } from '@clarion/inet'
import type { AddressIndex, Holding } from '../addresses/address-index.ts'
import type { Choice } from '../allocate/chosen-addresses.ts'
import type { NamedCondition, ReservedAddress, WriteReservationStatus } from '../effects.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import {
  type Clash,
  isExpired,
  type Reservation,
  type Reserved,
  type ReservedEntry,
  reservationHas,
} from '../reserve/reservations.ts'
import { compareIps } from '../sorted.ts'
import { type Span, spanSize, spanText } from '../span.ts'
import { whyReservationUnmatched } from './unmatched.ts'

/** The facts behind the status, besides the reservation. */
export interface ReservationFacts {
  readonly reserved: Reserved
  /** The reservation's addresses that Services hold, in ascending order. For a shared address, `by` is the first of its Services. */
  readonly held: readonly { readonly ip: Ip; readonly by: ServiceKey }[]
  /** Whether the Service exists, and the reservation admits it. */
  readonly isForHolder: (by: ServiceKey) => boolean
  /** Whether a pool has any address of a span. */
  readonly isInPool: (span: Span) => boolean
  /** Why the reservation has fewer addresses than its spec.fromPool asks for, if it has. */
  readonly unchosen: 'PoolUnknown' | 'PoolExhausted' | 'NetBoxAwaited' | undefined
  readonly now: number
}

/** The status lists at most this many addresses and ranges, to stay readable. */
const MAX_ROWS = 100

export function reservationStatus(reservation: Reservation, facts: ReservationFacts): WriteReservationStatus {
  const { name, object, chosen } = reservation
  return {
    do: 'write-reservation-status',
    name,
    uid: object.uid,
    generation: object.generation,
    chosen,
    heldBy: holdersText(facts.held.map(({ by }) => by)),
    addresses: rowsOf(reservation, facts),
    conditions: [readyCondition(reservation, facts), conflictCondition(reservation, facts)],
  }
}

function holdersText(holders: readonly ServiceKey[]): string | undefined {
  const [first, ...others] = new Set(holders)
  return others.length === 0 ? first : `${first} and ${others.length} more`
}

function rowsOf(reservation: Reservation, facts: ReservationFacts): readonly ReservedAddress[] {
  const rows = new Map<string, ReservedAddress>()
  for (const entry of reservation.entries) {
    const row = rowOf(entry, reservation, facts)
    if (row !== undefined) rows.set(row.address, row)
  }
  for (const { ip, by } of facts.held) {
    rows.set(ip, { address: ip, state: facts.isForHolder(by) ? 'Bound' : 'HeldByOther', holder: by })
  }
  return [...rows.values()].slice(0, MAX_ROWS)
}

/** Returns the row of an entry as if no Service held it. `rowsOf` adds a row of its own for each held address. */
function rowOf({ written, span }: ReservedEntry, reservation: Reservation, facts: ReservationFacts): ReservedAddress {
  const address = spanSize(span) === 1n ? ipFromInt(span.first, span.family) : written
  if (!facts.isInPool(span)) return { address, state: 'OutsidePools', holder: undefined }
  const isOwn = facts.reserved
    .ownOf(reservation)
    .some((own) => own.family === span.family && own.first <= span.last && span.first <= own.last)
  return { address, state: isOwn ? 'Free' : 'HeldByOther', holder: undefined }
}

function readyCondition(reservation: Reservation, { reserved, unchosen, isInPool, now }: ReservationFacts): NamedCondition {
  const falseCondition = (reason: string, message: string): NamedCondition => ({
    type: 'Ready',
    status: 'False',
    reason,
    message,
  })
  const [fault] = reservation.faults
  if (fault !== undefined) return falseCondition(fault.fault, reservation.faults.map(({ message }) => message).join('\n'))
  const { fromPool, entries } = reservation
  if (unchosen === 'PoolUnknown') return falseCondition(unchosen, `there is no pool ${fromPool?.pool}`)
  if (unchosen === 'PoolExhausted') return falseCondition(unchosen, `pool ${fromPool?.pool} does not have enough free addresses`)
  if (unchosen === 'NetBoxAwaited') return falseCondition(unchosen, `pool ${fromPool?.pool} waits for a sync with NetBox`)
  if (entries.length > 0 && reserved.ownOf(reservation).length === 0) {
    const reason = clashReason(reserved.clashesOf(reservation))
    return falseCondition(reason, `${reason === 'OlderReservation' ? 'older' : 'other'} reservations have all of its addresses`)
  }
  if (isExpired(reservation, now))
    return falseCondition('ReservationExpired', 'it has expired: Services keep its addresses, and no more are assigned')
  return { type: 'Ready', status: 'True', reason: 'InForce', message: whyReservationUnmatched(reservation, isInPool) ?? '' }
}

function conflictCondition(reservation: Reservation, { reserved }: ReservationFacts): NamedCondition {
  const clashes = reserved.clashesOf(reservation)
  if (clashes.length === 0) return { type: 'Conflict', status: 'False', reason: 'NoConflict', message: '' }
  return { type: 'Conflict', status: 'True', reason: clashReason(clashes), message: clashes.map(clashText).join('\n') }
}

const clashReason = (clashes: readonly Clash[]): string =>
  clashes.every(({ isOlder }) => isOlder) ? 'OlderReservation' : 'AddressExcluded'

export function clashText({ span, winner, isOlder }: Clash): string {
  return `${spanText(span)} ${isOlder ? 'belongs to the older' : 'is excluded by the'} reservation ${winner.name}`
}

/** An address and the Service that has it. For a shared address, that is the first of its Services. */
export interface HeldBy {
  readonly ip: Ip
  readonly by: ServiceKey
}

/** Returns the addresses that Services hold in each reservation, in ascending order. O(addresses in use) */
export function heldByReservation(index: AddressIndex): ReadonlyMap<Reservation, readonly HeldBy[]> {
  const { reserved } = index.constraints
  const found = reserved.size === 0 ? [] : [...index.holdings()].flatMap((holding) => heldIn(holding))
  const byReservation = Map.groupBy(found, ({ ip }) => reserved.of(ip))
  return new Map(
    [...byReservation].flatMap(([reservation, held]) =>
      reservation === undefined ? [] : [[reservation, held.sort((a, b) => compareIps(a.ip, b.ip))] as const],
    ),
  )
}

/** Returns the held addresses that a reservation lists. Unlike `heldByReservation`, it also works for a deleted reservation. */
export function heldOf(reservation: Reservation, index: AddressIndex): readonly HeldBy[] {
  return [...index.holdings()].flatMap((holding) => (reservationHas(reservation, holding.ip) ? heldIn(holding) : []))
}

function heldIn({ ip, claim, shownBy }: Holding): readonly HeldBy[] {
  const by = claim?.holders[0]?.service ?? shownBy[0]
  return by === undefined ? [] : [{ ip, by }]
}

/** The facts that `reservationStatusIn` cannot take from the index. `held` and `unchosen` are as in ReservationFacts. */
export interface StatusFacts {
  readonly held: readonly HeldBy[]
  readonly services: ReadonlyMap<ServiceKey, ServiceView>
  /** Why the reservation has fewer addresses than its spec.fromPool asks for, if it has. */
  readonly unchosen: Choice['missing']
  readonly now: number
}

/** Like `reservationStatus`, but looks up the pools and the other reservations in the index. */
export function reservationStatusIn(
  index: AddressIndex,
  reservation: Reservation,
  { held, services, unchosen, now }: StatusFacts,
): WriteReservationStatus {
  const pools = [...(index.pools?.all() ?? [])]
  return reservationStatus(reservation, {
    reserved: index.constraints.reserved,
    held,
    isForHolder: (key) => {
      const service = services.get(key)
      return service !== undefined && index.constraints.isFor(reservation, service)
    },
    isInPool: (span) => pools.some((pool) => pool.meets(span)),
    unchosen,
    now,
  })
}
