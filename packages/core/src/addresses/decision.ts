/** A question about one Service, the decision and the refusal: everything that is needed to explain it. */
import type { Family, Ip } from '@clarion/inet'
import type { PortText, ServiceKey, ServiceView } from '../facts.ts'
import type { NotFor } from '../pools/service-allocation.ts'
import type { QuotaRefusal } from '../reserve/quotas.ts'
import type { Reservation } from '../reserve/reservations.ts'

/** A Service and all facts that are read once to decide about it. */
export interface AllocationRequest {
  readonly service: ServiceView
  /** Its addresses must have these families. */
  readonly families: IpFamilies
  /** PreferDualStack: one address is better than none. */
  readonly oneIsEnough: boolean
  /** It must get exactly these, if there are any; they fit the families. */
  readonly ips: readonly Ip[]
  /** It gets only addresses of this reservation. Undefined: it gets no reserved address. */
  readonly reservation: Reservation | undefined
  /** Why its request cannot be met: it keeps its present addresses then. */
  readonly invalid: Refusal | undefined
  /** Its own addresses: claimed, then planned, then shown by its status, then restored; IPv4 and lower ones first in each. */
  readonly own: readonly Ip[]
  /** Addresses of a former Service of its name, in claims, resting or kept by NetBox: they come after its own, and before all others. */
  readonly inherited: readonly Ip[]
  /** It has these addresses, and must give them back to other Services. */
  readonly leaves?: readonly Ip[]
  /** Milliseconds since the epoch. */
  readonly now: number
}

export type Decision = Kept | Granted | Refused | Cleared | NotOurs

/** Addresses of one Service and the pool that has them. */
export interface Held {
  readonly ips: readonly Ip[]
  readonly pool: string
}

/** It keeps the addresses that its status shows; a missing claim or annotation is added. */
export interface Kept extends Held {
  readonly decision: 'Kept'
  /** Why a PreferDualStack Service has one address only. */
  readonly additional: Refusal | undefined
}

/** It gets addresses that its status does not show. */
export interface Granted extends Held {
  readonly decision: 'Granted'
  /** Claimed: the address was its own already, only the status did not show it. */
  readonly how: 'Requested' | 'FromPool' | 'FromReservation' | 'Automatic' | 'Additional' | 'Claimed'
  /** Why it could not keep the addresses that its status shows. */
  readonly lost: Refusal | undefined
  readonly additional: Refusal | undefined
}

export interface Refused {
  readonly decision: 'Refused'
  readonly refusal: Refusal
  /** The addresses that it keeps although its request cannot be met. All others are taken back, unless the pools are unknown. */
  readonly ips: readonly Ip[]
  readonly pool: string | undefined
  readonly lost: Refusal | undefined
}

/** It is not this allocator's any more, and its addresses are freed. */
export interface Cleared {
  readonly decision: 'Cleared'
  readonly why: 'NotLoadBalancer' | 'ServiceGone'
}

export interface NotOurs {
  readonly decision: 'NotOurs'
  readonly why: 'NotLoadBalancer' | 'OtherClass' | 'ServiceGone'
}

/**
 * Why a Service has no address, or too few. Log, condition, tests and `explain` share the reason; the sentence is that of MetalLB's event,
 * if MetalLB has one.
 */
export type Refusal =
  | { readonly why: 'PoolsUnknown' } // no configuration was read yet
  | { readonly why: 'NoPools' }
  | { readonly why: 'NoClusterIPs' }
  | { readonly why: 'NotEnoughClusterIPs'; readonly has: readonly Family[] }
  | { readonly why: 'RequestInvalid'; readonly message: string }
  | { readonly why: 'NoAddress' }
  | { readonly why: 'TooManyAddresses'; readonly ips: readonly Ip[] }
  | { readonly why: 'SameFamilyTwice'; readonly ips: readonly Ip[] }
  | { readonly why: 'UnreadableAddresses'; readonly texts: readonly string[] }
  | { readonly why: 'FamilyMismatch'; readonly ips: readonly Ip[]; readonly wanted: IpFamilies }
  | { readonly why: 'FamiliesChanged'; readonly ips: readonly Ip[]; readonly wanted: IpFamilies }
  | { readonly why: 'UnknownPool'; readonly pool: string }
  | { readonly why: 'PoolNotCompatible'; readonly ips: readonly Ip[]; readonly pool: string; readonly home: string }
  | { readonly why: 'OutsideEveryPool'; readonly ips: readonly Ip[] }
  | { readonly why: 'NotInOnePool'; readonly ips: readonly Ip[]; readonly pools: readonly string[] }
  | { readonly why: 'AddressTaken'; readonly ip: Ip; readonly by: ServiceKey | undefined; readonly node?: string }
  | { readonly why: 'AddressReleasing'; readonly ip: Ip; readonly by: ServiceKey | undefined }
  | { readonly why: 'AddressResting'; readonly ip: Ip; readonly until: number } // by request
  | { readonly why: 'AddressResting'; readonly pool: string } // there are no others
  | {
      readonly why: 'SharingDiffers'
      readonly ip: Ip
      readonly service: ServiceKey
      readonly by: readonly ServiceKey[]
      /** Undefined: the sharing key. */
      readonly differs?: 'externalTrafficPolicy' | 'selector' | undefined
    }
  | { readonly why: 'PortInUse'; readonly ip: Ip; readonly port: PortText; readonly by: ServiceKey }
  | { readonly why: 'TooManySharers'; readonly ip: Ip; readonly most: number }
  | { readonly why: 'PoolExhausted'; readonly pool: string; readonly wanted: IpFamilies }
  | { readonly why: 'PoolsExhausted'; readonly wanted: IpFamilies; readonly untried?: boolean } // untried: no pool assigns to it
  | { readonly why: NotFor; readonly pool: string }
  | { readonly why: 'PoolChanged'; readonly from: string; readonly to: string }
  | { readonly why: 'AddressReserved'; readonly ip: Ip; readonly reservation: string }
  | { readonly why: 'AddressExcluded'; readonly ip: Ip; readonly reservation: string; readonly closedByNetBox?: string }
  | {
      readonly why: 'ReservationUnknown' | 'ReservationDenied' | 'ReservationExpired' | 'ReservationChoosing'
      readonly reservation: string
    }
  | { readonly why: 'ReservationExhausted'; readonly reservation: string; readonly wanted: IpFamilies }
  | { readonly why: 'RequestContradicts'; readonly asked: string; readonly reservation: string }
  | QuotaRefusal
  | { readonly why: 'NetBoxAwaited'; readonly pool: string }
  | { readonly why: 'RestoreUnderWay'; readonly until: number; readonly isMoving?: true }
  | { readonly why: 'RequestChanged'; readonly ips: readonly Ip[]; readonly pool: string; readonly asked: readonly Ip[] }
  | Withheld

/** Nothing is done for now, and everything stays. */
export type Withheld =
  | { readonly why: 'FactsIncomplete' }
  | { readonly why: 'PoolJustGone'; readonly because: string }
  | { readonly why: 'MassReleaseHeld'; readonly count: number; readonly token: string; readonly because: string }
  | { readonly why: 'OtherAllocatorActive' }

/** The families of a Service, which its addresses must have. */
export type IpFamilies = Family | 'dual'

/** Undefined for none. */
export function ipFamilies(families: readonly Family[]): IpFamilies | undefined {
  const [first] = families
  return families.includes('ipv4') && families.includes('ipv6') ? 'dual' : first
}

export function familiesOf(stack: IpFamilies): readonly Family[] {
  return stack === 'dual' ? ['ipv4', 'ipv6'] : [stack]
}

export function isRefusal(value: unknown): value is Refusal {
  return typeof value === 'object' && value !== null && 'why' in value
}
