/** How long a claim from a backup awaits its Services. allocate/restore.ts explains the waits. */
import type { ClaimView, ServiceView } from '../facts.ts'

export const CLAIM_WAITS_MS = 300_000
export const CLAIM_RESTS_MS = 86_400_000

/** The API server's clock made `since`. A wait that begins far in the future does not count, so a wrong clock cannot make it last. */
export function endOfWait(since: number | undefined, ms: number, now: number): number | undefined {
  return since !== undefined && Math.abs(now - since) < ms ? since + ms : undefined
}

/** Until then the claim keeps holders that do not exist. */
export function claimWaitsUntil({ restoredAt, sharing }: ClaimView, now: number): number | undefined {
  return endOfWait(restoredAt, sharing === undefined ? CLAIM_WAITS_MS : CLAIM_RESTS_MS, now)
}

export function claimRestsUntil({ restoredAt }: ClaimView, now: number): number | undefined {
  return endOfWait(restoredAt, CLAIM_RESTS_MS, now)
}

/** Whether the claim came from a backup, and awaits this Service. */
export function isRestoredFor(claim: ClaimView | undefined, { key, uid }: ServiceView, now: number): boolean {
  if (claim === undefined) return false
  const { rest, holders } = claim
  if (rest !== undefined) return rest.isRestored === true && rest.for === key && now < rest.until
  return claimRestsUntil(claim, now) !== undefined && holders.some((holder) => holder.service === key && holder.uid !== uid)
}
