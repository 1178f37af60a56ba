/** Finds the symptoms: the Services that clients cannot reach, each with its own reason or with the trouble that it follows. */

import { isOurs, readUnanswered, type ServiceView, unansweredBecause } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Workload } from '../cluster/service-objects.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { type Evidence, hasOtherAnnouncer } from '../evidence/evidence.ts'
import { findConflict, findIdleExternalIps } from '../reports/address-faults.ts'
import { computedPart } from '../reports/announcement-part.ts'
import { bgpPart } from '../reports/bgp-part.ts'
import { type Reason, usesLayer2 } from '../reports/explanation.ts'
import { describeUnannounced } from '../reports/unannounced.ts'
import { nameNodes } from '../words/name-nodes.ts'
import { findCause, type Trouble, type TroubleKind } from './trouble.ts'

/** An election costs a hash for each node, so further Services wait for the reason that their speakers write. */
const MOST_ELECTIONS = 100
/** A Service in a folder without a creationTimestamp gets one in 1970. */
const EARLIEST_CREATION = Date.UTC(2000)
const UNREPORTED = {
  why: 'NoSpeakerAnnounces',
  message: 'no speaker reports that it announces the IP',
  remedy: 'run clarion explain for the Service, which shows why each node does not',
}
const NO_ENDPOINTS = { why: 'NoEndpoints', ...unansweredBecause('NoEndpoints') }
const OF_SPEAKERS: readonly TroubleKind[] = ['gossip-key', 'speaker', 'lost', 'link', 'gossip']

/** The troubles that explain a reason. Every other reason is the Service's own. */
const CAUSES: Readonly<Record<string, readonly TroubleKind[]>> = {
  PoolsUnknown: ['configuration'],
  FactsIncomplete: ['configuration'],
  NoPools: ['no-pools'],
  MassReleaseHeld: ['held-release'],
  IPNotAllowed: ['held-release', 'other-allocator'],
  OtherAllocatorActive: ['other-allocator'],
  NoSpeakerAnnounces: [...OF_SPEAKERS, 'configuration'],
  NoSessionReported: OF_SPEAKERS,
  NoSpeaker: OF_SPEAKERS,
  LinksCut: ['lost', 'link'],
  ConfigNotLoaded: ['configuration'],
}

const IDLE_KINDS: Readonly<Record<Workload['is'], TroubleKind>> = {
  missing: 'idle',
  'not ready': 'idle',
  unreadable: 'idle-unjudged',
  'scaled to zero': 'scaled-to-zero',
}

/** A workload that was not read yet is as unknown as one that may not be read. */
const findWorkloadOf = ({ key }: ServiceView, { workloads }: Pick<Evidence, 'workloads'>): Workload | undefined =>
  workloads?.has(key) === false ? { is: 'unreadable' } : workloads?.get(key)

const causeOf = (why: string, found: readonly Trouble[]): TroubleKind | undefined =>
  Object.hasOwn(CAUSES, why) ? findCause(found, ...(CAUSES[why] ?? [])) : undefined

export function findServiceTroubles(evidence: Evidence, found: readonly Trouble[]): readonly Trouble[] {
  const around = { connection: evidence.connection, config: evidence.allocation.config }
  const isKnown = ({ announcedCondition }: ServiceView) => areOwnersKnown(evidence) || announcedCondition?.status === 'False'
  const unanswered = evidence.services.unanswered.filter(isKnown).map((view, i): Trouble => {
    const reason = describeUnannounced(whyUnanswered(view, i < MOST_ELECTIONS, evidence), view, around)
    return {
      kind: 'unanswered',
      name: view.key,
      is: 'service',
      state: 'not announced',
      ...reason,
      follows: causeOf(reason.why, found),
    }
  })
  const idle = evidence.services.idle.map((view): Trouble => {
    const workload = findWorkloadOf(view, evidence)
    const reason = describeUnannounced(NO_ENDPOINTS, view, { ...around, workload })
    const kind = IDLE_KINDS[workload?.is ?? 'missing']
    return { kind, name: view.key, is: 'service', state: 'no ready pod', ...reason }
  })
  return [
    ...(evidence.allocation.isBlind ? [] : findUnassigned(evidence, found)),
    ...findOtherClass(evidence),
    ...unanswered,
    ...idle,
    ...findExternalIps(evidence),
  ]
}

function findExternalIps({ connection, allocation }: Evidence): readonly Trouble[] {
  const found = hasOtherAnnouncer(connection) ? [] : [...findIdleExternalIps(connection.facts, allocation.config)]
  return found.map(([name, words]) => ({ kind: 'external-ip', name, is: 'service', state: 'IP not requested', ...words }))
}

/** Without a report of any speaker, a folder shows only manifests. */
export function areOwnersKnown({ connection: { unread, client, facts }, speakers }: Evidence): boolean {
  return speakers.isLive || (client === undefined ? facts.announced.size > 0 : !unread.has('ServiceL2Status'))
}

function findUnassigned({ connection, allocation, services }: Evidence, found: readonly Trouble[]): readonly Trouble[] {
  const unwritten = { message: whyNotYet(connection), remedy: 'if this lasts, read the log of the controller' }
  const ofController = findCause(found, 'no-leader', 'controller', 'other-allocator')
  const waiting = services.waiting.map(({ key, created }): Trouble => {
    const reason = allocation.refusals.get(key)
    const since = created > EARLIEST_CREATION ? new Date(created).toISOString() : null
    const follows = reason === undefined ? ofController : causeOf(reason.why, found)
    return { kind: 'waiting', name: key, is: 'service', state: 'no address', since, ...(reason ?? unwritten), follows }
  })
  // Such a Service keeps its address for now. With a refused configuration the rules refuse every Service.
  const refused = (allocation.config === undefined ? [] : allocation.services).flatMap(({ key, ips }): readonly Trouble[] => {
    const reason = ips.length > 0 ? allocation.refusals.get(key) : undefined
    if (reason === undefined || reason.why === 'MassReleaseHeld') return []
    return [
      { kind: 'refused', name: key, is: 'service', state: 'request refused', ...reason, follows: causeOf(reason.why, found) },
    ]
  })
  return [...waiting, ...refused]
}

/** The rules give an address that the status does not show. */
export function whyNotYet({ lease }: ClusterConnection): string {
  const given = 'an IP is free for it'
  if (lease === undefined) return `${given}, but no controller has written it yet. Is one running?` // a folder, or an account with few rights
  if (lease === 'absent') return `${given}, but no controller has led here yet. Is one running?`
  if (lease?.holder === '') return `${given}, but no controller leads. Is one running?`
  return `${given}, but the controller has not written it yet`
}

/** A pending Service of another class may have no load balancer at all. Our condition shows that another Clarion cares for it. */
function findOtherClass({ connection: { facts, client, settings } }: Evidence): readonly Trouble[] {
  const { lbClass } = settings
  const isOrphan = (view: ServiceView) =>
    view.isLoadBalancer && !isOurs(view, lbClass) && view.ips.length === 0 && view.assignedCondition === undefined
  const wanted = lbClass === undefined ? 'without spec.loadBalancerClass' : `with spec.loadBalancerClass: ${lbClass}`
  const words = {
    state: 'no address',
    why: 'OtherClass',
    message: 'Clarion ignores it because of its class, and no other load balancer has given it an IP',
    remedy: `recreate the Service ${wanted}, or start the load balancer of its class`,
  }
  const orphans = client === undefined ? [] : [...facts.services.values()].filter(isOrphan)
  return orphans.map(({ key }) => ({ kind: 'other-class', name: key, is: 'service', ...words }))
}

/** A speaker's word comes first. The condition comes after the rules, because it is old while no controller leads. */
function whyUnanswered(view: ServiceView, mayCompute: boolean, { connection, allocation }: Evidence): Reason {
  const reported = readUnanswered(statusesOf(view.key, connection.facts).find(({ unanswered }) => unanswered)?.unanswered ?? '')
  if (reported !== undefined) return reported
  if (!mayCompute || allocation.isBlind) return readUnanswered(view.announcedCondition?.message ?? '') ?? UNREPORTED
  const announcement = computedPart(view.key, connection, allocation, '')
  const bgp = bgpPart(view, connection, allocation)
  return (usesLayer2({ bgp, announcement }) ? announcement.no : bgp?.no) ?? UNREPORTED
}

/** Finds the addresses for which more than one machine answers. */
export function findAddressTroubles(
  { speakers, connection, neighbours }: Evidence,
  found: readonly Trouble[],
): readonly Trouble[] {
  const follows = findCause(found, 'gossip-key', 'gossip', 'heartbeats')
  const doubled = speakers.disagreements.map(({ address, nodes }): Trouble => {
    const message = `${nameNodes(nodes)} answer at the same time`
    const remedy = 'it ends within seconds, unless their speakers do not hear each other: see docs/network.md'
    return { kind: 'doubled', name: address, is: 'address', state: 'several owners', message, remedy, follows }
  })
  const conflicts = new Map<string, Trouble>()
  for (const owner of speakers.owners) {
    const words = findConflict(owner, connection.facts, neighbours)
    if (words) conflicts.set(owner.address, { kind: 'conflict', name: owner.service, is: 'service', state: 'conflict', ...words })
  }
  return [...doubled, ...conflicts.values()]
}
