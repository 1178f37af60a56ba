/** Finds the addresses that a Service has, and those that it is offered before any new one. */
import type { Ip } from '@clarion/inet'
import type { ServiceView } from '../facts.ts'
import { compareIps } from '../sorted.ts'
import type { AddressIndex } from './address-index.ts'
import type { AllocationRequest } from './decision.ts'
import { whyNotGain } from './gain.ts'
import { whyOfNode } from './precedence.ts'
import { isHeldBy } from './sharing.ts'

export interface Assignment {
  readonly ips: readonly Ip[]
  /** `ips` come from the status of the Service, and not from its claims. */
  readonly isStatus: boolean
}

/**
 * Returns the addresses of the AddressClaims that the Service holds and is not leaving. If there are none, as on the first start after
 * MetalLB, those in its status count.
 */
export function findAssignment(index: AddressIndex, service: ServiceView): Assignment {
  const held = index.claimsOf(service.key).filter((claim) => isHeldBy(claim, service))
  if (held.length === 0) return { ips: service.ips, isStatus: true }
  return { ips: held.map(({ address }) => address), isStatus: false }
}

export function assignedTo(index: AddressIndex, service: ServiceView): readonly Ip[] {
  return findAssignment(index, service).ips
}

/** Returns the addresses that the Service is offered before any new one: its own, and those that a Service of its name had before. */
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
  // Claims are listed by the Service's name, so those without its uid belong to a deleted Service of that name.
  const former = claims.flatMap(({ address, holders }) => (holders.some((holder) => holder.uid === uid) ? [] : address))
  const inCooldown = index.inCooldown.keptFor(key).filter((ip) => index.mayCoolDown(ip))
  // `reserved.keptFor` has the addresses that NetBox records for this name, in records with data of a person or of a former cluster.
  const inherited = [...former, ...inCooldown, ...index.constraints.reserved.keptFor(key)]
  const restored = index.restores.addressesFor(service, now).filter((ip) => whyNotGain(ip, service, index, now) === undefined)
  // K3s' ServiceLB leaves the addresses of all nodes in the status. If the Service cannot keep that list, it must not keep one node's address.
  const shown = service.ips.filter((ip) => whyOfNode(ip, service, index.pools) === undefined).sort(compareIps)
  const own = new Set([...claimed, ...planned, ...shown, ...restored])
  return {
    own: [...own].filter(mayHold),
    inherited: inherited.filter((ip) => mayHold(ip) && whyNotGain(ip, service, index, now) === undefined),
  }
}
