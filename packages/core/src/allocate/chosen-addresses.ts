/**
 * Chooses the addresses of reservations with spec.fromPool, which name a pool and a number instead of addresses.
 *
 * The controller remembers a choice until the status of the reservation shows it. Meanwhile the addresses are reserved in its index, and
 * no Service gets them, not even one that the reservation is for. If the controller stops before it has written the status, the addresses
 * are free again.
 *
 * If another reservation lists such an address meanwhile, the controller drops the choice. Its write may already be under way, and still
 * succeed. So if the address becomes free again, the other reservations of its pool skip it until the status shows how the choice has ended.
 * That can take for ever if the address has moved to another pool or a Service has it, so it is not withheld then.
 */

import { type Family, familyOf, type Ip, parseIp } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import type { ServiceView } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import type { PoolPosition, Pools } from '../pools/pools.ts'
import type { ReservationView } from '../reserve/objects.ts'
import type { Reservation } from '../reserve/reservations.ts'
import { compareIps } from '../sorted.ts'

export class ChosenAddresses {
  /** The addresses that this controller has chosen, by the uid of the reservation. */
  readonly #choices = new Map<string, readonly Ip[]>()
  /** The dropped addresses that a status may still get, each with that reservation. */
  readonly #dropped = new Map<Ip, ReservationView>()

  /** Passes the current reservations to the index, together with the addresses that this controller has chosen for them. */
  useReservations(index: AddressIndex, objects: Iterable<ReservationView>): void {
    const all = [...objects]
    const byUid = new Map(all.map((object) => [object.uid, object]))
    for (const uid of this.#choices.keys()) if (!byUid.has(uid)) this.#choices.delete(uid)
    for (const [ip, { uid }] of this.#dropped) if (!lacksAddresses(byUid.get(uid), familyOf(ip))) this.#dropped.delete(ip)
    this.#dropOvertaken(index, all)
    index.useReservations(all.map((object) => this.#withProposed(object)))
  }

  /** Drops the chosen addresses that no status shows yet, and that another reservation has listed meanwhile. */
  #dropOvertaken(index: AddressIndex, objects: readonly ReservationView[]): void {
    const proposing = objects.filter((object) => this.#withProposed(object).proposed?.length)
    if (proposing.length === 0) return
    index.useReservations(objects)
    for (const object of proposing) {
      const { uid, chosen } = object
      const ours = this.#choices.get(uid) ?? []
      const mayStay = (ip: Ip) => chosen.includes(ip) || index.constraints.reserved.of(ip) === undefined
      for (const ip of ours) if (!mayStay(ip)) this.#dropped.set(ip, object)
      this.#choices.set(uid, ours.filter(mayStay))
    }
  }

  /** Chooses addresses for the reservations that have too few. If it returns true, call `useReservations` to reserve them in the index. */
  choose(index: AddressIndex): boolean {
    let hasChosen = false
    for (const [{ object, chosen: before }, { chosen: after }] of this.findOpen(index)) {
      if (after.length === before.length) continue
      this.#choices.set(object.uid, after)
      hasChosen = true
    }
    return hasChosen
  }

  /** Returns what the reservations with too few addresses would get now, and why they would still lack some. */
  findOpen(index: AddressIndex): ReadonlyMap<Reservation, Choice> {
    return chooseAddresses(index, this.#dropped)
  }

  /** Drops all choices, because another controller may have assigned those addresses meanwhile. */
  forget(): void {
    this.#choices.clear()
    this.#dropped.clear()
  }

  /**
   * Adds, as `proposed`, the chosen addresses that the status does not show yet. If the status shows different ones, another controller's
   * choice has won.
   */
  #withProposed(object: ReservationView): ReservationView {
    const ours = this.#choices.get(object.uid)
    const agrees = ours !== undefined && object.chosen.every((ip, i) => ip === ours[i])
    return agrees ? { ...object, proposed: ours.slice(object.chosen.length) } : object
  }
}

/** Whether a reservation exists, and its status shows fewer addresses of a family than it asks for. */
function lacksAddresses(object: ReservationView | undefined, family: Family): boolean {
  if (object === undefined) return false
  const shown = object.chosen.flatMap((text) => parseIp(text) ?? []).filter((ip) => familyOf(ip) === family)
  return shown.length < (object.spec.fromPool?.[family] ?? 0)
}

/** The addresses for a reservation with spec.fromPool: first those that its Services already have, then the lowest free ones. */
export interface Choice {
  /** The addresses that were chosen earlier, followed by the new ones. */
  readonly chosen: readonly Ip[]
  /** Why the reservation still has too few addresses, or undefined if it has enough. */
  readonly missing: 'PoolUnknown' | 'PoolExhausted' | 'NetBoxAwaited' | undefined
}

/**
 * Returns a choice for each reservation that has fewer addresses than it asks for. No two reservations get the same address. The pools
 * are left as they were. A free address in `dropped` is left to the reservation that has dropped it, as long as its pool has the address.
 */
export function chooseAddresses(
  index: AddressIndex,
  dropped: ReadonlyMap<Ip, ReservationView> = new Map(),
): ReadonlyMap<Reservation, Choice> {
  const { pools, constraints } = index
  const choices = new Map<Reservation, Choice>()
  if (pools === undefined) return choices
  const round: Round = { index, pools, adopted: new Set(), taken: new Map() }
  for (const reservation of constraints.reserved.all()) {
    const { fromPool, chosen } = reservation
    if (fromPool === undefined) continue
    const isDroppedByOther = (ip: Ip): boolean => {
      const by = dropped.get(ip)
      return by?.spec.fromPool?.pool === fromPool.pool && by.uid !== reservation.object.uid
    }
    const added: Ip[] = []
    let missing: Choice['missing']
    for (const family of ['ipv4', 'ipv6'] as const) {
      const wanted = (fromPool[family] ?? 0) - chosen.filter((ip) => familyOf(ip) === family).length
      if (wanted <= 0) continue
      const held = adoptHeld(reservation, family, wanted, round)
      const free = takeFree(fromPool.pool, family, wanted - held.length, isDroppedByOther, round)
      added.push(...held, ...free.chosen)
      missing = free.missing ?? missing
    }
    if (added.length > 0 || missing !== undefined) choices.set(reservation, { chosen: [...chosen, ...added], missing })
  }
  // The free addresses were marked as taken only so that no two reservations get the same one.
  for (const { pool, block, offset } of round.taken.values()) pool.release(block, offset)
  return choices
}

/** The state of one call of `chooseAddresses`. */
interface Round {
  readonly index: AddressIndex
  readonly pools: Pools
  /** The chosen addresses that Services already have, or that are in cooldown. */
  readonly adopted: Set<Ip>
  /** The chosen addresses that were free. They are marked as taken in their pools until the call ends. */
  readonly taken: Map<Ip, PoolPosition>
}

/** Chooses up to `count` addresses that the reservation's Services already have. */
function adoptHeld(reservation: Reservation, family: Family, count: number, { index, adopted }: Round): readonly Ip[] {
  const isOpen = (ip: Ip) => familyOf(ip) === family && !adopted.has(ip)
  const held = findHeldFor(reservation, index).filter(isOpen).slice(0, count)
  for (const ip of held) adopted.add(ip)
  return held
}

/**
 * Chooses up to `count` free addresses that are not to be skipped, and marks them as taken. In a pool that follows NetBox, it chooses none
 * until a sync has covered the whole pool.
 */
function takeFree(poolName: string, family: Family, count: number, mustSkip: (ip: Ip) => boolean, round: Round): Choice {
  if (count === 0) return { chosen: [], missing: undefined }
  const { constraints } = round.index
  const awaitsNetBox = constraints.unseenIn(poolName).length > 0 || constraints.whyNotSynced(poolName) !== undefined
  if (awaitsNetBox) return { chosen: [], missing: 'NetBoxAwaited' }
  const pool = round.pools.get(poolName)
  if (pool === undefined) return { chosen: [], missing: 'PoolUnknown' }

  const chosen: Ip[] = []
  const skipped: Ip[] = []
  while (chosen.length < count) {
    // A choice is for good, so it is better to wait for a skipped address than to take one in cooldown, or one that is probably taken.
    if (skipped.length > 0 && pool.lowestFree(family) === undefined) break
    const ip = takeNext(pool, family, round)
    if (ip === undefined) break
    if (mustSkip(ip)) skipped.push(ip)
    else chosen.push(ip)
  }
  for (const ip of skipped) giveBack(ip, round)
  return { chosen, missing: chosen.length < count ? 'PoolExhausted' : undefined }
}

/** Takes a free address, or else the oldest one in cooldown, or else one that is probably taken or was declined. Services use the same order. */
function takeNext(pool: Pool, family: Family, { index, pools, adopted, taken }: Round): Ip | undefined {
  const free = pool.lowestFree(family)
  const isOpen = (ip: Ip) =>
    !adopted.has(ip) && index.constraints.reserved.of(ip) === undefined && !index.inCooldown.get(ip)?.cooldown.isRestored
  const mayEndCooldown = free === undefined && pool.view.cooldown?.strict !== true
  const inCooldown = mayEndCooldown ? index.inCooldown.findOldest(pool.name, family, isOpen) : undefined
  if (inCooldown !== undefined) {
    adopted.add(inCooldown)
    return inCooldown
  }
  const ip = free ?? pool.lowestUsedByCluster(family)
  const position = ip && pools.find(ip)
  if (ip === undefined || position === undefined) {
    const declined = index.inCooldown.findOldestDeclined(pool, family, isOpen)
    if (declined !== undefined) adopted.add(declined)
    return declined
  }
  position.pool.take(position.block, position.offset)
  taken.set(ip, position)
  return ip
}

/** Undoes `takeNext`, so that a later reservation of this round can choose the address. */
function giveBack(ip: Ip, { adopted, taken }: Round): void {
  const position = taken.get(ip)
  position?.pool.release(position.block, position.offset)
  taken.delete(ip)
  adopted.delete(ip)
}

/**
 * Returns the unreserved addresses that the reservation's Services have in its pool, and then those that are in cooldown for them. Its
 * Services are those that request it or that it binds. A reservation that is created again from its manifest chooses these addresses, so
 * that no Service moves. O(Services)
 */
function findHeldFor(reservation: Reservation, index: AddressIndex): readonly Ip[] {
  const { constraints } = index
  const { name, autoBind, fromPool } = reservation
  const usesReservation = (service: ServiceView) =>
    (service.request.reservation === name || autoBind.has(service.key)) && constraints.isFor(reservation, service)
  const services = [...index.services()].filter(usesReservation)
  const held = services.flatMap((service) => assignedTo(index, service)).sort(compareIps)
  const released = [...autoBind, ...services.map(({ key }) => key)]
    .flatMap((key) => index.inCooldown.keptFor(key))
    .filter((ip) => !index.inCooldown.get(ip)?.cooldown.isRestored)
  const isOpen = (ip: Ip) => index.poolAt(ip)?.name === fromPool?.pool && constraints.reserved.of(ip) === undefined
  return [...new Set([...held, ...released])].filter(isOpen)
}
