/**
 * Keeps addresses with their Services while a backup is restored. The objects arrive one by one, in any order, with new uids and without
 * statuses, so both sides wait. A restored AddressClaim ("claim") waits for the Services that it names, its "awaited holders". A restored
 * Service that cannot have its former addresses waits before it takes others, because those may belong to a Service that comes later.
 *
 * A restored claim awaits its Services for a day, unless something outranks it (addresses/precedence.ts). Meanwhile another Service can
 * only share the address, unless it already uses it (`findObstacle`). A Service that it blocks names the claim (awaited-address.ts).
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
import { awaitedHolders, claimWaitsUntil, endOfWait } from '../addresses/restored-claims.ts'
import type { ClaimView, Holder, ServiceKey, ServiceView } from '../facts.ts'

/** How long a restored Service that cannot have its former addresses waits before it takes others. */
export const SERVICE_WAITS_MS = 20_000

/** An awaited holder of a restored claim, which cannot share the address with a Service that already uses it. */
export interface Obstacle {
  readonly claim: ClaimView
  readonly holder: ServiceKey
}

/** Returns the awaited holder for which the Service would lose an address of its status. plan-service.ts removes that holder instead. */
export function findObstacle(decision: Decision, index: AddressIndex): Obstacle | undefined {
  const lost = 'lost' in decision ? decision.lost : undefined
  if (lost?.why !== 'SharingDiffers' && lost?.why !== 'PortInUse' && lost?.why !== 'AddressTaken') return undefined
  const claim = index.claimAt(lost.ip)
  if (claim === undefined) return undefined
  const isInWay = ({ service, uid }: Holder) => [lost.by].flat().includes(service) && index.serviceOf(service)?.uid !== uid
  const holder = awaitedHolders(claim).find(isInWay)
  return holder && { claim, holder: holder.service }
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
  const ends = index.claimsOf(key).flatMap((claim) => claimWaitsUntil(claim, key, now) ?? [])
  return ends.length === 0 ? undefined : Math.min(...ends)
}
