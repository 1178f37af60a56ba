/**
 * Decides when a Service is established: DNS names and firewall rules probably point to its addresses, so their loss needs a confirmation.
 * A Service that is younger than an hour is usually a test, or a first attempt at a pool. But its age misleads in two cases, which the
 * claim therefore records as the holder's `origin`:
 *
 *     first     The Service had been pending, perhaps for days, and this is its first address. The hour begins with the claim.
 *     backup    The Service was recreated from a backup, and has its former address. It is established at once.
 *
 * A move gives the Service a new claim without the mark `first`, so it stays established. All times are in milliseconds since the epoch.
 */
import type { Ip } from '@clarion/inet'
import type { ClaimView, Holder, ServiceView } from '../facts.ts'
import { findNewIps, REPLACE_WITHIN_MS } from '../new-ips.ts'

const ESTABLISHED_AFTER_MS = 3_600_000
/** Clocks differ by less than this unless one is wrong. And an address that comes this soon is as old as its Service. */
const TOLERANCE_MS = 60_000

/** Returns when the Service turns established, or undefined if it is. `claims` are those of the addresses that it would lose. */
export function youngUntil(service: ServiceView, claims: readonly ClaimView[], now: number): number | undefined {
  if (claims.some((claim) => isRestoredAssignment(claim, service))) return undefined
  const hasFirstAddresses = claims.every((claim) => originAt(claim, service) === 'first')
  const since = Math.max(service.created, ...(hasFirstAddresses ? claims.map(({ created = 0 }) => created) : []))
  // An address from the future shows a wrong clock, which must not cost a Service its protection.
  const isYoung = now - since >= -TOLERANCE_MS && now - since <= ESTABLISHED_AFTER_MS
  return isYoung ? since + ESTABLISHED_AFTER_MS + 1 : undefined
}

/** Returns what the claim of an address must record for a Service that gains it. `own` are the claims that it has already. */
export function findOrigin(address: Ip, service: ServiceView, own: readonly ClaimView[], now: number): Holder['origin'] {
  const { ips, formerIps, allocatedFromPool, assignedCondition, request } = service
  // Some backup tools restore the status too. It then shows an assignment of ours that has no claim.
  const isRestored = formerIps?.includes(address) || (ips.includes(address) && assignedCondition?.reason === 'Assigned')
  if (isRestored || own.some((claim) => isRestoredAssignment(claim, service))) return 'backup'
  if (isSearchingFirstAddress(service, own, now)) return 'first'
  // A Service that requests its IP may have had it from another load balancer, which has emptied the status.
  const isFirst = ips.length === 0 && allocatedFromPool === undefined && request.ips.length === 0
  return isFirst && now - service.created > TOLERANCE_MS ? 'first' : undefined
}

/** Whether the Service's first address is still being probed. If the speakers decline it, no client has used it, so the next is first too. */
function isSearchingFirstAddress(service: ServiceView, own: readonly ClaimView[], now: number): boolean {
  const probed = findNewIps(service, REPLACE_WITHIN_MS, now)
  return own.some((claim) => probed.includes(claim.address) && originAt(claim, service) === 'first')
}

/** Whether the Service has the claim's address from a backup. That stays true when the restore is over, and after a move. */
function isRestoredAssignment(claim: ClaimView, service: ServiceView): boolean {
  return claim.restoredAt !== undefined || claim.awaited !== undefined || originAt(claim, service) === 'backup'
}

function originAt({ holders }: ClaimView, service: ServiceView): Holder['origin'] {
  return holders.find(({ uid }) => uid === service.uid)?.origin
}
