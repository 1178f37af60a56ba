import type { ClusterConnection } from '@clarion/diagnosis'
import type { Passwords } from './bgp/side.ts'
import type { ElectorOptions } from './elector.ts'

export interface ComparisonOptions extends ElectorOptions {
  /** The cluster's name, for the report. */
  readonly cluster: string
  /** Clarion's namespace. */
  readonly namespace: string
  /** The paths given with -f. Null means that the plan previews a migration to Clarion instead of manifests. */
  readonly folder: string | null
  /** The kinds that could not be listed, each with the reason. */
  readonly unread: ClusterConnection['unread']
  /** The speakers run with --bgp=false. */
  readonly isBgpOff?: boolean
  /** The installation has neither speakers nor advertisements after the edit, so another program announces its IPs. */
  readonly isLeftToOthers?: boolean
  /** The Secrets with BGP passwords before and after the edit, if any were read. */
  readonly passwords?: { readonly before: Passwords; readonly after: Passwords } | undefined
  /** Milliseconds since the epoch; the default is the present. */
  readonly now?: number | undefined
  /**
   * How many alternative orderings of the edits are simulated at most. They add warnings, but do not alter the predicted changes.
   */
  readonly maxOrders?: number | undefined
}
