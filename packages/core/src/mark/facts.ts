import type { NodeView, ServiceKey, ServiceView, SpeakerPodView } from '../facts.ts'

/** Everything that the controller reads before it marks a pod of a dead node as not ready (lost-nodes.ts). */
export interface MarkingFacts {
  /** For the node of each speaker, the nodes whose heartbeats that speaker reports as lost. */
  readonly reports: ReadonlyMap<string, readonly string[]>
  /** The pods of the speakers. `state` is `starting`, `ready` or `terminating`. */
  readonly speakers: ReadonlyMap<string, Pick<SpeakerPodView, 'node' | 'ip' | 'gossipPort'> & { readonly state?: string }>
  readonly nodes: ReadonlyMap<string, Pick<NodeView, 'notReady'>>
  readonly services: ReadonlyMap<ServiceKey, Pick<ServiceView, 'isLoadBalancer' | 'loadBalancerClass' | 'onlyLocalEndpoints'>>
  /** The Services of every type in the scope's `clusterIpNamespaces`. A namespace whose watch is broken has none. */
  readonly applicationServices: Pick<ReadonlyMap<ServiceKey, ApplicationService>, 'get'>
  /** The EndpointSlices of all Services, whatever their type. */
  readonly slices: ReadonlyMap<string, BackendSlice>
  /** A watch is broken, so a Service may have fewer endpoints than it seems. */
  readonly isStale: boolean
}

export interface ApplicationService {
  readonly isClusterIp: boolean
  /**
   * Any ready pod can serve any client. That is not so if the Service is headless, publishes unready addresses, or has the internal
   * or external traffic policy Local: its clients then need one certain pod, and a wrong mark could take it from them.
   */
  readonly hasInterchangeablePods: boolean
}

/** An EndpointSlice with its pods. */
export interface BackendSlice {
  readonly service: ServiceKey
  /** The address family and name of each port, such as `IPv4/http`. An endpoint can stand in for another only on the same port. */
  readonly ports: readonly string[]
  readonly backends: readonly Backend[]
}

export interface Backend {
  readonly node: string | undefined
  readonly pod: PodRef | undefined
  readonly isReady: boolean
}

/** A DaemonSet or StatefulSet. The controller reads them only when it is about to mark a pod. */
export interface Workload {
  readonly kind: 'DaemonSet' | 'StatefulSet'
  readonly name: string
  /** A rolling update has old pods left to replace, and would delete an unready one at once. It may be stuck until somebody mends it. */
  readonly isUpdating: boolean
}

export interface PodRef {
  readonly namespace: string
  readonly name: string
  readonly uid: string
}
