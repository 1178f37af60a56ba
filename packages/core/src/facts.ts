import type { Cidr, Family, Ip } from '@clarion/inet'
import type { BgpConfig } from './config/bgp/bgp-config.ts'
import type { Selector } from './config/selector.ts'

/** The filter of `--lb-class`: without one, Services without a class; with one, Services of exactly this class. */
export function isOurs(view: ServiceView, lbClass: string | undefined): boolean {
  return view.isLoadBalancer && view.loadBalancerClass === lbClass
}

/**
 * Everything the rules may look at, as read-only views. `kube` parses each object once and fills in the API server's defaults, so
 * here every field is present. A view keeps only what a rule reads: a speaker's memory grows with LoadBalancer Services.
 */
export type ServiceKey = string & { readonly serviceKey?: never } // namespace/name

export interface ServiceView {
  readonly key: ServiceKey
  readonly namespace: string
  readonly name: string
  readonly uid: string
  readonly resourceVersion: string
  /** creationTimestamp in milliseconds since the epoch; the order of waiting Services. */
  readonly created: number
  readonly labels: ReadonlyMap<string, string>
  readonly isLoadBalancer: boolean
  readonly loadBalancerClass: string | undefined
  /** Families of its cluster addresses; empty while the API server has given none. */
  readonly clusterFamilies: readonly Family[]
  /** Those addresses. */
  readonly clusterIps?: readonly Ip[] | undefined
  /** spec.externalIPs: every node forwards packets for them to this Service. */
  readonly externalIps?: readonly Ip[]
  readonly familyPolicy: FamilyPolicy
  /** First of spec.ipFamilies. */
  readonly primaryFamily: Family
  /** status.loadBalancer.ingress[].ip in the order written; entries without an ip are left out. */
  readonly ips: readonly Ip[]
  /** Status entries whose ip does not parse. */
  readonly unreadableIps: readonly string[]
  /** An entry has no ip, as with the load balancers of clouds that give a hostname. */
  readonly hasHostname?: true | undefined
  /** Annotation metallb.io/ip-allocated-from-pool. */
  readonly allocatedFromPool: string | undefined
  /** It was restored from a backup in which it had these addresses, and it has none yet. Empty: it was waiting for one then. */
  readonly formerIps?: readonly Ip[]
  /** A backup would not show its present addresses. */
  readonly lacksBackup?: true
  readonly request: AddressRequest
  /** externalTrafficPolicy: Local */
  readonly onlyLocalEndpoints: boolean
  /** Annotation clarion.dev/move-on-termination is false: in layer 2, a terminating pod counts like a ready one. */
  readonly staysOnTermination?: true
  /** The proxy of each node tells on this port whether it has a local endpoint. */
  readonly healthCheckNodePort?: number
  /** spec.ports, each once and sorted. */
  readonly ports: readonly PortText[]
  /** Annotation allow-shared-ip: Services of one key may have one address. '': it shares with nobody. */
  readonly sharingKey: string
  /** Its selector as sorted `k=v,k=v` if only local endpoints count: only Services of the same endpoints may share. Else ''. */
  readonly backendKey: string
  /** Keys with the prefix metallb.universe.tf, in the order written. */
  readonly deprecatedAnnotations: readonly string[]
  /** It was deleted, and stays until other programs remove these finalizers. */
  readonly awaitedFinalizers?: readonly string[]
  /** The program that wrote its status last, if that was not Clarion. */
  readonly statusWriter?: string | undefined
  /** The other program that wrote it last, if Clarion's annotation of its pool is missing or was replaced. */
  readonly otherWriter?: string
  /** A sentence for each annotation of MetalLB's or Clarion's that nothing reads. */
  readonly unknownAnnotations?: readonly string[]
  /** A sentence for each part that does something else than people expect. They are no faults, so no event has them. */
  readonly hints?: readonly string[]
  /** Its condition clarion.dev/AddressAssigned. */
  readonly assignedCondition: ConditionView | undefined
  /** Its condition clarion.dev/Announced. */
  readonly announcedCondition: ConditionView | undefined
}

/** `TCP/80`: protocol and port of a Service. */
export type PortText = string

export interface ConditionView {
  readonly status: ConditionStatus
  readonly reason: string
  readonly message: string
}

export type ConditionStatus = 'True' | 'False' | 'Unknown'

/** The report of a node's speaker about a Service (ServiceL2Status). */
export interface AnnouncingNode {
  readonly node: string
  /** Those that answer, by name; from a MetalLB speaker none means all of them. undefined: the node answers for none of it. */
  readonly interfaces: readonly string[] | undefined
  /** Why no node answers, or for some of its addresses none does. */
  readonly unanswered?: string
  /** Why the addresses came to this node from another one. */
  readonly lastMove?: string
}

export type FamilyPolicy = 'SingleStack' | 'PreferDualStack' | 'RequireDualStack'

/** The request of a Service by annotation or spec.loadBalancerIP (annotations and their precedence: metallb.io, then metallb.universe.tf). */
export interface AddressRequest {
  /** In the order written; empty when nothing is asked for. */
  readonly ips: readonly Ip[]
  /** Why the request cannot be read: MetalLB's sentence, for the event. */
  readonly fault: string | undefined
  readonly pool: string | undefined
  /** Annotation clarion.dev/reservation: addresses of the AddressReservation of this name. */
  readonly reservation: string | undefined
}

/** One EndpointSlice. An endpoint can serve when it is ready (nil counts as ready) or still serving while it terminates. */
export interface EndpointView {
  readonly slice: string // namespace/name
  readonly service: ServiceKey
  /** A slice of names has none. */
  readonly family?: Family | undefined
  /** Nodes with an endpoint that can serve, each once. */
  readonly servingNodes: readonly string[]
  /** The number of ready endpoints on each of these nodes. It is left out if each node has one. */
  readonly readyCounts?: readonly number[] | undefined
  /** An endpoint without a nodeName can serve. */
  readonly servingElsewhere: boolean
}

export interface NodeView {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  /** Condition NetworkUnavailable is True. */
  readonly networkUnavailable: boolean
  /** Condition Ready is there, and not True: its kubelet is not heard any more, or complains. No election looks at it. */
  readonly notReady: boolean
  /** Taint node.kubernetes.io/out-of-service: an administrator says that it is off. */
  readonly outOfService: boolean
  /** Taint node.cilium.io/agent-not-ready. Cilium also sets it during an update, while the node keeps forwarding. */
  readonly cniAgentNotReady?: true | undefined
  /** Its health makes the node rank last. No Node object says that: `nodesAsReported` sets it. */
  readonly mayNotForward?: true | undefined
  /** It is cordoned, as `kubectl drain` begins: it may be switched off soon. */
  readonly unschedulable: boolean
  /** Its own addresses and the networks of its pods, where they are known. */
  readonly networks?: readonly Cidr[] | undefined
}

/** A speaker's pod: how the gossip finds its peers. */
export interface SpeakerPodView {
  readonly name: string
  readonly node: string
  readonly ip: Ip
  /** The address that the pod began with, if its node has another one now. The speaker may still be bound to it. */
  readonly formerIp?: Ip | undefined
  /** The pod runs another program than Clarion. */
  readonly isMetalLB?: true
  /** undefined: 7946. */
  readonly gossipPort?: number | undefined
  /** The limits of the speaker's container, if it has any. */
  readonly cpuLimitCores?: number
  readonly memoryLimitBytes?: number
  readonly state: 'starting' | 'ready' | 'terminating'
  /** The kubelet says that the speaker's container does not run, as after a crash. */
  readonly isStopped?: true
  /** The kubelet's reason why it does not run, such as ImagePullBackOff, or how it ended last, such as OOMKilled. */
  readonly stoppedBy?: string
  /** The time since which the pod is not ready, in milliseconds since the epoch. */
  readonly unreadySince?: number
}

/** A speaker reports one of these while it waits for another program on its node. */
export const SPEAKER_WAITS = ['WaitsForCNIAgent', 'WaitsForProxy', 'WaitsForPodNetwork'] as const
export type SpeakerWait = (typeof SPEAKER_WAITS)[number]

export interface PoolView {
  readonly name: string
  readonly labels: ReadonlyMap<string, string>
  /** The entries of spec.addresses as they were typed. */
  readonly written: readonly string[]
  /** In the order of spec.addresses, ranges as their minimal list of CIDRs in ascending order. */
  readonly cidrs: readonly Cidr[]
  readonly autoAssign: boolean
  /** creationTimestamp in milliseconds since the epoch. */
  readonly created?: number
  /** Addresses of it that nodes, pods, cluster IPs and externalIPs use, ascending: they are assigned where no other address is free. */
  readonly usedByCluster?: readonly Cidr[] | undefined
  /** The addresses of nodes that it contains by accident, each with its node. No restore gives a Service one of them. */
  readonly nodeIps?: ReadonlyMap<Ip, string> | undefined
  /** IPv4 addresses ending in .0 and .255 do not exist for this pool. */
  readonly avoidBuggyIps: boolean
  /** Undefined: for every Service. */
  readonly allocation: PoolAllocation | undefined
  /** How long a freed address is kept for its last holder; undefined: not at all. */
  readonly cooldown: CooldownRule | undefined
  readonly order: PoolOrder
  /** undefined: warn. */
  readonly conflict?: ConflictPolicy | undefined
  readonly netbox?: NetBoxRule | undefined
  /** It asks for spares, so other clusters use its range too. That holds even if its annotations have a fault. */
  readonly isShared?: true
}

/** Annotations clarion.dev/netbox-tag and clarion.dev/netbox-spare of a pool. */
export interface NetBoxRule {
  readonly tag: string
  /** So many free addresses of each family are recorded ahead, and only recorded ones are open. 0: no address needs a record first. */
  readonly spares: number
}

/** Annotation clarion.dev/rest-released of a pool. */
export interface CooldownRule {
  readonly ms: number
  /** No other Service gets it meanwhile; false: others get it where no other address is free. */
  readonly strict: boolean
}

/** Annotation clarion.dev/order of a pool: which of its free addresses is given first. */
export type PoolOrder = 'lowest' | 'least-recently-used'

/**
 * Annotation clarion.dev/conflict of a pool: what speakers do when another machine answers for an address of a Service. warn: announce it
 * nevertheless. yield: leave it to that machine. defend: announce it again against that machine.
 */
export type ConflictPolicy = 'warn' | 'yield' | 'defend'

/** For whom a pool is (serviceAllocation): a namespace of these and a Service of those; without any of the three for every Service. */
export interface PoolAllocation {
  /** Lower ones are tried first; 0 comes last. */
  readonly priority: number
  readonly namespaces: ReadonlySet<string>
  /** Any of them, or a name above; neither: every namespace. */
  readonly namespaceSelectors: readonly Selector[]
  /** Any of them; empty: every Service. */
  readonly serviceSelectors: readonly Selector[]
}

export type Labels = ReadonlyMap<string, string>

export interface AdvertisementView {
  readonly name: string
  /** Names of the pools it covers, selectors resolved. */
  readonly pools: ReadonlySet<string>
  /** Any of them; empty: every node. */
  readonly nodeSelectors: readonly Selector[]
  /** Any of them; empty: every Service. */
  readonly serviceSelectors: readonly Selector[]
  /** Names; empty: every interface. */
  readonly interfaces: readonly string[]
  /** Each one that matches a selected node adds its weight to the node's score. Missing: there are none. */
  readonly preferences?: readonly { readonly weight: number; readonly selector: Selector }[]
}

/** The operator's configuration as far as it was free of faults: the last good one keeps serving. Pools and advertisements by name. */
export interface Configuration {
  readonly pools: readonly PoolView[]
  readonly l2Advertisements: readonly AdvertisementView[]
  /** It has a last good form of its own: what is wrong with BGP holds up no pool and no L2Advertisement. undefined: not read. */
  readonly bgp: BgpConfig | undefined
}

/** One address, one owner: the AddressClaim named after the address. */
export interface ClaimView {
  readonly address: Ip
  readonly pool: string
  /** The terms that further holders must share; undefined: there is one holder, and no other Service may join. */
  readonly sharing: Sharing | undefined
  readonly holders: readonly Holder[]
  readonly phase: ClaimPhase
  /** In phase Resting: it has no holder then. */
  readonly cooldown: Cooldown | undefined
  readonly uid: string
  readonly resourceVersion: string
  /** It came from a backup at this time, in milliseconds since the epoch. Its holders may come later, with other uids. */
  readonly restoredAt?: number | undefined
  /** The uids of the holders from the backup that no Service has replaced yet. Undefined: all holders. */
  readonly awaited?: readonly string[] | undefined
  /** The names of the reservations that listed the address already in the backup. Undefined: the restoring tool did not say. */
  readonly overrides?: readonly string[] | undefined
  readonly move?: Move | undefined
  /** Its text for `kubectl get` is missing, or one of the two copies of its rest. The next write adds that. */
  readonly isIncomplete?: true
  /** The other program that wrote it last, if it is incomplete. */
  readonly otherWriter?: string
}

/** `clarion restore --move` orders that an address goes back to the Services that had it in a backup. */
export interface Move {
  /** The time of the order, in milliseconds since the epoch. */
  readonly at: number
  /** The Services that do not have it yet, each with all its former addresses. */
  readonly to: ReadonlyMap<ServiceKey, readonly Ip[]>
  /** These holders have no address to go back to. They make way if another one is free. */
  readonly evicts: readonly ServiceKey[]
  /** As in a restored claim. */
  readonly overrides: readonly string[]
}

export type ClaimPhase = 'Assigned' | 'Releasing' | 'Resting'

/** A freed address that is kept for its last holder. Times are milliseconds since the epoch. */
export interface Cooldown {
  /** Its last holder; who could share with that one counts as well. */
  readonly for: ServiceKey | undefined
  readonly since: number
  readonly until: number
  /** The claim came from a backup, and its Service has not. Such an address rests in any pool. */
  readonly isRestored?: true
}

export interface Sharing {
  /** Never ''. */
  readonly key: string
  readonly backend: string
}

/** What a Service requested while its address met that request (addresses/met-request.ts). */
export interface MetRequest {
  readonly pool?: string | undefined
  readonly reservation?: string | undefined
}

export interface Holder {
  readonly service: ServiceKey
  readonly uid: string
  /** Its ports on a shared address; empty where nothing is shared. */
  readonly ports: readonly PortText[]
  /** Absent if the Service names no reservation, and no pool that was renamed. */
  readonly met?: MetRequest
  /** The Service is giving the address up, and its ports are not free yet: since it had this resourceVersion. */
  readonly releasing?: string
}

const NO_LIST: readonly never[] = []

/**
 * A copy of a list that is kept for each of thousands of Services, as small as it can be: V8 gives one that grew element by element room for
 * seventeen. All that are empty are one.
 */
export function compact<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? NO_LIST : [...list]
}
