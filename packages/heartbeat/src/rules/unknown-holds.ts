/**
 * Says whether another speaker may answer for addresses without our knowledge, so that we should wait with a step.
 *
 * A speaker "holds" the addresses for which it answers. With more than 40 they do not fit into its heartbeats, which then carry only a
 * digest. After our start or a cut that digest differs from what we know, and we request the full list (outbox.ts). The list may never
 * arrive, so each wait here has a deadline. The more a wait hurts clients, the shorter it is.
 */
import type { LinkMember } from './member.ts'

/** Nobody may answer for an address while its takeover waits. */
const TAKEOVERS_WAIT_INTERVALS = 10
/** We keep answering clients while we wait to confirm a hold or to announce it again. */
export const ANNOUNCEMENTS_WAIT_MS = 10_000

/** Whether we must take no address yet, because one that seems vacant may be in the missing list of a member that we hear. */
export function mustDelayTakeovers(members: Iterable<LinkMember>, now: number): boolean {
  for (const { verdict, holds, intervalMs } of members) {
    if (verdict !== 'Heard' || holds.differsSince === undefined) continue
    if (now - holds.differsSince < TAKEOVERS_WAIT_INTERVALS * intervalMs) return true
  }
  return false
}

/** Whether the member's list is missing, and may still come. The wait begins again when its heartbeats return after a gap. */
export function isListAwaited({ verdict, receivedSince, holds: { differsSince } }: LinkMember, now: number): boolean {
  if (verdict === 'Lost' || differsSince === undefined) return false
  return now - Math.max(differsSince, receivedSince) < ANNOUNCEMENTS_WAIT_MS
}

/**
 * Whether the member may hold one of our addresses with a better claim. That is also so while a presumed loss is judged again: our own cut
 * may just have ended, and the member's speaker may be paused. That wait ends with the verdict, or when a witness vouches for the member.
 */
export function mayHideHolds(member: LinkMember, now: number): boolean {
  const { verdict, lostSince } = member
  const isJudgedAgain = lostSince !== undefined && verdict !== 'Lost' && verdict !== 'Vouched'
  return isJudgedAgain || isListAwaited(member, now)
}
