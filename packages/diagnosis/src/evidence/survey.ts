/** The evidence that the web page keeps up to date: the objects, the controller's decisions, and the speakers' reports. */

import {
  anybodyServes,
  type CooldownAddress,
  type Decision,
  findUnmatched,
  isLeftToOthers,
  matchesAny,
  type ServiceKey,
  type ServiceView,
  type SpeakerState,
  type Unmatched,
} from '@clarion/core'
import { type ClusterConnection, REQUIRED_KINDS } from '../cluster/connection.ts'
import { type Decided, decideCluster, isHandled } from '../cluster/decide.ts'
import type { OwnerReport } from '../ownership/owners.ts'
import { type Ownership, ownershipOfStates } from '../ownership/ownership.ts'
import { findUnshared } from '../reports/address-faults.ts'
import { decisionReason } from '../reports/decision-part.ts'
import type { Reason } from '../reports/explanation.ts'
import { listSessions, type PeerSession } from '../reports/peers.ts'
import { remedyFor } from '../reports/remedies.ts'

export interface ClusterSurvey {
  readonly connection: ClusterConnection
  readonly allocation: Assignments
  readonly speakers: Ownership & { readonly sessions: readonly PeerSession[] }
  readonly services: ServiceGroups
}

/** The result of the controller's rules. */
export interface Assignments extends Pick<Decided, 'config' | 'faults' | 'bgpFaults' | 'warnings' | 'releaseHold'> {
  /** A kind that the rules need cannot be read, so their decisions would be wrong. */
  readonly isBlind: boolean
  /** The Services of Clarion's class. */
  readonly services: readonly ServiceView[]
  /** The objects that match no present pool. */
  readonly unmatched: readonly Unmatched[]
  /** The IPs of pools that another machine has answered for, and that no reservation excludes yet. */
  readonly declined: readonly CooldownAddress[]
  /** Why a Service does not get what it requests, by its key. */
  readonly refusals: ReadonlyMap<string, Reason>
  /** The Services that wait out the release delay, each with the controller's message about that. */
  readonly delayed: ReadonlyMap<string, string>
}

export function listAssignments(connection: ClusterConnection, decided: Decided): Assignments {
  const { facts, unread, namespace } = connection
  const { config, faults, bgpFaults, warnings, releaseHold, decisions } = decided
  const unshared = findUnshared(facts, decided)
  const refusals = new Map<string, Reason>()
  const delayed = new Map<string, string>()
  for (const [key, decision] of decisions) {
    const delay = findDelay(facts.services.get(key), decision)
    if (delay !== undefined) delayed.set(key, delay)
    if (delay !== undefined || !('refusal' in decision)) continue
    // The hold itself is reported once for all its Services, and must not hide the refusal of a request.
    const refusal = (decision.refusal.why === 'MassReleaseHeld' && decision.refusal.unmet) || decision.refusal
    const reason = decisionReason({ ...decision, refusal }, { namespace, nodes: facts.nodes, pools: facts.config.pools })
    if (reason === null) continue
    // If the Service should have shared an IP, the obstacle to sharing gives a better fix than the full pool does.
    const [cause] = unshared.get(key) ?? []
    const words = cause && { message: `${reason.message}, and ${cause.message}`, remedy: remedyFor(cause.refusal, namespace) }
    refusals.set(key, { ...reason, ...words })
  }
  const services = [...facts.services.values()].filter((service) => isHandled(service, connection))
  const { inCooldown, constraints } = decided.index
  const isOpen = ({ pool, claim }: CooldownAddress): boolean =>
    pool !== undefined && constraints.reserved.of(claim.address)?.mode !== 'Exclude'
  const isBlind = REQUIRED_KINDS.some((kind) => unread.has(kind))
  return {
    config,
    faults,
    bgpFaults,
    warnings,
    releaseHold,
    isBlind,
    services,
    unmatched: findUnmatched(decided.index),
    declined: [...inCooldown.declined.values()].filter(isOpen),
    refusals,
    delayed,
  }
}

/** Returns the controller's message if it delays the loss of the Service's IP, unless the edit has been undone since it wrote that. */
function findDelay(service: ServiceView | undefined, decision: Decision): string | undefined {
  if (service?.assignedCondition?.reason !== 'PoolJustGone' || !('ips' in decision)) return undefined
  return service.ips.some((ip) => !decision.ips.includes(ip)) ? service.assignedCondition.message : undefined
}

/**
 * The Services by state. `waiting` ones have no IP. `idle` ones have no ready pod, which is no fault of the load balancer.
 * `unanswered` ones have both, but no node is known to announce them.
 */
export type ServiceGroups = Readonly<Record<'announced' | 'waiting' | 'idle' | 'unanswered', readonly ServiceView[]>>

export function groupServices(
  connection: ClusterConnection,
  services: readonly ServiceView[],
  owners: readonly OwnerReport[],
): ServiceGroups {
  const { facts, unread } = connection
  const unowned = new Set(owners.filter(({ from }) => from === 'nobody').map(({ service }) => service))
  // Routers may get only one IP of a dual-stack Service. It is announced then, and a check names the other IP.
  for (const { from, service } of owners) if (from === 'bgp') unowned.delete(service)
  const isDelegated = hasOtherAnnouncer(connection)
  const groupOf = ({ key, ips }: ServiceView): keyof ServiceGroups => {
    if (ips.length === 0) return 'waiting'
    // This comes before the owners, because a stopped Service may share the IP of one that is announced.
    if (!unread.has('EndpointSlice') && !anybodyServes(facts.endpoints.get(key) ?? [])) return 'idle'
    return isDelegated || !unowned.has(key) ? 'announced' : 'unanswered'
  }
  return { announced: [], waiting: [], idle: [], unanswered: [], ...Object.groupBy(services, groupOf) }
}

/**
 * Whether Clarion only assigns IPs, and leaves announcing to another program. The controller uses the same rule. The result is
 * false if the pods or advertisements cannot be read.
 */
export function hasOtherAnnouncer({ facts, unread, client, installation }: ClusterConnection): boolean {
  if (client === undefined || ['Pod', 'L2Advertisement', 'BGPAdvertisement'].some((kind) => unread.has(kind))) return false
  if (installation?.isKnown === false) return false
  const expectsSpeakers = installation?.programs.some(
    ({ role, flags, env }) => role === 'speaker' || Boolean(flags.get('ml-secret-name') ?? env.get('METALLB_ML_SECRET_NAME')),
  )
  return isLeftToOthers(facts, expectsSpeakers === true)
}

/**
 * Whether no L2Advertisement selects the node, so that at most BGP announces from it. Without a known `node`, this asks about the
 * whole cluster. It is false while the configuration is invalid, or has no advertisement of either kind.
 */
export function isOnlyRouted({ connection: { facts }, allocation: { config } }: ClusterSurvey, node = ''): boolean {
  if (config === undefined || config.l2Advertisements.length + (facts.config.bgp?.advertisements.length ?? 0) === 0) return false
  const labels = facts.nodes.get(node)?.labels
  return !config.l2Advertisements.some(({ nodeSelectors }) => labels === undefined || matchesAny(nodeSelectors, labels))
}

/**
 * Whether the lack of an owner is meaningful: a speaker answers, or ServiceL2Status objects can be read. A folder must
 * contain one, or have had a speaker that answered, because it may otherwise hold just manifests.
 */
export function areOwnersKnown({ connection: { unread, client, facts }, speakers }: ClusterSurvey): boolean {
  if (speakers.isLive) return true
  return client === undefined ? facts.announced.size > 0 || speakers.silentSince !== null : !unread.has('ServiceL2Status')
}

/** Lists the Services that have an IP and ready pods, and are known to be announced by no node. */
export const listUnannounced = (survey: ClusterSurvey): readonly ServiceView[] =>
  survey.services.unanswered.filter(({ announcedCondition }) => areOwnersKnown(survey) || announcedCondition?.status === 'False')

export const hasNoLeader = ({ lease }: ClusterConnection): boolean => lease === 'absent' || lease?.holder === ''

/** Surveys a snapshot of the cluster. `includes` selects the Services that are counted and tested. */
export function surveyOnce(
  connection: ClusterConnection,
  states: readonly SpeakerState[],
  includes: (key: ServiceKey) => boolean,
): ClusterSurvey {
  const allocation = listAssignments(connection, decideCluster(connection))
  const ownership = ownershipOfStates(connection, states)
  const owners = ownership.owners.filter(({ service }) => includes(service))
  const speakers = { ...ownership, owners, sessions: listSessions(connection) }
  const servicesInScope = allocation.services.filter(({ key }) => includes(key))
  return { connection, allocation, speakers, services: groupServices(connection, servicesInScope, owners) }
}
