/**
 * An address is "unpublished" while it is planned or claimed for a Service, but has never been in its status. Nobody depends on it yet, so
 * a reservation that has come meanwhile still counts. That happens when a write fails and is repeated, or when the controller learns of the
 * reservation from the read that it makes while it writes the claim.
 */
import type { Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { ClaimView, ServiceView } from '../facts.ts'

/** Whether the address is unpublished, and a reservation now keeps the Service from it. `now` is in milliseconds since the epoch. */
export function isOvertaken(ip: Ip, service: ServiceView, index: AddressIndex, now: number): boolean {
  return index.constraints.whyReserved(ip, service, now) !== undefined && isUnpublished(ip, service, index)
}

/** Whether the address is unpublished and unreserved, while a reservation binds the Service or its namespace, and may offer another. */
export function mayBeOutbid(ip: Ip, service: ServiceView, index: AddressIndex): boolean {
  const { reserved } = index.constraints
  const isBound = [service.key, service.namespace].some((name) => reserved.boundTo(name).length > 0)
  return isBound && reserved.of(ip) === undefined && isUnpublished(ip, service, index)
}

/** In doubt an address counts as published, because another program may have wiped or overwritten the status that showed it. */
export function isUnpublished(ip: Ip, service: ServiceView, index: AddressIndex): boolean {
  const { ips, uid, allocatedFromPool, assignedCondition } = service
  if (ips.includes(ip) || isWrittenByRestore(index.claimAt(ip))) return false
  const isHolderOf = (address: Ip) => index.claimAt(address)?.holders.some((holder) => holder.uid === uid) === true
  if (!isHolderOf(ip)) return true
  // A Service that shows only addresses of its own claims is in the middle of a move, or gains its second family.
  if (ips.length > 0) return ips.every(isHolderOf)
  return allocatedFromPool === undefined && assignedCondition?.status !== 'True'
}

/** Whether a restore has created the claim, or has ordered a move to it. Clients then know its address from before the backup. */
function isWrittenByRestore(claim: ClaimView | undefined): boolean {
  return claim?.restoredAt !== undefined || claim?.overrides !== undefined || claim?.move !== undefined
}
