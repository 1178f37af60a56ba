/** The part of the evidence that the page keeps up to date: the objects, the controller’s decisions, and the speakers’ reports. */

import {
  answers,
  anybodyServes,
  believedHealth,
  findUnmatched,
  findUnsteadyNodes,
  isLeftToOthers,
  matchesAny,
  type ServiceKey,
  type ServiceView,
  type SpeakerState,
  type Unmatched,
} from '@clarion/core'
import { type ClusterConnection, NEEDED } from '../cluster/connection.ts'
import { type Decided, decideCluster, isHandled } from '../cluster/decide.ts'
import { indexAnswering, summarizeState } from '../cluster/speaker-answers.ts'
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

export interface ClusterSurvey {
  readonly connection: ClusterConnection
  readonly allocation: Assignments
  readonly speakers: Pick<SpeakersReport, 'owners' | 'disagreements' | 'nodes' | 'unsteady' | 'sessions' | 'isLive'>
  readonly services: ServiceGroups
}

/** The result of the controller's rules. */
export interface Assignments extends Pick<Decided, 'config' | 'faults' | 'bgpFaults' | 'warnings' | 'releaseHold'> {
  /** A kind that the rules need cannot be read, so their decisions would be wrong. */
  readonly isBlind: boolean
  /** The Services of Clarion's class. */
  readonly services: readonly ServiceView[]
  readonly unmatched: readonly Unmatched[]
  readonly refusals: ReadonlyMap<string, Reason>
}

export function listAssignments(connection: ClusterConnection, decided: Decided): Assignments {
  const { facts, unread, namespace } = connection
  const { config, faults, bgpFaults, warnings, releaseHold, decisions } = decided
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
  const isBlind = NEEDED.some((kind) => unread.has(kind))
  return {
    config,
    faults,
    bgpFaults,
    warnings,
    releaseHold,
    isBlind,
    services,
    unmatched: findUnmatched(decided.index),
    refusals,
  }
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
  const unowned = new Set(owners.filter((owner) => owner.from === 'nobody' || isOutdated(owner)).map(({ service }) => service))
  // Routers may get only one IP of a dual-stack Service. It is announced then, and a check names the other IP.
  for (const { from, service } of owners) if (from === 'bgp') unowned.delete(service)
  const isDelegated = hasOtherAnnouncer(connection)
  const standingOf = ({ key, ips }: ServiceView): keyof ServiceGroups => {
    if (ips.length === 0) return 'waiting'
    // This comes before the owners, because a stopped Service may share the IP of one that is announced.
    if (!unread.has('EndpointSlice') && !anybodyServes(facts.endpoints.get(key) ?? [])) return 'idle'
    return isDelegated || !unowned.has(key) ? 'announced' : 'unanswered'
  }
  return { announced: [], waiting: [], idle: [], unanswered: [], ...Object.groupBy(services, standingOf) }
}

/** Whether the installation only assigns addresses. The controller decides it by the same rule. */
export function hasOtherAnnouncer({ facts, unread, client, installation }: ClusterConnection): boolean {
  if (client === undefined || ['Pod', 'L2Advertisement', 'BGPAdvertisement'].some((kind) => unread.has(kind))) return false
  if (installation?.isKnown === false) return false
  const expectsSpeakers = installation?.programs.some(
    ({ role, flags, env }) => role === 'speaker' || Boolean(flags.get('ml-secret-name') ?? env.get('METALLB_ML_SECRET_NAME')),
  )
  return isLeftToOthers(facts, expectsSpeakers === true)
}

/** Whether the node takes no part in layer 2, or without a name, no node does. It is false until an advertisement says otherwise. */
export function isOnlyRouted({ connection: { facts }, allocation: { config } }: ClusterSurvey, node = ''): boolean {
  if (config === undefined || config.l2Advertisements.length + (facts.config.bgp?.advertisements.length ?? 0) === 0) return false
  const labels = facts.nodes.get(node)?.labels
  return !config.l2Advertisements.some(({ nodeSelectors }) => labels === undefined || matchesAny(nodeSelectors, labels))
}

/** Without a report of any speaker, a folder shows only manifests. */
export function areOwnersKnown({ connection: { unread, client, facts }, speakers }: ClusterSurvey): boolean {
  return speakers.isLive || (client === undefined ? facts.announced.size > 0 : !unread.has('ServiceL2Status'))
}

/** The Services with pods and an address of which it is known that no node announces them. */
export const listUnannounced = (survey: ClusterSurvey): readonly ServiceView[] =>
  survey.services.unanswered.filter(({ announcedCondition }) => areOwnersKnown(survey) || announcedCondition?.status === 'False')

export const hasNoLeader = ({ lease }: ClusterConnection): boolean => lease === 'absent' || lease?.holder === ''

/** The Services outside the scope are neither counted nor tried. */
export function surveyOnce(
  connection: ClusterConnection,
  states: readonly SpeakerState[],
  includes: (key: ServiceKey) => boolean,
): ClusterSurvey {
  const allocation = listAssignments(connection, decideCluster(connection))
  const owners = reportOwners(connection, states).filter(({ service }) => includes(service))
  const speakers = {
    owners,
    disagreements: listDisagreements(indexAnswering(states)),
    nodes: listNodes(connection, states),
    unsteady: findUnsteadyNodes(states.map(({ losses = [] }) => losses)),
    sessions: listSessions(connection),
    isLive: states.length > 0,
  }
  const chosen = allocation.services.filter(({ key }) => includes(key))
  return { connection, allocation, speakers, services: groupServices(connection, chosen, owners) }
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
  const health = believedHealth(facts, states)
  return names.map((name) => {
    const { version = null, links = [], missing = [] } = heard.get(name) ?? {}
    const isLost = missed.has(name) && !heard.has(name) && !isReplaced(name, null, facts)
    return {
      name,
      lost: isLost ? { since: null } : null,
      standIns: [],
      heardAt: null,
      health: health.get(name),
      version,
      links,
      missing,
    }
  })
}
