/** Joins the reports of all speakers. Times are RFC 3339 by the clock of this machine. */
import type { AddressMove, LinkState, NodeHealth, NodeLosses } from '@clarion/core'
import type { SilentSpeaker } from '../cluster/speaker-answers.ts'
import type { OwnerReport } from '../reports/owners.ts'
import type { PeerSession } from '../reports/peers.ts'

export interface SpeakersReport {
  /** The rows of `clarion owners`. ServiceL2Status objects speak for the nodes whose speakers cannot be asked. */
  readonly owners: readonly OwnerReport[]
  /** Addresses for which several nodes have answered for longer than a handover takes. */
  readonly disagreements: readonly { readonly address: string; readonly nodes: readonly string[] }[]
  /** The nodes that have a speaker, by name. */
  readonly nodes: readonly NodeReport[]
  /** The nodes that were lost again and again. */
  readonly unsteady: readonly NodeLosses[]
  /** The newest comes first. */
  readonly moves: readonly Move[]
  /** Earlier moves may be missing. Null: no speaker that keeps a history is heard. */
  readonly movesSince: string | null
  /** The rows of `clarion peers`. */
  readonly sessions: readonly PeerSession[]
  /** The speakers that cannot be asked now. */
  readonly silent: readonly SilentSpeaker[]
  /** The API server refuses port-forwards to this user. */
  readonly isForbidden: boolean
  /** At least one speaker is heard now. */
  readonly isLive: boolean
  /** The last word of any speaker. */
  readonly heardAt: string | null
  /** Sentences about the limits of this report, such as speakers of an earlier release. */
  readonly notes: readonly string[]
}

export interface NodeReport {
  readonly name: string
  /** The other speakers miss it. `since` is null if none of them saw it go. */
  readonly lost: { readonly since: string | null } | null
  /** The nodes that answer with its MAC while its speaker restarts. */
  readonly standIns: readonly string[]
  readonly heardAt: string | null
  /** Its speaker's verdict. A healthy node has none. */
  readonly health?: NodeHealth | undefined
  /** This field and the following ones are null or empty while its speaker is not heard. */
  readonly version: string | null
  readonly links: readonly LinkState[]
  /** The reasons why its speaker is not ready. */
  readonly missing: readonly string[]
}

/** The addresses that moved for one cause, each within 2 s of the one before. */
export interface Move {
  /** Its cause, and the time of its first address. */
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
