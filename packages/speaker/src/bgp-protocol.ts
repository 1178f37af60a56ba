/**
 * The messages about BGP between the main thread and the fast worker. The main thread knows the cluster, and sends this node's peers and
 * routes. The worker runs the sessions, chooses families and next hops, and reports.
 *
 * To "dial" a peer is to open a BGP connection to it. End-of-RIB is the BGP message that says that all routes have been sent.
 */
import type { BfdStatus } from '@clarion/bfd/rules'
import type { RouteAttributes, SessionStatus } from '@clarion/bgp/rules'
import type { BfdProfileView, BgpPeerView } from '@clarion/core'

export type { DownReason, MessageCounts, SessionState } from '@clarion/bgp/rules'
export type { BfdStatus, RouteAttributes }

/** A BGPPeer that selects this node, ready to be dialled. `password` is the password itself, also if it comes from a Secret. */
export interface ResolvedPeer extends Omit<BgpPeerView, 'nodeSelectors' | 'passwordSecret' | 'bfdProfile'> {
  readonly bfd: BfdProfileView | undefined
  /** If true, the speaker dials as soon as another daemon's session with this peer has ended, instead of waiting 120 s. */
  readonly takeOver: boolean
  /** The peer has no holdTime, and its router is known to refuse the default. */
  readonly refusesDefaultHold?: boolean | undefined
}

/** Maps the name of each peer that gets a route to the route's attributes for that peer. */
export type AttributeSet = ReadonlyMap<string, RouteAttributes>

export interface RouteDelta {
  /** The route's prefix in the form that `cidrText` writes, such as `203.0.113.7/32`. */
  readonly prefix: string
  /** An index into `sets` of the same message. undefined withdraws the route from all peers. */
  readonly set: number | undefined
}

export type ToBgpWorker = { readonly announcer: 'bgp' } & (
  | {
      readonly type: 'routes'
      readonly sets: readonly AttributeSet[]
      readonly deltas: readonly RouteDelta[]
      /** A large change is split into several messages. This is true in the last of them. */
      readonly isLast: boolean
    }
  /**
   * Replaces the list of peers. The worker may dial new peers at once, so their routes must be sent first: End-of-RIB makes a router
   * delete every route of this node that the new session has not sent.
   */
  | { readonly type: 'peers'; readonly peers: readonly ResolvedPeer[] }
  /**
   * Gives peers new names, by their old ones, in their sessions and in all routes at once. It precedes the routes with the new names,
   * because a session would otherwise find no route under its name, and withdraw them all.
   */
  | { readonly type: 'renamed'; readonly names: ReadonlyMap<string, string> }
  /**
   * Sent before `leave` if a new speaker will follow on this node. Sessions with graceful restart then close without withdrawing routes.
   */
  | { readonly type: 'restarting' }
)

/** Returns a function that applies the message `renamed` to a peer, or to its status. */
export function renameBy(names: ReadonlyMap<string, string>): <T extends { readonly name: string }>(peer: T) => T {
  return (peer) => ({ ...peer, name: names.get(peer.name) ?? peer.name })
}

/** The status of one BGP session. A BGPPeer that means "the default gateway" has one session, and one status, for each next hop. */
export interface PeerStatus extends SessionStatus {
  readonly name: string
  /**
   * The next hop that this session dials, if the peer is a default gateway. A link-local address includes its interface: `fe80::1%eth0`.
   */
  readonly gateway?: string | undefined
  readonly bfd: BfdStatus | undefined
}

/** A default-gateway peer of which the worker dials no next hop, or not all next hops, with the reason. */
export interface Undialled {
  readonly name: string
  readonly reason: 'NoGateway' | 'InterfaceMissing' | 'GatewayHasPeer' | 'TooManyGateways'
}

/** The worker's report on all peers. It is sent at once when a session changes state, and within a second when only counters change. */
export interface FromBgpWorker {
  readonly announcer: 'bgp'
  readonly type: 'sessions'
  readonly peers: readonly PeerStatus[]
  readonly undialled: readonly Undialled[]
  /** The BFD packets and router advertisements that were dropped or not sent since the last message, by reason. */
  readonly drops: ReadonlyMap<string, number>
}
