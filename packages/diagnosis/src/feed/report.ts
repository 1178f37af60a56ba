/**
 * The types of the merged report of all speakers. Times are RFC 3339. Those from a speaker's stream are corrected for clock skew.
 */
import type { AddressMove, LinkState, NodeHealth, NodeLosses } from '@clarion/core'
import type { SilentSpeaker } from '../cluster/speaker-answers.ts'
import type { OwnerReport } from '../reports/owners.ts'
import type { PeerSession } from '../reports/peers.ts'

export interface SpeakersReport {
  /** The rows of `clarion owners`. ServiceL2Status objects speak for the nodes whose speakers cannot be asked. */
  readonly owners: readonly OwnerReport[]
  /** Addresses for which several nodes report that they answer, without knowing of each other. */
  readonly disagreements: readonly { readonly address: string; readonly nodes: readonly string[] }[]
  /** The nodes that have a speaker, by name. */
  readonly nodes: readonly NodeReport[]
  /** The nodes that were lost again and again. */
  readonly unsteady: readonly NodeLosses[]
  /** The moves of IPs between nodes, newest first. */
  readonly moves: readonly Move[]
  /** Moves before this time may be missing. It is null if no speaker that keeps a history is heard. */
  readonly movesSince: string | null
  /** The rows of `clarion peers`. */
  readonly sessions: readonly PeerSession[]
  /** The speakers that cannot be asked now. */
  readonly silent: readonly SilentSpeaker[]
  /** The API server refuses port-forwards to this user. */
  readonly isForbidden: boolean
  /** At least one speaker is heard now. */
  readonly isLive: boolean
  /** When any speaker was last heard. */
  readonly heardAt: string | null
  /** Sentences about the limits of this report, such as speakers of an earlier release. */
  readonly notes: readonly string[]
}

export interface NodeReport {
  readonly name: string
  /**
   * Set if the node counts as lost. Most of the other speakers that report and have a carrier must miss it. `since` is null if
   * the time is unknown.
   */
  readonly lost: { readonly since: string | null } | null
  /** The other nodes that answer with this node's MAC while its speaker restarts. */
  readonly standIns: readonly string[]
  readonly heardAt: string | null
  /** The failed health check, or the wait after a boot, that the node's speaker reports. */
  readonly health?: NodeHealth | undefined
  /** The speaker's version. While the speaker is not heard, it is null, and `links` and `missing` are empty. */
  readonly version: string | null
  readonly links: readonly LinkState[]
  /** The reasons why its speaker is not ready. */
  readonly missing: readonly string[]
}

/** The addresses that moved for one cause, each within 2 s of the one before. */
export interface Move {
  /** Identifies the move by the time of its first IP and its cause. */
  readonly id: string
  readonly at: string
  /** As in `clarion owners`: MemberLost, MemberLeft, BetterCandidate, HolderUnfit, … */
  readonly because: string
  readonly from: readonly string[]
  readonly to: readonly string[]
  /** The longest outage among its addresses. Null: none was measured. */
  readonly outageMs: number | null
  readonly addresses: readonly AddressMove[]
}
