/**
 * Decides which nodes are lost and which answer for an IP, from the latest report ("testimony") of each speaker.
 *
 * Reports can contradict each other. If n1 loses power, its stream stays open and silent, so its last report still says that it
 * owns an IP, while n2 reports that it has taken that IP. The report of n1 then counts again only after n1 has sent more data.
 */

import type { ClusterFacts } from '@clarion/cluster'
import type { AddressState, OwnerState, SpeakerSummary } from '@clarion/core'
import { isFromOtherSubnet, namesOwner } from './speaker-answers.ts'

/** The latest report of one speaker. */
export interface Testimony {
  readonly speaker: SpeakerSummary
  readonly addresses: ReadonlyMap<string, AddressState>
  /** When the speaker last sent anything, in milliseconds since the epoch. */
  readonly heardAt: number
}

/** While an IP moves, its old and its new owner may both report it for this long. */
export const HANDOVER_MS = 2_000

/** Maps each missed node to the time of its loss, or to null if no speaker saw it go. */
export type MissedNodes = ReadonlyMap<string, string | null>

/** The nodes that most other speakers miss. A speaker without a carrier misses everybody, so it has no vote. */
export function findMissed(nodes: Iterable<string>, speakers: readonly SpeakerSummary[]): MissedNodes {
  const voters = speakers
    .filter(({ links }) => links.some(({ carrier }) => carrier))
    .map(({ node, members, lost }) => ({
      node,
      members: members && new Set(members),
      lost: new Map(lost.map((loss) => [loss.node, loss.since])),
    }))
  const missed = new Map<string, string | null>()
  for (const name of nodes) {
    const others = voters.filter(({ node }) => node !== name)
    const missing = others.filter(({ members, lost }) => lost.has(name) || members?.has(name) === false)
    if (2 * missing.length > others.length)
      // The earliest time of loss counts. Times in RFC 3339 sort as text.
      missed.set(name, missing.flatMap(({ lost }) => lost.get(name) ?? []).sort()[0] ?? null)
  }
  return missed
}

/** Whether a missed speaker is only being replaced: its node is ready, and its pod terminates, or starts after an orderly leave. */
export function isReplaced(name: string, lostSince: string | null, { nodes, speakers }: ClusterFacts): boolean {
  if (nodes.get(name)?.notReady === true) return false
  const pods = [...speakers.values()].filter(({ node }) => node === name)
  return pods.length > 0 && pods.every(({ state }) => state === 'terminating' || (state === 'starting' && lostSince === null))
}

/** Whether the speaker was heard late enough after `time` for its report to reflect a move that happened then. */
export const isHeardAfter = ({ heardAt }: Pick<Testimony, 'heardAt'>, time: string): boolean =>
  heardAt >= Date.parse(time) + HANDOVER_MS

/**
 * Returns the reports of the nodes that answer for each IP on the clients' LAN. A report is dropped if a living node took the IP
 * later, and the former owner has not been heard since.
 */
export function findLinkOwners(
  testimonies: readonly Testimony[],
  missed: MissedNodes,
): ReadonlyMap<string, readonly AddressState[]> {
  const heardAt = new Map(testimonies.map((testimony) => [testimony.speaker.node, testimony.heardAt]))
  const isOutdated = (report: AddressState, other: AddressState): boolean =>
    other.since > report.since &&
    !missed.has(other.owner ?? '') &&
    !isHeardAfter({ heardAt: heardAt.get(report.owner ?? '') ?? 0 }, other.since)
  const reports = testimonies.flatMap(({ speaker, addresses }) =>
    [...addresses.values()].filter(({ owner, interfaces }) => owner !== speaker.node || interfaces.length > 0),
  )
  const linkOwners = Map.groupBy(reports, ({ address }) => address)
  for (const [address, all] of linkOwners) {
    if (all.length === 1) continue
    const onClientLan = all.filter((report) => !isFromOtherSubnet(report, all))
    linkOwners.set(
      address,
      onClientLan.filter((report) => !onClientLan.some((other) => isOutdated(report, other))),
    )
  }
  return linkOwners
}

type Nodes = Pick<ReadonlySet<string>, 'has'>

/**
 * Whether to believe a ServiceL2Status that names `node` as the owner of an IP. It is ignored if the node's speaker has answered
 * itself, or is lost. A node without power cannot delete that object, and gossip needs seconds to miss the node. So if other
 * speakers answer for the IP, the status counts only if one of them knows the node as the owner on another link.
 */
export function trustsStatus(node: string, linkOwners: readonly OwnerState[], heard: Nodes, missed: Nodes): boolean {
  if (heard.has(node) || missed.has(node)) return false
  return linkOwners.length === 0 || linkOwners.some((linkOwner) => namesOwner(linkOwner, node))
}
