/** The metallb.io objects as the operator wrote them, with defaults filled in. The fields mean the same as in MetalLB's CRDs. */

export interface ConfigObject<Spec> {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  /** The annotations that rules read (`POOL_ANNOTATIONS`, `BGP_ANNOTATIONS`), if there are any. */
  readonly annotations?: Readonly<Record<string, string>> | undefined
  /** The creationTimestamp in milliseconds since the epoch. It is undefined if the object is not created yet, or has no date. */
  readonly created?: number | undefined
  readonly spec: Spec
}

export interface LabelSelector {
  readonly matchLabels?: Readonly<Record<string, string>> | undefined
  readonly matchExpressions?: readonly LabelSelectorRequirement[] | undefined
}

export interface LabelSelectorRequirement {
  readonly key: string
  readonly operator: string // In, NotIn, Exists, DoesNotExist
  readonly values?: readonly string[] | undefined
}

export interface IPAddressPoolSpec {
  readonly addresses: readonly string[]
  readonly autoAssign: boolean
  readonly avoidBuggyIPs: boolean
  /** Restricts the pool to certain namespaces or Services. */
  readonly serviceAllocation?: ServiceAllocationSpec | null | undefined
}

export interface ServiceAllocationSpec {
  readonly priority?: number | undefined
  readonly namespaces?: readonly string[] | undefined
  readonly namespaceSelectors?: readonly LabelSelector[] | undefined
  readonly serviceSelectors?: readonly LabelSelector[] | undefined
}

export interface L2AdvertisementSpec {
  readonly ipAddressPools: readonly string[]
  readonly ipAddressPoolSelectors: readonly LabelSelector[]
  readonly nodeSelectors: readonly LabelSelector[]
  readonly serviceSelectors: readonly LabelSelector[]
  readonly interfaces: readonly string[]
  readonly preferredNodeSelectors?: readonly { readonly weight: number; readonly preference: LabelSelector }[] | undefined
}

export interface BGPAdvertisementSpec {
  readonly aggregationLength: number
  readonly aggregationLengthV6: number
  readonly asPathPrepend?: number | undefined
  readonly localPref?: number | undefined
  readonly communities: readonly string[]
  readonly ipAddressPools: readonly string[]
  readonly ipAddressPoolSelectors: readonly LabelSelector[]
  readonly nodeSelectors: readonly LabelSelector[]
  readonly peers: readonly string[]
  readonly serviceSelectors: readonly LabelSelector[]
}

export interface BGPPeerSpec {
  readonly myASN: number
  readonly peerASN?: number | undefined
  readonly localASN?: number | undefined
  readonly dynamicASN?: string | undefined
  readonly peerAddress?: string | undefined
  readonly interface?: string | undefined
  readonly sourceAddress?: string | undefined
  readonly peerPort: number
  readonly holdTime?: string | undefined
  readonly keepaliveTime?: string | undefined
  readonly connectTime?: string | undefined
  readonly routerID?: string | undefined
  readonly nodeSelectors: readonly LabelSelector[]
  /** The password must never appear in a log or in a fault. */
  readonly password?: string | undefined
  /**
   * The copy of the configuration that the controller stores in a ConfigMap has this mark in place of the password. It is no field of the
   * CRD.
   */
  readonly passwordNotKept?: boolean | undefined
  readonly passwordSecret?: { readonly name?: string | undefined } | undefined
  readonly bfdProfile?: string | undefined
  readonly enableGracefulRestart?: boolean | undefined
  readonly ebgpMultiHop?: boolean | undefined
  readonly vrf?: string | undefined
  readonly disableMP: boolean
  readonly dualStackAddressFamily: boolean
}

export interface BFDProfileSpec {
  readonly receiveInterval?: number | undefined
  readonly transmitInterval?: number | undefined
  readonly detectMultiplier?: number | undefined
  readonly echoInterval?: number | undefined
  readonly echoMode?: boolean | undefined
  readonly passiveMode?: boolean | undefined
  readonly minimumTtl?: number | undefined
}

export interface CommunitySpec {
  readonly communities: readonly { readonly name?: string | undefined; readonly value?: string | undefined }[]
}

export type BgpKind = 'BGPAdvertisement' | 'BGPPeer' | 'BFDProfile' | 'Community'

export interface BgpObjects {
  readonly advertisements: readonly ConfigObject<BGPAdvertisementSpec>[]
  readonly peers: readonly ConfigObject<BGPPeerSpec>[]
  readonly bfdProfiles: readonly ConfigObject<BFDProfileSpec>[]
  readonly communities: readonly ConfigObject<CommunitySpec>[]
}

export interface ConfigObjects {
  readonly pools: readonly ConfigObject<IPAddressPoolSpec>[]
  readonly l2Advertisements: readonly ConfigObject<L2AdvertisementSpec>[]
  /** Undefined if the BGP objects were not read yet, or if this program does not read them. */
  readonly bgp: BgpObjects | undefined
  /** The BGP kinds whose objects have vanished with their CRD, and stay in force (keep-config.ts). `bgp` then has their last objects. */
  readonly keptBgpKinds?: readonly BgpKind[] | undefined
}

/** What the controller stores for programs that start later, so that they announce the same as those that kept running. */
export interface KeptCopy {
  /** The objects in force. */
  readonly objects: ConfigObjects
  /** The earlier configurations, oldest first, by which Services are announced whose IPs have left the pools (announce/former-pools.ts). */
  readonly earlier?: readonly ConfigObjects[] | undefined
}
