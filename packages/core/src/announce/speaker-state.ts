/**
 * The answers of a speaker, as JSON on its node's loopback address: `/state`, about itself; `/explain?service=NS/NAME`, about one Service
 * as it sees it. They have no secrets, and are short enough to read: lists end, and `more` is the number of items left out.
 *
 * The client may be of another version. Within v1 fields and values are only added: ignore unknown ones.
 */
import type { NodeHealth } from '../node-health.ts'
import type { Standing } from './explain.ts'
import type { UnansweredWords } from './unanswered.ts'
import type { NodeLosses } from './unsteady.ts'

export const STATE_VERSION = 'clarion.dev/state/v1'

/** A list that ends: `more` items were left out. */
export interface Some<T> {
  readonly items: readonly T[]
  readonly more: number
}

interface Said {
  readonly apiVersion: typeof STATE_VERSION
  /** The node that answers. */
  readonly node: string
  /** The program's version. */
  readonly version: string
  /** Time of the answer, RFC 3339. */
  readonly at: string
}

/** `/state` */
export interface SpeakerState extends Said {
  readonly kind: 'SpeakerState'
  /** Start of the speaker, RFC 3339. */
  readonly started: string
  /** The reasons why it is not ready; empty when it is. */
  readonly missing: readonly string[]
  /** Gossip members, this speaker among them; null without gossip, where every speaker counts as alive. */
  readonly members: Some<string> | null
  /** Addresses of speakers that still use a former gossip key: they know no other. Missing before 0.2.0. */
  readonly onFormerKey?: readonly string[] | undefined
  /** The verdict on its node. It is missing while the node is healthy, and before 0.10.0. */
  readonly health?: NodeHealth | undefined
  /** Other nodes whose heartbeats this speaker hears. Missing before 0.2.0, and where it sends none. */
  readonly heartbeatsFrom?: Some<string> | undefined
  /** HeartbeatsNotHeard: living members with a card in the subnet of an interface, unheard there. Missing before 0.3.0. */
  readonly unheard?: Some<LinkOwner> | undefined
  /** The nodes that it has lost in the last ten minutes. Missing before 0.4.0. */
  readonly losses?: readonly NodeLosses[] | undefined
  /** Interfaces whose heartbeats are further apart than the profile asks. Missing before 0.4.0. */
  readonly slowInterfaces?: readonly SlowInterface[] | undefined
  /** The BGP peers that it dials, with states and counts for a bug report. Missing before 0.3.0. */
  readonly sessions?: Some<{ readonly name: string; readonly state: string; readonly routesSent: number }> | undefined
  /** Missing before 0.9.0. */
  readonly routerNotAnswering?: Some<RouterNotAnswering> | undefined
  readonly links: Some<LinkState>
  /** Addresses that this node answers for, or would if it could. */
  readonly addresses: Some<AddressState>
}

/** The router answers the node's own probes on the interface, but no request that has this address as its sender. */
export interface RouterNotAnswering {
  readonly address: string
  readonly interface: string
  readonly router: string
}

export const ROUTER_REMEDY =
  'look for a filter against IP spoofing in the hypervisor, or for ARP inspection in the switch, and let the nodes send from the IPs of the pool'

export interface SlowInterface {
  readonly interface: string
  readonly intervalMs: number
  /** ManyMembers or BondDelay. */
  readonly why: string
}

export const SLOW_REMEDIES: Readonly<Record<string, string>> = {
  ManyMembers: 'name the interfaces that have clients in spec.interfaces of each L2Advertisement',
  BondDelay: 'lower miimon and downdelay, or arp_interval, of the bond',
}

export interface LinkState {
  readonly name: string
  /** Null for a link that is not used. */
  readonly carrier: boolean | null
  /** Why it is not used for announcing; null if it is. */
  readonly refused: string | null
  /** Missing before 0.2.0. */
  readonly mac?: string | undefined
  /** It has no carrier, and is the node's only way into the subnet of an announced address. Missing before 0.13.0. */
  readonly isNeeded?: boolean | undefined
}

/** An address and its owner, as this speaker has elected it. */
export interface OwnerState {
  readonly address: string
  /** Null: none. */
  readonly owner: string | null
  /** The time when this speaker learned it, RFC 3339. */
  readonly since: string
  /** The reason of the last change, and the member whose coming or going caused it. */
  readonly because: string
  readonly member: string | null
  /** The owner answers with the MAC of this node, whose speaker restarts, so traffic stays there. Missing before 0.3.0. */
  readonly standsInFor?: string | undefined
  /** False: this speaker is the owner, and does not answer. */
  readonly answered?: boolean | undefined
  /** Whether a subnet of this speaker's node has the address. Missing if one of its links has no address or no IPv6, and before 0.3.0. */
  readonly inSubnet?: boolean | undefined
  /** If the owner differs between links: the node that answers on each link of this speaker's node. */
  readonly holders?: readonly LinkOwner[] | undefined
  /** Another machine answers for it, as the owner has found out. */
  readonly conflict?: MachineState | undefined
}

export interface MachineState {
  readonly mac: string
  readonly interface: string
  /** It is this node of the cluster. */
  readonly node?: string | undefined
}

export interface LinkOwner {
  readonly interface: string
  readonly node: string
}

export interface AddressState extends OwnerState {
  readonly service: string
  /** Links on which it is answered; none: on no link. */
  readonly interfaces: readonly string[]
}

/** `/explain?service=NS/NAME` */
export interface ServiceState extends Said {
  readonly kind: 'ServiceState'
  readonly service: string
  /** Why no node announces it; null if one may. */
  readonly refused: string | null
  /** Why no node answers, or none for some address; null if one does. Speakers of 0.1 do not have it. */
  readonly unanswered?: UnansweredWords | null | undefined
  readonly pool: string | null
  readonly advertisements: readonly string[]
  /** Candidates in the order of the election, then the other nodes. */
  readonly candidates: Some<CandidateState>
  readonly addresses: readonly OwnerState[]
  /** Links on which this node answers for it. */
  readonly interfaces: readonly string[]
}

export interface CandidateState {
  readonly node: string
  /** 1 is first; null: no candidate. */
  readonly rank: number | null
  /** One of core's `Standing`, or a value of a later version. */
  readonly standing: Standing | (string & {})
}
