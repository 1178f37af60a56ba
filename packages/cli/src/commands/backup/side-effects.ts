/**
 * `clarion restore --move` gives Services other IPs ("moves"). This file finds the side effects: a Service shares its address
 * with others than before, changes its pool, or gets a freed address.
 */
import type { AddressIndex, ServiceKey, ServiceView } from '@clarion/core'
import { nameSome } from '@clarion/diagnosis'

export interface SideEffect {
  readonly service: ServiceKey
  /** GetsAddress: a Service that is not moved itself gains an address, as when a move frees one for which it waits. */
  readonly effect: 'StopsSharing' | 'StartsSharing' | 'ChangesPool' | 'GetsAddress'
  readonly message: string
}

/**
 * Compares the addresses without the moves and after them, either simulated or real. `moved` are the Services that the plan moves
 * on purpose, so their new IPs are no side effect.
 */
export function findSideEffects(
  services: Iterable<ServiceKey>,
  moved: ReadonlySet<ServiceKey>,
  without: AddressIndex,
  after: AddressIndex,
): readonly SideEffect[] {
  return [...services].sort().flatMap((service) => {
    const [oldService, newService] = [without.serviceOf(service), after.serviceOf(service)]
    if (oldService === undefined || newService === undefined) return []
    const [oldSharers, newSharers] = [listSharers(oldService, without), listSharers(newService, after)]
    const formerSharers = [...oldSharers].filter((other) => !newSharers.has(other))
    const addedSharers = [...newSharers].filter((other) => !oldSharers.has(other))
    const [from, to] = [oldService.allocatedFromPool, newService.allocatedFromPool]
    const gained = moved.has(service) ? [] : newService.ips.filter((ip) => !oldService.ips.includes(ip))
    const effects: SideEffect[] = []
    const add = (effect: SideEffect['effect'], message: string) => effects.push({ service, effect, message })
    if (formerSharers.length > 0) add('StopsSharing', `it stops sharing an address with ${nameSome(formerSharers)}`)
    if (addedSharers.length > 0) add('StartsSharing', `it begins to share an address with ${nameSome(addedSharers)}`)
    if (from !== undefined && to !== undefined && from !== to) add('ChangesPool', `it changes from pool ${from} to pool ${to}`)
    if (gained.length > 0) add('GetsAddress', `it gets ${gained.join(' and ')}, which becomes free`)
    return effects
  })
}

/** Lists the other Services whose status has an IP of this Service (`shownBy`). */
function listSharers({ key, ips }: ServiceView, index: AddressIndex): ReadonlySet<ServiceKey> {
  return new Set(ips.flatMap((ip) => index.recordAt(ip).shownBy).filter((other) => other !== key))
}
