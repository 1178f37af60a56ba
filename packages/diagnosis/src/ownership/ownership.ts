/**
 * Answers "who has this IP, and which nodes are lost?" for the web page, `owners`, `explain` and `doctor`. They only present the result.
 * For example, the uplink of n1 fails, and its speaker can still be asked:
 *
 *     testimony.ts    n1 says that it has every IP, and that n2 and n3 are lost. They say that n1 is lost, and that they have its IPs
 *     absences.ts     only n2 and n3 know that clients reach them, so n1 is cut off
 *     answering.ts    the answers of n1 reach no client, so they do not count
 *     owners.ts       each IP has a row with n2 or n3. A Service whose only pod is on n1 has no owner
 *     standbys.ts     for one Service: n1 is no standby
 *     moves.ts        the IPs that n2 and n3 took have moved, and those that n1 took have not
 */
import {
  believedHealth,
  findUnsteadyNodes,
  type LinkState,
  type NodeHealth,
  type NodeLosses,
  type SpeakerState,
} from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { nameSome } from '../cluster/speaker-answers.ts'
import { type Absences, findAbsences, isReplaced } from './absences.ts'
import { type Disagreement, findAnswering, isOutOfReach, listDisagreements, listUndecided } from './answering.ts'
import { listOwners, type OwnerReport } from './owners.ts'
import { type Testimony, testimonyOf } from './testimony.ts'

export interface Ownership {
  /** The rows of `clarion owners`. ServiceL2Status objects speak for the nodes whose speakers cannot be asked. */
  readonly owners: readonly OwnerReport[]
  readonly disagreements: readonly Disagreement[]
  /** The nodes on both sides of a split LAN, while it is not known which side the clients reach. `owners` then has those of both sides. */
  readonly undecided?: readonly string[] | undefined
  /** The nodes that have a speaker, by name. */
  readonly nodes: readonly NodeReport[]
  /** The nodes that were lost again and again. */
  readonly unsteady: readonly NodeLosses[]
  /** At least one speaker is heard now. */
  readonly isLive: boolean
  /** Set if speakers have answered, but none does any more. The nodes are then shown as they were at this time. */
  readonly silentSince: string | null
}

export interface NodeReport {
  readonly name: string
  /** Set if the node counts as lost. `since` is null if the time is unknown. */
  readonly lost: { readonly since: string | null } | null
  /** Its links that have a carrier, but reach neither the other nodes nor clients. */
  readonly cutOff: readonly string[]
  /** The other nodes that answer with this node's MAC while its speaker restarts. */
  readonly standIns: readonly string[]
  /** The failed health check, or the wait after a boot, that the node's speaker reports. */
  readonly health?: NodeHealth | undefined
  /** The speaker's version. It is null while the speaker is not heard. */
  readonly version: string | null
  readonly links: readonly LinkState[]
  /** The reasons why its speaker is not ready. */
  readonly missing: readonly string[]
}

/** Derives the ownership from one answer of each speaker to `/state`. */
export const ownershipOfStates = (connection: ClusterConnection, states: readonly SpeakerState[]): Ownership =>
  deriveOwnership(connection, states.map(testimonyOf)).ownership

/**
 * With `areOld`, no speaker answers any more, and the testimonies are their last ones. The faults that those show stay, because
 * silence is no recovery. The owners then come from the ServiceL2Status objects, which the speakers may still write.
 */
export function deriveOwnership(
  connection: ClusterConnection,
  testimonies: readonly Testimony[],
  { areOld = false, wasCutOff }: { readonly areOld?: boolean; readonly wasCutOff?: Absences['cutOff'] | undefined } = {},
): { readonly ownership: Ownership; readonly absences: Absences } {
  const { facts } = connection
  const names = listNodes(connection, testimonies)
  const statusWriters = [...facts.announced.values()].flat().map(({ node }) => node)
  const absences = findAbsences(new Set([...names, ...statusWriters]), testimonies, wasCutOff)
  const { missed, gone, cutOff, heard } = absences
  const answering = findAnswering(absences)

  const current = areOld ? [] : [...heard.values()]
  const complete = new Set(current.flatMap(({ speaker, isTruncated }) => (isTruncated ? [] : speaker.node)))
  const owners = listOwners(connection, {
    answering: areOld ? new Map() : answering,
    isOverruled: (status, address) => complete.has(status.node) || isOutOfReach(status, address, absences),
  })

  const standIns = Map.groupBy(owners, ({ standsInFor }) => standsInFor)
  // A speaker's own word wins over the report that it has written to the cluster.
  const health = believedHealth(
    facts,
    current.map(({ speaker }) => speaker),
  )
  const nodes = names.map((name): NodeReport => {
    const since = missed.get(name) ?? null
    const isLost = gone.has(name) && !standIns.has(name) && !isReplaced(name, since, facts)
    const { version = null, links = [], missing = [] } = heard.get(name)?.speaker ?? {}
    return {
      name,
      lost: isLost ? { since } : null,
      cutOff: cutOff.get(name) ?? [],
      standIns: [...new Set(standIns.get(name)?.flatMap(({ node }) => node ?? []))].sort(),
      health: health.get(name),
      version: areOld ? null : version,
      links,
      missing,
    }
  })
  const unsteady = findUnsteadyNodes(testimonies.map(({ speaker }) => speaker.losses ?? []))
  const isLive = testimonies.length > 0 && !areOld
  const silentSince = areOld ? new Date(Math.max(...testimonies.map(({ heardAt }) => heardAt))).toISOString() : null
  const disagreements = listDisagreements(answering)
  const apart = listUndecided(answering, absences)
  const undecided = apart.length > 0 ? apart : undefined
  return { ownership: { owners, disagreements, undecided, nodes, unsteady, isLive, silentSince }, absences }
}

/**
 * Lists the nodes with a speaker. If no Pod is known, as with a folder of manifests in place of an API server, the speakers'
 * reports name the nodes. Deleted Nodes are left out, because their pods stay for a minute.
 */
function listNodes({ facts }: ClusterConnection, testimonies: readonly Testimony[]): readonly string[] {
  const withPods = Array.from(facts.speakers.values(), ({ node }) => node)
  const known = testimonies.flatMap(({ speaker }) =>
    withPods.length > 0 ? speaker.node : [speaker.node, ...(speaker.members ?? []), ...speaker.lost.map(({ node }) => node)],
  )
  return [...new Set([...withPods, ...known])].filter((name) => facts.nodes.size === 0 || facts.nodes.has(name)).sort()
}

/** Returns the note by which every view admits that some of its owners may reach no client, or nothing if there is no such doubt. */
export function describeUndecided({ undecided }: Pick<Ownership, 'undecided'>): readonly string[] {
  if (undecided === undefined) return []
  return [
    `it is not known which nodes the clients reach: the LAN is split between ${nameSome(undecided)}, and the owners of both sides are shown`,
  ]
}

/** Lists the lost nodes whose own speaker does not answer us either. */
export const listLost = (nodes: readonly NodeReport[]): readonly string[] =>
  nodes.filter(({ lost, version }) => lost !== null && version === null).map(({ name }) => name)

/** Whether the node is lost, or cut off on a link. Its speaker then sees the cluster otherwise than the clients do. */
export const isAbsent = ({ lost, cutOff }: NodeReport): boolean => lost !== null || cutOff.length > 0
