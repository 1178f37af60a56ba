/**
 * Keeps addresses with their Services while a backup is restored. The objects arrive one by one, in any order, with new uids and without
 * statuses, so both sides wait. A restored AddressClaim ("claim") waits for the Services that it names, its "awaited holders". A restored
 * Service that cannot have its former addresses waits before it takes others, because those may belong to a Service that comes later.
 *
 * A restored claim awaits its Services for a day, unless something outranks it (addresses/precedence.ts). For five minutes another Service
 * can only share the address, unless it already uses it (`findClash`). For the remainder of the day the address is in cooldown: the claim
 * has no holder, and another Service gets the address at most if it requests it or finds no other. A cooldown names only one Service, so a
 * claim with a sharing key keeps its holders instead.
 *
 * The annotation `status.clarion.dev/backup` has a copy of what cannot be computed again. On a Service it holds the name and the
 * addresses, and nothing that would differ after the Service is created again.
 *
 * - A Service without an address counts as restored if its annotation has the Service's own name and an address. If it has the name and no
 *   address, the Service counts as restored while it has no condition, or a condition that marks it as restored.
 * - A claim counts as restored if it lacks `status.since`, or if `metadata.managedFields` shows that another program created it. That ends
 *   when it awaits no holder any more. Clocks cannot tell: a claim may be restored within a second of its creation.
 * - Each change of a restored claim is one write, so no crash forgets its address. No status is written for a uid from the backup, so a
 *   release skips the phase Releasing, whose purpose is to stop such writes.
 * - When a restored Service arrives, it replaces the holder of its name in the claim. The same write lists the holders that are still
 *   awaited, in `status.clarion.dev/restore`.
 */

import type { Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Decision } from '../addresses/decision.ts'
import { awaitedHolders, CLAIM_WAITS_MS, claimWaitsUntil, endOfWait } from '../addresses/restored-claims.ts'
import type { ClaimView, ServiceKey, ServiceView } from '../facts.ts'

/** How long a restored Service that cannot have its former addresses waits before it takes others. */
export const SERVICE_WAITS_MS = 20_000

/** An awaited holder of a restored claim that blocks another Service: they cannot share the address, or the address fills the quota. */
export interface Obstacle {
  readonly claim: ClaimView
  readonly holder: ServiceKey
  /** When the holder gives way, in milliseconds since the epoch. Undefined means now. */
  readonly until: number | undefined
}

/**
 * Returns the awaited holder, or the restored cooldown, that is behind a refusal or a lost address. plan-service.ts removes it when its time is up.
 */
export function findObstacle(decision: Decision, index: AddressIndex, now: number): Obstacle | undefined {
  return findClash(decision, index, now) ?? findInQuota(decision, index)
}

function findInQuota(decision: Decision, index: AddressIndex): Obstacle | undefined {
  const awaited = 'refusal' in decision && decision.refusal.why === 'QuotaExceeded' ? decision.refusal.awaited : undefined
  const claim = awaited && index.claimAt(awaited.ip)
  return claim && { claim, holder: awaited.for, until: awaited.until }
}

/**
 * Finds an awaited holder that clashes with the Service on an address. The holder gives way at once if the Service already uses the
 * address. If the Service only requests it, the holder gives way after five minutes, and only if no Service of its name exists.
 */
function findClash(decision: Decision, index: AddressIndex, now: number): Obstacle | undefined {
  const lost = 'lost' in decision ? decision.lost : undefined
  const refusals = [lost, 'refusal' in decision ? decision.refusal : undefined]
  const clash = refusals.find(
    (refusal) => refusal?.why === 'SharingDiffers' || refusal?.why === 'PortInUse' || refusal?.why === 'AddressTaken',
  )
  const claim = clash && index.claimAt(clash.ip)
  if (clash === undefined || claim === undefined) return undefined
  // `lost` concerns an address in the Service's status, and `refusal` one that it requests.
  const isInUse = clash === lost
  const holder = awaitedHolders(claim).find(({ service, uid }) => {
    const present = index.serviceOf(service)
    return [clash.by].flat().includes(service) && (isInUse ? present?.uid !== uid : present === undefined)
  })?.service
  if (holder === undefined) return undefined
  if (isInUse) return { claim, holder, until: undefined }
  const waits = claimWaitsUntil(claim, holder, now) !== undefined
  return waits ? { claim, holder, until: endOfWait(claim.restoredAt, CLAIM_WAITS_MS, now) } : undefined
}

/**
 * Returns until when a restored Service waits before it takes new addresses, or undefined if the wait is over. Each new pool restarts the
 * wait, because pools may be restored long after the Services.
 */
export function serviceWaitsUntil({ created }: ServiceView, { pools }: AddressIndex, now: number): number | undefined {
  const since = [...(pools?.all() ?? [])].reduce((newest, { view }) => Math.max(newest, view.created ?? 0), created)
  return endOfWait(since, SERVICE_WAITS_MS, now)
}

/**
 * Returns the addresses that a Service had in the backup, which may be none. It is undefined if the Service was not restored, or has
 * addresses again.
 */
export function findFormerIps(service: ServiceView, index: AddressIndex, now: number): readonly Ip[] | undefined {
  if (service.ips.length > 0) return undefined
  const claimed = index
    .claimsOf(service.key)
    .flatMap((claim) => (claimWaitsUntil(claim, service.key, now) === undefined ? [] : claim.address))
  // If the restored claims name an address that the Service's own backup annotation lacks, the claims win.
  return claimed.every((ip) => service.formerIps?.includes(ip)) ? service.formerIps : claimed
}

/**
 * Returns the next time at which a wait of a restore ends for this Service. No watch event reports that, so requeue the Service for then.
 */
export function nextEndOfWait(key: ServiceKey, decision: Decision, index: AddressIndex, now: number): number | undefined {
  if (decision.decision === 'Refused' && decision.refusal.why === 'RestoreUnderWay') return decision.refusal.until
  const ofClaims = index.claimsOf(key).map((claim) => claimWaitsUntil(claim, key, now))
  const ends = [...ofClaims, findObstacle(decision, index, now)?.until].filter((end) => end !== undefined)
  return ends.length === 0 ? undefined : Math.min(...ends)
}
