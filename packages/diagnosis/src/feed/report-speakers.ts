/**
 * Merges the latest report ("testimony") of each followed speaker, and the cluster's objects, into one `SpeakersReport`.
 *
 * A node is "missed" if most other speakers do not hear it. It is shown as lost, unless only its speaker restarts: then its pod
 * is being replaced, or other nodes ("stand-ins") answer with its MAC.
 */
import { type AddressMove, type AddressState, believedHealth, findUnsteadyNodes, readConfig } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { checkableConfig } from '../cluster/decide.ts'
import { findRivals, nameSome } from '../cluster/speaker-answers.ts'
import type { Testimony } from '../cluster/weigh-testimonies.ts'
import { findLinkOwners, findMissed, isHeardAfter, isReplaced, type MissedNodes } from '../cluster/weigh-testimonies.ts'
import { listOwners } from '../reports/owners.ts'
import { listSessions, type PeerSession } from '../reports/peers.ts'
import type { FollowedSpeaker } from './followed-speaker.ts'
import type { MoveLog } from './move-log.ts'
import type { NodeReport, SpeakersReport } from './report.ts'

export function reportSpeakers(
  connection: ClusterConnection,
  followed: readonly FollowedSpeaker[],
  log: MoveLog,
): SpeakersReport {
  const testimonies = followed.flatMap(({ testimony }) => testimony ?? [])
  const names = listNodes(connection, testimonies)
  const missed = findMissed(
    names,
    testimonies.map(({ speaker }) => speaker),
  )
  const heard = new Map(
    testimonies
      .filter((testimony) => !isSilentSinceLoss(testimony, missed))
      .map((testimony) => [testimony.speaker.node, testimony]),
  )
  const linkOwners = findLinkOwners([...heard.values()], missed)
  const standIns = Map.groupBy([...linkOwners.values()].flat(), ({ standsInFor }) => standsInFor)
  const heardAt = new Map(followed.map((speaker) => [speaker.testimony?.speaker.node ?? speaker.from, speaker.heardAt]))
  // The failed health checks by node. A speaker's stream wins over the report that it has written to the cluster, but a written
  // wait after a boot stays if the stream reports no health.
  const health = believedHealth(
    connection.facts,
    Array.from(heard.values(), ({ speaker }) => speaker),
  )
  const nodes = names.map((name): NodeReport => {
    const since = missed.get(name)
    const isLost = since !== undefined && !standIns.has(name) && !isReplaced(name, since, connection.facts)
    const { version = null, links = [], missing = [] } = heard.get(name)?.speaker ?? {}
    const standInNodes = [...new Set(standIns.get(name)?.flatMap(({ owner }) => owner ?? []))].sort()
    return {
      name,
      lost: isLost ? { since } : null,
      standIns: standInNodes,
      heardAt: formatTime(heardAt.get(name)),
      health: health.get(name),
      version,
      links,
      missing,
    }
  })
  log.retract(
    (move) => isMoveToCutOffNode(move, heard, missed) || isFirstPlacement(move, connection) || isDeletion(move, connection),
  )
  const moves = log.list()
  const historyStarts = testimonies.flatMap(({ speaker }) => speaker.movesSince ?? [])
  return {
    owners: listOwners(connection, { holders: linkOwners, heard, missed }),
    disagreements: listDisagreements(linkOwners),
    nodes,
    unsteady: findUnsteadyNodes(testimonies.map(({ speaker }) => speaker.losses ?? [])),
    moves,
    // The history is complete only from the latest of these times.
    movesSince: historyStarts.length === 0 ? null : ([...historyStarts, log.droppedUntil].sort().at(-1) ?? null),
    sessions: listLiveSessions(connection, nodes),
    silent: followed.flatMap(({ from, failure }) => (failure === undefined ? [] : { from, failure })),
    isForbidden: followed.some(({ isForbidden }) => isForbidden),
    isLive: testimonies.length > 0,
    heardAt: formatTime(Math.max(0, ...followed.map((speaker) => speaker.heardAt ?? 0))),
    notes: describeLimits(testimonies, followed.length < names.length),
  }
}

const formatTime = (ms: number | undefined): string | null => (ms ? new Date(ms).toISOString() : null)

/**
 * Lists the nodes with a speaker. If no Pod is known, as with a folder of manifests in place of an API server, the speakers'
 * reports name the nodes. Deleted Nodes are left out, because their pods stay for a minute.
 */
function listNodes({ facts }: ClusterConnection, testimonies: readonly Testimony[]): readonly string[] {
  const names =
    facts.speakers.size > 0
      ? Array.from(facts.speakers.values(), ({ node }) => node)
      : testimonies.flatMap(({ speaker }) => [speaker.node, ...(speaker.members ?? []), ...speaker.lost.map(({ node }) => node)])
  return [...new Set(names)].filter((name) => facts.nodes.size === 0 || facts.nodes.has(name)).sort()
}

/** Whether the report is stale: the other speakers have lost its node, and we have not heard that node since either. */
function isSilentSinceLoss(testimony: Testimony, missed: MissedNodes): boolean {
  const since = missed.get(testimony.speaker.node) ?? null
  return since !== null && !isHeardAfter(testimony, since)
}

/**
 * A new Service has found its owner within this time: its creation time has whole seconds, the controller needs a moment, and the
 * best candidate then has 3 s to take the IP.
 */
const PLACED_WITHIN_MS = 10_000

/**
 * Whether the move only took a new IP to its best candidate. Speakers omit such moves themselves, unless they have just started
 * or are older than 0.10.
 */
function isFirstPlacement({ service, at, because }: AddressMove, { facts }: ClusterConnection): boolean {
  const ageMs = Date.parse(at) - (facts.services.get(service)?.created ?? 0)
  return because === 'BetterCandidate' && Math.abs(ageMs) < PLACED_WITHIN_MS
}

/** Moves for these reasons tell the history of a node, so they stay when their Service is gone. */
const CAUSED_BY_NODE: ReadonlySet<string> = new Set(['MemberLost', 'MemberLeft', 'HolderUnhealthy'])

/**
 * Whether the move may be a side effect of a deletion: its Service is gone now, and its reason is not in CAUSED_BY_NODE. If the
 * owner learns of a deletion first, another node takes the IP briefly.
 */
function isDeletion({ service, because }: AddressMove, { facts, unread }: ClusterConnection): boolean {
  return !unread.has('Service') && !facts.services.has(service) && !CAUSED_BY_NODE.has(because)
}

/**
 * Whether the move happened only in the eyes of a node that was cut off, and so took all IPs. Nothing has moved for clients if
 * the other speakers still hear the former owner, and it has owned the IP throughout.
 */
function isMoveToCutOffNode(
  { address, from, to, at }: AddressMove,
  heard: ReadonlyMap<string, Testimony>,
  missed: MissedNodes,
): boolean {
  const former = heard.get(from)
  const ownership = former?.addresses.get(address)
  if (former === undefined || ownership?.owner !== from || ownership.since >= at || missed.has(from)) return false
  return missed.has(to) || (isHeardAfter(former, at) && heard.get(to)?.addresses.has(address) === false)
}

export function listDisagreements(linkOwners: ReadonlyMap<string, readonly AddressState[]>): SpeakersReport['disagreements'] {
  const shared = [...linkOwners].filter(([, reports]) => reports.length > 1)
  return shared.map(([address, reports]) => ({ address, nodes: findRivals(reports) })).filter(({ nodes }) => nodes.length > 0)
}

const SESSION_OF_LOST_NODE = {
  state: 'Unknown',
  since: null,
  families: [],
  detail: '',
  problem: { why: 'MemberLost', message: 'the other speakers do not hear the node', remedy: 'check the node and its speaker' },
} as const

/**
 * Lists the BGP sessions. Those that a lost node last reported as Up become Unknown: it cannot report that they have ended, and
 * Kubernetes needs most of a minute to mark it NotReady.
 */
function listLiveSessions(connection: ClusterConnection, nodes: readonly NodeReport[]): readonly PeerSession[] {
  const { facts, unread } = connection
  if (unread.has('ConfigurationState')) return []
  const read = readConfig(checkableConfig(facts.config, unread), { nodes: facts.nodes })
  const lostNodes = new Set(nodes.filter(({ lost, version }) => lost !== null && version === null).map(({ name }) => name))
  return listSessions(connection, 'config' in read ? read.config.bgp : undefined).map((session) =>
    session.state === 'Up' && lostNodes.has(session.node) ? { ...session, ...SESSION_OF_LOST_NODE } : session,
  )
}

function describeLimits(testimonies: readonly Testimony[], hasUnasked: boolean): readonly string[] {
  const oldSpeakers = testimonies.flatMap(({ speaker }) => (speaker.movesSince === null ? speaker.node : []))
  const only = hasUnasked && testimonies.length === 1 ? testimonies[0]?.speaker.node : undefined
  const notes: string[] = []
  if (oldSpeakers.length > 0)
    notes.push(`speakers before 0.3 report moves seconds late, and measure no outage: ${nameSome(oldSpeakers)}`)
  if (only !== undefined)
    notes.push(`only the speaker of ${only} is asked, so the interfaces and outages of other nodes are not known`)
  return notes
}
