/**
 * AddressReservations and AddressQuotas around the loop: they go into the index, addresses are chosen for those that name a pool, and their
 * statuses are written, once per batch of changes and only if they differ.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type AddressIndex,
  ChosenAddresses,
  type ConfigFault,
  chooseAddresses,
  type Effect,
  heldByReservation,
  heldOf,
  type Outcome,
  quotaStatus,
  type Reservation,
  reservationStatusIn,
  type ServiceKey,
  whyQuotaUnmatched,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { overwrittenEvent, Repairs } from '@clarion/kube'
import { atDate, type Clock } from '@clarion/program'

/** Changes that come together are written together. */
const BATCH_MS = 500

export interface ReservingReport {
  /** The faults of reservations and quotas; only when they change. */
  reserving(faults: readonly ConfigFault[]): void
  /** A reservation is deleted, and its addresses are held. */
  unreserved(reservation: string, held: readonly { readonly ip: Ip; readonly by: ServiceKey }[]): void
  undone(effect: Effect, why: string, message: string): void
}

export interface ReservingOptions {
  readonly facts: Pick<ClusterFacts, 'reservations' | 'quotas' | 'services'>
  readonly index: AddressIndex
  readonly clock: Clock
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  readonly leads: () => boolean
  readonly perform: (effect: Effect) => Promise<Outcome>
  readonly report: ReservingReport
  /** Addresses were chosen: every later plan must see it. */
  readonly chose: () => void
  /** A reservation may have expired: Services that wait for an address of it need another one. */
  readonly expired: () => void
}

export interface Reserving {
  /** Reservations or quotas changed: every Service must be planned. */
  take(kind: 'reservations' | 'quotas'): void
  /** Pools, or the holders of addresses, may have changed. */
  changed(): void
  /** Another controller may have written since. */
  forget(): void
  stop(): void
}

export function createReserving(options: ReservingOptions): Reserving {
  const { facts, index, clock, wallNow, leads, perform, report, chose, expired } = options
  const { constraints } = index
  const choices = new ChosenAddresses()
  const written = new Map<string, string>()
  const repairs = new Repairs(clock)
  let said = ''
  let cancelBatch: (() => void) | undefined
  let cancelExpiry: (() => void) | undefined

  const useReservations = () => choices.useReservations(index, facts.reservations.values())

  const sayFaults = () => {
    const faults = [...constraints.reserved.all(), ...constraints.quotas].flatMap((one) => one.faults)
    const now = JSON.stringify(faults)
    if (now !== said) report.reserving(faults)
    said = now
  }

  const sayUnreserved = (before: readonly Reservation[]) => {
    const gone = before.filter(({ object }) => facts.reservations.get(object.name)?.uid !== object.uid)
    if (!leads()) return
    for (const reservation of gone) {
      const held = heldOf(reservation, index)
      if (held.length > 0) report.unreserved(reservation.name, held)
    }
  }

  /** True: there is a write, and a Service may wait for it. */
  const choose = (): boolean => {
    if (!leads() || !choices.choose(index)) return false
    useReservations()
    chose()
    return true
  }

  /** Whether the reservation has lost the copy of its choice, and the back-off allows a write. */
  const mayRepairBackup = (name: string): boolean => {
    const view = facts.reservations.get(name)
    if (view?.lacksBackup !== true) return false
    const report = () => void perform(overwrittenEvent(`the annotation of AddressReservation ${name}`, view.otherWriter))
    const repair = { object: name, content: view.uid, again: changed, report }
    if (repairs.holdsBack(repair)) return false
    repairs.done(repair)
    return true
  }

  const write = async (effect: Extract<Effect, { name: string; uid: string }>) => {
    const id = `${effect.do} ${effect.name}`
    const now = JSON.stringify(effect)
    if (written.get(id) === now && !(effect.do === 'write-reservation-status' && mayRepairBackup(effect.name))) return
    written.set(id, now)
    const outcome = await perform(effect)
    if (outcome.done) return
    if (outcome.why !== 'NotFound') report.undone(effect, outcome.why, outcome.message)
    if (outcome.why !== 'NotFound' && outcome.why !== 'Conflict') return // it is repeated until a newer one is written
    written.delete(id) // if another controller chose, its choice arrives as an event
  }

  const writeAll = () => {
    cancelBatch?.()
    cancelBatch = undefined
    if (!leads()) return
    choose()
    const now = wallNow()
    const unmade = chooseAddresses(index)
    const held = heldByReservation(index)
    for (const reservation of constraints.reserved.all()) {
      const unchosen = unmade.get(reservation)?.missing
      void write(
        reservationStatusIn(index, reservation, { held: held.get(reservation) ?? [], services: facts.services, unchosen, now }),
      )
    }
    for (const quota of constraints.quotas)
      void write(quotaStatus(quota, constraints.counts.usedOf(quota), whyQuotaUnmatched(quota, index.pools)))
    for (const id of written.keys()) if (!isThere(id)) written.delete(id)
  }

  const isThere = (id: string): boolean => {
    const [effect = '', name = ''] = id.split(' ')
    return effect === 'write-quota-status' ? facts.quotas.has(name) : facts.reservations.has(name)
  }

  const awaitExpiry = () => {
    cancelExpiry?.()
    cancelExpiry = undefined
    const now = wallNow()
    const times = [...constraints.reserved.all()].flatMap(({ expires }) => expires ?? [])
    if (times.length === 0) return
    // An expired reservation is in force again if the clock is set back.
    const next = times.reduce((first, time) => (time > now ? Math.min(first, time) : first), Number.POSITIVE_INFINITY)
    cancelExpiry = atDate(options, next, () => {
      awaitExpiry()
      expired()
      changed()
    })
  }

  const changed = () => {
    if (constraints.reserved.size === 0 && constraints.quotas.length === 0 && written.size === 0) return
    cancelBatch ??= clock.after(BATCH_MS, writeAll)
  }

  return {
    take(kind) {
      let hasChosen = false
      if (kind === 'quotas') index.useQuotas(facts.quotas.values())
      else {
        const before = [...constraints.reserved.all()]
        useReservations()
        hasChosen = choose()
        awaitExpiry()
        sayUnreserved(before)
      }
      sayFaults()
      if (hasChosen) writeAll()
      else changed()
    },
    changed,
    forget() {
      written.clear()
      choices.forget()
      useReservations()
    },
    stop() {
      cancelBatch?.()
      cancelExpiry?.()
      repairs.stop()
    },
  }
}
