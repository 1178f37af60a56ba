/** The clarion.dev objects that operators write, as written: fields and their meaning as in the CRDs. */
import type { Family } from '@clarion/inet'
import type { ConfigObject, LabelSelector } from '../config/objects.ts'

export interface OperatorObject<Spec> extends ConfigObject<Spec> {
  readonly uid: string
  /** creationTimestamp in milliseconds since the epoch. */
  readonly created: number
  /** Counts the changes of the spec; undefined where nobody counts. */
  readonly generation: number | undefined
}

export interface ReservationView extends OperatorObject<AddressReservationSpec> {
  /** status.chosen, or its copy in a restored object. */
  readonly chosen: readonly string[]
  /** Chosen besides by this controller, and not in its status yet. */
  readonly proposed?: readonly string[]
  /** The copy of its choice is missing or wrong. The next write of its status mends that. */
  readonly lacksBackup?: true
  /** The other program that wrote it last, if it lacks the copy. */
  readonly otherWriter?: string
  /** Only an exclusion that `clarion netbox` wrote has it. */
  readonly netbox?: NetBoxReport
}

/** The passes of `clarion netbox` record this on the exclusion of a pool. */
export interface NetBoxReport {
  /** The pool as namespace/name, because two installations can have pools of one name. */
  readonly pool: string
  /** The last good pass, in milliseconds since the epoch. */
  readonly lastPass?: number | undefined
  /** Why the passes fail since then. */
  readonly failure?: string | undefined
  readonly conflictCount: number
  /** The first conflicts of the last good pass, as sentences. */
  readonly conflicts: readonly string[]
  /** For each entry of spec.addresses: why NetBox closes it. */
  readonly closed: Readonly<Record<string, string>>
  /** Open addresses and ranges whose records carry a person's data. Release 0.5 ignores them. */
  readonly kept?: Readonly<Record<string, KeptEntry>> | undefined
  /** The closed addresses that have the record of another machine. Those of this cluster's former self are not among them. */
  readonly foreign?: readonly string[] | undefined
  /** The addresses that NetBox's prefixes and ranges close. */
  readonly blocked?: readonly string[] | undefined
  /** The ranges in which the exclusion leaves only this cluster's records open. Releases before 0.7 do not list them. */
  readonly seen?: readonly string[] | undefined
  /** The families in which the next pass can record more spares. */
  readonly refills?: readonly Family[] | undefined
  /** The ids of other clusters that have records with the tag, and how many of those addresses this cluster holds. */
  readonly otherClusters?: Readonly<Record<string, number>> | undefined
}

export interface KeptEntry {
  readonly why: string
  /** These Services have or had the address. Others get it only on request. */
  readonly for: readonly string[]
}

export interface AddressReservationSpec {
  readonly mode: ReservationMode
  readonly addresses?: readonly string[] | undefined
  readonly fromPool?: FromPool | undefined
  readonly allow?: readonly AllowSpec[] | undefined
  readonly autoBind?: readonly ServiceName[] | undefined
  readonly autoBindNamespaces?: readonly string[] | undefined
  /** Milliseconds since the epoch. */
  readonly expires?: number | undefined
}

/** Static: for some Services. Exclude: for none. */
export type ReservationMode = 'Static' | 'Exclude'

export interface FromPool {
  readonly pool: string
  readonly ipv4?: number | undefined
  readonly ipv6?: number | undefined
}

export interface AllowSpec {
  readonly namespaces?: readonly string[] | undefined
  readonly namespaceSelector?: LabelSelector | undefined
  readonly serviceSelector?: LabelSelector | undefined
}

export interface ServiceName {
  readonly namespace: string
  readonly name: string
}

export type QuotaView = OperatorObject<AddressQuotaSpec>

export interface AddressQuotaSpec {
  readonly scope: QuotaScope
  readonly namespaces?: readonly string[] | undefined
  readonly namespaceSelectors?: readonly LabelSelector[] | undefined
  readonly pools?: readonly string[] | undefined
  readonly ipv4?: number | undefined
  readonly ipv6?: number | undefined
}

export type QuotaScope = 'EachNamespace' | 'Together'
