/**
 * Notices another allocator at work, such as MetalLB's controller. Its writes show it: status and annotation appear together, in one write
 * that is not ours, and the address has no claim. A person writes only a status; another Clarion claims first; a copied Service with its
 * annotation has no status. Three such Services within ten minutes are needed: a person would have to write three statuses with their
 * annotations by hand.
 */
import type { AddressIndex } from '../addresses/address-index.ts'
import { isOurs, type ServiceKey, type ServiceView } from '../facts.ts'

const SERVICES = 3
const WITHIN_MS = 600_000
/** It counts as gone after this time without such a write. */
export const QUIET_MS = 60_000

export interface Others {
  /** Services with a foreign write, and when the last one was. */
  readonly seen: ReadonlyMap<ServiceKey, number>
  readonly active: boolean
}

export const NO_OTHERS: Others = { seen: new Map(), active: false }

/** The fields of a Service that show which program wrote it. */
export type WrittenStatus = Pick<ServiceView, 'uid' | 'ips' | 'allocatedFromPool'>

/**
 * Whether a Service may have been given its addresses by another allocator. It counts only when our claim succeeds, because then no other
 * claim existed. `index` is from before the change; `before` undefined: the Service was not known.
 */
export function looksForeign(
  before: WrittenStatus | undefined,
  after: ServiceView,
  index: AddressIndex,
  lbClass: string | undefined,
): boolean {
  const { key, ips, allocatedFromPool, uid } = after
  if (!isOurs(after, lbClass) || ips.length === 0 || allocatedFromPool === undefined) return false
  if (before?.uid === uid && (before.ips.join() === ips.join() || before.allocatedFromPool === allocatedFromPool)) return false
  return !ips.every((ip) => index.isGiven(ip, key))
}

/** A foreign write is certain. */
export function noteForeign(others: Others, key: ServiceKey, now: number): Others {
  const seen = new Map([...others.seen].filter(([, at]) => now - at < WITHIN_MS))
  seen.set(key, now)
  return { seen, active: others.active || seen.size >= SERVICES }
}

/** Must be called after QUIET_MS without such a write. */
export function afterQuiet(others: Others): Others {
  return { ...others, active: false }
}

export function othersMessage({ seen }: Others): string {
  const some = [...seen.keys()].slice(-3).join(', ')
  return `another controller assigns addresses to Services of this class (last: ${some}). Clarion assigns none until it has been quiet for ${QUIET_MS / 1_000} s`
}
