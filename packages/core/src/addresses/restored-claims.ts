/** Says which Services a claim awaits after a restore, and for how long. allocate/restore.ts has the reasons. */
import type { ClaimView, Cooldown, Holder, Move, ServiceKey, ServiceView } from '../facts.ts'

export const CLAIM_WAITS_MS = 300_000
export const RESTORED_COOLDOWN_MS = 86_400_000

/** The API server's clock made `since`. A wait that begins far in the future does not count, so a wrong clock cannot make it last. */
export function endOfWait(since: number | undefined, ms: number, now: number): number | undefined {
  return since !== undefined && Math.abs(now - since) < ms ? since + ms : undefined
}

/** The holders that came from the backup, and that no Service has replaced yet. */
export function awaitedHolders({ restoredAt, awaited, holders }: ClaimView): readonly Holder[] {
  return restoredAt === undefined ? [] : holders.filter(({ uid }) => awaited?.includes(uid) !== false)
}

export function awaitsAllHolders(claim: ClaimView | undefined): boolean {
  return claim?.restoredAt !== undefined && awaitedHolders(claim).length === claim.holders.length
}

/** The uids of the holders that the claim still awaits after a change. Undefined: it was not restored. */
export function awaitedAfter(claim: ClaimView, holders: readonly Holder[]): readonly string[] | undefined {
  if (claim.restoredAt === undefined) return undefined
  const staying = new Set(holders.map(({ uid }) => uid))
  return awaitedHolders(claim).flatMap(({ uid }) => (staying.has(uid) ? uid : []))
}

/** Until then the claim keeps its holder of this name, although that Service does not exist. */
export function claimWaitsUntil(claim: ClaimView, key: ServiceKey, now: number): number | undefined {
  const until = restoredCooldownEnd(claim, key, now)
  return until === undefined || claim.sharing !== undefined ? until : endOfWait(claim.restoredAt, CLAIM_WAITS_MS, now)
}

/** Until then the address is kept for its holder of this name. */
export function restoredCooldownEnd(claim: ClaimView, key: ServiceKey, now: number): number | undefined {
  const isAwaited = awaitedHolders(claim).some(({ service }) => service === key)
  return isAwaited ? endOfWait(claim.restoredAt, RESTORED_COOLDOWN_MS, now) : undefined
}

/** The move of a claim, unless its day is over. */
export function openMoveOf(claim: ClaimView | undefined, now: number): Move | undefined {
  return endOfWait(claim?.move?.at, RESTORED_COOLDOWN_MS, now) === undefined ? undefined : claim?.move
}

export function cooldownOfMove({ at, to }: Move): Omit<Cooldown, 'since'> {
  const [first] = to.keys()
  return { for: first, until: at + RESTORED_COOLDOWN_MS, isRestored: true }
}

/** A move replaces the cool-down of an address that nobody holds. */
export function withMove(claim: ClaimView, move: Move | undefined): ClaimView {
  const { cooldown } = claim
  const isReplaced = cooldown !== undefined && move !== undefined && cooldown.since < move.at + RESTORED_COOLDOWN_MS
  return { ...claim, move, cooldown: isReplaced ? { ...cooldownOfMove(move), since: cooldown.since || move.at } : cooldown }
}

/** Until then the claim awaits this Service. Undefined: it does not. */
export function awaitsUntil(claim: ClaimView | undefined, { key, uid }: ServiceView, now: number): number | undefined {
  if (claim === undefined) return undefined
  const { cooldown, holders } = claim
  const move = openMoveOf(claim, now)
  if (move?.to.has(key)) return cooldownOfMove(move).until
  if (cooldown !== undefined)
    return cooldown.isRestored && cooldown.for === key && now < cooldown.until ? cooldown.until : undefined
  return holders.some((holder) => holder.uid === uid) ? undefined : restoredCooldownEnd(claim, key, now)
}
