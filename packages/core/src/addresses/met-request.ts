/**
 * An AddressClaim records which pool and reservation its Service requested while the address met that request. If the Service still
 * requests the same and the address now lies outside them, an operator must have edited the pool or reservation. Such a loss of an address
 * is delayed or held back, unlike a move that the Service asks for (allocate/losses.ts).
 */
import type { ClaimView, MetRequest, ServiceView } from '../facts.ts'

/** Returns the parts of the Service's present request that the address has met before. A part that it has not met is undefined. */
export function findMetRequest({ uid, request, allocatedFromPool }: ServiceView, claim: ClaimView | undefined): MetRequest {
  const recorded = claim?.holders.find((holder) => holder.uid === uid)?.met
  // The claim's own pool is not enough, because a Service that shares the address may have written another one there.
  const wasInPool = [recorded?.pool, claim?.pool, allocatedFromPool].includes(request.pool)
  return {
    pool: wasInPool ? request.pool : undefined,
    reservation: recorded?.reservation === request.reservation ? request.reservation : undefined,
  }
}

/**
 * Returns what the claim must record for the Service, now that its address lies in `pool`. `isMet` says that the address meets the whole
 * request. The requested pool is recorded only if the address has left it, as after a rename, because otherwise the claim names it anyway.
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
