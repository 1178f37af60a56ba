/**
 * Says which Services an AddressClaim awaits after a restore from a backup, and for how long. allocate/restore.ts has the reasons.
 *
 * A restored claim lists its Services ("holders") with their old uids. Such a holder is "awaited" until a Service of its name replaces it.
 * A "move" is an order of `clarion restore --move` that sends existing Services back to the claim's address. In a cooldown, a claim has no
 * holder, and keeps its address for one Service. All times are in milliseconds since the epoch.
 */
import type { ClaimView, Cooldown, Holder, Move, ServiceKey, ServiceView } from '../facts.ts'

/** For this long after a restore or the order of a move, an address is kept for its former Service. */
export const RESTORED_COOLDOWN_MS = 86_400_000

/**
 * Returns the end of a wait of `ms` that began at `since`, or undefined if it is over. `since` comes from another clock: the API server's,
 * or for a move the command's. A wait that begins `ms` or more in the future is ignored, so that a wrong clock cannot make it last.
 */
export function endOfWait(since: number | undefined, ms: number, now: number): number | undefined {
  return since !== undefined && Math.abs(now - since) < ms ? since + ms : undefined
}

/** The holders that came from the backup, and that no Service has replaced yet. */
export function awaitedHolders({ restoredAt, awaited, holders }: ClaimView): readonly Holder[] {
  // A restored claim without the list `awaited` awaits all its holders.
  return restoredAt === undefined ? [] : holders.filter(({ uid }) => awaited?.includes(uid) !== false)
}

export function awaitsAllHolders(claim: ClaimView | undefined): boolean {
  return claim?.restoredAt !== undefined && awaitedHolders(claim).length === claim.holders.length
}

/** Returns the uids that the claim still awaits once it has these `holders`, or undefined if the claim was not restored. */
export function awaitedAfter(claim: ClaimView, holders: readonly Holder[]): readonly string[] | undefined {
  if (claim.restoredAt === undefined) return undefined
  const staying = new Set(holders.map(({ uid }) => uid))
  return awaitedHolders(claim).flatMap(({ uid }) => (staying.has(uid) ? uid : []))
}

/**
 * Returns until when a restored claim keeps its holder `key`, although that Service does not exist: a day after the restore. Other Services
 * can only share the address meanwhile. The result is undefined if the claim does not wait for it, or no longer.
 */
export function claimWaitsUntil(claim: ClaimView, key: ServiceKey, now: number): number | undefined {
  const isAwaited = awaitedHolders(claim).some(({ service }) => service === key)
  return isAwaited ? endOfWait(claim.restoredAt, RESTORED_COOLDOWN_MS, now) : undefined
}

/** Returns the move that `clarion restore --move` has recorded on a claim, unless it is more than a day old. */
export function openMoveOf(claim: ClaimView | undefined, now: number): Move | undefined {
  return endOfWait(claim?.move?.at, RESTORED_COOLDOWN_MS, now) === undefined ? undefined : claim?.move
}

/** Returns the cooldown that keeps an address for a move. A cooldown names one Service, so it takes the first of those that return. */
export function cooldownOfMove({ at, to }: Move): Omit<Cooldown, 'since'> {
  const [first] = to.keys()
  return { for: first, until: at + RESTORED_COOLDOWN_MS, isRestored: true }
}

/**
 * Returns the claim with this move. If the claim is in a cooldown that began before the move expires, the move replaces that cooldown, so
 * that the address is kept for the returning Service.
 */
export function withMove(claim: ClaimView, move: Move | undefined): ClaimView {
  const { cooldown } = claim
  const isReplaced = cooldown !== undefined && move !== undefined && cooldown.since < move.at + RESTORED_COOLDOWN_MS
  return { ...claim, move, cooldown: isReplaced ? { ...cooldownOfMove(move), since: cooldown.since || move.at } : cooldown }
}

/** Returns until when the claim awaits this Service, because of a move or a restore. It is undefined if the claim does not await it. */
export function awaitsUntil(claim: ClaimView | undefined, { key, uid }: ServiceView, now: number): number | undefined {
  if (claim === undefined) return undefined
  const { cooldown, holders } = claim
  const move = openMoveOf(claim, now)
  if (move?.to.has(key)) return cooldownOfMove(move).until
  if (cooldown !== undefined) {
    const isKeptForService = cooldown.isRestored && cooldown.for === key && now < cooldown.until
    return isKeptForService ? cooldown.until : undefined
  }
  return holders.some((holder) => holder.uid === uid) ? undefined : claimWaitsUntil(claim, key, now)
}
