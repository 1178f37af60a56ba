/** The addresses that a Service has, and those that it may go on with. */
import type { Ip } from '@clarion/inet'
import type { ServiceView } from '../facts.ts'
import { compareIps } from '../sorted.ts'
import type { AddressIndex } from './address-index.ts'
import type { AllocationRequest } from './decision.ts'
import { isHeldBy } from './sharing.ts'

/** The addresses of the Service: its claims; without any its status, as on the first start after MetalLB. */
export function assignedTo(index: AddressIndex, service: ServiceView): readonly Ip[] {
  const claimed = index.claimsOf(service.key).flatMap((claim) => (isHeldBy(claim, service) ? claim.address : []))
  return claimed.length > 0 ? claimed : service.ips
}

/** Addresses that the Service may go on with. */
export function addressesFor(
  index: AddressIndex,
  service: ServiceView,
  now: number,
): Pick<AllocationRequest, 'own' | 'inherited'> {
  const { key, uid } = service
  const mayHold = (ip: Ip) => index.whyNotHold(ip, service) === undefined
  const claims = index.claimsOf(key)
  const claimed = claims.flatMap((claim) => (isHeldBy(claim, service) ? claim.address : []))
  const planned = index.plannedOf(key).toSorted(compareIps)
  const former = claims.flatMap(({ address, holders }) => (holders.some((holder) => holder.uid === uid) ? [] : address))
  const inCooldown = index.inCooldown.keptFor(key).filter((ip) => index.mayCoolDown(ip))
  const inherited = [...former, ...inCooldown, ...index.constraints.reserved.keptFor(key)]
  const restored = index.restoredFor(service, now).filter((ip) => index.whyNotGain(ip, service, now) === undefined)
  const own = new Set([...claimed, ...planned, ...service.ips.toSorted(compareIps), ...restored])
  return {
    own: [...own].filter(mayHold),
    inherited: inherited.filter((ip) => mayHold(ip) && index.whyNotGain(ip, service, now) === undefined),
  }
}
