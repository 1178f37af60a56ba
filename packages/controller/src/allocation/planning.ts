import type { AllocationLoop } from '@clarion/core'
import type { Clock } from '@clarion/program'

const SERVICES_PER_BATCH = 64
/** A pass yields to the event loop after this time. */
const MAX_PASS_MS = 10
/** Planning pauses while more Services than this have unfinished writes. So many are enough to keep all parallel writes in use. */
const MAX_PLANNED_AHEAD = 64

export interface PlanningOptions {
  readonly clock: Clock
  readonly loop: Pick<AllocationLoop, 'queued' | 'writing'>
  /** Called before each pass. If it returns false, nothing is planned, and the Services stay in the queue. */
  readonly mayPlan: () => boolean
  /** Plans at most so many Services, and starts their writes. */
  readonly plan: (max: number) => void
  /** Is called after each pass. */
  readonly onPassDone: () => void
}

/**
 * Schedules the planning of marked Services. It plans in batches, so that watch events, answers and Lease renewals are handled in between.
 * Only a few Services are planned ahead of their writes, because a plan takes memory until it is written, and a queued key takes almost none.
 */
export class Planning {
  readonly #options: PlanningOptions
  #scheduled = false

  constructor(options: PlanningOptions) {
    this.#options = options
  }

  schedulePass(): void {
    if (this.#scheduled || !this.#isDue()) return
    this.#scheduled = true
    queueMicrotask(() => this.#pass())
  }

  #isDue(): boolean {
    const { queued, writing } = this.#options.loop
    return queued > 0 && writing.size <= MAX_PLANNED_AHEAD
  }

  #pass(): void {
    const { clock, mayPlan, plan, onPassDone } = this.#options
    if (mayPlan()) {
      const began = clock.now()
      do plan(SERVICES_PER_BATCH)
      while (this.#isDue() && clock.now() - began < MAX_PASS_MS)
      onPassDone()
      if (this.#isDue()) {
        clock.after(0, () => this.#pass())
        return
      }
    }
    this.#scheduled = false
  }
}
