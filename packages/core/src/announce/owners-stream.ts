/**
 * `/owners` of a speaker: an answer without end, one JSON object per line. The first lines say everything, later ones only what has changed.
 * It names the addresses of the speaker's own node and the moves to it, and with `?all` those of every node on its links.
 *
 * Speakers before 0.3.0 answer 404. As in speaker-state.ts, fields and values are only added. Times are RFC 3339.
 */
import type { AddressState, LinkState, SpeakerState, STATE_VERSION } from './speaker-state.ts'

/** A line comes at least so often, so that a client notices a dead speaker. */
export const OWNERS_PING_MS = 3_000

export interface OwnersLine {
  readonly apiVersion: typeof STATE_VERSION
  readonly at: string
  readonly speaker?: SpeakerSummary | undefined
  readonly addresses?: readonly AddressState[] | undefined
  /** The stream no longer names an owner for these addresses. */
  readonly dropped?: readonly string[] | undefined
  /** A move comes a second time if its outage is measured later. */
  readonly moves?: readonly AddressMove[] | undefined
  /** The next line continues this one. */
  readonly more?: boolean | undefined
}

export interface SpeakerSummary {
  readonly node: string
  readonly version: string
  /** The reasons why the speaker is not ready. */
  readonly missing: readonly string[]
  readonly links: readonly LinkState[]
  /** The nodes that it knows by gossip or heartbeats. Null: it has no gossip, or has only just started. */
  readonly members: readonly string[] | null
  /** The nodes that fell silent without leaving. Gossip keeps them among the members for some seconds. */
  readonly lost: readonly { readonly node: string; readonly since: string }[]
  /** As in `/state`. */
  readonly losses?: SpeakerState['losses']
  readonly health?: SpeakerState['health']
  /** Its history of moves begins at this time. Null: it keeps none. */
  readonly movesSince: string | null
}

export interface AddressMove {
  readonly address: string
  readonly service: string
  readonly from: string
  readonly to: string
  readonly at: string
  readonly because: string
  /** The time from the last heartbeat of a lost holder to the first announcement of its successor. Null: it was not measured. */
  readonly outageMs: number | null
}
