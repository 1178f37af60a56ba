/** Writes without an answer: while there are any, the next leader must wait for their end. */
import type { Effect, Outcome } from '@clarion/core'
import type { Clock } from '@clarion/program'
import { NOT_LEADING } from './leader.ts'

export interface OpenWrites {
  perform(effect: Effect): Promise<Outcome>
  /** Resolves when no write is open: whether every write was answered, so that none can still be done. */
  settled(): Promise<boolean>
}

/** A controller that stops refuses its own waiting writes. They were never sent. */
const mayStillBeDone = (outcome: Outcome): boolean =>
  !outcome.done && outcome.why === 'Unavailable' && outcome.message !== NOT_LEADING

/** `within`: how long an unanswered write may still be done, in milliseconds. */
export function countOpenWrites(perform: (effect: Effect) => Promise<Outcome>, within: () => number, clock: Clock): OpenWrites {
  let running = 0
  let until = Number.NEGATIVE_INFINITY
  let onIdle = () => {}
  return {
    async perform(effect) {
      running++
      try {
        const outcome = await perform(effect)
        if (mayStillBeDone(outcome)) until = Math.max(until, clock.now() + within())
        return outcome
      } finally {
        if (--running === 0) onIdle()
      }
    },
    async settled() {
      if (running > 0) await new Promise<void>((resolve) => (onIdle = resolve))
      return clock.now() >= until
    },
  }
}
