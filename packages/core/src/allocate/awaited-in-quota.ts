/**
 * After a restore from a backup, an AddressClaim keeps its address for a Service that may not exist yet (restore.ts). Such an "awaited"
 * address counts in the quota of its namespace. The Service may have been deleted on purpose, so after five minutes the address is released
 * if the quota refuses another Service of that namespace. This file only names that address in the refusal, and `clearObstacle` in plan.ts
 * releases it.
 */
import { familyOf } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { namespacesOf } from '../addresses/address-record.ts'
import { namespaceOf } from '../addresses/constraints.ts'
import type { Refusal } from '../addresses/decision.ts'
import { CLAIM_WAITS_MS, endOfWait, openMoveOf, RESTORED_COOLDOWN_MS, restoredCooldownEnd } from '../addresses/restored-claims.ts'
import type { ClaimView, ServiceKey, ServiceView } from '../facts.ts'
import type { AwaitedAddress } from '../reserve/quotas.ts'
import { compareIps } from '../sorted.ts'

/**
 * Adds to a QuotaExceeded refusal the awaited address that is released next. The refusal stays as it is if the Service would get no
 * address even after all awaited ones were released.
 */
export function nameAwaitedAddress(refusal: Refusal, service: ServiceView, index: AddressIndex, now: number): Refusal {
  if (refusal.why !== 'QuotaExceeded' || service.request.ips.some((ip) => index.whyNotHold(ip, service) !== undefined))
    return refusal
  const awaited = index.restores
    .awaitingClaims()
    .flatMap((claim) => findAwaitedInQuota(claim, refusal, service.namespace, index, now) ?? [])
  const [first] = awaited.toSorted(compareAwaited)
  const makesEnoughRoom = refusal.used - awaited.length < refusal.limit
  return first !== undefined && makesEnoughRoom ? { ...refusal, awaited: first } : refusal
}

/** Returns the claim's address if it is kept for a missing Service of the namespace, and its release would make room in the quota. */
function findAwaitedInQuota(
  claim: ClaimView,
  { family, quota }: Extract<Refusal, { why: 'QuotaExceeded' }>,
  namespace: string,
  index: AddressIndex,
  now: number,
): AwaitedAddress | undefined {
  const ip = claim.address
  const pool = index.poolAt(ip)?.name
  const missing = listMissing(claim, index, now).filter((key) => namespaceOf(key) === namespace)
  if (missing[0] === undefined || pool === undefined || familyOf(ip) !== family) return undefined
  const keptBy = namespacesOf(index.recordAt(ip), (key) => !missing.includes(key))
  if (!index.constraints.counts.makesRoom({ ip, pool, keptBy }, quota, namespace)) return undefined
  // A restored cooldown ends a day after the restore or the order of a move, so its end gives that time.
  const restoredAt = claim.cooldown === undefined ? claim.restoredAt : claim.cooldown.until - RESTORED_COOLDOWN_MS
  return { ip, for: missing[0], until: endOfWait(restoredAt, CLAIM_WAITS_MS, now) }
}

/**
 * Sorts by the end of the wait, then by Service. So a dual-stack Service takes the room for both its addresses from the same missing
 * Service.
 */
function compareAwaited(a: AwaitedAddress, b: AwaitedAddress): number {
  return (a.until ?? 0) - (b.until ?? 0) || Number(a.for > b.for) - Number(a.for < b.for) || compareIps(a.ip, b.ip)
}

/**
 * Lists the Services that the claim awaits and that do not exist. The list is empty if an existing Service is about to return to the
 * address by `clarion restore --move`.
 */
function listMissing(claim: ClaimView, index: AddressIndex, now: number): readonly ServiceKey[] {
  const isMissing = (key: ServiceKey) => index.serviceOf(key) === undefined
  if (openMoveOf(claim, now)?.to.keys().every(isMissing) === false) return []
  if (claim.cooldown !== undefined) return [claim.cooldown.for ?? []].flat().filter(isMissing)
  return claim.holders
    .map(({ service }) => service)
    .filter((key) => isMissing(key) && restoredCooldownEnd(claim, key, now) !== undefined)
}
