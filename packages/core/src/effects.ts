/**
 * All writes to the cluster, as values. A decision is a list of effects per Service; they are done in order, and the first refused one ends
 * them (the Service is planned again then).
 */

import type { Ip } from '@clarion/inet'
import type { ConditionType } from './conditions.ts'
import type { ConfigObjects } from './config/objects.ts'
import type {
  ConditionView,
  Cooldown,
  Holder,
  MetRequest,
  PortText,
  ServiceKey,
  ServiceView,
  Sharing,
  SpeakerWait,
} from './facts.ts'
import type { NodeHealth } from './node-health.ts'
import type { SessionReport } from './route/reach.ts'

export type Effect = ClaimEffect | ServiceEffect | OperatorEffect

/** Why an effect was not done. Conflict: a precondition failed, look again. Unavailable: try again later. */
export type EffectRefusal = 'AlreadyExists' | 'Conflict' | 'NotFound' | 'Forbidden' | 'Invalid' | 'Unavailable'

export type Outcome = { readonly done: true } | { readonly done: false; readonly why: EffectRefusal; readonly message: string }

/** Writes to a Service, and its events. */
export type ServiceEffect = WriteStatus | WriteCondition | RemoveCondition | RecordEvent

/**
 * Status and the annotation metallb.io/ip-allocated-from-pool in one write, with the Service's resourceVersion as precondition. No
 * addresses: the status is cleared and the annotation removed. It is done even if the status does not change, and always changes the
 * resourceVersion: a status write that was decided before must fail (see allocation.md, free).
 */
export interface WriteStatus {
  readonly do: 'write-status'
  readonly service: ServiceKey
  readonly uid: string
  readonly resourceVersion: string
  readonly ips: readonly Ip[]
  readonly pool: string | undefined
  /** The condition clarion.dev/AddressAssigned that goes with it; null removes it, undefined leaves it. */
  readonly condition?: ConditionView | null
  /**
   * The write also removes clarion.dev/Announced, because the Service is no load balancer any more. A later write could be lost in a change
   * of leader: the next leader lists only load balancers, and finds this Service only while it has a claim.
   */
  readonly removesAnnounced?: true
  /**
   * Addresses that go back into the status because of claims read earlier. The Service may be newer than the known claims: the claims are
   * read first, past every cache, and if one is not Assigned to this uid, the effect is refused with Conflict.
   */
  readonly onlyIfClaimed?: readonly Ip[]
  /**
   * Addresses that leave the status because no claim of this Service on them is known. The known claims may be outdated: they are read
   * first, past every cache, and if one is Assigned to this uid, the effect is refused with Conflict.
   */
  readonly unlessClaimed?: readonly Ip[]
}

/** One condition of a Service; conditions of other writers stay. The uid is a precondition, the resourceVersion is not. */
export interface WriteCondition extends ConditionView {
  readonly do: 'write-condition'
  readonly service: ServiceKey
  readonly uid: string
  readonly type: ConditionType
  /** The annotation for backups is written with it. */
  readonly backsUp?: true
}

/** As `write-condition`. It succeeds if there is none. */
export interface RemoveCondition {
  readonly do: 'remove-condition'
  readonly service: ServiceKey
  readonly uid: string
  readonly type: ConditionType
}

/** An event on a Service. Reasons are MetalLB's. */
export interface RecordEvent {
  readonly do: 'record-event'
  readonly service: ServiceKey
  readonly uid: string
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly message: string
}

/** Writes to an AddressClaim. */
export type ClaimEffect = ClaimAddress | ClaimEdit | MarkReleasing | DeleteClaim | StartCooldown | EndCooldown

/**
 * Creates the AddressClaim of one address; refused with AlreadyExists if there is one. That claim is then among the facts, if it could be
 * read.
 */
export interface ClaimAddress {
  readonly do: 'claim-address'
  readonly address: Ip
  readonly pool: string
  readonly service: ServiceKey
  readonly serviceUid: string
  /** Undefined: no other Service may hold it. */
  readonly sharing: Sharing | undefined
  /** Its ports on the address; empty where nothing is shared. */
  readonly ports: readonly PortText[]
  readonly met?: MetRequest
}

/**
 * Compare-and-swap of a claim's holders: the Service is one of them afterwards, with these ports. An only holder also sets the sharing
 * terms. Refused with Conflict if other holders have other terms or use one of the ports (`editClaim`).
 */
export interface JoinClaim extends Omit<ClaimAddress, 'do' | 'pool'> {
  readonly do: 'join-claim'
  /** The Service takes the place of this holder from a backup, unless that one exists. */
  readonly onlyIfGone?: Pick<Holder, 'service' | 'uid'>
  /** The pool of the address now, if the claim names another one. */
  readonly pool?: string
  /**
   * The claim rests, and belongs to the Service afterwards. Without this flag a resting claim refuses the effect, because the caller did
   * not know of the rest.
   */
  readonly wakes?: boolean
  /** The status of the Service shows its former addresses, so the claim's move does not name it any more. */
  readonly endsMove?: true
}

/** Compare-and-swap of a claim's holders: the Service is marked as leaving, while others stay. The claim's uid is a precondition. */
export interface MarkLeaving extends Required<OnlyIfAt> {
  readonly do: 'mark-leaving'
  readonly address: Ip
  readonly claimUid: string
  readonly serviceUid: string
}

/**
 * Compare-and-swap of a claim's holders: the Service is removed, others stay. It was marked at `since`, or is gone; a later mark belongs to
 * another controller, whose status write may still come.
 */
export interface LeaveClaim extends OnlyIfGone {
  readonly do: 'leave-claim'
  readonly address: Ip
  readonly claimUid: string
  readonly serviceUid: string
  readonly since: string | undefined
}

/**
 * Compare-and-swap of a claim that an earlier release wrote: its holders stay, and their text for `kubectl get` is added. Nothing waits for
 * it.
 */
export interface CompleteClaim {
  readonly do: 'complete-claim'
  readonly address: Ip
}

/** The effects that write the holders of a claim, and leave its phase. */
export type ClaimEdit = JoinClaim | MarkLeaving | LeaveClaim | CompleteClaim

/** Compare-and-swap of the claim's phase to Releasing. Its holder is marked as leaving. */
export interface MarkReleasing extends OnlyIfGone, OnlyIfAt {
  readonly do: 'mark-releasing'
  readonly address: Ip
  readonly claimUid: string
  readonly resourceVersion: string
}

export interface OnlyIfAt {
  /**
   * The claim's holder exists and does not use the address. Its status may be newer than the known one: the Service is read first, past
   * every cache, and if it has another version, the effect is refused with Conflict.
   */
  readonly onlyIfAt?: Pick<ServiceView, 'key' | 'resourceVersion'>
}

/** Deletes the claim in phase Releasing; preconditions are its uid, and the leaving holder with its mark (`whyNotFreed`). */
export interface DeleteClaim extends Freeing {
  readonly do: 'delete-claim'
}

/** Replaces the deletion: compare-and-swap of the claim's phase to Resting. It has no holder then. */
export interface StartCooldown extends Freeing {
  readonly do: 'rest-claim'
  readonly cooldown: Omit<Cooldown, 'since'>
}

export interface Freeing extends OnlyIfGone {
  /** The time of the claim's move when this was planned. A move that was ordered since must not be deleted with the claim. */
  readonly moveAt?: number
  readonly address: Ip
  readonly claimUid: string
  /** Its last holder. */
  readonly serviceUid: string
  /** The mark of the holder, unless it is gone: a later mark belongs to another controller, whose status write may still come. */
  readonly since: string | undefined
}

/** Deletes the claim in phase Resting; uid and resourceVersion are preconditions. */
export interface EndCooldown {
  readonly do: 'end-rest'
  readonly address: Ip
  readonly claimUid: string
  readonly resourceVersion: string
}

/**
 * The claim's holder seems to be gone. It may be newer than the known Services: the holder is read first, past every cache, and if it
 * exists with this uid, the effect is refused with Conflict. A deleted uid never comes back.
 */
export interface OnlyIfGone {
  readonly onlyIfGone?: Pick<Holder, 'service' | 'uid'>
}

/** Writes to, and events of, the operator's objects and our own. */
export type OperatorEffect =
  | WriteL2Status
  | DeleteL2Status
  | DeleteFormerL2Statuses
  | WriteBgpStatus
  | DeleteBgpStatus
  | WritePoolStatus
  | WriteReservationStatus
  | WriteQuotaStatus
  | WriteConfigurationState
  | RecordOperatorEvent
  | RecordNodeEvent
  | MakeGossipSecret
  | KeepConfig
  | ListDormantPeers

/** ServiceL2Status of a Service on this node; `interfaces` are those that answer, and `unanswered` is a remark on a conflict. */
export interface WriteL2Status {
  readonly do: 'write-l2-status'
  readonly service: ServiceKey
  readonly node: string
  readonly interfaces: readonly string[]
  readonly unanswered?: string | undefined
  readonly lastMove?: string | undefined
}

export interface DeleteL2Status {
  readonly do: 'delete-l2-status'
  readonly service: ServiceKey
  readonly node: string
}

/** Deletes the statuses that these nodes have left for these Services, as far as this node still answers for them. */
export interface DeleteFormerL2Statuses {
  readonly do: 'delete-former-l2-statuses'
  readonly nodes: readonly string[]
  readonly services: readonly ServiceKey[]
}

/** ServiceBGPStatus of a Service on this node. As in MetalLB, it names the peers whether their sessions are up or not. */
export interface WriteBgpStatus {
  readonly do: 'write-bgp-status'
  readonly service: ServiceKey
  readonly node: string
  readonly peers: readonly string[]
}

export interface DeleteBgpStatus {
  readonly do: 'delete-bgp-status'
  readonly service: ServiceKey
  readonly node: string
}

/** Counters of an IPAddressPool; bigint, because an IPv6 pool exceeds 2^53. */
export interface WritePoolStatus {
  readonly do: 'write-pool-status'
  readonly pool: string
  readonly assignedIPv4: bigint
  readonly assignedIPv6: bigint
  readonly availableIPv4: bigint
  readonly availableIPv6: bigint
}

/** The whole status of an AddressReservation; conditions of other writers stay. The uid is a precondition. */
export interface WriteReservationStatus {
  readonly do: 'write-reservation-status'
  readonly name: string
  readonly uid: string
  /** The generation of the spec that was judged. */
  readonly generation: number | undefined
  /** If it has chosen others already, they stay, and the effect is refused with Conflict. */
  readonly chosen: readonly Ip[]
  /** The holders of its addresses, for people; undefined: none. */
  readonly heldBy: string | undefined
  readonly addresses: readonly ReservedAddress[]
  readonly conditions: readonly NamedCondition[]
}

export interface ReservedAddress {
  /** An address, or an entry of several as written. */
  readonly address: string
  readonly state: 'Free' | 'Bound' | 'HeldByOther' | 'OutsidePools'
  readonly holder: ServiceKey | undefined
}

export interface NamedCondition extends ConditionView {
  readonly type: string
}

/** As `write-reservation-status`, of an AddressQuota. */
export interface WriteQuotaStatus {
  readonly do: 'write-quota-status'
  readonly name: string
  readonly uid: string
  readonly generation: number | undefined
  readonly used: readonly QuotaUse[]
  readonly conditions: readonly NamedCondition[]
}

export interface QuotaUse {
  /** '': all together. */
  readonly namespace: string
  readonly ipv4: number
  readonly ipv6: number
}

/** ConfigurationState of a program: `controller` or `speaker-<node>`. */
export interface WriteConfigurationState {
  readonly do: 'write-configuration-state'
  readonly name: string
  readonly result: 'Valid' | 'Invalid'
  /** Sentences, one per fault; empty when valid. */
  readonly errors: readonly string[]
  /** Sentences about valid parts that are probably not meant. They make nothing invalid. */
  readonly warnings: readonly string[]
  /** The BGP sessions of a speaker. Each becomes a condition. */
  readonly sessions?: readonly SessionReport[] | undefined
  readonly wait?: SpeakerWait | undefined
  readonly health?: NodeHealth | undefined
  /** The nodes that a speaker reports as lost. */
  readonly lostNodes?: readonly string[] | undefined
  /** A speaker sees no gossip Secret. The controller may not read the Secret, so only this tells it. */
  readonly lacksGossipSecret?: boolean | undefined
  /** The Services for which this speaker reports why no node answers. */
  readonly unanswered?: ReadonlyMap<ServiceKey, string> | undefined
  /** The Services for which the cluster refuses a write of the controller, with the server's reason. */
  readonly refusedWrites?: ReadonlyMap<ServiceKey, string> | undefined
  /** The living nodes that a controller with early marking cannot reach. */
  readonly blockedNodes?: readonly string[] | undefined
}

/** The Secret from which speakers take their gossip key. An existing one is never overwritten: AlreadyExists. */
export interface MakeGossipSecret {
  readonly do: 'make-gossip-secret'
  readonly name: string
  /** Raw standard base64 of 16 random bytes: 22 characters. */
  readonly secret: string
  /** The Deployment that owns it, in its namespace; undefined: no owner. */
  readonly deployment: string | undefined
}

/** Keeps the configuration in force if its kinds are deleted, for programs that start afterwards. */
export interface KeepConfig {
  readonly do: 'keep-config'
  readonly objects: ConfigObjects
}

/** Names the existing BGPPeers as dormant, if a Clarion without BGP wrote the kept configuration. Otherwise it changes nothing. */
export interface ListDormantPeers {
  readonly do: 'list-dormant-peers'
  readonly peers: readonly string[]
}

/** An event on the speaker's own Node. */
export interface RecordNodeEvent extends Pick<RecordOperatorEvent, 'type' | 'reason' | 'message'> {
  readonly do: 'record-node-event'
  readonly node: string
}

/** An event that concerns no single Service, on the controller's ConfigurationState; the sentence is for the operator. */
export interface RecordOperatorEvent {
  readonly do: 'record-operator-event'
  readonly type: 'Normal' | 'Warning'
  readonly reason: string
  readonly message: string
}
