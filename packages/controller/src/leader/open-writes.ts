/** Tracks the writes that the API server may still apply. A leader that stops must not release the Lease while there are any. */
import type { Cluster } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import type { Clock } from '@clarion/program'
import { NOT_LEADING } from './leader.ts'

export interface OpenWrites {
  readonly perform: Cluster['perform']
  /** Waits until no write is in flight. Resolves to false if one has failed without an answer so recently that it may still be applied. */
  settled(): Promise<boolean>
}

/** A write without an answer may still be applied. The exception is one that was never sent, because the controller had stopped leading. */
const mayStillBeDone = (outcome: Outcome): boolean =>
  !outcome.done && outcome.why === 'Unavailable' && outcome.message !== NOT_LEADING

/** Wraps `perform`. `within` returns for how many milliseconds the API server may still apply a write that got no answer. */
export function countOpenWrites(perform: Cluster['perform'], within: () => number, clock: Clock): OpenWrites {
  let inFlight = 0
  let inDoubtUntil = Number.NEGATIVE_INFINITY
  let onIdle = () => {}
  return {
    async perform(effect, isCurrent) {
      inFlight++
      try {
        const outcome = await perform(effect, isCurrent)
        if (mayStillBeDone(outcome)) inDoubtUntil = Math.max(inDoubtUntil, clock.now() + within())
        return outcome
      } finally {
        if (--inFlight === 0) onIdle()
      }
    },
    async settled() {
      if (inFlight > 0) await new Promise<void>((resolve) => (onIdle = resolve))
      return clock.now() >= inDoubtUntil
    },
  }
}
