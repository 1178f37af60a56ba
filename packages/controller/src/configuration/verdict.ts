/** The result of validating the configuration, for the allocator and for the speakers alike. */
import type { ConfigFault, ConfigObjects, ConfigRead, Configuration } from '@clarion/core'
import { cidrText } from '@clarion/inet'

export interface ConfigVerdict {
  readonly faults: readonly ConfigFault[]
  /** Faults of BGP objects. They invalidate only the BGP part of the configuration. */
  readonly bgpFaults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
  /** The configuration that is now in force. It is undefined if the objects are invalid, and the last valid one then stays. */
  readonly taken: Configuration | undefined
}

/** The cluster's objects, and the result of reading them with its present Nodes and Services. */
export interface ValidatedObjects {
  readonly objects: ConfigObjects
  readonly read: ConfigRead
}

export const NO_VERDICT: ConfigVerdict = { faults: [], bgpFaults: [], warnings: [], taken: undefined }

export function verdictOf(read: ConfigRead): ConfigVerdict {
  return 'faults' in read ? { ...read, warnings: [], taken: undefined } : { ...read, faults: [], taken: read.config }
}

/** Compares two verdicts about the same objects. They can differ because Nodes or Services have changed. */
export function isSameVerdict(a: ConfigVerdict, b: ConfigVerdict): boolean {
  return summarize(a) === summarize(b)
}

function summarize({ faults, warnings, bgpFaults, taken }: ConfigVerdict): string {
  const messages = [...faults, ...warnings, ...bgpFaults].flatMap(({ message, nodes = [] }) => [message, ...nodes])
  const pools = taken?.pools ?? []
  const used = pools.flatMap(({ usedByCluster = [], nodeIps }) => [...usedByCluster.map(cidrText), ...(nodeIps?.keys() ?? [])])
  return [...messages, ...used].join('\n')
}
