/**
 * The types of one allocation: the request of a Service, the decision about it, and the refusals that explain a decision.
 *
 * An AddressClaim ("claim") is the stored record of one address and its Services. An address is "planned" once it is chosen for a Service,
 * until its claim exists. allocate/decide.ts makes the decisions, and allocate/effects.ts turns them into writes.
 */
import type { Family, Ip } from '@clarion/inet'
import type { PortText, ServiceKey, ServiceView } from '../facts.ts'
import type { NotFor } from '../pools/service-allocation.ts'
import type { QuotaRefusal } from '../reserve/quotas.ts'
import type { Reservation } from '../reserve/reservations.ts'

/** A Service, and all facts about it that are read once before the decision. */
export interface AllocationRequest {
  readonly service: ServiceView
  /** The families that the Service's addresses must have. */
  readonly families: IpFamilies
  /** True for a PreferDualStack Service with cluster IPs of both families: it takes one address if it cannot get two. */
  readonly oneIsEnough: boolean
  /** The exact addresses that the Service requests, if any. They fit `families`. */
  readonly ips: readonly Ip[]
  /**
   * The reservation that the Service's addresses must come from, if it requests one and no exact addresses. The search also puts a
   * reservation here that binds the Service or its namespace, while it tries that one.
   */
  readonly reservation: Reservation | undefined
  /**
   * Why the request is unreadable, contradictory, or names something that the Service cannot use. It then gets no new address, but this
   * alone takes none away.
   */
  readonly invalid: Refusal | undefined
  /**
   * The Service's own addresses that it can still hold, in this order: claimed, planned, shown in its status, restored from a backup.
   * Within the first three groups, IPv4 and lower addresses come first.
   */
  readonly own: readonly Ip[]
  /**
   * The former addresses of this Service or of a deleted one with its name, which claims, cooldowns or NetBox still record. Within a pool,
   * they are preferred to all but `own`.
   */
  readonly inherited: readonly Ip[]
  /** The addresses that the Service has now, and must hand over to other Services because of `clarion restore --move`. */
  readonly leaves?: readonly Ip[]
  /** The current time, in milliseconds since the epoch. */
  readonly now: number
}

export type Decision = Kept | Granted | Refused | Cleared | NotOurs

/** Addresses of one Service and the pool that has them. */
export interface Held {
  readonly ips: readonly Ip[]
  readonly pool: string
}

/** The Service keeps the addresses that its status shows. A missing claim or annotation is added. */
export interface Kept extends Held {
  readonly decision: 'Kept'
  /** Why a PreferDualStack Service has one address only. */
  readonly additional: Refusal | undefined
}

/** The Service gets addresses that its status does not show yet. */
export interface Granted extends Held {
  readonly decision: 'Granted'
  /**
   * Where the addresses come from:
   *
   * - `Requested`, `FromPool`: the Service names them, or their pool.
   * - `FromReservation`: a reservation that the Service names, or that binds it or its namespace.
   * - `Automatic`: a pool with autoAssign.
   * - `Additional`: a PreferDualStack Service keeps its address, and gets a second one.
   * - `Claimed`: they were the Service's own already or in a backup, and only its status did not show them.
   */
  readonly how: 'Requested' | 'FromPool' | 'FromReservation' | 'Automatic' | 'Additional' | 'Claimed'
  /** Why the Service could not keep the addresses that its status shows. */
  readonly lost: Refusal | undefined
  /** Why a PreferDualStack Service has one address only. */
  readonly additional: Refusal | undefined
}

/** The request of the Service cannot be met, or its writes are withheld. */
export interface Refused {
  readonly decision: 'Refused'
  readonly refusal: Refusal
  /** The addresses that the Service keeps although its request cannot be met. It loses all others, unless the pools are unknown. */
  readonly ips: readonly Ip[]
  /** The pool of `ips`, if it is known. */
  readonly pool: string | undefined
  /** Why the Service could not keep the addresses that its status shows. */
  readonly lost: Refusal | undefined
}

/** The Service was deleted or is no longer a LoadBalancer, so its addresses are freed. */
export interface Cleared {
  readonly decision: 'Cleared'
  readonly why: 'NotLoadBalancer' | 'ServiceGone'
}

/** There is nothing to assign and nothing to free. */
export interface NotOurs {
  readonly decision: 'NotOurs'
  readonly why: 'NotLoadBalancer' | 'OtherClass' | 'ServiceGone'
}

/**
 * Why a Service has no address, or too few. Logs, conditions, tests and `explain` all use the reason in `why`. The messages are in
 * allocate/messages.ts.
 */
export type Refusal = Cause & {
  /** An address that a restore keeps for a missing Service, and whose release would help (allocate/awaited-address.ts). */
  readonly awaited?: AwaitedAddress
}

/** An address that a restore keeps for a missing Service. */
export interface AwaitedAddress {
  readonly ip: Ip
  /** The missing Service. */
  readonly for: ServiceKey
  /** When the address is released, in milliseconds since the epoch. */
  readonly until: number
}

type Cause =
  | { readonly why: 'PoolsUnknown' } // no valid configuration was read yet
  | { readonly why: 'NoPools' }
  | { readonly why: 'NoClusterIPs' }
  | { readonly why: 'NotEnoughClusterIPs'; readonly has: readonly Family[] }
  | { readonly why: 'RequestInvalid'; readonly message: string }
  | { readonly why: 'NoAddress' } // an empty list of addresses was checked
  | { readonly why: 'TooManyAddresses'; readonly ips: readonly Ip[] }
  | { readonly why: 'SameFamilyTwice'; readonly ips: readonly Ip[] }
  | { readonly why: 'UnreadableAddresses'; readonly texts: readonly string[] }
  | { readonly why: 'FamilyMismatch'; readonly ips: readonly Ip[]; readonly wanted: IpFamilies } // the requested IPs have other families
  | { readonly why: 'FamiliesChanged'; readonly ips: readonly Ip[]; readonly wanted: IpFamilies } // the present IPs have other families
  | { readonly why: 'UnknownPool'; readonly pool: string }
  // The Service requests `pool` and `ips`, but those lie in the pool `home`.
  | { readonly why: 'PoolNotCompatible'; readonly ips: readonly Ip[]; readonly pool: string; readonly home: string }
  | { readonly why: 'OutsideEveryPool'; readonly ips: readonly Ip[] }
  | { readonly why: 'NotInOnePool'; readonly ips: readonly Ip[]; readonly pools: readonly string[] }
  // `by` is undefined if `node` has the address, or if its claim cannot be read.
  | { readonly why: 'AddressTaken'; readonly ip: Ip; readonly by: ServiceKey | undefined; readonly node?: string }
  | { readonly why: 'AddressReleasing'; readonly ip: Ip; readonly by: ServiceKey | undefined }
  | { readonly why: 'AddressResting'; readonly ip: Ip; readonly until: number } // the Service requests an address in a strict cooldown
  | { readonly why: 'AddressResting'; readonly pool: string } // the pool has no other addresses
  | {
      readonly why: 'SharingDiffers'
      readonly ip: Ip
      readonly service: ServiceKey
      readonly by: readonly ServiceKey[]
      /** The setting that differs. Undefined means the sharing key. */
      readonly differs?: 'externalTrafficPolicy' | 'selector' | undefined
    }
  | { readonly why: 'PortInUse'; readonly ip: Ip; readonly port: PortText; readonly by: ServiceKey }
  | { readonly why: 'TooManySharers'; readonly ip: Ip; readonly most: number }
  | { readonly why: 'PoolExhausted'; readonly pool: string; readonly wanted: IpFamilies }
  | { readonly why: 'PoolsExhausted'; readonly wanted: IpFamilies; readonly untried?: boolean } // untried: no pool even applies
  // The requested `pool`, or else each pool that applies, has no range of the family `lacks`. `dual` means that none has both families.
  | { readonly why: 'PoolLacksFamily'; readonly lacks: IpFamilies; readonly pool?: string }
  | { readonly why: NotFor; readonly pool: string }
  | { readonly why: 'PoolChanged'; readonly from: string; readonly to: string } // the Service requests the pool `to`
  | { readonly why: 'AddressReserved'; readonly ip: Ip; readonly reservation: string }
  // `closedByNetBox` is NetBox's reason, such as "recorded for printer".
  | { readonly why: 'AddressExcluded'; readonly ip: Ip; readonly reservation: string; readonly closedByNetBox?: string }
  | {
      readonly why: 'ReservationUnknown' | 'ReservationDenied' | 'ReservationExpired' | 'ReservationChoosing'
      readonly reservation: string
    }
  | {
      readonly why: 'ReservationExhausted'
      readonly reservation: string
      readonly wanted: IpFamilies
      /** No pool has an address of the reservation in this family. */
      readonly lacks?: Family
      /** The reservation lists addresses of the family `lacks`, but an exclusion or an older reservation wins them. */
      readonly isOverruled?: boolean
      /** The Service that has the reservation's only address of a family. */
      readonly by?: ServiceKey
      /** The reservation binds the refused Service and no longer admits `by`, so the address only waits for the deletion of `by`. */
      readonly isHandOver?: boolean
      /** The reservation has spec.fromPool instead of spec.addresses. */
      readonly isFromPool?: boolean
    }
  // The reservation that binds the Service has no address in a pool. `pool` is the missing one that its spec.fromPool names.
  | { readonly why: 'ReservationAwaitsPool'; readonly reservation: string; readonly pool?: string }
  | { readonly why: 'RequestContradicts'; readonly asked: string; readonly reservation: string } // `asked` is outside the reservation
  | QuotaRefusal
  // A sync with NetBox must first open addresses of the pool. `isFirstSync`: the pool is not shared, but has never been synced.
  | { readonly why: 'NetBoxAwaited'; readonly pool: string; readonly isFirstSync?: true }
  | { readonly why: 'RestoreUnderWay'; readonly until: number; readonly isMoving?: true } // isMoving: because of `clarion restore --move`
  // The present `ips` are not the requested ones (`asked`), or lie outside the requested reservation.
  | { readonly why: 'RequestChanged'; readonly ips: readonly Ip[]; readonly pool: string; readonly asked: readonly Ip[] }
  | Withheld

/** Why the writes for a Service are withheld for now, so that it stays as it is (allocate/release-guard.ts). */
export type Withheld =
  | { readonly why: 'FactsIncomplete' } // some objects cannot be read
  | { readonly why: 'ConfigurationUnread' } // the read that precedes each change of an address keeps failing
  | KeptFromLoss
  | { readonly why: 'OtherAllocatorActive' }

/** Why a Service still has an address that an edit of the configuration takes from it (allocate/evaluate-losses.ts). */
export type KeptFromLoss = {
  /** The cause of the loss, worded to follow "because" in a message. */
  readonly because: string
  /** Why the request that its owner has made meanwhile cannot be met. */
  readonly unmet?: Refusal | undefined
} & (
  | {
      readonly why: 'PoolJustGone'
      /** The release delay runs until this date. */
      readonly until: number
      /** An operator has confirmed the loss in the edit's first seconds. */
      readonly isConfirmed?: true
    }
  // An operator can confirm the loss with `token`. That also releases the other Services of its part, which `scope` names.
  | {
      readonly why: 'MassReleaseHeld'
      readonly cause: HoldCause
      readonly token: string
      readonly scope: string
      /** The Service would not be held if its pool declared the ranges of these families as changing. */
      readonly replacedFamilies?: readonly Family[] | undefined
    }
)

export function isKeptFromLoss(refusal: Refusal): refusal is KeptFromLoss {
  return refusal.why === 'PoolJustGone' || refusal.why === 'MassReleaseHeld'
}

/**
 * Why a release is held. With `NoPools` all pools were deleted. With `NoPoolYet` there is no pool either, but the addresses have no
 * claims, so another load balancer has assigned them.
 */
export type HoldCause = 'NoPoolYet' | 'NoPools' | 'OutsidePools'

/** The families of a Service, which its addresses must have. */
export type IpFamilies = Family | 'dual'

/** Sums up a list of families. Returns undefined for an empty list. */
export function ipFamilies(families: readonly Family[]): IpFamilies | undefined {
  const [first] = families
  return families.includes('ipv4') && families.includes('ipv6') ? 'dual' : first
}

export function familiesOf(stack: IpFamilies): readonly Family[] {
  return stack === 'dual' ? ['ipv4', 'ipv6'] : [stack]
}

/** Tells a failure from a result. It relies on `why`, so do not use it on a Decision: Cleared and NotOurs have that field too. */
export function isRefusal(value: unknown): value is Refusal {
  return typeof value === 'object' && value !== null && 'why' in value
}
