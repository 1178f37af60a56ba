import type { Ip, Mac } from '@clarion/inet'

/** First 8 bytes of the SHA-256 of a node's name, as 16 hexadecimal digits. */
export type NodeId = string

/** One life of a speaker: 8 random bytes, as 16 hexadecimal digits. */
export type BootId = string

/**
 * beat: sent every interval to the group. ask: a beat to one silent member, which answers at once. echo: proves that an unknown boot id is
 * alive, by returning its nonce. list: all holds, in pieces, to the member that requested them.
 */
export type HeartbeatKind = 'beat' | 'ask' | 'echo' | 'list'

/** The health checks of a node, each by the name of its failure. */
export const CHECK_BITS = { ForwardingOff: 1, ProxyUnhealthy: 2, ClusterViewStale: 4, OtherFamilyOff: 8 } as const

/** The state of a speaker and of the sending link. The sender is a link of a node, not the node. */
export interface Heartbeat {
  readonly kind: HeartbeatKind
  /** Its facts are synced and it is a member of the gossip cluster. Otherwise it is a witness, not a candidate. */
  readonly ready: boolean
  readonly leaving: boolean
  /** It has no way to the pods of other nodes. */
  readonly isolated: boolean
  /** Gossip connects it with another node. Speakers before 0.5 do not say so. */
  readonly gossips?: boolean | undefined
  /** The CHECK_BITS of the checks that its node passes. Speakers before 0.10 make none. */
  readonly passes?: number | undefined
  /** It keeps failing a check that another node passes. Speakers before 0.10 ignore that, so they take nothing from it. */
  readonly sick?: boolean | undefined
  /** The sending link has no IPv6 address at all, so its kernel drops IPv6 packets. */
  readonly lacksIpv6?: boolean | undefined
  /** From the UID of Service default/kubernetes, 16 hexadecimal digits. */
  readonly cluster: string
  readonly node: NodeId
  readonly linkIndex: number
  readonly boot: BootId
  /** Counts the frames of this boot id on this link. */
  readonly sequence: number
  readonly intervalMs: number
  /** The highest resourceVersion that its watches have reached. */
  readonly revision: bigint
  /** For all addresses that it holds on this link: their number, and a digest that does not depend on their order. */
  readonly holdCount: number
  readonly holdDigest: number
  /** About members on this link: suspects first, then holders. */
  readonly reports: readonly MemberReport[]
  readonly holds: readonly Hold[]
  /** The nonce that `ask` requests and `echo` returns: 8 bytes as 16 hexadecimal digits. */
  readonly nonce: string | undefined
  /** Missing in heartbeats of speakers that do not know it. */
  readonly ignored?: readonly IgnoredAnnouncement[]
  readonly left?: readonly LeftAddress[]
  /** Addresses of this speaker that clients have just requested: after its failure they are taken first. */
  readonly requested?: readonly Ip[] | undefined
  /** The sender's kernel answers probes for this address of its own, also while its speaker is slow. */
  readonly address?: Ip | undefined
  /** The sender's pod is being replaced. Its node goes on forwarding, and answers probes for this address of its own. */
  readonly restart?: Ip | undefined
}

/** The sender holds the address, and does not answer: another machine does (annotation clarion.dev/conflict: yield). */
export interface LeftAddress {
  readonly address: Ip
  readonly mac: Mac
}

/** The sender has sent requests for an address of another speaker, and another machine has answered: clients do not reach the holder. */
export interface IgnoredAnnouncement {
  readonly address: Ip
  readonly mac: Mac
  /** Since the last takeover, up to 127. */
  readonly times: number
}

/** A report without any flag is about the member's kernel: it has answered a probe of the sender `ageMs` ago. */
export interface MemberReport {
  readonly node: NodeId
  readonly linkIndex: number
  /** Milliseconds since its last authentic frame, at the time of the report. */
  readonly ageMs: number
  /** Its frames arrive. */
  readonly arrives: boolean
  /** Its frames arrive, and its heartbeats report ours. Or its speaker is silent, and its kernel answers: the age is 0 then. */
  readonly heard: boolean
  /** It is silent, and members that hear it should report that. */
  readonly suspect: boolean
}

/** An address that the sender answers for on this link. */
export interface Hold {
  readonly address: Ip
  /** Raised by each takeover. */
  readonly term: number
  /** By its own facts the sender is no candidate. */
  readonly declined: boolean
  /** It held the address until a moment ago. */
  readonly stopped: boolean
  /** The sender answers with the MAC of this node. The digest omits the field, so it changes only together with the term. */
  readonly standsInFor?: NodeId | undefined
}

/** Why a frame is no valid heartbeat. */
export type HeartbeatWireDrop =
  | 'heartbeat-truncated'
  | 'heartbeat-malformed'
  | 'heartbeat-other-version'
  | 'heartbeat-foreign-cluster'
  | 'heartbeat-not-authentic'
