import type { NodeView, ServiceKey, ServiceView, SpeakerPodView } from '../facts.ts'

/** Everything that the controller reads before it marks a pod. */
export interface MarkingFacts {
  /** The nodes that each speaker reports as lost, by the speaker's node. */
  readonly reports: ReadonlyMap<string, readonly string[]>
  readonly speakers: ReadonlyMap<string, Pick<SpeakerPodView, 'node' | 'ip' | 'gossipPort'> & { readonly state?: string }>
  readonly nodes: ReadonlyMap<string, Pick<NodeView, 'notReady'>>
  readonly services: ReadonlyMap<ServiceKey, Pick<ServiceView, 'isLoadBalancer' | 'loadBalancerClass' | 'onlyLocalEndpoints'>>
  /** The EndpointSlices of all Services, whatever their type. */
  readonly slices: ReadonlyMap<string, BackendSlice>
  /** A watch is broken, so a Service may have fewer endpoints than it seems. */
  readonly isStale: boolean
}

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

export interface PodRef {
  readonly namespace: string
  readonly name: string
  readonly uid: string
}
