/**
 * Deleting a CRD deletes its objects one by one, and the kind last. At first that looks as if an operator had deleted the objects on
 * purpose. These times and signs tell the two cases apart (keep-config.ts).
 */
import type { ServiceKey, ServiceView } from '../facts.ts'

/** If a kind still exists this long after its last object was deleted, the deletion was deliberate. */
export const DELIBERATE_MS = 10_000

/** Objects that are deleted together follow each other within this time. */
export const FOLLOW_MS = 1_000

/** The evidence about why objects have vanished. */
export interface Signs {
  /** The kinds that the API server no longer serves, or that a relist found empty after they had objects. */
  readonly gone: ReadonlySet<string>
  /** The kinds whose watch is interrupted, so that a deleted object may be back without our knowledge. */
  readonly stale: ReadonlySet<string>
  /** Monotonic time in milliseconds. */
  readonly now: number
  /** Deleted objects stay in force only while the addresses of these Services depend on them. */
  readonly services: ReadonlyMap<
    ServiceKey,
    Pick<ServiceView, 'ips' | 'allocatedFromPool'> & Partial<Pick<ServiceView, 'loadBalancerClass'>>
  >
  /** The flag --lb-class. Undefined selects the Services without a class. */
  readonly lbClass?: string | undefined
}
