/**
 * The messages about BGP between the main thread and the fast worker. The main thread knows the cluster, and sends this node's peers and
 * routes. The worker runs the sessions, chooses families and next hops, and reports.
 */
import type { BfdStatus } from '@clarion/bfd/rules'
import type { RouteAttributes, SessionStatus } from '@clarion/bgp/rules'
import type { BfdProfileView, BgpPeerView } from '@clarion/core'

export type { DownReason, MessageCounts, SessionState } from '@clarion/bgp/rules'
export type { BfdStatus, RouteAttributes }

/** A peer that selects this node. `password` is the text itself, also if it comes from a Secret. */
export interface ResolvedPeer extends Omit<BgpPeerView, 'nodeSelectors' | 'passwordSecret' | 'bfdProfile'> {
  readonly bfd: BfdProfileView | undefined
  /** The speaker dials as soon as another daemon's session with this peer has ended, and not 120 s later. */
  readonly takeOver: boolean
}

/** The peers that get a route, by name, each with its attributes. */
export type AttributeSet = ReadonlyMap<string, RouteAttributes>

export interface RouteDelta {
  /** As `cidrText` writes it: `203.0.113.7/32`. */
  readonly prefix: string
  /** An index into `sets` of the same message. undefined withdraws the route from all peers. */
  readonly set: number | undefined
}

export type ToBgpWorker = { readonly announcer: 'bgp' } & (
  | {
      readonly type: 'routes'
      readonly sets: readonly AttributeSet[]
      readonly deltas: readonly RouteDelta[]
      /** A large change comes in several messages. */
      readonly isLast: boolean
    }
  /** All peers. The worker dials new ones at once, so their routes must come first: End-of-RIB deletes the others at the router. */
  | { readonly type: 'peers'; readonly peers: readonly ResolvedPeer[] }
  /** Before `leave`: another speaker will follow on this node, so sessions that agreed on graceful restart close silently. */
  | { readonly type: 'restarting' }
)

/** A default gateway has a status for each of its next hops. */
export interface PeerStatus extends SessionStatus {
  readonly name: string
  /** The next hop of this session. A link-local one has its interface: `fe80::1%eth0`. */
  readonly gateway?: string | undefined
  readonly bfd: BfdStatus | undefined
}

/** The worker dials no next hop of a default gateway, or not all of them. */
export interface Undialled {
  readonly name: string
  readonly reason: 'NoGateway' | 'InterfaceMissing' | 'GatewayHasPeer' | 'TooManyGateways'
}

/** The status of all peers. It comes at once after a change of state, and within a second after a change of counts. */
export interface FromBgpWorker {
  readonly announcer: 'bgp'
  readonly type: 'sessions'
  readonly peers: readonly PeerStatus[]
  readonly undialled: readonly Undialled[]
  /** The BFD packets and router advertisements that were dropped since the last message, by reason. */
  readonly drops: ReadonlyMap<string, number>
}
