/**
 * Finds the speakers between which this one must relay. If a filter drops the heartbeats of n1 on their way to n2, then n2 does not know
 * which addresses n1 answers for, and both would answer for them. So a witness that hears both sends n2 the list of n1 in each interval.
 *
 *     n1 ──✗──► n2        the heartbeats of n2 leave n1 out
 *      └─► we ──┘         we send n2 the holds of n1 (outbox.ts)
 *
 * A relay ends when the heartbeats of n2 list n1 again, or when those of n1 are late here too.
 */
import { MAX_REPORTS } from '../wire/codec.ts'
import type { NodeId } from '../wire/heartbeat.ts'
import type { LinkMember } from './member.ts'
import { listingOf, reportOf } from './reports.ts'
import { OVERDUE_AFTER_INTERVALS } from './timing.ts'

export interface Relay {
  /** The member whose holds are sent. */
  readonly of: LinkMember
  readonly to: LinkMember
}

export function* listRelays(self: NodeId, members: Iterable<LinkMember>, now: number): Iterable<Relay> {
  const heard = [...members].filter((member) => member.isHeard(now))
  for (const to of heard) {
    if (missesNobody(to, heard.length)) continue
    for (const of of heard) {
      const isOnTime = now - of.lastHeartbeatAt < OVERDUE_AFTER_INTERVALS * of.intervalMs
      const isMissed = of.node !== to.node && listingOf(to.beat, of) === 'LeavesUsOut'
      if (isOnTime && isMissed && !hasEarlierWitness(self, { of, to }, heard)) yield { of, to }
    }
  }
}

/** Spares a healthy LAN the search through all pairs. A member that misses nobody receives as many as we hear: us in place of itself. */
function missesNobody({ beat }: LinkMember, heardByUs: number): boolean {
  return beat.reports.filter(({ arrives }) => arrives).length >= Math.min(heardByUs, MAX_REPORTS)
}

/** Of all witnesses that both members hear, only the one with the lowest node id relays. */
function hasEarlierWitness(self: NodeId, { of, to }: Relay, heard: readonly LinkMember[]): boolean {
  return heard.some((other) => other.node < self && reportOf(to.beat, other)?.heard && reportOf(of.beat, other)?.heard)
}
