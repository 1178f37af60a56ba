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
  readonly aggregationLength: number
  readonly aggregationLengthV6: number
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
  readonly med?: number | undefined
  /** Services with externalTrafficPolicy Local get host routes beside the aggregate. */
  readonly hostRoutes?: boolean | undefined
  /** The link bandwidth that the routes of a Service with externalTrafficPolicy Local carry for each ready endpoint on the node. */
  readonly mbpsPerEndpoint?: number | undefined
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
  readonly vrf: string
  readonly sourceAddress: Ip | undefined
  readonly routerId: Ip | undefined
  readonly timers: PeerTimers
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
  /** The annotation clarion.dev/take-over asks speakers to dial the peer, although another program may have served it. */
  readonly takeOver?: boolean | undefined
  /** The peer comes from the stored copy of the configuration, which omits its password. */
  readonly passwordNotKept?: boolean | undefined
}

/** Returns the family of the peer's address. It is undefined for an unnumbered peer, which may have either. */
export function familyOfPeer({ at }: Pick<BgpPeerView, 'at'>): Family | undefined {
  if ('address' in at) return familyOf(at.address)
  return 'gateway' in at ? at.gateway : undefined
}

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
