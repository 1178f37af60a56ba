/** Makes one report of the followed speakers and the facts of the cluster. */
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
  const all = followed.flatMap(({ testimony }) => testimony ?? [])
  const names = listNodes(connection, all)
  const missed = findMissed(
    names,
    all.map(({ speaker }) => speaker),
  )
  const heard = new Map(
    all.filter((testimony) => !isSilentSinceLoss(testimony, missed)).map((testimony) => [testimony.speaker.node, testimony]),
  )
  const linkOwners = findLinkOwners([...heard.values()], missed)
  const standIns = Map.groupBy([...linkOwners.values()].flat(), ({ standsInFor }) => standsInFor)
  const heardAt = new Map(followed.map((speaker) => [speaker.testimony?.speaker.node ?? speaker.from, speaker.heardAt]))
  const health = believedHealth(
    connection.facts,
    Array.from(heard.values(), ({ speaker }) => speaker),
  )
  const nodes = names.map((name): NodeReport => {
    const since = missed.get(name)
    const isLost = since !== undefined && !standIns.has(name) && !isReplaced(name, since, connection.facts)
    const { version = null, links = [], missing = [] } = heard.get(name)?.speaker ?? {}
    const neighbours = [...new Set(standIns.get(name)?.flatMap(({ owner }) => owner ?? []))].sort()
    return {
      name,
      lost: isLost ? { since } : null,
      standIns: neighbours,
      heardAt: stamp(heardAt.get(name)),
      health: health.get(name),
      version,
      links,
      missing,
    }
  })
  log.retract((move) => isMoveToIsland(move, heard, missed) || isFirstPlacement(move, connection) || isDeletion(move, connection))
  const moves = log.list()
  const histories = all.flatMap(({ speaker }) => speaker.movesSince ?? [])
  return {
    owners: listOwners(connection, { holders: linkOwners, heard, missed }),
    disagreements: listDisagreements(linkOwners),
    nodes,
    unsteady: findUnsteadyNodes(all.map(({ speaker }) => speaker.losses ?? [])),
    moves,
    movesSince: histories.length === 0 ? null : ([...histories, log.droppedUntil].sort().at(-1) ?? null),
    sessions: listLiveSessions(connection, nodes),
    silent: followed.flatMap(({ from, failure }) => (failure === undefined ? [] : { from, failure })),
    isForbidden: followed.some(({ isForbidden }) => isForbidden),
    isLive: all.length > 0,
    heardAt: stamp(Math.max(0, ...followed.map((speaker) => speaker.heardAt ?? 0))),
    notes: describeLimits(all, followed.length < names.length),
  }
}

const stamp = (ms: number | undefined): string | null => (ms ? new Date(ms).toISOString() : null)

/** The speakers of a folder may have no pods. The pod of a removed Node stays for a minute. */
function listNodes({ facts }: ClusterConnection, testimonies: readonly Testimony[]): readonly string[] {
  const names =
    facts.speakers.size > 0
      ? Array.from(facts.speakers.values(), ({ node }) => node)
      : testimonies.flatMap(({ speaker }) => [speaker.node, ...(speaker.members ?? []), ...speaker.lost.map(({ node }) => node)])
  return [...new Set(names)].filter((name) => facts.nodes.size === 0 || facts.nodes.has(name)).sort()
}

function isSilentSinceLoss(testimony: Testimony, missed: MissedNodes): boolean {
  const since = missed.get(testimony.speaker.node) ?? null
  return since !== null && !isHeardAfter(testimony, since)
}

/** A Service's creation time has whole seconds, the controller needs a moment, and the best candidate then has 3 s to correct the owner. */
const PLACED_WITHIN_MS = 10_000

/** A new IP may pass through another node. Speakers leave that out themselves, unless they have just started or are older than 0.10. */
function isFirstPlacement({ service, at, because }: AddressMove, { facts }: ClusterConnection): boolean {
  const ageMs = Date.parse(at) - (facts.services.get(service)?.created ?? 0)
  return because === 'BetterCandidate' && Math.abs(ageMs) < PLACED_WITHIN_MS
}

/** Moves for these reasons tell the history of a node, so they stay when their Service is gone. */
const CAUSED_BY_NODE: ReadonlySet<string> = new Set(['MemberLost', 'MemberLeft', 'HolderUnhealthy'])

/** If the owner is the first to learn that a Service is deleted, another node takes the IP for a moment. */
function isDeletion({ service, because }: AddressMove, { facts, unread }: ClusterConnection): boolean {
  return !unread.has('Service') && !facts.services.has(service) && !CAUSED_BY_NODE.has(because)
}

/** A node that is cut off takes all addresses. Nothing has moved if their link owner is still among the others, and has never stopped. */
function isMoveToIsland(
  { address, from, to, at }: AddressMove,
  heard: ReadonlyMap<string, Testimony>,
  missed: MissedNodes,
): boolean {
  const former = heard.get(from)
  const hold = former?.addresses.get(address)
  if (former === undefined || hold?.owner !== from || hold.since >= at || missed.has(from)) return false
  return missed.has(to) || (isHeardAfter(former, at) && heard.get(to)?.addresses.has(address) === false)
}

export function listDisagreements(linkOwners: ReadonlyMap<string, readonly AddressState[]>): SpeakersReport['disagreements'] {
  const shared = [...linkOwners].filter(([, claims]) => claims.length > 1)
  return shared.map(([address, claims]) => ({ address, nodes: findRivals(claims) })).filter(({ nodes }) => nodes.length > 0)
}

const SESSION_OF_LOST_NODE = {
  state: 'Unknown',
  since: null,
  families: [],
  detail: '',
  problem: { why: 'MemberLost', message: 'the other speakers do not hear the node', remedy: 'check the node and its speaker' },
} as const

/** A lost node cannot report that its sessions have ended, and Kubernetes needs most of a minute to mark it. */
function listLiveSessions(connection: ClusterConnection, nodes: readonly NodeReport[]): readonly PeerSession[] {
  const { facts, unread } = connection
  if (unread.has('ConfigurationState')) return []
  const read = readConfig(checkableConfig(facts.config, unread), { nodes: facts.nodes })
  const gone = new Set(nodes.filter(({ lost, version }) => lost !== null && version === null).map(({ name }) => name))
  return listSessions(connection, 'config' in read ? read.config.bgp : undefined).map((session) =>
    session.state === 'Up' && gone.has(session.node) ? { ...session, ...SESSION_OF_LOST_NODE } : session,
  )
}

function describeLimits(testimonies: readonly Testimony[], hasUnasked: boolean): readonly string[] {
  const earlier = testimonies.flatMap(({ speaker }) => (speaker.movesSince === null ? speaker.node : []))
  const only = hasUnasked && testimonies.length === 1 ? testimonies[0]?.speaker.node : undefined
  return [
    ...(earlier.length > 0 ? [`speakers before 0.3 report moves seconds late, and measure no outage: ${nameSome(earlier)}`] : []),
    ...(only === undefined
      ? []
      : [`only the speaker of ${only} is asked, so the interfaces and outages of other nodes are not known`]),
  ]
}
