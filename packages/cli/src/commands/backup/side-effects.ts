/** What the moves of a restore do to Services besides giving them addresses: other sharers, and other pools. */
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
    const [was, is] = [without.serviceOf(service), after.serviceOf(service)]
    if (was === undefined || is === undefined) return []
    const [former, later] = [listSharers(was, without), listSharers(is, after)]
    const left = [...former].filter((other) => !later.has(other))
    const joined = [...later].filter((other) => !former.has(other))
    const [from, to] = [was.allocatedFromPool, is.allocatedFromPool]
    const gained = moved.has(service) ? [] : is.ips.filter((ip) => !was.ips.includes(ip))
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
