/**
 * An address that a restore keeps for a missing Service counts in the quota of its namespace. That Service may have been deleted on purpose,
 * so after five minutes the address gives way to a Service of the same namespace that the quota refuses.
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

/** Adds to the refusal of a quota the address that gives way next, if the Service is served once such addresses have. */
export function nameAwaitedAddress(refusal: Refusal, service: ServiceView, index: AddressIndex, now: number): Refusal {
  if (refusal.why !== 'QuotaExceeded' || service.request.ips.some((ip) => index.whyNotHold(ip, service) !== undefined))
    return refusal
  const { namespace } = service
  const awaited = index.awaitingClaims().flatMap((claim): readonly AwaitedAddress[] => {
    const ip = claim.address
    const pool = index.poolAt(ip)?.name
    const missing = listMissing(claim, index, now).filter((key) => namespaceOf(key) === namespace)
    if (missing[0] === undefined || pool === undefined || familyOf(ip) !== refusal.family) return []
    const keptBy = namespacesOf(index.recordAt(ip), (key) => !missing.includes(key))
    if (!index.constraints.counts.makesRoom({ ip, pool, keptBy }, refusal.quota, namespace)) return []
    const since = claim.cooldown === undefined ? claim.restoredAt : claim.cooldown.until - RESTORED_COOLDOWN_MS
    return [{ ip, for: missing[0], until: endOfWait(since, CLAIM_WAITS_MS, now) }]
  })
  const [first] = awaited.toSorted(compareAwaited)
  return first !== undefined && refusal.used - awaited.length < refusal.limit ? { ...refusal, awaited: first } : refusal
}

/** The order of names takes both addresses of a dual-stack Service from the same missing one. */
function compareAwaited(a: AwaitedAddress, b: AwaitedAddress): number {
  return (a.until ?? 0) - (b.until ?? 0) || Number(a.for > b.for) - Number(a.for < b.for) || compareIps(a.ip, b.ip)
}

/** The Services that the claim awaits, and that do not exist. An address that an existing Service moves to stays promised to it. */
function listMissing(claim: ClaimView, index: AddressIndex, now: number): readonly ServiceKey[] {
  const isMissing = (key: ServiceKey) => index.serviceOf(key) === undefined
  if (openMoveOf(claim, now)?.to.keys().every(isMissing) === false) return []
  if (claim.cooldown !== undefined) return [claim.cooldown.for ?? []].flat().filter(isMissing)
  return claim.holders
    .map(({ service }) => service)
    .filter((key) => isMissing(key) && restoredCooldownEnd(claim, key, now) !== undefined)
}
