/** The facts and the results of a decision about one address on one link. settle.ts decides. */
import type { Ip } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { HoldSet } from './holds.ts'
import type { Silence } from './lan/silences.ts'
import type { LinkMember } from './member.ts'
import type { StandInEnd } from './stand-ins.ts'

/** An address, and its candidates. */
export interface AddressCandidates {
  readonly address: Ip
  /** MetalLB's candidates in its order: they decide while the first of them that is alive sends no heartbeats. */
  readonly candidates: readonly NodeId[]
  /** The candidates that heartbeats prefer: no cordon, condition or terminating pod counts against them. */
  readonly wanted: { includes(node: NodeId): boolean }
  /** The last candidates, which have the condition NetworkUnavailable. */
  readonly unavailable?: readonly NodeId[] | undefined
  /** These candidates have only terminating pods, while another one has a ready pod. */
  readonly terminating?: readonly NodeId[] | undefined
  /** The address that gives the order of the nodes: the first of its Service. */
  readonly rankedBy: Ip
  /** Indexes of this node's links for the address. */
  readonly links: Pick<ReadonlySet<number>, 'has'>
}

/** The state of this speaker for others. */
export interface Speaker {
  readonly node: NodeId
  /** Facts are synced, and gossip counts it as alive. */
  readonly ready: boolean
  readonly leaving: boolean
  readonly isolated: boolean
  /** Gossip connects it with another node. */
  readonly gossips?: boolean | undefined
  /** health.ts explains these two. */
  readonly passes?: number | undefined
  readonly sick?: boolean | undefined
  /** This is a fact of its link. */
  readonly lacksIpv6?: boolean | undefined
  /** The highest resourceVersion that its watches have reached. A speaker with older facts takes no address back. */
  readonly revision: bigint
}

export const isSameState = (a: Speaker, b: Speaker): boolean =>
  a.ready === b.ready && a.leaving === b.leaving && a.isolated === b.isolated && a.sick === b.sick && a.lacksIpv6 === b.lacksIpv6

/** One link, from the view of the rules. */
export interface LinkView {
  readonly index: number
  readonly holds: HoldSet
  /** Links of that node that are heard here, or that a witness reports as alive. */
  heardOf(node: NodeId): readonly LinkMember[]
  /** Members that are known to hold the address, in any state. */
  linkOwnersOf(address: Ip): Iterable<LinkMember>
  /** Whether the member is alive here: heard, or reported by a witness. */
  lives(member: LinkMember): boolean
  mayStandInFor(member: LinkMember): boolean
  standInEndOf(address: Ip): StandInEnd | undefined
}

/** Why an address is taken. */
export type TakeCause =
  | 'Vacant' // no node held it
  | 'HolderLost'
  | 'HolderLeaving'
  | 'HolderUnfit' // cordoned, unavailable, without a route, or no candidate any more
  | 'HolderUnhealthy' // it keeps failing a health check that this node passes
  | 'PodsTerminating'
  | 'WorseLink' // isolated, without IPv6, or a worse card of this node
  | 'BetterCandidate' // first in the order, and steady for long enough
  | 'FirstByGossip' // MetalLB's rule, beside speakers without heartbeats
  | 'StandsIn'
  | 'SpeakerBack' // its holder stands in for this node
  | StandInEnd

export type StopCause =
  | 'AnotherHolds'
  | 'SuccessorHeard' // this speaker is leaving, and another announces the address
  | 'FirstByGossip'
  | 'NoCandidate'
  | 'NotAnnounced' // the address is gone, or not for this link
  | 'CarrierLost'

/** `other` is the last holder, or the next one. */
export type Step = { readonly other: LinkMember | undefined } & (
  | { readonly do: 'take'; readonly why: TakeCause }
  | { readonly do: 'stop'; readonly why: StopCause }
)

export type WaitReason =
  'BetterCandidates' | 'WorseLink' | 'Proxy' | 'Route' | 'ShortPause' | 'Successor' | 'FormerHolder' | 'Failback'

export interface ElectionOptions {
  /** A better candidate must be steady for this long before it takes an address back. */
  readonly returnAfterMs: number
  readonly rank: (node: NodeId, by: Ip) => string
  /** Among links of this node on one LAN the lowest value answers, then the lowest index. */
  readonly rankLink?: ((link: number, address: Ip) => number) | undefined
  /** The link that this node's routes choose for a neighbour with the address. */
  readonly routeTo?: ((address: Ip) => number | undefined) | undefined
  /** The condition NetworkUnavailable of this node has outlasted a restart of its pod network. */
  readonly staysUnavailable?: (() => boolean) | undefined
  /** This node's kube-proxy would drop packets for the address. */
  readonly awaitsProxy?: ((address: Ip) => boolean) | undefined
  /** This node forwards nothing, because the agent of its CNI has not been ready since the boot. This state has no deadline. */
  readonly lacksCniAgent?: (() => boolean) | undefined
  /** This node is known to reach the pods of another node than that one. Gossip tells two nodes at different times that they are apart. */
  readonly hasNodeLinkBeside?: ((node: NodeId) => boolean) | undefined
  /** The cluster has no other speaker, dead or alive. */
  readonly isOnlySpeaker?: (() => boolean) | undefined
  /** This speaker stands in for absent ones. */
  readonly standsIn?: boolean | undefined
  /** This speaker declares a restart when it leaves. */
  readonly isRestarting?: (() => boolean) | undefined
  /** A cordoned node keeps the addresses that it has. It still comes late for all others. */
  readonly staysOnCordon?: boolean | undefined
  /** False: a failed health check is only reported. */
  readonly movesWhenUnhealthy?: boolean | undefined
  /** A new holder must probe the LAN for a rival first. `mayHaveMissed`: this speaker may not have heard of the address's holder. */
  readonly needsCheck?: ((link: number, address: Ip, mayHaveMissed: boolean) => boolean) | undefined
  /** This holder leaves the address to another speaker on the link, or is checking whether it must. */
  readonly silenceOn?: ((link: number, address: Ip) => Silence | undefined) | undefined
}

/** The facts of one decision. */
export interface Contest {
  readonly me: Speaker
  readonly entry: AddressCandidates
  readonly link: LinkView
  readonly options: ElectionOptions
}
