import type { Ip } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import type { AddressCandidates, ElectionOptions, Speaker } from './contest.ts'
import type { HeartbeatEffect } from './effects.ts'
import type { Failbacks } from './failbacks.ts'
import type { Probes } from './lan/probes.ts'

/** An address that belongs to a speaker without heartbeats, by MetalLB's rule. */
export interface ByGossip {
  readonly owner: NodeId
  readonly since: number
}

/** The living nodes from the view of MetalLB's speakers. */
export interface GossipMembers {
  isAlive(node: NodeId): boolean
  /** From their metadata. Without gossip: the nodes whose heartbeats were heard. */
  sendsHeartbeats?(node: NodeId): boolean
  /** Where the way to the pods carries no heartbeats, these two show whether it works: its device is down, or gossip reaches nobody. */
  isCutOff?(): boolean
  isAlone?(): boolean
  /** The node is gone without a leave. */
  isLost?(node: NodeId): boolean
  /** Gossip reaches no other node than this one. */
  isAloneWith?(node: NodeId): boolean
}

/** A link with heartbeats. */
export interface FailoverLink {
  readonly index: number
  readonly carrier: boolean
  /** The kernel answers probes for this address of the node. */
  readonly address?: Ip | undefined
  readonly lacksIpv6?: boolean
  /** Whether the link can probe a node with this address. */
  readonly canAsk?: (ip: Ip) => boolean
  /** It has a gateway that it can probe. */
  readonly hasGateway?: boolean
  /** False: no client and no pod is known to be behind the link. */
  readonly hasClients?: boolean
  /** A bond needs this long to notice that its card has failed. */
  readonly gapMs?: number
}

/** The common facts of all links of the node. */
export interface Common {
  readonly self: Speaker
  readonly heartbeat: Pick<Heartbeat, 'cluster' | 'boot'>
  readonly options: ElectionOptions
  readonly table: ReadonlyMap<Ip, AddressCandidates>
  readonly byGossip: ReadonlyMap<Ip, ByGossip>
  /** False: this speaker sends no heartbeats, and MetalLB's rule applies to everything. */
  readonly electsByHeartbeat: boolean
  readonly probes: Probes
  /** Whether a feature in use depends on the answers. Switches count every ARP frame, also in a cluster that uses only BGP. */
  readonly needsProbes: (purpose: 'verdict' | 'isolation') => boolean
  readonly failbacks: Failbacks
  /** The address may have another holder. */
  readonly markDirty: (address: Ip) => void
  readonly emit: (effect: HeartbeatEffect) => void
}
