/**
 * The choices of a controller for reservations that name a pool, until their statuses show them: reserved at once in its index, and given to
 * nobody in between, not even to whom it is for. If a controller stops before it has written its choice, the addresses are free again.
 */

import { familyOf, type Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import type { ServiceView } from '../facts.ts'
import type { PoolPosition } from '../pools/pools.ts'
import type { ReservationView } from '../reserve/objects.ts'
import type { Reservation } from '../reserve/reservations.ts'
import { compareIps } from '../sorted.ts'

export class ChosenAddresses {
  /** By uid. */
  readonly #made = new Map<string, readonly Ip[]>()

  /** Tells the index of the reservations that there are, with what was chosen for them here. */
  useReservations(index: AddressIndex, objects: Iterable<ReservationView>): void {
    const all = [...objects]
    const uids = new Set(all.map(({ uid }) => uid))
    for (const uid of this.#made.keys()) if (!uids.has(uid)) this.#made.delete(uid)
    index.useReservations(all.map((object) => this.#with(object)))
  }

  /** For those in the index that have fewer than they ask for. True: something was chosen, and the index is to be told. */
  choose(index: AddressIndex): boolean {
    let any = false
    for (const [{ object, chosen: before }, { chosen: now }] of chooseAddresses(index)) {
      if (now.length === before.length) continue
      this.#made.set(object.uid, now)
      any = true
    }
    return any
  }

  /** Others may have given them meanwhile. */
  forget(): void {
    this.#made.clear()
  }

  /** If the status has others, another controller chose them. */
  #with(object: ReservationView): ReservationView {
    const ours = this.#made.get(object.uid)
    const agrees = ours !== undefined && object.chosen.every((ip, i) => ip === ours[i])
    return agrees ? { ...object, proposed: ours.slice(object.chosen.length) } : object
  }
}

/** Addresses for a reservation that names a pool instead: those that its own Services have, then the lowest free ones. */
export interface Choice {
  /** Those chosen before, and what could be found to add. */
  readonly chosen: readonly Ip[]
  readonly missing: 'PoolUnknown' | 'PoolExhausted' | 'NetBoxAwaited' | undefined
}

/** The oldest first; for those that have fewer addresses than they ask for. No two are given the same. */
export function chooseAddresses(index: AddressIndex): ReadonlyMap<Reservation, Choice> {
  const { pools, constraints } = index
  const taken: PoolPosition[] = []
  const adopted = new Set<Ip>()
  const choices = new Map<Reservation, Choice>()
  if (pools === undefined) return choices
  for (const reservation of constraints.reserved.all()) {
    const { fromPool, chosen } = reservation
    if (fromPool === undefined) continue
    const pool = pools.get(fromPool.pool)
    const isAwaited = constraints.unseenIn(fromPool.pool).length > 0
    const added: Ip[] = []
    let missing: Choice['missing']
    for (const family of ['ipv4', 'ipv6'] as const) {
      const wanted = (fromPool[family] ?? 0) - chosen.filter((ip) => familyOf(ip) === family).length
      if (wanted <= 0) continue
      const isOpen = (ip: Ip) => familyOf(ip) === family && !adopted.has(ip)
      const held = findHeldFor(reservation, index).filter(isOpen).slice(0, wanted)
      for (const ip of held) adopted.add(ip)
      added.push(...held)
      for (let i = held.length; i < wanted; i++) {
        const ip = pool?.lowestFree(family) ?? pool?.lowestUsedByCluster(family)
        const home = ip && pools.find(ip)
        if (ip === undefined || home === undefined || isAwaited) {
          if (isAwaited) missing = 'NetBoxAwaited'
          else missing = pool === undefined ? 'PoolUnknown' : 'PoolExhausted'
          break
        }
        home.pool.take(home.block, home.offset)
        taken.push(home)
        added.push(ip)
      }
    }
    if (added.length > 0 || missing !== undefined) choices.set(reservation, { chosen: [...chosen, ...added], missing })
  }
  for (const { pool, block, offset } of taken) pool.give(block, offset)
  return choices
}

/**
 * Unreserved addresses of its pool that Services have which request it or which it binds. A reservation that is created again from its
 * manifest chooses these, so that its Services do not move. O(Services)
 */
function findHeldFor(reservation: Reservation, index: AddressIndex): readonly Ip[] {
  const { constraints } = index
  const { name, autoBind, fromPool } = reservation
  const isItsOwn = (service: ServiceView) =>
    (service.request.reservation === name || autoBind.has(service.key)) && constraints.isFor(reservation, service)
  const held = [...index.services()].filter(isItsOwn).flatMap((service) => assignedTo(index, service))
  const isOpen = (ip: Ip) => index.poolAt(ip)?.name === fromPool?.pool && constraints.reserved.of(ip) === undefined
  return [...new Set(held)].filter(isOpen).sort(compareIps)
}
