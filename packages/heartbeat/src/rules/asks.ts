/**
 * Says when to ask a late member, which is another speaker's interface on our link, for a heartbeat at once. On a link that loses frames,
 * three regular heartbeats in a row go missing now and then, and the member would be declared lost. Many requests in that time rule this
 * out.
 *
 *     0                 115     140     165   …                     1,000 ms
 *     last heartbeat    ask     ask     ask     until it is lost    give up
 */
import type { LinkMember } from './member.ts'
import { GIVE_UP_AFTER_INTERVALS, LONG_AGO, OVERDUE_AFTER_INTERVALS } from './timing.ts'

/** A request is repeated this often, because at 5 % frame loss one in ten gets no answer. */
const ASK_EVERY_INTERVALS = 0.25
/** Only this many members are asked in that time. Each answer is a multicast, and when many are late, more traffic makes them later still. */
const MAX_ASKED = 3
/** Members that found no room have their next chance after this time. */
const RETRY_MS = 10

export class Asks {
  #retryAt = LONG_AGO

  /** Returns when a member that is on time must be asked, unless its next heartbeat arrives. */
  dueAt({ lastHeartbeatAt, askedAt, intervalMs }: LinkMember): number {
    const overdueAt = lastHeartbeatAt + OVERDUE_AFTER_INTERVALS * intervalMs
    return Math.max(overdueAt, askedAt + ASK_EVERY_INTERVALS * intervalMs, this.#retryAt)
  }

  /** Returns the members to ask now, and records them as asked. Those that were asked longest ago go first. */
  takeDue(members: ReadonlySet<LinkMember>, isOutnumbered: boolean, now: number): readonly LinkMember[] {
    const due: LinkMember[] = []
    let room = MAX_ASKED
    for (const member of members) {
      const wasJustAsked = now - member.askedAt < ASK_EVERY_INTERVALS * member.intervalMs
      if (wasJustAsked) room = Math.max(0, room - 1)
      else if (needsAsk(member, isOutnumbered, now)) due.push(member)
    }
    if (due.length > room) this.#retryAt = now + RETRY_MS
    const chosen = due.sort((a, b) => a.askedAt - b.askedAt).slice(0, room)
    for (const member of chosen) member.askedAt = now
    return chosen
  }
}

/** `isOutnumbered` says that most nodes are silent at once (side.ts). */
function needsAsk({ verdict, lastHeartbeatAt, intervalMs }: LinkMember, isOutnumbered: boolean, now: number): boolean {
  if (verdict === 'Lost') return false
  if (verdict === 'AwaitsAnswer') return true // The verdict waits for this last request (verdict.ts).
  const missedIntervals = (now - lastHeartbeatAt) / intervalMs
  if (missedIntervals < OVERDUE_AFTER_INTERVALS) return false
  // If most nodes are silent, our own port may lose nine of ten frames, and one answer prevents a needless takeover.
  return missedIntervals < GIVE_UP_AFTER_INTERVALS || isOutnumbered
}
