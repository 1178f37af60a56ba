/**
 * Finds the side effects of a restore's moves: a Service shares its address with others than before, changes its pool, or gets a
 * freed address.
 */
import type { AddressIndex, ServiceKey, ServiceView } from '@clarion/core'
import { nameSome } from '@clarion/diagnosis'

export interface SideEffect {
  readonly service: ServiceKey
  /** GetsAddress: the Service waits for an address, and a move frees one. */
  readonly effect: 'StopsSharing' | 'StartsSharing' | 'ChangesPool' | 'GetsAddress'
  readonly message: string
}

/** Compares the simulations without the moves and with them. `moved` are the Services that the moves name. */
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
    const left = [...oldSharers].filter((other) => !newSharers.has(other))
    const joined = [...newSharers].filter((other) => !oldSharers.has(other))
    const [from, to] = [oldService.allocatedFromPool, newService.allocatedFromPool]
    const gained = moved.has(service) ? [] : newService.ips.filter((ip) => !oldService.ips.includes(ip))
    const effects: SideEffect[] = []
    const add = (effect: SideEffect['effect'], message: string) => effects.push({ service, effect, message })
    if (left.length > 0) add('StopsSharing', `it stops sharing an address with ${nameSome(left)}`)
    if (joined.length > 0) add('StartsSharing', `it begins to share an address with ${nameSome(joined)}`)
    if (from !== undefined && to !== undefined && from !== to) add('ChangesPool', `it changes from pool ${from} to pool ${to}`)
    if (gained.length > 0) add('GetsAddress', `it gets ${gained.join(' and ')}, which becomes free`)
    return effects
  })
}

function listSharers({ key, ips }: ServiceView, index: AddressIndex): ReadonlySet<ServiceKey> {
  return new Set(ips.flatMap((ip) => index.recordAt(ip).shownBy).filter((other) => other !== key))
}
