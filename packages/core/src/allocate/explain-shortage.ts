/** Names the cause when a search has found no address, so that the Service's event and condition tell its owner what to ask for. */
import { type Family, ipFromInt } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { type AllocationRequest, familiesOf, type IpFamilies, type Refusal } from '../addresses/decision.ts'
import type { ServiceKey } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import type { Reservation } from '../reserve/reservations.ts'
import type { Span } from '../span.ts'

type Needs = Pick<AllocationRequest, 'families' | 'oneIsEnough'>

/** Returns the refusal for one pool that has no address for the Service. */
export function explainPoolShortage(pool: Pool, needs: Needs): Refusal {
  const lacks = findLackingFamily([pool], needs)
  if (lacks !== undefined) return { why: 'PoolLacksFamily', lacks, pool: pool.name }
  return { why: 'PoolExhausted', pool: pool.name, wanted: needs.families }
}

/** Returns the refusal if none of the `pools` that assign to the Service automatically has an address for it. */
export function explainAutomaticShortage(pools: readonly Pool[], needs: Needs): Refusal {
  const lacks = pools.length === 0 ? undefined : findLackingFamily(pools, needs)
  if (lacks !== undefined) return { why: 'PoolLacksFamily', lacks }
  return { why: 'PoolsExhausted', wanted: needs.families, untried: pools.length === 0 }
}

/** Returns the family for whose lack none of the pools could serve the Service even if it were empty, or `dual` if none has both. */
function findLackingFamily(pools: readonly Pool[], { families, oneIsEnough }: Needs): IpFamilies | undefined {
  const needed = familiesOf(families)
  if (oneIsEnough || pools.some((pool) => needed.every((family) => pool.has(family)))) return undefined
  return needed.find((family) => !pools.some((pool) => pool.has(family))) ?? 'dual'
}

/** Returns the refusal for a reservation that has no address for the Service. `pools` are those that have its addresses. */
export function explainReservationShortage(
  reservation: Reservation,
  pools: readonly Pool[],
  { service, families, oneIsEnough }: AllocationRequest,
  index: AddressIndex,
): Refusal {
  const { name, fromPool, autoBind } = reservation
  const { constraints } = index
  const exhausted = {
    why: 'ReservationExhausted',
    reservation: name,
    wanted: families,
    isFromPool: fromPool !== undefined,
  } as const
  const spans = constraints.reserved.ownOf(reservation).filter((span) => pools.some((pool) => pool.meets(span)))
  const needed = familiesOf(families)
  const missing = needed.filter((family) => !spans.some((span) => span.family === family))
  const [lacks] = missing
  if (lacks !== undefined && (!oneIsEnough || missing.length === needed.length)) {
    const isOverruled = constraints.reserved.clashesOf(reservation).some(({ span }) => span.family === lacks)
    return { ...exhausted, lacks, isOverruled }
  }
  const users = new Set(needed.flatMap((family) => listUsersOfOnlyAddress(spans, family, index)))
  const [holder, ...others] = [...users].flatMap((key) => (key === service.key ? [] : (index.serviceOf(key) ?? [])))
  if (holder === undefined) return exhausted
  const isHandOver = others.length === 0 && autoBind.has(service.key) && !constraints.isFor(reservation, holder)
  return { ...exhausted, by: holder.key, isHandOver }
}

/** Lists nobody if the spans have several addresses of the family, because no single Service is to blame then. */
function listUsersOfOnlyAddress(spans: readonly Span[], family: Family, index: AddressIndex): readonly ServiceKey[] {
  const [span, ...others] = spans.filter((candidate) => candidate.family === family)
  if (span === undefined || others.length > 0 || span.first !== span.last) return []
  const { claim, plannedFor, shownBy } = index.recordAt(ipFromInt(span.first, family))
  return [...(claim?.holders.map(({ service }) => service) ?? []), ...plannedFor, ...shownBy]
}
