/**
 * Reservations and quotas that match no pool, as after a pool was renumbered or renamed. They have no effect, but they are no fault: people
 * create them before the pool, and the pool may belong to another installation.
 */
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Pools } from '../pools/pools.ts'
import type { Quota } from '../reserve/quotas.ts'
import type { Reservation } from '../reserve/reservations.ts'
import type { Span } from '../span.ts'

export interface Unmatched {
  /** Kind/name */
  readonly object: string
  readonly message: string
}

/** An exclusion outside the pools still does what it is for. */
export function whyReservationUnmatched({ mode, entries }: Reservation, isInPool: (span: Span) => boolean): string | undefined {
  if (mode !== 'Static' || entries.length === 0 || entries.some(({ span }) => isInPool(span))) return undefined
  return 'no pool has any of its addresses, so no Service gets them'
}

/** Without `pools` the configuration was not read. */
export function whyQuotaUnmatched(quota: Quota, pools: Pools | undefined): string | undefined {
  const unknown = [...(quota.pools ?? [])].filter((name) => pools !== undefined && pools.get(name) === undefined)
  if (unknown.length === 0) return undefined
  return `there is no pool ${unknown.join(' or ')}, so it limits ${unknown.length === quota.pools?.size ? 'nothing' : 'only its other pools'}`
}

/** A cluster without any pool has that as its one finding. */
export function findUnmatched({ pools, constraints }: AddressIndex): readonly Unmatched[] {
  const all = [...(pools?.all() ?? [])]
  if (all.length === 0) return []
  const isInPool = (span: Span) => all.some((pool) => pool.meets(span))
  const found = (object: string, message: string | undefined) => (message === undefined ? [] : { object, message })
  return [
    ...[...constraints.reserved.all()].flatMap((one) =>
      found(`AddressReservation/${one.name}`, whyReservationUnmatched(one, isInPool)),
    ),
    ...constraints.quotas.flatMap((one) => found(`AddressQuota/${one.name}`, whyQuotaUnmatched(one, pools))),
  ]
}
