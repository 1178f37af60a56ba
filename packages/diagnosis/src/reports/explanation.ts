/** Why a Service has its address, or none, and which node answers for it, as a value. `-o json` prints it. */

import type { Standing } from '@clarion/core'
import type { Attempt, Verdict } from '../connect/trial.ts'
import type { NodeFailure } from '../prediction/outage.ts'

export interface Explanation {
  readonly service: string
  readonly verdict: Verdict
  readonly cluster: string
  readonly at: string
  /** The addresses in its status. */
  readonly addresses: readonly string[]
  /** Those of them that serve no client, although the Service is announced. It is left out if there is none. */
  readonly unserved?: readonly (Reason & { readonly address: string })[]
  readonly pool: string | null
  /** As kubectl writes them: `80/TCP`. */
  readonly ports: readonly string[]
  /** It is null if EndpointSlices may not be listed. */
  readonly readyPods: ReadyPods | null
  readonly claims: readonly { readonly address: string; readonly pool: string; readonly phase: string }[]
  /** Former addresses that are kept for it. */
  readonly rests: readonly { readonly address: string; readonly pool: string; readonly until: string }[]
  readonly decision: DecisionPart
  /** Layer 2. */
  readonly announcement: AnnouncementPart
  /** It is left out if no BGPAdvertisement covers the Service. */
  readonly bgp?: BgpPart | undefined
  /** The node whose death would be worst. It is left out for a folder, and for a Service that is not announced. */
  readonly nodeFailure?: NodeFailure | undefined
  /** It is there only with --connect. */
  readonly connection?: Attempt | undefined
  /** Other facts for the reader: faults of the configuration, unreadable objects. */
  readonly notes: readonly string[]
}

export interface ReadyPods {
  /** It is null if the pods cannot be counted: dual stack lists each pod twice, and some endpoints are on no node. */
  readonly count: number | null
  readonly nodes: readonly string[]
}

/** A refusal in all its forms. */
export interface Reason {
  readonly why: string
  readonly message: string
  readonly remedy: string
}

export interface DecisionPart {
  /** The decision's type in core: Kept, Granted, Refused, Cleared, NotOurs. */
  readonly decision: string
  /** The addresses that the rules give it. */
  readonly addresses: readonly string[]
  readonly pool: string | null
  /** The source of new addresses. */
  readonly how: string | null
  readonly no: Reason | null
  /** Why it cannot keep the addresses of its status. */
  readonly lost: Reason | null
  /** Why a PreferDualStack Service has one address only. */
  readonly additional: Reason | null
  /** The answer of each pool, in the order in which they are tried; none if it keeps its addresses. */
  readonly pools: readonly {
    readonly pool: string
    readonly says: string
    readonly family: string | null
    readonly remedy: string
  }[]
}

export interface AnnouncementPart {
  /**
   * `speakers`: from their answers; `computed`: from the facts by the same rules, because no speaker could be reached; `statuses`: from
   * their ServiceL2Status objects, because neither was possible; `unknown`: there are none of those either.
   */
  readonly from: 'speakers' | 'computed' | 'statuses' | 'unknown'
  readonly at: string
  readonly no: Reason | null
  readonly advertisements: readonly string[]
  readonly candidates: readonly CandidatePart[]
  readonly owners: readonly OwnerPart[]
  /** Speakers that could not be reached, or that disagree. */
  readonly notes: readonly string[]
}

export interface CandidatePart {
  readonly node: string
  readonly rank: number | null
  readonly standing: Standing | (string & {})
  readonly remedy: string
}

export interface OwnerPart {
  readonly address: string
  readonly node: string | null
  readonly interfaces: readonly string[]
  readonly since: string | null
  readonly because: string | null
  readonly member: string | null
  /** `node` answers with the MAC of this node, whose speaker restarts. */
  readonly standsInFor?: string | null | undefined
}

export interface BgpPart {
  /** The peers that get its routes from any node. A router may still filter them. */
  readonly sentTo: readonly string[]
  readonly no: Reason | null
  readonly warning: Reason | null
  readonly advertisements: readonly string[]
  readonly routes: readonly RoutePart[]
}

export interface RoutePart {
  readonly node: string
  /** Null: the node has no route for the Service. */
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

/** The node that the rules elect may not announce, for example because its speaker is down. */
export function describeStanding({ node, standing }: CandidatePart, { from, owners }: AnnouncementPart): string {
  const isSeen = from !== 'computed' && owners.some((owner) => owner.node === node)
  return standing === 'Owner' && !isSeen ? 'first choice' : (STANDINGS[standing] ?? standing)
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

/** A Service that only BGP should announce has no L2Advertisement, and that is no fault. */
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
