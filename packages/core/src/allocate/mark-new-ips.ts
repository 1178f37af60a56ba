/**
 * Decides which addresses of a Service are new: the controller has chosen them, and no client can know them yet. Only those are given up
 * if another machine answers for them (new-ips.ts, one folder up). Any other address is announced whoever answers, because people move
 * addresses to Clarion from a machine that still has them.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Granted } from '../addresses/decision.ts'
import { groupOfClaim, sharingGroup } from '../addresses/sharing.ts'
import type { DeclinedIp, NewIpMark, ServiceKey, ServiceView } from '../facts.ts'
import { findNewIps, isRouted, MAX_DECLINED, REPLACE_WITHIN_MS } from '../new-ips.ts'
import { isUnpublished } from './unpublished.ts'

/** Returns the mark to write with the granted addresses, or undefined if none is needed. `declined` are those that they replace. */
export function markNewIps(
  service: ServiceView,
  { ips, pool }: Granted,
  declined: readonly DeclinedIp[],
  index: AddressIndex,
  now: number,
): NewIpMark | undefined {
  if (service.request.ips.length > 0 || index.config === undefined || isRouted(service, pool, index.config)) return undefined
  const stillNew = findNewIps(service, REPLACE_WITHIN_MS, now)
  const earlier = stillNew.length > 0 ? (service.newIps?.declined ?? []) : []
  const allDeclined = [...earlier, ...declined]
  const isLastAttempt = allDeclined.length >= MAX_DECLINED
  const newIps = isLastAttempt ? [] : ips.filter((ip) => stillNew.includes(ip) || isChosenNow(ip, service, index, now))
  return newIps.length + allDeclined.length === 0 ? undefined : { ips: newIps, at: now, declined: allDeclined }
}

/** Whether the controller is choosing the address for the Service, and no backup, cooldown or sharer has given it. */
function isChosenNow(ip: Ip, service: ServiceView, index: AddressIndex, now: number): boolean {
  if (!isUnpublished(ip, service, index) || isMeantFor(ip, service, index) || isFromCooldown(ip, service, index)) return false
  if (isOfNode(ip, index)) return false
  const { claim, shownBy, plannedFor } = index.recordAt(ip)
  const holders = claim?.holders ?? []
  if (holders.some(({ service: key, uid }) => key === service.key && uid !== service.uid)) return false // The Service is recreated.
  const living = holders.flatMap(({ service: key, uid }) => (index.serviceOf(key)?.uid === uid ? key : []))
  const sharers = [...living, ...shownBy, ...plannedFor].filter((key) => key !== service.key)
  return sharers.every((key) => isNewToSharer(ip, key, index, now))
}

/** Whether a person or a backup has named this very address for the Service. */
function isMeantFor(ip: Ip, { key, request, formerIps = [] }: ServiceView, { constraints: { reserved } }: AddressIndex): boolean {
  const listed = reserved.of(ip)?.entries.filter(({ span }) => span.family === familyOf(ip)) ?? []
  const isOnlyReserved = listed.length === 1 && listed.every(({ span }) => span.first === span.last)
  return isOnlyReserved || [...request.ips, ...formerIps, ...reserved.keptFor(key)].includes(ip)
}

/** A Service gets a node's address only if the operator has meant that, so the node's own answer is no reason to give it up. */
function isOfNode(ip: Ip, index: AddressIndex): boolean {
  const { nodeIps, intendedNodeIps = [] } = index.poolAt(ip)?.view ?? {}
  return nodeIps?.has(ip) === true || intendedNodeIps.includes(ip)
}

/** A declined address counts too. A Service gets it only if no other is free, so a second probe could change nothing. */
function isFromCooldown(ip: Ip, service: ServiceView, index: AddressIndex): boolean {
  const claim = index.claimAt(ip)
  // Once the claim has left its cooldown, nothing tells for which Service it was kept.
  if (claim?.cooldown === undefined) return claim?.reassignedAt !== undefined
  const isKeptForGroup = claim.sharing !== undefined && groupOfClaim(claim.sharing) === sharingGroup(service)
  return claim.cooldown.for === service.key || claim.cooldown.declinedTo !== undefined || isKeptForGroup
}

function isNewToSharer(ip: Ip, key: ServiceKey, index: AddressIndex, now: number): boolean {
  const sharer = index.serviceOf(key)
  if (sharer === undefined) return false
  if (sharer.ips.includes(ip)) return findNewIps(sharer, REPLACE_WITHIN_MS, now).includes(ip)
  // A sharer that has declined the address stays in its claim for a moment, although no client knows it by that address.
  if (sharer.newIps?.declined.some((declined) => declined.ip === ip)) return true
  return isUnpublished(ip, sharer, index) && !isMeantFor(ip, sharer, index)
}
