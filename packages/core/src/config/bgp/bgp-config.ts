/** The parsed BGP configuration. */
import { type Family, familyOf, type Ip } from '@clarion/inet'
import type { Selector } from '../selector.ts'

/** Each list is sorted by name. */
export interface BgpConfig {
  readonly advertisements: readonly BgpAdvertisementView[]
  readonly peers: readonly BgpPeerView[]
  readonly bfdProfiles: readonly BfdProfileView[]
}

export const NO_BGP: BgpConfig = { advertisements: [], peers: [], bfdProfiles: [] }

export interface BgpAdvertisementView {
  readonly name: string
  /** The names of the pools that the advertisement covers, by name or by selector. */
  readonly pools: ReadonlySet<string>
  /**
   * The prefix length of the routes for IPv4, and in the next field for IPv6. A route that is shorter than /32 or /128 is an "aggregate".
   */
  readonly aggregationLength: number
  readonly aggregationLengthV6: number
  /** The LOCAL_PREF for peers in our own AS. It is 0 if the advertisement sets none. */
  readonly localPref: number
  /** The communities in the forms `65000:1` and `large:65000:1:2`, sorted and without duplicates. Aliases are resolved. */
  readonly communities: readonly string[]
  /** The names of the BGPPeers that get the routes. An empty list means every peer. */
  readonly peers: readonly string[]
  /** A node must match any of these selectors. An empty list selects every node. */
  readonly nodeSelectors: readonly Selector[]
  /** A Service must match any of these selectors. An empty list selects every Service. */
  readonly serviceSelectors: readonly Selector[]
  /** How many extra times our AS number is prepended to the AS path for eBGP peers. */
  readonly prepend?: number | undefined
  /** Whether `prepend` comes from spec.asPathPrepend, and not from the annotation. */
  readonly isPrependInSpec?: boolean
  /** The MULTI_EXIT_DISC of the routes. Routers prefer the lowest. */
  readonly med?: number | undefined
  /** Services with externalTrafficPolicy Local get host routes beside the aggregate. */
  readonly hostRoutes?: boolean | undefined
  /** The link bandwidth that the routes of a Service with externalTrafficPolicy Local carry for each ready endpoint on the node. */
  readonly mbpsPerEndpoint?: number | undefined
  /** A cordon does not lower the routes, for those who drain nodes without stopping them. */
  readonly ignoresCordon?: boolean | undefined
}

export const isForPeer = ({ peers }: BgpAdvertisementView, { name }: BgpPeerView): boolean =>
  peers.length === 0 || peers.includes(name)

export interface BgpPeerView {
  readonly name: string
  readonly myASN: number
  /** The AS number that is shown to the peer instead of myASN. */
  readonly localASN: number | undefined
  /** The peer's AS number. `internal` accepts our own AS, and `external` any other. */
  readonly peerASN: number | 'internal' | 'external'
  /** Where the peer is: at an address, at the other end of an interface, or at each node's default gateways of a family. */
  readonly at: { readonly address: Ip } | { readonly interface: string } | { readonly gateway: Family }
  readonly port: number
  /** The Linux VRF of the session. It is empty for the default one. */
  readonly vrf: string
  readonly sourceAddress: Ip | undefined
  readonly routerId: Ip | undefined
  readonly timers: PeerTimers
  /** A node must match any of these selectors to dial the peer. An empty list selects every node. */
  readonly nodeSelectors: readonly Selector[]
  readonly password: string | undefined
  /** The name of the Secret that has the password. */
  readonly passwordSecret: string | undefined
  readonly bfdProfile: string | undefined
  readonly gracefulRestart: boolean
  /** How long the router keeps the routes during a graceful restart. If it is undefined, the speaker chooses. */
  readonly restartSeconds?: number | undefined
  readonly ebgpMultiHop: boolean
  /** Whether one session carries the routes of both IPv4 and IPv6. */
  readonly bothFamilies: boolean
  /**
   * The annotation clarion.dev/take-over. Speakers do not dial a peer that existed before Clarion had BGP, because another program may
   * serve it, unless it has this annotation.
   */
  readonly takeOver?: boolean | undefined
  /** The peer comes from the copy of the configuration that the controller stores in a ConfigMap, which omits its password. */
  readonly passwordNotKept?: boolean | undefined
}

/** Returns the family of the peer's address. It is undefined for a peer at an interface (unnumbered BGP), which may have either. */
export function familyOfPeer({ at }: Pick<BgpPeerView, 'at'>): Family | undefined {
  if ('address' in at) return familyOf(at.address)
  return 'gateway' in at ? at.gateway : undefined
}

/** Identifies the router of a peer. A node has one session with each, so a peer that replaces another one of its router continues that session. */
export const routerOf = ({ at, port, vrf }: Pick<BgpPeerView, 'at' | 'port' | 'vrf'>): string => JSON.stringify([at, port, vrf])

/** A peer takes the family of its own address. One at an interface, or with dualStackAddressFamily, takes both. */
export const takesFamily = (peer: BgpPeerView, family: Family): boolean =>
  peer.bothFamilies || (familyOfPeer(peer) ?? family) === family

/** The timers of a session, in milliseconds. The speaker chooses those that are undefined. */
export interface PeerTimers {
  readonly hold: number | undefined
  readonly keepalive: number | undefined
  readonly connect: number | undefined
}

/** A BFDProfile. Intervals are in milliseconds, and the speaker chooses the values that are undefined. */
export interface BfdProfileView {
  readonly name: string
  readonly receiveInterval: number | undefined
  readonly transmitInterval: number | undefined
  readonly detectMultiplier: number | undefined
  readonly echoInterval: number | undefined
  readonly echoMode: boolean
  readonly passiveMode: boolean
  readonly minimumTtl: number | undefined
}
