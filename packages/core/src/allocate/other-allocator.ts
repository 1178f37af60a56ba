/**
 * Detects another allocator at work, such as MetalLB's controller. The sign is a "foreign write": a write that is not ours gives a Service
 * both its status and its pool annotation, and the address has no AddressClaim ("claim"). While another allocator is active, Clarion
 * changes no Service's addresses (release-guard.ts).
 *
 * Other writers look different. A person writes only a status, another Clarion creates the claim first, and a copied Service has the
 * annotation but no status. To rule out a person who writes both by hand, three such Services within ten minutes are needed.
 */
import type { AddressIndex } from '../addresses/address-index.ts'
import { isOurs, type ServiceKey, type ServiceView } from '../facts.ts'

const MIN_FOREIGN_SERVICES = 3
const FOREIGN_WINDOW_MS = 600_000
/** The other allocator counts as gone after this time without a foreign write. */
export const QUIET_MS = 60_000

/** What is known about another allocator. */
export interface Others {
  /** The time of the last foreign write to each Service. */
  readonly seen: ReadonlyMap<ServiceKey, number>
  /** Whether another allocator counts as being at work. */
  readonly active: boolean
}

export const NO_OTHERS: Others = { seen: new Map(), active: false }

/** The fields of a Service that show which program wrote it. */
export type WrittenStatus = Pick<ServiceView, 'uid' | 'ips' | 'allocatedFromPool'>

/**
 * Whether a change of a Service looks like a foreign write. The suspicion is confirmed when our writes for the Service succeed, which
 * proves that no other claim existed, or at once while another allocator is active. `index` must be from before the change. `before` is
 * undefined if the Service was not known.
 */
export function looksForeign(
  before: WrittenStatus | undefined,
  after: ServiceView,
  index: AddressIndex,
  lbClass: string | undefined,
): boolean {
  const { key, ips, allocatedFromPool, uid } = after
  if (!isOurs(after, lbClass) || ips.length === 0 || allocatedFromPool === undefined) return false
  // A foreign write changes the addresses and the annotation at once.
  if (before?.uid === uid && (before.ips.join() === ips.join() || before.allocatedFromPool === allocatedFromPool)) return false
  return !ips.every((ip) => index.isGiven(ip, key))
}

/** Records a confirmed foreign write to the Service `key`. */
export function noteForeign(others: Others, key: ServiceKey, now: number): Others {
  const seen = new Map([...others.seen].filter(([, at]) => now - at < FOREIGN_WINDOW_MS))
  seen.set(key, now)
  return { seen, active: others.active || seen.size >= MIN_FOREIGN_SERVICES }
}

/** Returns the state in which the other allocator counts as gone. Call it after QUIET_MS without a foreign write. */
export function afterQuiet(others: Others): Others {
  return { ...others, active: false }
}

export function othersMessage({ seen }: Others): string {
  const latest = [...seen.keys()].slice(-3).join(', ')
  return `another controller assigns addresses to Services of this class (last: ${latest}). Clarion assigns none until it has been quiet for ${QUIET_MS / 1_000} s`
}
