/** What this machine saw when it connected to a Service, and what follows from it. */
import type { ServiceView } from '@clarion/core'
import type { Cidr, Ip } from '@clarion/inet'
import type { DialResult, OwnAddress } from '../cluster/dial.ts'
import type { Policy } from '../cluster/network-policies.ts'
import type { ServicePort } from '../cluster/service-objects.ts'
import type { Reply } from './read-reply.ts'
import type { NodeAddress, Vantage } from './vantage.ts'

export interface Trial {
  readonly service: Pick<ServiceView, 'key' | 'namespace' | 'name' | 'onlyLocalEndpoints' | 'healthCheckNodePort'>
  readonly address: Ip
  readonly ports: readonly PortResult[]
  readonly untriedPorts: number
  /** The Service's IP of the other family. It is `unanswered` if it fails, and this machine may merely lack a way to it. */
  readonly other?: { readonly address: Ip; readonly is: 'working' | 'failing' | 'unanswered' | 'untested' }
  /** These ports got no connection, because their servers may ban clients. */
  readonly sparedPorts?: readonly ServicePort[]
  /** The Service must get no further connection, so it cannot serve as a control. */
  readonly hasOnlyGuardedPorts?: boolean
  readonly own: readonly OwnAddress[]
  readonly vantage: Vantage
  /** The owner. A routed address has none, so this is a node with a pod of the Service. */
  readonly node: Pick<NodeAddress, 'name' | 'ip'> | undefined
  /** The node accepted a connection to its own address. */
  readonly reachesNode: boolean
  /** Sentences about what these connections cannot show. */
  readonly unproven: readonly string[]
  readonly isRouted: boolean
  /** The owner's speaker says whether its node has the address's subnet. */
  readonly inSubnet: boolean | undefined
  readonly failure: Failure | undefined
  /** Why a failure among many connections may not be the fault of this Service. */
  readonly doubt?: string
}

export interface Untried extends Pick<Trial, 'sparedPorts'> {
  readonly service: Pick<ServiceView, 'key'>
  readonly untried: string
}

/** Another check knows a reason why connections fail. */
export interface KnownFault {
  readonly place: 'Way' | 'Node' | 'Pod'
  readonly message: string
  readonly remedy: string | null
}

/** The outcome of several connections to one port. */
export interface Share {
  /** It is `accepted` only if all were, and otherwise says how the first failed one ended. */
  readonly result: DialResult
  readonly tried: number
  readonly accepted: number
  /** The worst that followed a handshake, and the number of connections that ended so. */
  readonly reply?: Reply | undefined
  readonly replyCount?: number
  /** The codes of the DNS replies, such as REFUSED. */
  readonly dnsCode?: string
  /** The first connections were accepted, and all later ones failed. */
  readonly isLimited?: boolean
}

export interface PortResult extends Share {
  readonly port: number
  readonly protocol?: string
}

/** The details of one port that failed. */
export interface Failure extends Share {
  readonly port: ServicePort
  readonly atNodePort: Share | undefined
  readonly comparison?: NodeComparison | undefined
  readonly lacksPort: boolean
  readonly sourceRanges: readonly Cidr[]
  readonly policy: Policy | undefined
}

/** The node port fails on a node that gets the Service's traffic, and works on another. */
export interface NodeComparison {
  readonly failing: readonly string[]
  readonly serving: readonly string[]
  /** How to move the traffic, and at what price. It is undefined unless the traffic would go to nodes that serve. */
  readonly firstAid: string | undefined
}

/** Whether clients reach a Service, as far as this machine has seen. `-o json` prints it. */
export interface Verdict {
  readonly outcome: 'Works' | 'Fails' | 'CannotTell'
  readonly message: string
  /** If it works: sentences about the faults that the test cannot see. */
  readonly unproven?: readonly string[]
}

/** `-o json` prints it. */
export interface Attempt {
  readonly service: string
  /** `Reached`: at least one connection was accepted. `Failed`: none was. */
  readonly result: 'Reached' | 'Failed' | 'Untried'
  readonly verdict: Verdict
  /** Why the result may not hold for clients. A failure with a caveat does not change the exit code of `doctor`. */
  readonly caveat: string | null
  readonly ports: readonly PortResult[]
  readonly place: 'Way' | 'Node' | 'Pod' | null
  readonly message: string
  readonly remedy: string | null
}

export const isAccepted = ({ result }: Pick<Share, 'result'>): boolean => result === 'accepted'
export const isOpen = ({ accepted }: Share): boolean => accepted > 0
export const isErratic = (share: Share): boolean => isOpen(share) && !isAccepted(share)

export const hasWrongReply = ({ reply }: Share): boolean => reply === 'plain HTTP' || reply === 'wrong protocol'
export const lacksReply = ({ reply }: Share): boolean => reply !== undefined && reply !== 'replied' && reply !== 'acknowledged'

export const isTried = (trial: Trial | Untried): trial is Trial => !('untried' in trial)
