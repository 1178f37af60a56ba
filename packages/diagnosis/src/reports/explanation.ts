/**
 * The result of `clarion explain`: why a Service has its IP or none, and who announces it. `-o json` prints it, so the field
 * names are public. In each part, `no` is the refusal, or null if there is none.
 */

import type { Attempt, Verdict } from '../connect/trial.ts'
import type { Candidate } from '../ownership/standbys.ts'
import type { NodeFailure } from '../prediction/outage.ts'

export interface Explanation {
  readonly service: string
  readonly verdict: Verdict
  readonly cluster: string
  readonly at: string
  /** The IPs in the Service's status. */
  readonly addresses: readonly string[]
  /** The IPs that serve no client, although the Service is announced. The field is left out if there are none. */
  readonly unserved?: readonly (Reason & { readonly address: string })[]
  readonly pool: string | null
  /** The ports as kubectl writes them: `80/TCP`. */
  readonly ports: readonly string[]
  /** The ready pods, or null if EndpointSlices cannot be listed. */
  readonly readyPods: ReadyPods | null
  readonly claims: readonly { readonly address: string; readonly pool: string; readonly phase: string }[]
  /** The Service's former IPs that are kept for it during their cool-down. */
  readonly rests: readonly { readonly address: string; readonly pool: string; readonly until: string }[]
  readonly decision: DecisionPart
  /** The announcement in layer 2. */
  readonly announcement: AnnouncementPart
  /** The announcement by BGP. It is left out if no BGPAdvertisement is known to cover the Service. */
  readonly bgp?: BgpPart | undefined
  /** The outage if the Service's worst node dies. It is left out where nothing is predicted, as for a folder. */
  readonly nodeFailure?: NodeFailure | undefined
  /** The result of the test connections, with --connect. */
  readonly connection?: Attempt | undefined
  /** Other facts for the reader, such as faults of the configuration and unreadable objects. */
  readonly notes: readonly string[]
}

export interface ReadyPods {
  /** The number of pods, or null if it is unknown: dual stack lists each pod twice, and some endpoints are on no node. */
  readonly count: number | null
  readonly nodes: readonly string[]
}

/** A refusal: its name for scripts (`why`), its message, and its fix. */
export interface Reason {
  readonly why: string
  readonly message: string
  readonly remedy: string
}

export interface DecisionPart {
  /** The decision's type in core: Kept, Granted, Refused, Cleared, NotOurs. */
  readonly decision: string
  /** The IPs that the controller's rules give the Service. */
  readonly addresses: readonly string[]
  readonly pool: string | null
  /** The source of new addresses. */
  readonly how: string | null
  readonly no: Reason | null
  /** Why the Service cannot keep the IPs in its status. */
  readonly lost: Reason | null
  /** Why a PreferDualStack Service has one address only. */
  readonly additional: Reason | null
  /** Whether each pool could serve the Service. It is empty if the pools were not evaluated, as for Kept and NotOurs. */
  readonly pools: readonly {
    readonly pool: string
    readonly says: string
    readonly family: string | null
    readonly remedy: string
  }[]
}

export interface AnnouncementPart {
  /**
   * The main source of `owners`: the speakers' replies, a stored status (ServiceL2Status objects or the Service's condition), or
   * an election that was computed from the cluster's objects. Otherwise it is `unknown`.
   */
  readonly from: 'speakers' | 'computed' | 'statuses' | 'unknown'
  readonly at: string
  readonly no: Reason | null
  readonly advertisements: readonly string[]
  /** The owner, the standbys in the order in which they would take over, and then the nodes that cannot. */
  readonly candidates: readonly CandidatePart[]
  readonly owners: readonly OwnerPart[]
  /** Remarks for the reader, such as speakers that could not be reached, or that disagree. */
  readonly notes: readonly string[]
}

export type CandidatePart = Candidate

export interface OwnerPart {
  readonly address: string
  readonly node: string | null
  readonly interfaces: readonly string[]
  readonly since: string | null
  /** The reason for the last change of owner. `member` is the other node that was involved. */
  readonly because: string | null
  readonly member: string | null
  /** The node whose speaker restarts. Meanwhile `node` answers with that node's MAC. */
  readonly standsInFor?: string | null | undefined
}

export interface BgpPart {
  /** The peers that get its routes from any node. A router may still filter them. */
  readonly sentTo: readonly string[]
  /** How many further peers get them. It is set only if `sentTo` comes from the Service's condition, which shortens a long list. */
  readonly unnamedPeers?: number
  readonly no: Reason | null
  readonly warning: Reason | null
  readonly advertisements: readonly string[]
  readonly routes: readonly RoutePart[]
}

export interface RoutePart {
  readonly node: string
  /** The BGPPeer, or null if no route of this node is known for the Service. */
  readonly peer: string | null
  /** The default gateways that the node dials for this peer. */
  readonly gateways?: readonly string[]
  readonly prefixes: readonly string[]
  /** Sent, SentLowered, or the reason why the routes are not sent. */
  readonly standing: string
  readonly remedy: string
}

const STANDINGS: Readonly<Record<string, string>> = {
  Owner: 'announces it',
  NotOwner: 'standby',
  Cordoned: 'cordoned',
  Unhealthy: 'unhealthy',
}

/** Words a node's role. An elected node is only the "first choice" until a report confirms it, as its speaker may be down. */
export function describeStanding({ node, standing }: CandidatePart, { from, owners }: AnnouncementPart): string {
  const isConfirmed = from !== 'computed' && owners.some((owner) => owner.node === node)
  return standing === 'Owner' && !isConfirmed ? 'first choice' : (STANDINGS[standing] ?? standing)
}

/** Says how the owner got the address, if another node was involved. */
export function describeTakeover({ because, member }: Pick<OwnerPart, 'because' | 'member'>): string | undefined {
  const causes: Readonly<Record<string, string>> = {
    MemberLost: `since ${member} was lost`,
    HolderUnhealthy: `since ${member} became unhealthy`,
    MemberLeft: `since ${member} left`,
    MemberJoined: `since ${member} joined`,
    StandsIn: `while the speaker of ${member} restarts`,
  }
  return because === null || member === null ? undefined : (causes[because] ?? `taken over from ${member}`)
}

/** Whether the layer 2 part matters. A Service that only BGP should announce has no L2Advertisement, and that is no fault. */
export const usesLayer2 = ({ bgp, announcement }: Pick<Explanation, 'bgp' | 'announcement'>): boolean =>
  bgp === undefined || announcement.advertisements.length + announcement.owners.length > 0

/**
 * Whether a node's fix is worth showing. While a standby exists, the Service needs no further node, and the others are often left out on
 * purpose, as control planes are.
 */
export function needsFix({ standing, rank }: CandidatePart, { no: refusal, candidates }: AnnouncementPart): boolean {
  if (standing === 'NotOwner') return false
  const hasStandby =
    refusal === null && candidates.some((other) => other.standing === 'NotOwner' || other.standing === 'Returning')
  return rank !== null || !hasStandby
}
