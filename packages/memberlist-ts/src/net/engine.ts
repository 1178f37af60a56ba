import { type Effect, latestDue, nextDue, type Swim, type SwimEvent, step } from '../rules/index.ts'
import type { Clock } from './clock.ts'

/** An event without its time, which the engine adds. The conditional type applies `Omit` to each member of the union. */
export type UntimedEvent = SwimEvent extends infer E ? (E extends SwimEvent ? Omit<E, 'now'> : never) : never

const NOT_DUE = Number.POSITIVE_INFINITY

/**
 * Drives the pure SWIM state machine: passes events to `step`, performs the effects in order, and keeps one timer for its ticks.
 */
export class Engine {
  readonly #swim: Swim
  readonly #clock: Clock
  readonly #perform: (effect: Effect) => void
  readonly #pendingEffects: Effect[] = []
  #isPerforming = false
  #isStopped = false
  /** The window in which the running timer may fire. It is one instant unless the clock uses slack. */
  #timerDueAt = NOT_DUE
  #timerLatestAt = NOT_DUE
  #cancelTimer = () => {}

  /** `perform` must not throw, because no further effect would then be performed. */
  constructor(swim: Swim, clock: Clock, perform: (effect: Effect) => void) {
    this.#swim = swim
    this.#clock = clock
    this.#perform = perform
  }

  /**
   * Applies an event, performs its effects, and returns them. If an effect itself feeds an event, the new effects are queued
   * behind the pending ones.
   */
  feed(event: UntimedEvent): readonly Effect[] {
    if (this.#isStopped) return []
    const effects = step(this.#swim, { ...event, now: this.#clock.now() })
    for (const effect of effects) this.#pendingEffects.push(effect)
    this.#performEffects()
    this.#scheduleTick()
    return effects
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelTimer()
  }

  #performEffects(): void {
    if (this.#isPerforming) return
    this.#isPerforming = true
    for (const effect of this.#pendingEffects) this.#perform(effect) // also visits effects that are queued meanwhile
    this.#pendingEffects.length = 0
    this.#isPerforming = false
  }

  #scheduleTick(): void {
    const due = this.#isStopped ? NOT_DUE : nextDue(this.#swim)
    const latest = this.#clock.usesSlack ? latestDue(this.#swim) : due
    if (due === this.#timerDueAt && latest === this.#timerLatestAt) return
    this.#cancelTimer()
    this.#timerDueAt = due
    this.#timerLatestAt = latest
    this.#cancelTimer =
      due === NOT_DUE ? () => {} : this.#clock.after(Math.max(0, due - this.#clock.now()), () => this.#wake(), latest - due)
  }

  #wake(): void {
    this.#timerDueAt = NOT_DUE
    this.feed({ type: 'tick' })
  }
}
