/**
 * The types of a connection test, from raw to evaluated:
 *
 * - A `Share` counts the connections to one port: "3 of 8 were accepted".
 * - A `Trial` has these counts for one Service, and the clues that were collected about a failure.
 * - An `Attempt` is the evaluation of a trial by classify-trial.ts: a verdict, a message and a fix.
 */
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
  /** The Service's IP of the other family. It is `unanswered` if it fails, but this machine may merely lack a route to it. */
  readonly other?: { readonly address: Ip; readonly is: 'working' | 'failing' | 'unanswered' | 'untested' }
  /** These ports got no connection, because their servers may ban clients. */
  readonly sparedPorts?: readonly ServicePort[]
  /** All tried ports belong to servers that may ban clients, so sweep.ts must not use the Service for control connections. */
  readonly allPortsMayBan?: boolean
  /** The addresses of this machine. */
  readonly own: readonly OwnAddress[]
  readonly vantage: Vantage
  /**
   * The node that gets the IP's traffic, if its address is known. Without a layer 2 owner it is any node, preferably one with a
   * pod of the Service.
   */
  readonly node: Pick<NodeAddress, 'name' | 'ip'> | undefined
  /** The node accepted a connection to its own address. */
  readonly reachesNode: boolean
  /** Messages about the faults that these connections cannot show. */
  readonly unproven: readonly string[]
  /** No node is known to own the IP in layer 2, so it is taken to be announced by BGP. */
  readonly isRouted: boolean
  /** Whether the IP is in a subnet of its owner. It is undefined unless the owner's speaker has reported that. */
  readonly inSubnet: boolean | undefined
  /** The clues about one of the failed ports, or undefined if all connections were accepted. */
  readonly failure: Failure | undefined
  /** Why the result may say nothing about this Service, such as a rate limit that blocks this machine. sweep.ts sets it. */
  readonly whyInconclusive?: string
}

export interface Untried extends Pick<Trial, 'sparedPorts'> {
  readonly service: Pick<ServiceView, 'key'>
  /** Why the Service was not tested, worded to follow "because". */
  readonly untried: string
}

/** A reason for failing connections that another check has found. */
export interface KnownFault {
  readonly place: 'Way' | 'Node' | 'Pod'
  readonly message: string
  readonly remedy: string | null
}

/** The outcome of several connections to one port. */
export interface Share {
  /** The result is `accepted` if all connections were. Otherwise it says how the first failed one ended. */
  readonly result: DialResult
  readonly tried: number
  readonly accepted: number
  /** The worst outcome after a handshake. `replyCount` connections ended that way. */
  readonly reply?: Reply | undefined
  readonly replyCount?: number
  /** The codes of the DNS replies, such as REFUSED. */
  readonly dnsCode?: string
  /** The first connections were accepted and all later ones failed, which suggests a rate limit. */
  readonly isLimited?: boolean
}

export interface PortResult extends Share {
  readonly port: number
  readonly protocol?: string
}

/** The details of one port that failed. */
export interface Failure extends Share {
  readonly port: ServicePort
  /** The results at the port's node port on `Trial.node`, if that was tried. */
  readonly atNodePort: Share | undefined
  readonly comparison?: NodeComparison | undefined
  /** No EndpointSlice of the Service has this port. */
  readonly lacksPort: boolean
  readonly sourceRanges: readonly Cidr[]
  readonly policy: Policy | undefined
  /** Why it is unknown whether a policy restricts the pods. */
  readonly whyPolicyUnknown?: string | undefined
}

/** The node port fails on a node that gets the Service's traffic, and works on another. */
export interface NodeComparison {
  readonly failing: readonly string[]
  readonly serving: readonly string[]
  /**
   * How to move the traffic, and the side effects. It is set if some nodes that would take over were tested, and these all
   * worked. Only a few nodes are tested.
   */
  readonly firstAid: string | undefined
}

/** Whether clients reach a Service, as far as this machine has seen. `-o json` prints it. */
export interface Verdict {
  readonly outcome: 'Works' | 'Fails' | 'CannotTell'
  readonly message: string
  /** With `Works`, these messages name the faults that the test cannot see. */
  readonly unproven?: readonly string[]
}

/** The evaluated connection test of one Service. `-o json` prints it. */
export interface Attempt {
  readonly service: string
  /** `Reached`: at least one connection was accepted. `Failed`: none was. */
  readonly result: 'Reached' | 'Failed' | 'Untried'
  readonly verdict: Verdict
  /** Why the result may not hold for clients. A failure with a caveat does not change the exit code of `doctor`. */
  readonly caveat: string | null
  readonly ports: readonly PortResult[]
  /** Where the fault seems to be. `Way` is the network path to the node. */
  readonly place: 'Way' | 'Node' | 'Pod' | null
  readonly message: string
  readonly remedy: string | null
}

// A port is "accepted" if all connections to it worked, "open" if at least one did, and "erratic" if only some did.
export const isAccepted = ({ result }: Pick<Share, 'result'>): boolean => result === 'accepted'
export const isOpen = ({ accepted }: Share): boolean => accepted > 0
export const isErratic = (share: Share): boolean => isOpen(share) && !isAccepted(share)

export const hasWrongReply = ({ reply }: Share): boolean => reply === 'plain HTTP' || reply === 'wrong protocol'
export const lacksReply = ({ reply }: Share): boolean => reply !== undefined && reply !== 'replied' && reply !== 'acknowledged'

export const isTried = (trial: Trial | Untried): trial is Trial => !('untried' in trial)
