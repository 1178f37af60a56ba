/** The controller's loop in small: it sees events late, and does one step when the test asks for it. */

import { cooldownsToEnd } from '../../addresses/cooldowns.ts'
import type { Decision } from '../../addresses/decision.ts'
import type { Effect, Outcome } from '../../effects.ts'
import type { ServiceKey, ServiceView } from '../../facts.ts'
import { reservationStatusIn } from '../../status/reservation-status.ts'
import { type GuardState, whyKept } from '../evaluate-losses.ts'
import { type Plan, plan } from '../plan.ts'
import { EVENT_KINDS, type PoolList, type StoreEvent, type StoreEventKind } from './events.ts'
import { IndexKeeper } from './index-keeper.ts'
import type { Behind } from './late-facts.ts'
import type { Store } from './store.ts'
import { WorkInProgress } from './under-way.ts'

export interface Habits {
  /**
   * The result of a write is known from its answer, before the watch delivers it, and so is an object that was in its way. Otherwise a new
   * list hides nothing.
   */
  readonly readsAnswers?: boolean
  /** Mass releases are held; the time is in milliseconds. */
  readonly guardedAt?: () => number
  /** Called before each plan, with the plan's intent. */
  readonly watch?: (controller: Controller) => (planned: Plan) => void
  /** A planted bug changes the planned steps. */
  readonly rework?: (steps: readonly Effect[], view: ServiceView | undefined) => readonly Effect[]
}

export class Controller extends IndexKeeper {
  readonly #store: Store
  readonly #habits: Habits
  readonly decisions = new Map<ServiceKey, Decision>()
  /** Milliseconds since the epoch. */
  now = 0
  readonly #underWay = new WorkInProgress()

  constructor(store: Store, pools: PoolList, behind: Partial<Behind> = {}, habits: Habits = {}) {
    super(store.events, pools, behind, habits.guardedAt)
    this.#store = store
    this.#habits = habits
  }

  get judged(): GuardState {
    return this.guarding.guard.state
  }

  /** An owner who has asked to move is not held, even while the hold still names the Service. */
  holdsBack(view: ServiceView): boolean {
    const loss = this.guarding.guard.findLoss(view)
    return loss !== undefined && whyKept(this.judged, loss) !== undefined
  }

  get busy(): readonly ServiceKey[] {
    return this.#underWay.keys
  }

  get isIdle(): boolean {
    return this.busy.length === 0 && this.dirty.size === 0
  }

  /** The next event of a kind. False: there is none. */
  see(kind: StoreEventKind): boolean {
    const event = this.facts.next(kind)
    if (event !== undefined) this.note(event)
    return event !== undefined
  }

  /** A new list replaces the next events. */
  relist(kind: StoreEventKind, count: number): void {
    for (const event of this.facts.relist(kind, count, !this.#habits.readsAnswers)) this.note(event)
  }

  plan(): Plan {
    const watched = this.#habits.watch?.(this)
    const keys = [...this.dirty].filter((key) => !this.#underWay.has(key))
    for (const key of keys) this.dirty.delete(key)
    const planned = this.planFor(keys)
    for (const [key, decision] of planned.decisions) this.decisions.set(key, decision)
    for (const [key, steps] of planned.effects) {
      this.#underWay.begin(key, this.#habits.rework?.(steps, this.facts.services.get(key)) ?? steps, planned.freesByWrites)
    }
    if (planned.freesAtOnce) this.mark(this.index.waiting)
    watched?.(planned)
    return planned
  }

  planFor(keys: Iterable<ServiceKey>): Plan {
    const { services, lbClass } = this.facts
    const withhold = this.guarding.withhold.bind(this.guarding)
    return plan({ services, lbClass, index: this.index, now: this.now, withhold }, keys)
  }

  /** Work that is done once for many changes: addresses are chosen for reservations, and written into their statuses; cooldowns are ended. */
  batch(): void {
    this.choose()
    const { index, facts, now } = this
    for (const reservation of index.constraints.reserved.all()) {
      const key = `reservation ${reservation.name}`
      const isWritten = facts.reservations.get(reservation.name)?.chosen.length === reservation.chosen.length
      if (isWritten || this.#underWay.has(key)) continue
      const situation = { held: [], services: facts.services, unchosen: undefined, now }
      this.#underWay.begin(key, [reservationStatusIn(index, reservation, situation)], false)
    }
    for (const { claim } of cooldownsToEnd(index, now, index.pools?.size === 0).ended) {
      const { address, uid: claimUid, resourceVersion } = claim
      const key = `rest ${address}`
      if (!this.#underWay.has(key)) this.#underWay.begin(key, [{ do: 'end-rest', address, claimUid, resourceVersion }], false)
    }
  }

  /** The next step of a Service. */
  next(key: ServiceKey): Effect | undefined {
    return this.#underWay.next(key)
  }

  /** Does the reads that the next step of a Service needs. False: that ended the steps. */
  look(key: ServiceKey): boolean {
    const effect = this.next(key)
    if (effect === undefined) return false
    const refused = this.#underWay.hasLooked(key) ? undefined : this.#store.look(effect)
    if (refused === undefined) this.#underWay.looked(key)
    else this.answered(key, refused)
    return refused === undefined
  }

  /** Does the next step of a Service. */
  step(key: ServiceKey): void {
    const effect = this.next(key)
    if (effect !== undefined && this.look(key)) this.answered(key, this.#store.write(effect))
  }

  /** The outcome of the next step of a Service. */
  answered(key: ServiceKey, outcome: Outcome): void {
    const effect = this.next(key)
    if (effect === undefined) return
    if (this.#habits.readsAnswers) this.#readAnswer(effect, outcome)
    if (outcome.done) {
      if (this.#underWay.done(key)) this.mark(this.index.waiting)
      return
    }
    this.#underWay.end(key)
    if (effect.do === 'end-rest') return
    if (effect.do === 'write-reservation-status') return // another controller chose, which this one will see; or the next batch writes it
    this.index.noteUndone(key, effect.do === 'claim-address' && outcome.why === 'AlreadyExists' ? effect.address : undefined)
    this.dirty.add(key)
  }

  /** Sees and does everything until nothing is left. */
  settle(step: (key: ServiceKey) => void = (key) => this.step(key)): void {
    for (let round = 0; round < 200; round++) {
      while (EVENT_KINDS.some((kind) => this.see(kind)));
      this.plan()
      this.batch()
      if (this.isIdle) return
      for (const key of this.busy) while (this.#underWay.has(key)) step(key)
    }
    throw new Error('the controller does not come to rest')
  }

  /** Its write is the last event, unless that changed nothing; an object in the way of a claim is there still. */
  #readAnswer(effect: Effect, outcome: Outcome): void {
    if (effect.do === 'record-event') return
    const { service, claim, reservations } = this.#store.events
    if (effect.do === 'write-reservation-status') this.#read(reservations.at(-1))
    else if (outcome.done) this.#read((effect.do === 'write-status' ? service : claim).at(-1))
    else if (effect.do === 'claim-address' && outcome.why === 'AlreadyExists') {
      this.#read(claim.findLast((event) => event.kind === 'claim' && event.ip === effect.address))
    }
  }

  #read(event: StoreEvent | undefined): void {
    if (event !== undefined) this.note(event)
  }
}
