/** A testimony is what one speaker says about itself, the other nodes, and its IPs. It comes from `/state`, or the stream `/owners`. */
import type { AddressState, SpeakerState, SpeakerSummary } from '@clarion/core'

export interface Testimony {
  readonly speaker: SpeakerSummary
  readonly addresses: ReadonlyMap<string, AddressState>
  /** When the speaker last sent anything, in milliseconds since the epoch. It is infinite for an answer that has just arrived. */
  readonly heardAt: number
  /** The speaker has named only its first IPs, so its ServiceL2Status objects must fill the gap. */
  readonly isTruncated?: boolean
}

/** While an IP moves, its old and its new owner may both report it for this long. */
export const HANDOVER_MS = 2_000

/** Whether the speaker was heard late enough after `time` for its report to reflect a move that happened then. */
export const isHeardAfter = ({ heardAt }: Pick<Testimony, 'heardAt'>, time: string): boolean =>
  heardAt >= Date.parse(time) + HANDOVER_MS

/** Reduces an answer to `/state` to what the stream `/owners` says. */
export function testimonyOf(state: SpeakerState): Testimony {
  const { node, version, missing, links, members, heartbeatsFrom, lost = [], losses, health, addresses } = state
  const isComplete = members?.more === 0 && members.items.length > 0
  const known = isComplete ? [...members.items, ...(heartbeatsFrom?.items ?? [])] : null
  return {
    speaker: { node, version, missing, health, links: links.items, members: known, lost, losses, movesSince: null },
    addresses: new Map(addresses.items.map((addressState) => [addressState.address, addressState])),
    heardAt: Number.POSITIVE_INFINITY,
    isTruncated: addresses.more > 0,
  }
}
