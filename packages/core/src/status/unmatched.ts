/**
 * Finds reservations that lie in no pool, and quotas that name missing pools, as after a pool was renumbered or renamed. That is no error:
 * people create them before the pool, and the pool may belong to another installation.
 */
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Pools } from '../pools/pools.ts'
import type { Quota } from '../reserve/quotas.ts'
import type { Reservation } from '../reserve/reservations.ts'
import type { Span } from '../span.ts'

export interface Unmatched {
  /** The kind and name of the object, such as `AddressQuota/team`. */
  readonly object: string
  readonly message: string
}

/**
 * Returns a message if a Static reservation lies in no pool. An exclusion gets none, because outside the pools it still serves its
 * purpose.
 */
export function whyReservationUnmatched({ mode, entries }: Reservation, isInPool: (span: Span) => boolean): string | undefined {
  if (mode !== 'Static' || entries.length === 0 || entries.some(({ span }) => isInPool(span))) return undefined
  return 'no pool has any of its addresses, so no Service gets them'
}

/**
 * Returns a message if a quota names pools that do not exist. While `pools` is undefined, because no configuration was read, it returns
 * none.
 */
export function whyQuotaUnmatched(quota: Quota, pools: Pools | undefined): string | undefined {
  const unknown = [...(quota.pools ?? [])].filter((name) => pools !== undefined && pools.get(name) === undefined)
  if (unknown.length === 0) return undefined
  return `there is no pool ${unknown.join(' or ')}, so it limits ${unknown.length === quota.pools?.size ? 'nothing' : 'only its other pools'}`
}

/**
 * Lists all unmatched reservations and quotas. If there is no pool at all, it lists none, because that is reported as a problem of its
 * own.
 */
export function findUnmatched({ pools, constraints }: AddressIndex): readonly Unmatched[] {
  const all = [...(pools?.all() ?? [])]
  if (all.length === 0) return []
  const isInPool = (span: Span) => all.some((pool) => pool.meets(span))
  const found = (object: string, message: string | undefined) => (message === undefined ? [] : { object, message })
  return [
    ...[...constraints.reserved.all()].flatMap((reservation) =>
      found(`AddressReservation/${reservation.name}`, whyReservationUnmatched(reservation, isInPool)),
    ),
    ...constraints.quotas.flatMap((quota) => found(`AddressQuota/${quota.name}`, whyQuotaUnmatched(quota, pools))),
  ]
}
