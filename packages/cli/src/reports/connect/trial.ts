/** What this machine saw when it connected to a Service, and what follows from it. */
import type { ServiceView } from '@clarion/core'
import type { Cidr, Ip } from '@clarion/inet'
import type { DialResult, OwnAddress } from '../../cluster/dial.ts'
import type { Policy, ServicePort } from '../../cluster/service-objects.ts'
import type { NodeAddress, Vantage } from './vantage.ts'

export interface Trial {
  readonly service: Pick<ServiceView, 'key' | 'namespace' | 'name' | 'onlyLocalEndpoints'>
  readonly address: Ip
  readonly ports: readonly PortResult[]
  readonly untriedPorts: number
  readonly own: readonly OwnAddress[]
  readonly vantage: Vantage
  /** The owner. A routed address has none, so this is a node with a pod of the Service. */
  readonly node: Pick<NodeAddress, 'name' | 'ip'> | undefined
  /** The node accepted a connection to its own address. */
  readonly reachesNode: boolean
  readonly podNodes: readonly string[]
  readonly isRouted: boolean
  /** The owner's speaker says whether its node has the address's subnet. */
  readonly inSubnet: boolean | undefined
  /** The owner has found another machine with the address. */
  readonly isContested: boolean
  readonly failure: Failure | undefined
}

export interface PortResult {
  readonly port: number
  readonly result: DialResult
}

/** The details of the lowest port that failed. */
export interface Failure {
  readonly port: ServicePort
  readonly result: DialResult
  readonly atNodePort: DialResult | undefined
  readonly lacksPort: boolean
  readonly sourceRanges: readonly Cidr[]
  readonly policy: Policy | undefined
}

/** Whether clients reach a Service, as far as this machine has seen. `-o json` prints it. */
export interface Verdict {
  readonly outcome: 'Works' | 'Fails' | 'CannotTell'
  readonly message: string
}

/** `-o json` prints it. */
export interface Attempt {
  readonly service: string
  /** `Reached`: at least one port accepted. `Failed`: none did. */
  readonly result: 'Reached' | 'Failed' | 'Untried'
  readonly verdict: Verdict
  /** Why the result may not hold for clients. A failure with a caveat does not change the exit code of `doctor`. */
  readonly caveat: string | null
  readonly ports: readonly PortResult[]
  readonly place: 'Way' | 'Node' | 'Pod' | null
  readonly message: string
  readonly remedy: string | null
}

export const isAccepted = ({ result }: PortResult): boolean => result === 'accepted'
