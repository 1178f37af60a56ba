/**
 * Builds the result of `clarion owners`: which node answers for each IP, according to the speakers, or else to their
 * ServiceL2Status objects. `-o json` prints it.
 */
import {
  type AddressState,
  believedHealth,
  describeHealth,
  isBootWait,
  type LinkState,
  type NodeHealth,
  peersInCondition,
  type ServiceView,
  type SpeakerState,
  unservedInCondition,
  whyUnannouncedInCondition,
} from '@clarion/core'
import { type ClusterConnection, whyUnread } from '../cluster/connection.ts'
import { isHandled } from '../cluster/decide.ts'
import { indexAnswering, nameSome, readStates, silenceNotes, summarizeState } from '../cluster/speaker-answers.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { findMissed, type MissedNodes, trustsStatus } from '../cluster/weigh-testimonies.ts'

export interface OwnerReports {
  readonly cluster: string
  readonly at: string
  readonly owners: readonly OwnerReport[]
  /** No speaker answered, and `cannotSeeOwners` holds, so an address without a node may have one. */
  readonly isBlind: boolean
  /** Remarks for the reader, such as speakers that could not be reached, and objects that cannot be read. */
  readonly notes: readonly string[]
}

export interface OwnerReport {
  readonly address: string
  readonly service: string
  /** The owner, or null if no node reports that it answers. */
  readonly node: string | null
  readonly interfaces: readonly string[]
  readonly since: string | null
  /** The reason for the last change of owner, or why there is none. `member` is the other node that was involved. */
  readonly because: string | null
  readonly member: string | null
  /** The node whose speaker restarts. Meanwhile `node` answers with that node's MAC, so that traffic stays there. */
  readonly standsInFor: string | null
  /**
   * The source of the row: a speaker's reply, or a ServiceL2Status. An IP without an owner has `bgp` if it is sent to routers and
   * no status reports a fault in layer 2, and otherwise `nobody`.
   */
  readonly from: 'speaker' | 'status' | 'bgp' | 'nobody'
}

export async function ownerReports(connection: ClusterConnection, at: string): Promise<OwnerReports> {
  const { states, silent } = readStates(await connection.ask('/state'))
  const notes = [
    ...listHealthNotes(believedHealth(connection.facts, states)),
    ...states.flatMap(listSpeakerNotes),
    ...silenceNotes(silent),
  ]
  const { name, client, facts } = connection
  const owners = reportOwners(connection, states).filter((owner) => isInScope(owner, connection))
  const isUnknown = client === undefined && states.length === 0 && facts.speakers.size === 0
  if (isUnknown && owners.some(({ from }) => from === 'nobody'))
    notes.push(`no pod of a speaker is in ${name}: \`clarion explain\` computes which node would answer`)
  const missing = connection.unread.get('ServiceL2Status')
  if (missing !== undefined) notes.push(whyUnread(missing, connection.installation))
  notes.push(...facts.faults.map(({ where, message }) => `${where}: ${message}`))
  if (seemsWrongNamespace(connection))
    notes.push(`the namespace ${connection.namespace} has no pool and no speaker: name Clarion’s with --namespace`)
  return { cluster: connection.name, at, owners, notes, isBlind: states.length === 0 && cannotSeeOwners(connection) }
}

export const isInScope = ({ service }: Pick<OwnerReport, 'service'>, { settings }: ClusterConnection): boolean =>
  settings.serviceNamespace === undefined || service.startsWith(`${settings.serviceNamespace}/`)

const seemsWrongNamespace = ({ facts }: ClusterConnection): boolean =>
  facts.config.pools.length + facts.speakers.size + facts.announced.size === 0

/** Whether the ServiceL2Status objects cannot be listed, or the namespace seems wrong. An IP may then have an unknown owner. */
export const cannotSeeOwners = (connection: ClusterConnection): boolean =>
  connection.unread.has('ServiceL2Status') || seemsWrongNamespace(connection)

/** Returns a row per Service, IP and answering node. If no node is known to answer, the row has no node. */
export function reportOwners(connection: ClusterConnection, states: readonly SpeakerState[]): readonly OwnerReport[] {
  // A speaker truncates a long list of IPs. It then counts as not heard, so that its ServiceL2Status objects fill the gap.
  const fullyReported = new Set(states.filter(({ addresses }) => addresses.more === 0).map(({ node }) => node))
  const writers = new Set([...connection.facts.announced.values()].flat().map(({ node }) => node))
  const missed = findMissed(writers, states.map(summarizeState))
  return listOwners(connection, { holders: indexAnswering(states), heard: fullyReported, missed })
}

export interface OwnerSources {
  /** The reports of the speakers that answer, by address. */
  readonly holders: ReadonlyMap<string, readonly AddressState[]>
  /** The nodes whose speakers have reported all their IPs, so that their ServiceL2Status objects are ignored. */
  readonly heard: Pick<ReadonlySet<string>, 'has'>
  readonly missed: MissedNodes
}

export function listOwners(connection: ClusterConnection, sources: OwnerSources): readonly OwnerReport[] {
  const services = [...connection.facts.services.values()].filter((view) => isHandled(view, connection) && view.ips.length > 0)
  return services.flatMap((view) => view.ips.flatMap((ip) => ownersOf(ip, view, sources, connection))).sort(byServiceThenNode)
}

/** Returns the rows of one IP. If two nodes answer for it, both are shown, because the user must see that. */
function ownersOf(
  address: string,
  view: ServiceView,
  { holders: linkOwners, heard, missed }: OwnerSources,
  connection: ClusterConnection,
): readonly OwnerReport[] {
  const { key } = view
  const fromSpeakers = (linkOwners.get(address) ?? []).map((ownership): OwnerReport => {
    const { owner: node, interfaces, since, because, member, standsInFor = null } = ownership
    return { address, service: key, node, interfaces, since, because, member, standsInFor, from: 'speaker' }
  })
  const trustedStatuses = statusesOf(key, connection.facts).filter(
    ({ node }) =>
      !fromSpeakers.some((owner) => owner.node === node) && trustsStatus(node, linkOwners.get(address) ?? [], heard, missed),
  )
  const fromStatuses = trustedStatuses.flatMap(({ node, interfaces, lastMove }): readonly OwnerReport[] => {
    const [because = null, member = null] = lastMove?.split(' ') ?? []
    const standsInFor = because === 'StandsIn' ? member : null
    // A status without `interfaces` only says why its node does not answer.
    return interfaces === undefined
      ? []
      : [{ address, service: key, node, interfaces, since: null, because, member, standsInFor, from: 'status' }]
  })
  const owners = [...fromSpeakers, ...fromStatuses]
  return owners.length > 0 ? owners : [reportUnowned(address, view, connection)]
}

/** Builds the row of an IP without a layer 2 owner. It is either sent to routers by BGP, or not announced. */
function reportUnowned(address: string, service: ServiceView, { facts }: ClusterConnection): OwnerReport {
  const unowned = { address, service: service.key, node: null, interfaces: [], since: null, member: null, standsInFor: null }
  // BGP may send only one IP of a dual-stack Service. The Service's condition then names the other one.
  const unsent = unservedInCondition(service).find(({ ip, why }) => ip === address && why !== 'NoEndpoints')
  if (unsent !== undefined) return { ...unowned, because: unsent.why, from: 'nobody' }
  const peers = peersInCondition(service)
  // A status with `unanswered` shows that layer 2 should announce the IP too, and fails.
  const isOnlyRouted = peers !== undefined && !statusesOf(service.key, facts).some(({ unanswered }) => unanswered !== undefined)
  if (isOnlyRouted) return { ...unowned, because: `sent by BGP to ${peers}`, from: 'bgp' }
  return { ...unowned, because: whyUnannouncedInCondition(service), from: 'nobody' }
}

function listSpeakerNotes({ node, missing, links, addresses }: SpeakerState): readonly string[] {
  const unnamed = addresses.more > 0 ? [`${node} holds ${addresses.more} more addresses than it names`] : []
  return [...describeTroubles(node, missing, links.items), ...unnamed]
}

/** Describes the unhealthy and waiting nodes. Nodes with the same verdict share a note. */
export function listHealthNotes(byNode: Iterable<readonly [string, NodeHealth]>): readonly string[] {
  const alike = Map.groupBy(
    byNode,
    ([, health]) =>
      `${isBootWait(health.reason) ? 'waiting' : 'unhealthy'} (${health.reason}): ${describeHealth(health).message}`,
  )
  return Array.from(
    alike,
    ([words, group]) => `${nameSome(group.map(([node]) => node).sort())} ${group.length === 1 ? 'is' : 'are'} ${words}`,
  )
}

export function describeTroubles(node: string, missing: readonly string[], links: readonly LinkState[]): readonly string[] {
  const withoutCarrier = links.filter(({ carrier }) => carrier === false).map(({ name }) => name)
  return [
    ...(missing.length > 0 ? [`${node} is not ready: ${missing.join(', ')}`] : []),
    ...(withoutCarrier.length > 0 ? [`${node} has no carrier on ${withoutCarrier.join(', ')}`] : []),
  ]
}

function byServiceThenNode(a: OwnerReport, b: OwnerReport): number {
  const [x, y] = a.service === b.service ? [a.node ?? '', b.node ?? ''] : [a.service, b.service]
  return Number(x > y) - Number(x < y)
}

/** Words a change of owner: "MemberLost n1" names the lost node, and "BetterCandidate, from n1" the former owner. */
function describeBecause({ because, member }: Pick<OwnerReport, 'because' | 'member'>): string {
  return [because ?? [], member ?? []].flat().join(because === 'BetterCandidate' ? ', from ' : ' ')
}

export function describeCause({ from, because, member, standsInFor }: OwnerReport): string {
  if (from === 'nobody' || from === 'bgp') return because ?? '-'
  const cause = standsInFor !== null ? `stands in for ${standsInFor}` : describeBecause({ because, member })
  return from === 'speaker' ? cause : `${cause === '' ? '' : `${cause}, `}as its ServiceL2Status says`
}
