/** Builds the result of `clarion owners`, which `-o json` prints, and words the notes about nodes that several commands share. */
import { describeHealth, isBootWait, type NodeHealth, type SpeakerState } from '@clarion/core'
import { type ClusterConnection, whyUnread } from '../cluster/connection.ts'
import { nameSome, readStates, silenceNotes } from '../cluster/speaker-answers.ts'
import type { OwnerReport } from '../ownership/owners.ts'
import { describeUndecided, type NodeReport, ownershipOfStates } from '../ownership/ownership.ts'

export interface OwnerReports {
  readonly cluster: string
  readonly at: string
  readonly owners: readonly OwnerReport[]
  /** No speaker answered, and `cannotSeeOwners` holds, so an address without a node may have one. */
  readonly isBlind: boolean
  /** Remarks for the reader, such as speakers that could not be reached, and objects that cannot be read. */
  readonly notes: readonly string[]
}

export async function ownerReports(connection: ClusterConnection, at: string): Promise<OwnerReports> {
  const { states, silent } = readStates(await connection.ask('/state'))
  const ownership = ownershipOfStates(connection, states)
  const notes = [
    ...ownership.nodes.flatMap(({ name, lost }) => (lost === null ? [] : `${name} is lost`)),
    ...listHealthNotes(ownership.nodes.flatMap(({ name, health }) => (health ? [[name, health] as const] : []))),
    ...ownership.nodes.flatMap(describeTroubles),
    ...describeUndecided(ownership),
    ...states.flatMap(describeTruncation),
    ...silenceNotes(silent),
  ]
  const { name, client, facts } = connection
  const owners = ownership.owners.filter((owner) => isInScope(owner, connection))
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

const describeTruncation = ({ node, addresses }: SpeakerState): readonly string[] =>
  addresses.more > 0 ? [`${node} holds ${addresses.more} more addresses than it names`] : []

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

export function describeTroubles({ name: node, missing, links, cutOff }: NodeReport): readonly string[] {
  const withoutCarrier = links.filter(({ carrier }) => carrier === false).map(({ name }) => name)
  return [
    ...(missing.length > 0 ? [`${node} is not ready: ${missing.join(', ')}`] : []),
    ...(withoutCarrier.length > 0 ? [`${node} has no carrier on ${withoutCarrier.join(', ')}`] : []),
    ...(cutOff.length > 0
      ? [`${node} is cut off from the other nodes on ${cutOff.join(', ')}, so its answers there do not count`]
      : []),
  ]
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
