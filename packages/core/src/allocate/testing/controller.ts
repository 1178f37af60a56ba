/** Drives the allocator's loop for tests: this controller sees events late, and does one step when the test asks for it. */

import type { AddressIndex } from '../../addresses/address-index.ts'
import { cooldownsToEnd } from '../../addresses/cooldowns.ts'
import type { Decision } from '../../addresses/decision.ts'
import type { Effect, Outcome } from '../../effects.ts'
import type { Labels, ServiceKey, ServiceView } from '../../facts.ts'
import type { QuotaView, ReservationView } from '../../reserve/objects.ts'
import { reservationStatusIn } from '../../status/reservation-status.ts'
import { type GuardState, whyKept } from '../evaluate-losses.ts'
import { AllocationLoop, type Planned } from '../loop.ts'
import { EVENT_KINDS, type PoolList, type StoreEvent, type StoreEventKind } from './events.ts'
import { type Behind, byName, configOf, LateFacts } from './late-facts.ts'
import type { Store } from './store.ts'

export interface Habits {
  /**
   * The result of a write is known from its answer, before the watch delivers it, and so is an object that was in its way. Otherwise a new
   * list hides nothing.
   */
  readonly readsAnswers?: boolean
  /** Mass releases are held; the time is in milliseconds. */
  readonly guardedAt?: () => number
  /** Is called before each plan, and returns a check of its result. */
  readonly watch?: (controller: Controller) => (plans: readonly Planned[]) => void
  /** A planted bug changes the planned steps. */
  readonly rework?: (steps: readonly Effect[], view: ServiceView | undefined) => readonly Effect[]
}

type Distrust = 'OtherAllocatorActive' | 'FactsIncomplete' | undefined

export class Controller {
  readonly facts: LateFacts
  readonly index: AddressIndex
  readonly decisions = new Map<ServiceKey, Decision>()
  /** Milliseconds since the epoch. */
  now = 0
  readonly #store: Store
  readonly #habits: Habits
  readonly #loop: AllocationLoop
  /** The open writes that belong to no Service, by a name for their object. */
  readonly #otherWrites = new Map<string, Effect>()
  /** The writers that have done the reads for their next write. */
  readonly #haveLooked = new Set<string>()
  #distrust: Distrust

  constructor(store: Store, pools: PoolList, behind: Partial<Behind> = {}, habits: Habits = {}) {
    const facts = new LateFacts(store.events, pools, behind)
    const { guardedAt } = habits
    this.facts = facts
    this.#store = store
    this.#habits = habits
    this.#loop = new AllocationLoop({
      facts,
      lbClass: undefined,
      guard: {
        services: guardedAt === undefined ? new Map() : facts.services,
        // No ten seconds pass in a history: delayed releases happen at once (evaluate-losses.test.ts has the delay).
        lossContext: () => ({ confirmedToken: facts.confirmed, now: guardedAt?.() ?? 0, hash: checksum, delayMs: 0 }),
        wallNow: () => 3_600_001, // Only the Services that were created at 0 are older than an hour.
      },
      findDoubts: () => ({
        factsComplete: this.#distrust !== 'FactsIncomplete',
        otherAllocatorActive: this.#distrust === 'OtherAllocatorActive',
      }),
    })
    this.index = this.#loop.index
    this.usePools(pools)
  }

  get judged(): GuardState {
    return this.#loop.guard.state
  }

  /** An owner who has asked to move is not held, even while the hold still names the Service. */
  holdsBack(view: ServiceView): boolean {
    const loss = this.#loop.guard.findLoss(view)
    return loss !== undefined && whyKept(this.judged, loss) !== undefined
  }

  get busy(): readonly ServiceKey[] {
    return [...this.#loop.writing.keys(), ...this.#otherWrites.keys()]
  }

  // Changes

  usePools(pools: PoolList): void {
    this.facts.config = configOf(pools)
    this.#loop.usePools(this.facts.config)
    this.#loop.endChanges()
  }

  useReservations(objects: readonly ReservationView[]): void {
    this.facts.reservations = byName(objects)
    this.#loop.useReservations()
    this.#loop.chooseReserved()
    this.#loop.endChanges()
  }

  useQuotas(objects: readonly QuotaView[]): void {
    this.facts.quotas = byName(objects)
    this.#loop.useQuotas()
    this.#loop.endChanges()
  }

  useNamespace(name: string, labels: Labels): void {
    this.facts.namespaces.set(name, labels)
    this.#loop.noteNamespace(name)
    this.#loop.endChanges()
  }

  trust(distrust: Distrust): void {
    if (distrust !== this.#distrust) this.#loop.markAll()
    this.#distrust = distrust
  }

  /** Sees the next event of a kind. Returns false if there is none. */
  see(kind: StoreEventKind): boolean {
    const event = this.facts.next(kind)
    this.#note(event)
    return event !== undefined
  }

  /** A new list replaces the next events. */
  relist(kind: StoreEventKind, count: number): void {
    for (const event of this.facts.relist(kind, count, !this.#habits.readsAnswers)) this.#note(event)
  }

  #note(event: StoreEvent | undefined): void {
    if (event === undefined || !this.facts.hasChanged(event)) return
    this.facts.keep(event)
    if (event.kind === 'pools') this.usePools(event.pools)
    if (event.kind === 'reservations') this.useReservations(event.objects)
    if (event.kind === 'quotas') this.useQuotas(event.objects)
    if (event.kind === 'service') this.#loop.noteService(event.key)
    if (event.kind === 'claim') this.#loop.noteClaim(event.ip)
    if (event.kind === 'confirmation') this.#loop.noteConfirmation()
    if (event.kind === 'clock') this.#loop.markAll() // A reservation may have expired.
    this.#loop.endChanges()
  }

  // Plans and writes

  plan(): readonly Planned[] {
    const check = this.#habits.watch?.(this)
    const plans: Planned[] = []
    this.#loop.planMarked(Number.POSITIVE_INFINITY, this.now, (planned) => {
      plans.push(planned)
      this.decisions.set(planned.key, planned.decision)
      const effects = this.#habits.rework?.(planned.effects, this.facts.services.get(planned.key)) ?? planned.effects
      if (effects.length > 0) this.#loop.beginWrites({ ...planned, effects })
    })
    check?.(plans)
    return plans
  }

  /** Plans every Service, and returns the writes instead of beginning them. */
  listOpenWork(): readonly Effect[] {
    const effects: Effect[] = []
    this.#loop.markAll()
    this.#loop.planMarked(Number.POSITIVE_INFINITY, this.now, (planned) => effects.push(...planned.effects))
    return effects
  }

  /** Does what the controller's timers do: it chooses addresses for reservations, writes them into their statuses, and ends cooldowns. */
  batch(): void {
    this.#loop.chooseReserved()
    const { index, facts, now } = this
    const begin = (name: string, effect: Effect) => this.#otherWrites.set(name, this.#otherWrites.get(name) ?? effect)
    const situation = { held: [], services: facts.services, unchosen: undefined, now }
    for (const reservation of index.constraints.reserved.all()) {
      const isWritten = facts.reservations.get(reservation.name)?.chosen.length === reservation.chosen.length
      if (!isWritten) begin(`reservation ${reservation.name}`, reservationStatusIn(index, reservation, situation))
    }
    for (const { claim } of cooldownsToEnd(index, now, index.pools?.size === 0).ended) {
      const { address, uid: claimUid, resourceVersion } = claim
      begin(`rest ${address}`, { do: 'end-rest', address, claimUid, resourceVersion })
    }
  }

  /** The next step of a Service, or of another writer in `busy`. */
  next(key: ServiceKey): Effect | undefined {
    return this.#otherWrites.get(key) ?? this.#loop.nextWrite(key)
  }

  /** Does the reads that the next step needs. Returns false if that has ended the steps. */
  look(key: ServiceKey): boolean {
    const effect = this.next(key)
    if (effect === undefined) return false
    const refused = this.#haveLooked.has(key) ? undefined : this.#store.look(effect)
    if (refused === undefined) this.#haveLooked.add(key)
    else this.answered(key, refused)
    return refused === undefined
  }

  step(key: ServiceKey): void {
    const effect = this.next(key)
    if (effect !== undefined && this.look(key)) this.answered(key, this.#store.write(effect))
  }

  /** Takes the outcome of the next step. A Service whose write has failed is planned again without a back-off. */
  answered(key: ServiceKey, outcome: Outcome): void {
    const effect = this.next(key)
    if (effect === undefined) return
    this.#haveLooked.delete(key)
    if (this.#habits.readsAnswers) this.#note(this.#findAnswer(effect, outcome))
    if (this.#otherWrites.delete(key)) return // If it has failed and is still needed, the next batch repeats it.
    this.#loop.noteOutcome(key, outcome)
    if (!outcome.done) this.#loop.mark([key])
    if (!outcome.done || this.next(key) === undefined) this.#loop.endWrites(key)
  }

  /** Sees and does everything until nothing is left. */
  settle(step: (key: ServiceKey) => void = (key) => this.step(key)): void {
    for (let round = 0; round < 200; round++) {
      while (EVENT_KINDS.some((kind) => this.see(kind)));
      this.plan()
      this.batch()
      if (this.#loop.isIdle && this.#otherWrites.size === 0) return
      for (const key of this.busy) while (this.next(key) !== undefined) step(key)
    }
    throw new Error('the controller does not come to rest')
  }

  /** Its write is the last event, unless that changed nothing; an object in the way of a claim is there still. */
  #findAnswer(effect: Effect, outcome: Outcome): StoreEvent | undefined {
    const { service, claim, reservations } = this.#store.events
    if (effect.do === 'record-event') return undefined
    if (effect.do === 'write-reservation-status') return reservations.at(-1)
    if (outcome.done) return (effect.do === 'write-status' ? service : claim).at(-1)
    if (effect.do !== 'claim-address' || outcome.why !== 'AlreadyExists') return undefined
    return claim.findLast((event) => event.kind === 'claim' && event.ip === effect.address)
  }
}

function checksum(text: string): string {
  return [...text].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) >>> 0, 7).toString(16)
}
