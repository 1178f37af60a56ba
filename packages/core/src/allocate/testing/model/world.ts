/**
 * Two controllers at once on one store, with no leader between them: each sees late, stops anywhere, loses answers, stops and starts again,
 * while users, strangers and another allocator write anything. I1 and I3 are checked after every write, the other invariants at rest.
 */

import type { Refusal } from '../../../addresses/decision.ts'
import type { Effect, Outcome } from '../../../effects.ts'
import type { ServiceKey } from '../../../facts.ts'
import { Controller, type Habits } from '../controller.ts'
import { EVENT_KINDS, NOT_BEHIND, ofEachKind, type PoolList, type StoreEventKind } from '../events.ts'
import type { Behind } from '../late-facts.ts'
import { Store } from '../store.ts'
import { STRICT, type Strictness } from '../strictness.ts'
import { Ghost } from './ghost.ts'
import { checkRest } from './rest.ts'
import { Surroundings } from './surroundings.ts'
import { type PlanCheck, watchPlan } from './witness.ts'

/** The fate of a request: late and lost ones are not answered, and a late one is done when no controller expects it any more. */
export type Fate = 'answered' | 'lost' | 'late' | 'dropped'

/** A bug, planted in what is around the decisions. */
export interface Planted {
  readonly strict?: Partial<Strictness>
  readonly rework?: Habits['rework']
  readonly unguarded?: boolean
}

const UNAVAILABLE: Outcome = { done: false, why: 'Unavailable', message: 'no answer' }
const REST_TAKES_MS = 60_000

export class ModelWorld extends Surroundings {
  readonly controllers: Controller[]
  readonly #planted: Planted
  /** Requests without a waiting caller, which the server has not done yet. */
  readonly #underway: Effect[] = []
  /** The number of events at the last rest. */
  readonly #restedAt: Record<StoreEventKind, number> = ofEachKind(() => 0)
  /** The reasons of all refusals. */
  readonly refused = new Set<Refusal['why']>()
  writes = 0
  rests = 0

  constructor(pools: PoolList, planted: Planted = {}, howMany = 2) {
    const store = new Store({ ...STRICT, ...planted.strict })
    super(store, new Ghost(store, planted.strict?.onlyIfAt !== false, howMany === 1), pools)
    this.#planted = planted
    this.controllers = Array.from({ length: howMany }, (_, who) => this.#start(who, NOT_BEHIND))
  }

  wait(milliseconds: number): void {
    this.now += milliseconds
    this.store.now = this.now
    for (const controller of this.controllers) controller.now = this.now
    this.store.tick()
  }

  /** An operator confirms a release that a controller reports as held. */
  confirm(who: number): void {
    const token = this.controllers[who]?.judged.releaseHold?.token
    if (token === undefined) return
    this.store.confirm(token)
    this.ghost.confirmed()
  }

  restart(who: number, behind: Behind, lateRequest: boolean): void {
    const old = this.controllers[who]
    const [key] = old?.busy ?? []
    const effect = key === undefined ? undefined : old?.next(key)
    if (lateRequest && key !== undefined && effect !== undefined && old?.look(key)) {
      // Choices rely on the Lease: a new leader waits until the last request of the former one can have ended.
      if (this.controllers.length === 1 && effect.do === 'write-reservation-status') this.#write(effect)
      else this.#underway.push(effect)
    }
    this.ghost.countedAnew()
    const { events } = this.store
    const reaches = EVENT_KINDS.some((kind) => events[kind].length - behind[kind] < this.#restedAt[kind])
    if (reaches) this.ghost.longAgo()
    this.controllers[who] = this.#start(who, behind)
  }

  /** Some steps of one Service; a controller without open steps plans first, and reads events only if there is nothing to plan. */
  steps(who: number, which: number, count: number, fate: Fate = 'answered'): void {
    const controller = this.controllers[who]
    if (controller?.busy.length === 0) controller.plan()
    if (controller?.busy.length === 0) {
      for (const kind of EVENT_KINDS) while (controller.see(kind));
      controller.plan()
      controller.batch()
    }
    const key = keyAt(controller, which)
    if (controller === undefined || key === undefined) return
    for (let i = 0; i < count; i++) this.#step(controller, key, fate)
  }

  look(who: number, which: number): void {
    const controller = this.controllers[who]
    const key = keyAt(controller, which)
    if (key !== undefined) controller?.look(key)
  }

  #step(controller: Controller, key: ServiceKey, fate: Fate): void {
    const effect = controller.next(key)
    if (effect === undefined || !controller.look(key)) return
    if (fate === 'late') this.#underway.push(effect)
    const outcome = fate === 'answered' || fate === 'lost' ? this.#write(effect) : UNAVAILABLE
    controller.answered(key, fate === 'answered' ? outcome : UNAVAILABLE)
  }

  arrive(which: number): void {
    const [effect] = this.#underway.splice(which % Math.max(1, this.#underway.length), 1)
    if (effect !== undefined) this.#write(effect)
  }

  settle(who: number): void {
    const controller = this.controllers[who]
    controller?.settle((key) => this.#step(controller, key, 'answered'))
  }

  /** Everything arrives, and both controllers see and do everything, until neither has anything left to do. */
  cooldown(): void {
    while (this.#underway.length > 0) this.arrive(0)
    for (const controller of this.controllers) controller.trust(undefined)
    const ends = () => EVENT_KINDS.map((kind) => this.store.events[kind].length).join()
    for (let before = ''; before !== ends(); ) {
      before = ends()
      for (const who of this.controllers.keys()) this.settle(who)
    }
    checkRest({
      store: this.store,
      controllers: this.controllers,
      pools: this.pools,
      now: this.now,
      fresh: () => this.#start(0, NOT_BEHIND),
    })
    this.ghost.rested((view) => this.controllers.some((one) => one.holdsBack(view)))
    for (const kind of EVENT_KINDS) this.#restedAt[kind] = this.store.events[kind].length
    this.rests++
  }

  #start(who: number, behind: Behind): Controller {
    const { pools } = this.store.events
    const list = pools[Math.max(0, pools.length - 1 - behind.pools)]
    const { rework, unguarded } = this.#planted
    // One controller learns from the answers to its writes, as on an API server; the other waits for the watch.
    const guarded = unguarded ? {} : { guardedAt: () => this.rests * REST_TAKES_MS }
    const habits = {
      watch: (controller: Controller) => this.#watch(controller),
      readsAnswers: who === 0,
      ...(rework && { rework }),
      ...guarded,
    }
    const late = { ...behind, pools: Math.min(behind.pools, pools.length - 1) }
    const controller = new Controller(this.store, list?.kind === 'pools' ? list.pools : [], late, habits)
    controller.now = this.now
    return controller
  }

  #watch(controller: Controller): PlanCheck {
    const check = watchPlan(controller)
    return (plans) => {
      check(plans)
      for (const { decision } of plans) if (decision.decision === 'Refused') this.refused.add(decision.refusal.why)
    }
  }

  #write(effect: Effect): Outcome {
    const done = this.ghost.watch(effect)
    const outcome = this.store.write(effect)
    if (outcome.done) done()
    this.writes++
    return outcome
  }
}

function keyAt(controller: Controller | undefined, which: number): ServiceKey | undefined {
  const busy = controller?.busy ?? []
  return busy[which % Math.max(1, busy.length)]
}
