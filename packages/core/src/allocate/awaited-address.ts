/**
 * After a restore from a backup, an AddressClaim keeps its address for a day for a Service that may not exist yet (restore.ts). That Service
 * may have been deleted on purpose, which only the operator knows. So a Service that such an "awaited" address blocks is told which claim
 * to delete.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { namespacesOf } from '../addresses/address-record.ts'
import { namespaceOf } from '../addresses/constraints.ts'
import { type AwaitedAddress, familiesOf, type Refusal } from '../addresses/decision.ts'
import { claimWaitsUntil, openMoveOf } from '../addresses/restored-claims.ts'
import type { ClaimView, ServiceKey, ServiceView } from '../facts.ts'
import { whyNotFor } from '../pools/service-allocation.ts'

type Exhausted = Extract<Refusal, { why: 'PoolExhausted' | 'PoolsExhausted' | 'ReservationExhausted' }>
type QuotaExceeded = Extract<Refusal, { why: 'QuotaExceeded' }>

/** Adds to a refusal an awaited address whose release would help the Service, if there is one. */
export function nameAwaitedAddress(refusal: Refusal, service: ServiceView, index: AddressIndex, now: number): Refusal {
  const awaited = findAwaited(refusal, service, index, now)
  return awaited === undefined ? refusal : { ...refusal, awaited }
}

function findAwaited(refusal: Refusal, service: ServiceView, index: AddressIndex, now: number): AwaitedAddress | undefined {
  switch (refusal.why) {
    case 'QuotaExceeded':
      return findInQuota(refusal, service, index, now)
    case 'PoolExhausted':
    case 'PoolsExhausted':
    case 'ReservationExhausted':
      return findInFullPool(refusal, service, index, now)
    case 'AddressTaken':
    case 'SharingDiffers':
    case 'PortInUse':
      return listAwaited(index.claimAt(refusal.ip), index, now).find((awaited) => [refusal.by].flat().includes(awaited.for))
    case 'AddressResting':
      return 'ip' in refusal ? listAwaited(index.claimAt(refusal.ip), index, now)[0] : undefined
    default:
      return undefined
  }
}

/** Finds an address that the Service could have been given, and that only missing Services hold. */
function findInFullPool(refusal: Exhausted, service: ServiceView, index: AddressIndex, now: number): AwaitedAddress | undefined {
  for (const claim of index.restores.awaitingClaims()) {
    if (!wouldServe(claim.address, refusal, service, index)) continue
    const awaited = listAwaited(claim, index, now)
    if (awaited.length > 0 && awaited.length >= claim.holders.length) return awaited[0]
  }
  return undefined
}

/** Whether the address is among those that the Service has found exhausted. */
function wouldServe(ip: Ip, refusal: Exhausted, service: ServiceView, index: AddressIndex): boolean {
  const pool = index.poolAt(ip)?.view
  if (pool === undefined || !familiesOf(refusal.wanted).includes(familyOf(ip))) return false
  if (whyNotFor(pool, service, index) !== undefined) return false
  const reservation = index.constraints.reserved.of(ip)
  if (refusal.why === 'ReservationExhausted') return reservation?.name === refusal.reservation
  if (reservation !== undefined) return false
  return refusal.why === 'PoolExhausted' ? pool.name === refusal.pool : pool.autoAssign
}

/** Finds an awaited address that fills the quota, unless the Service would get none even after all awaited ones were released. */
function findInQuota(refusal: QuotaExceeded, service: ServiceView, index: AddressIndex, now: number): AwaitedAddress | undefined {
  if (service.request.ips.some((ip) => index.whyNotHold(ip, service) !== undefined)) return undefined
  const inQuota = [...index.restores.awaitingClaims()].flatMap((claim) => {
    const ofNamespace = listAwaited(claim, index, now).filter((awaited) => namespaceOf(awaited.for) === service.namespace)
    const missing = ofNamespace.map((awaited) => awaited.for)
    return missing.length > 0 && makesRoom(claim.address, missing, refusal, service, index) ? ofNamespace.slice(0, 1) : []
  })
  return refusal.used - inQuota.length < refusal.limit ? inQuota[0] : undefined
}

/** Whether the quota would stop counting the address if the `missing` Services left it. */
function makesRoom(
  ip: Ip,
  missing: readonly ServiceKey[],
  { family, quota }: QuotaExceeded,
  { namespace }: ServiceView,
  index: AddressIndex,
): boolean {
  const pool = index.poolAt(ip)?.name
  if (pool === undefined || familyOf(ip) !== family) return false
  const keptBy = namespacesOf(index.recordAt(ip), (key) => !missing.includes(key))
  return index.constraints.counts.makesRoom({ ip, pool, keptBy }, quota, namespace)
}

/**
 * Lists the claim's address once for each Service that it awaits and that does not exist. The list is empty if an existing Service is about
 * to return to the address by `clarion restore --move`.
 */
function listAwaited(claim: ClaimView | undefined, index: AddressIndex, now: number): readonly AwaitedAddress[] {
  const isMissing = (key: ServiceKey) => index.serviceOf(key) === undefined
  if (claim === undefined || openMoveOf(claim, now)?.to.keys().every(isMissing) === false) return []
  const { address: ip, cooldown, holders } = claim
  if (cooldown?.isRestored && cooldown.for !== undefined)
    return isMissing(cooldown.for) ? [{ ip, for: cooldown.for, until: cooldown.until }] : []
  return holders.flatMap(({ service }) => {
    const until = isMissing(service) ? claimWaitsUntil(claim, service, now) : undefined
    return until === undefined ? [] : { ip, for: service, until }
  })
}
