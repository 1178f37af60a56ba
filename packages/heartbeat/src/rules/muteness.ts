/**
 * Recognises a mute link: one that receives, while its own frames reach nobody, as when the NIC's transmit queue hangs. All other speakers
 * then stop listing us in their heartbeats, and no probe of ours is answered.
 *
 * It would look the same if those speakers had all turned deaf, and then we must take their addresses. So a further sign must point at us.
 * evidence.ts says what follows from a mute link, and when that ends.
 */
import type { LinkMember } from './member.ts'
import { CHECK_GATEWAY_EVERY_MS } from './timing.ts'

export interface Answers {
  /** When any probe of ours was last answered, by the gateway or by a node's kernel. */
  readonly lastAnswerAt: number
  readonly gatewayAnsweredAt: number
}

/** `received` are the members of other nodes whose heartbeats arrive. */
export function isMute(received: readonly LinkMember[], { lastAnswerAt, gatewayAnsweredAt }: Answers, now: number): boolean {
  if (received.length === 0) return false
  // The member has stopped listing us, and no probe was answered since then.
  const showsNoFrameOfOurs = ({ leftOutSince }: LinkMember): boolean => leftOutSince !== undefined && lastAnswerAt <= leftOutSince
  if (!received.every(showsNoFrameOfOurs)) return false
  // A member stays heard for a moment after it has left us out. Our probes need that time, or each deaf owner would first look like our fault.
  if (received.every((member) => member.isHeard(now))) return false
  const gatewayUsedToAnswer = now - gatewayAnsweredAt < 2 * CHECK_GATEWAY_EVERY_MS // Its latest routine check may be the first to fail.
  return gatewayUsedToAnswer || receiveEachOther(received)
}

/** Whether at least one of the members receives another node among them, and so is not deaf. */
function receiveEachOther(members: readonly LinkMember[]): boolean {
  const nodes = new Set(members.map(({ node }) => node))
  return members.some(({ node, beat }) =>
    beat.reports.some((other) => other.arrives && other.node !== node && nodes.has(other.node)),
  )
}
