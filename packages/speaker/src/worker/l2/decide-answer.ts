/**
 * The one decision of layer 2: whether this node answers for an address on a link, with which MAC, or why not. It depends on the present
 * state alone.
 *
 * answers.ts applies the decision, and owners.ts reports it. The node that is elected for an address on a link (interface) may have to
 * withhold its answers. These reasons for that end by themselves:
 * - `BeingChecked`: when other machines have had time to answer this node's probe for the address, mostly after 0.2 to 0.3 s.
 * - `Rejoining`: when gossip has met a member after the carrier came back, or after 2.5 s.
 * - `OtherSpeakerAnswers`, `AddressConflict`: when the other machine stops answering this node's probes.
 */
import type { Withholding } from '@clarion/heartbeat'
import type { Mac } from '@clarion/inet'

/** The facts about one address on one link. */
export interface AnswerFacts {
  readonly hasCarrier: boolean
  /** The election has given the address to this link. */
  readonly isHeld: boolean
  /** Set if this node stands in for a node whose speaker is absent. It is that node's MAC, which the answers then carry. */
  readonly absentMac: Mac | undefined
  readonly hasSocket: boolean
  /** The carrier has just come back, so the election may still be based on an outdated list of gossip members. */
  readonly isRejoining: boolean
  /** The reasons for which the rules about the LAN forbid an answer, such as an address conflict. */
  readonly withholdings: readonly Withholding[]
}

/** `LinksCut` means that this link has no carrier, and `NotOwner` that the election has not given the address to this link. */
export type Answer =
  | { readonly why: 'Answers'; readonly absentMac: Mac | undefined }
  | { readonly why: 'LinksCut' | 'NotOwner' | 'SocketClosed' | 'Rejoining' }
  | Withholding

/** The order of the checks decides which reason is reported if several apply. */
export function decideAnswer({ hasCarrier, isHeld, absentMac, hasSocket, isRejoining, withholdings }: AnswerFacts): Answer {
  // The election leaves a link its addresses through a blink of the carrier, which then changes neither the answers nor the reports.
  if (!isHeld) return { why: hasCarrier ? 'NotOwner' : 'LinksCut' }
  if (!hasSocket) return { why: 'SocketClosed' }
  if (isRejoining) return { why: 'Rejoining' }
  return withholdings[0] ?? { why: 'Answers', absentMac }
}
