/**
 * Predicts which Services lose addresses under a configuration, without planning all of them. A Service is "settled" if its status and
 * its AddressClaims agree, and the configuration lets it keep these addresses. That does not depend on other Services, so it needs no
 * index of the addresses in use. After most edits all Services are settled, and the webhook then builds none.
 */
import type { AddressIndex } from '../addresses/address-index.ts'
import { rebuildAddressIndex } from '../addresses/rebuild-index.ts'
import { isHeldBy, isRecorded } from '../addresses/sharing.ts'
import { type ClaimView, isOurs, type ServiceKey, type ServiceView } from '../facts.ts'
import { type AllDecisions, type DecidingFacts, type DecidingOptions, decideServices } from './decide-all.ts'
import { whyNotKeep } from './keep-addresses.ts'
import { allKeys } from './plan.ts'

/** Like `decideServices`, but it may leave out the Services that lose nothing. */
export function decideUnsettled(facts: DecidingFacts, options: DecidingOptions): Omit<AllDecisions, 'index'> {
  const { services, claims, lbClass } = facts
  // An ordered move can displace any Service (move-back.ts).
  if (claims.values().some(({ move }) => move !== undefined)) return decideServices(facts, options)
  const rules = rebuildAddressIndex({ ...facts, services: new Map(), claims: new Map() })
  const unsettled = new Set<ServiceKey>()
  for (const claim of claims.values())
    if (!isShownByHolders(claim, services)) for (const { service } of claim.holders) unsettled.add(service)
  for (const service of services.values())
    if (service.ips.length > 0 && isOurs(service, lbClass) && !mayKeep(service, claims, rules)) unsettled.add(service.key)
  if (!unsettled.values().some((key) => services.get(key)?.ips.length)) return { decisions: new Map(), releaseHold: undefined }

  // A Service that lacks an address is planned too, because it may take the one to which another would move.
  const isPlanned = (key: ServiceKey) => unsettled.has(key) || !hasAllFamilies(services.get(key))
  return decideServices(facts, options, new Set(allKeys(facts).values().filter(isPlanned)))
}

/** Whether each holder of the claim exists, shows its address, and still has the ports and the sharing key that it records. */
function isShownByHolders(claim: ClaimView, services: DecidingFacts['services']): boolean {
  return claim.holders.every((holder) => {
    const service = services.get(holder.service)
    return service?.uid === holder.uid && service.ips.includes(claim.address) && isRecorded(claim, service)
  })
}

/** `rules` has the pools, reservations and namespaces, but no address in use. */
function mayKeep(service: ServiceView, claims: DecidingFacts['claims'], rules: AddressIndex): boolean {
  const { ips, request } = service
  if (request.pool !== undefined && rules.pools?.get(request.pool) === undefined) return false
  const holdsAll = ips.map((ip) => claims.get(ip)).every((claim) => claim !== undefined && isHeldBy(claim, service))
  return holdsAll && whyNotKeep(ips, service, rules, { isStatus: true, ignoresHolders: true }) === undefined
}

function hasAllFamilies(service: ServiceView | undefined): boolean {
  return service !== undefined && service.ips.length > 0 && service.ips.length === service.clusterFamilies.length
}
