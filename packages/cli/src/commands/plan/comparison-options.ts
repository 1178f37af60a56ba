/** What a comparison needs to know beside the two clusters. */
import type { ClusterConnection } from '@clarion/diagnosis'
import type { ElectorOptions } from './elector.ts'

export interface ComparisonOptions extends ElectorOptions {
  readonly cluster: string
  /** Clarion's. */
  readonly namespace: string
  /** Null: no manifests, and the question is the result of Clarion instead of MetalLB. */
  readonly folder: string | null
  /** Unreadable objects of the cluster. */
  readonly unread: ClusterConnection['unread']
  /** The speakers run with --bgp=false. */
  readonly isBgpOff?: boolean
  /** Milliseconds since the epoch; the default is the present. */
  readonly now?: number | undefined
  /** Limits the other orders of the edits that are tried. They only add warnings. */
  readonly maxOrders?: number | undefined
}
