/** Everything from which troubles are found. The page keeps it up to date, and the other commands gather it once. */

import { answers, anybodyServes, findUnsteadyNodes, isLeftToOthers, type ServiceView, type SpeakerState } from '@clarion/core'
import { askControllers, type ControllerState, leaderOf } from '../cluster/ask-controllers.ts'
import { type ClusterConnection, NEEDED } from '../cluster/connection.ts'
import { findDeadNodes } from '../cluster/dead-nodes.ts'
import { type Decided, decideCluster, isHandled } from '../cluster/decide.ts'
import { confirmLease } from '../cluster/follow-lease.ts'
import { type Neighbours, readNeighbours } from '../cluster/read-neighbours.ts'
import type { Workloads } from '../cluster/service-objects.ts'
import { indexAnswering, type SpeakerStates, summarizeState } from '../cluster/speaker-answers.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { findMissed, isReplaced } from '../cluster/weigh-testimonies.ts'
import type { NodeReport, SpeakersReport } from '../feed/report.ts'
import { listDisagreements } from '../feed/report-speakers.ts'
import { findUnshared } from '../reports/address-faults.ts'
import { decisionReason } from '../reports/decision-part.ts'
import type { Reason } from '../reports/explanation.ts'
import { type OwnerReport, reportOwners } from '../reports/owners.ts'
import { listSessions } from '../reports/peers.ts'
import { remedyFor } from '../reports/remedies.ts'

export interface Evidence {
  readonly connection: ClusterConnection
  readonly allocation: Assignments
  readonly speakers: Pick<SpeakersReport, 'owners' | 'disagreements' | 'nodes' | 'unsteady' | 'sessions' | 'isLive'>
  readonly services: ServiceGroups
  /** The speakers' full answers. Their streams to the page lack the state of gossip and heartbeats. */
  readonly states?: readonly SpeakerState[]
  readonly controllers?: readonly ControllerState[]
  /** The workloads of the Services without a ready pod. `explain` reads only that of its Service. */
  readonly workloads?: Workloads
  readonly neighbours?: Neighbours | undefined
  /** The lost nodes whose machines are down, although Kubernetes has not noticed it yet. */
  readonly deadNodes?: ReadonlySet<string>
  /** The nodes on which the DaemonSet wants a speaker, if it can be read. */
  readonly wantedNodes?: ReadonlySet<string> | undefined
}

/** The result of the controller's rules. */
export interface Assignments extends Pick<Decided, 'config' | 'faults' | 'bgpFaults' | 'warnings' | 'blocked'> {
  /** A kind that the rules need cannot be read, so their decisions would be wrong. */
  readonly isBlind: boolean
  /** The Services of Clarion's class. */
  readonly services: readonly ServiceView[]
  readonly refusals: ReadonlyMap<string, Reason>
}

export function listAssignments(connection: ClusterConnection, decided: Decided): Assignments {
  const { facts, unread, namespace } = connection
  const { config, faults, bgpFaults, warnings, blocked, decisions } = decided
  const unshared = findUnshared(facts, decided)
  const refusals = new Map<string, Reason>()
  for (const [key, decision] of decisions) {
    const reason =
      'refusal' in decision ? decisionReason(decision, { namespace, nodes: facts.nodes, pools: facts.config.pools }) : null
    if (reason === null) continue
    const [cause] = unshared.get(key) ?? []
    const words = cause && { message: `${reason.message}, and ${cause.message}`, remedy: remedyFor(cause.refusal, namespace) }
    refusals.set(key, { ...reason, ...words })
  }
  const services = [...facts.services.values()].filter((view) => isHandled(view, connection))
  return { config, faults, bgpFaults, warnings, blocked, isBlind: NEEDED.some((kind) => unread.has(kind)), services, refusals }
}

/** `waiting` has no address. `idle` has no ready pod, which is no fault of the load balancer. */
export type ServiceGroups = Readonly<Record<'announced' | 'waiting' | 'idle' | 'unanswered', readonly ServiceView[]>>

export function groupServices(
  connection: ClusterConnection,
  services: readonly ServiceView[],
  owners: readonly OwnerReport[],
): ServiceGroups {
  const { facts, unread } = connection
  // A node without power cannot delete its ServiceL2Status, and one whose kubelet has stopped still answers. The other speakers know which.
  const isOutdated = ({ from, node, service }: OwnerReport) =>
    from === 'status' &&
    facts.nodes.get(node ?? '')?.notReady === true &&
    statusesOf(service, facts).some((report) => report.node !== node && !answers(report))
  const unowned = new Set(owners.filter((one) => one.from === 'nobody' || isOutdated(one)).map(({ service }) => service))
  const isDelegated = hasOtherAnnouncer(connection)
  const standingOf = ({ key, ips }: ServiceView): keyof ServiceGroups => {
    if (ips.length === 0) return 'waiting'
    if (!unowned.has(key)) return 'announced'
    if (!unread.has('EndpointSlice') && !anybodyServes(facts.endpoints.get(key) ?? [])) return 'idle'
    return isDelegated ? 'announced' : 'unanswered'
  }
  return { announced: [], waiting: [], idle: [], unanswered: [], ...Object.groupBy(services, standingOf) }
}

/** Whether the installation only assigns addresses. The controller decides it by the same rule. */
export function hasOtherAnnouncer({ facts, unread, client, installation }: ClusterConnection): boolean {
  if (client === undefined || ['Pod', 'L2Advertisement', 'BGPAdvertisement'].some((kind) => unread.has(kind))) return false
  const expectsSpeakers = installation?.programs.some(
    ({ role, flags, env }) => role === 'speaker' || Boolean(flags.get('ml-secret-name') ?? env.get('METALLB_ML_SECRET_NAME')),
  )
  return isLeftToOthers(facts, expectsSpeakers === true)
}

export async function gatherEvidence(read: ClusterConnection, { states }: SpeakerStates): Promise<Evidence> {
  const nodes = listNodes(read, states)
  const [controllers, neighbours, deadNodes] = await Promise.all([
    askControllers(read),
    readNeighbours(read),
    findDeadNodes(read.facts, listLost(nodes)),
  ])
  const isLeaderReady = controllers.some(({ pod, missing }) => pod === leaderOf(read.lease) && missing?.length === 0)
  const lease = await confirmLease(read, isLeaderReady)
  const connection = { ...read, lease }
  const decided = decideCluster(connection)
  const allocation = listAssignments(connection, decided)
  const owners = reportOwners(connection, states)
  const holders = indexAnswering(states)
  const speakers = {
    owners,
    disagreements: listDisagreements(holders),
    nodes,
    unsteady: findUnsteadyNodes(states.map(({ losses = [] }) => losses)),
    sessions: listSessions(connection),
    isLive: states.length > 0,
  }
  return {
    connection,
    allocation,
    speakers,
    services: groupServices(connection, allocation.services, owners),
    states,
    controllers,
    neighbours,
    deadNodes,
  }
}

export const listLost = (nodes: readonly NodeReport[]): readonly string[] =>
  nodes.filter(({ lost, version }) => lost !== null && version === null).map(({ name }) => name)

/** A speaker that answers is not lost. If the others miss it, the check of gossip says so. */
function listNodes({ facts }: ClusterConnection, states: readonly SpeakerState[]): readonly NodeReport[] {
  const heard = new Map(states.map((state) => [state.node, summarizeState(state)]))
  // The pod of a removed Node stays for a minute.
  const ofPods = Array.from(facts.speakers.values(), ({ node }) => node).filter(
    (name) => facts.nodes.size === 0 || facts.nodes.has(name),
  )
  const names = [...new Set([...ofPods, ...heard.keys()])].sort()
  const missed = findMissed(names, [...heard.values()])
  return names.map((name) => {
    const { version = null, links = [], missing = [] } = heard.get(name) ?? {}
    const isLost = missed.has(name) && !heard.has(name) && !isReplaced(name, null, facts)
    return { name, lost: isLost ? { since: null } : null, standIns: [], heardAt: null, version, links, missing }
  })
}
