/** The types that the rules of all links share. A link is one interface of this node, and link-rules.ts decides separately for each. */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { ColdStart } from './cold-start.ts'
import type { AddressCandidates, ElectionOptions, Speaker } from './contest.ts'
import type { HeartbeatEffect } from './effects.ts'
import type { Failbacks } from './failbacks.ts'
import type { ArpBudget } from './lan/arp-budget.ts'
import type { OwnedLink } from './main-owner.ts'
import type { StandIns } from './stand-ins.ts'

/** The owner of an address according to MetalLB's gossip election (gossip-rule.ts), and since when it has been the owner. */
export interface ByGossip {
  readonly owner: NodeId
  readonly since: number
}

/** What gossip knows about the nodes. MetalLB's speakers have the same view of which nodes are alive. */
export interface GossipMembers {
  isAlive(node: NodeId): boolean
  /** Whether the node's gossip metadata says that it sends heartbeats. Without gossip, the nodes whose heartbeats were heard count. */
  sendsHeartbeats?(node: NodeId): boolean
  /**
   * Whether the gossip address is unreachable, or its device has no carrier. isolation.ts uses this if that device carries no heartbeats.
   */
  isCutOff?(): boolean
  /** Whether gossip reaches no other node. */
  isAlone?(): boolean
  /** Whether gossip has declared the node dead, without a leave message from it. */
  isLost?(node: NodeId): boolean
  /** Whether gossip is not known to reach any third node, beside this speaker's node and `node`. */
  isAloneWith?(node: NodeId): boolean
}

/** An interface of this node on which heartbeats run. */
export interface FailoverLink {
  readonly index: number
  readonly carrier: boolean
  /** The node's own address on the link. Its kernel answers probes for this address, even while the speaker is paused. */
  readonly address?: Ip | undefined
  /** The link has no IPv6 address at all, so its kernel drops IPv6 packets. */
  readonly lacksIpv6?: boolean
  /** Whether the link can probe a node with this address. */
  readonly canProbe?: (ip: Ip) => boolean
  /** Whether the link has a gateway that it can probe. */
  readonly hasGateway?: boolean
  /** False if the link needs fast heartbeats only once it has a pool or a client (`LinkRules.hasClients`). */
  readonly hasClients?: boolean
  /** How long frames may be lost while a bond notices that its active NIC has failed. */
  readonly gapMs?: number
}

/** The state and callbacks that all links of this node share. */
export interface Common {
  /** This speaker's state. failover.ts replaces the object on each update, so read changing fields from here each time. */
  readonly self: Speaker
  /** `boot` identifies this run of the process in each heartbeat. `cluster` is a placeholder, which the speaker replaces when it sends. */
  readonly heartbeat: Pick<Heartbeat, 'cluster' | 'boot'>
  readonly options: ElectionOptions
  /** The links of this node, by their index. */
  readonly links: ReadonlyMap<number, OwnedLink>
  /** The candidates of every announced address. */
  readonly table: ReadonlyMap<Ip, AddressCandidates>
  /** The addresses that MetalLB's gossip election decides, instead of heartbeats. */
  readonly byGossip: ReadonlyMap<Ip, ByGossip>
  /** False if this speaker sends no heartbeats. MetalLB's gossip election then decides every address. */
  readonly electsByHeartbeat: boolean
  /** The rate limit of this node's ARP and NDP frames. */
  readonly budget: ArpBudget
  /**
   * Whether any feature in use needs probes for this purpose: `verdict` to decide whether another node is lost, or `isolation` to decide
   * whether this node is cut off. Needless probes are avoided, because switches count every ARP frame, also in a cluster that uses only
   * BGP.
   */
  readonly needsProbes: (purpose: 'verdict' | 'isolation') => boolean
  readonly failbacks: Failbacks
  readonly coldStart: ColdStart
  readonly standIns: StandIns
  /** Tells the speaker, by a `review` effect, that the owners of the address may have changed. */
  readonly reportOwners: (address: Ip) => void
  readonly emit: (effect: HeartbeatEffect) => void
}
