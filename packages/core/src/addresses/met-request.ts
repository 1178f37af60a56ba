/**
 * A claim records which pool and reservation its holder requested while the address met that request. If the address later lies outside
 * them, the record shows that an operator has edited the pool or reservation, and not the Service (allocate/losses.ts).
 */
import type { ClaimView, MetRequest, ServiceView } from '../facts.ts'

/** The parts of the Service's present request that the address has met before. */
export function findMetRequest({ uid, request, allocatedFromPool }: ServiceView, claim: ClaimView | undefined): MetRequest {
  const recorded = claim?.holders.find((holder) => holder.uid === uid)?.met
  // A Service that shares the address may have written another pool into the claim.
  const wasInPool = [recorded?.pool, claim?.pool, allocatedFromPool].includes(request.pool)
  return {
    pool: wasInPool ? request.pool : undefined,
    reservation: recorded?.reservation === request.reservation ? request.reservation : undefined,
  }
}

/**
 * Returns what the claim must record for the Service, now that its address lies in `pool`. `isMet` says that the address meets the whole
 * request. The requested pool is recorded only after a rename, because otherwise the claim names it anyway.
 */
export function metRequestToRecord(
  service: ServiceView,
  claim: ClaimView | undefined,
  pool: string,
  isMet: boolean,
): MetRequest | undefined {
  const met = findMetRequest(service, claim)
  const reservation = isMet ? service.request.reservation : met.reservation
  const renamed = met.pool === pool ? undefined : met.pool
  if (renamed === undefined && reservation === undefined) return undefined
  return { ...(renamed && { pool: renamed }), ...(reservation && { reservation }) }
}

export function isSameRecord(a: MetRequest | undefined, b: MetRequest | undefined): boolean {
  return a?.pool === b?.pool && a?.reservation === b?.reservation
}
