/** Why a controller writes less: a release is held, another allocator writes, or some objects could not be read. */
import type { AddressIndex } from '../../addresses/address-index.ts'
import type { Withheld } from '../../addresses/decision.ts'
import type { Intent } from '../plan.ts'
import { ReleaseGuard } from '../release-guard.ts'
import type { LateFacts } from './late-facts.ts'

export class Guarding {
  readonly guard: ReleaseGuard
  distrust: 'OtherAllocatorActive' | 'FactsIncomplete' | undefined

  /** `clock`: in milliseconds; without it nothing is held. `changed`: another release is held than before. */
  constructor(facts: LateFacts, index: AddressIndex, clock: (() => number) | undefined, changed: () => void) {
    this.guard = new ReleaseGuard({
      services: clock === undefined ? new Map() : facts.services,
      index,
      lbClass: undefined,
      // No ten seconds pass in a history: delayed releases happen at once (evaluate-losses.test.ts has the delay).
      lossContext: () => ({ confirmedToken: facts.confirmed, now: clock?.() ?? 0, hash: sum, delayMs: 0 }),
      wallNow: () => 3_600_001, // Only the Services that were created at 0 are older than an hour.
      onEvaluated: (now, before) => now.releaseHold?.token !== before.releaseHold?.token && changed(),
    })
  }

  withhold(intent: Intent): Withheld | undefined {
    const factsComplete = this.distrust !== 'FactsIncomplete'
    const otherAllocatorActive = this.distrust === 'OtherAllocatorActive'
    return this.guard.whyWithheld(intent, { factsComplete, otherAllocatorActive })
  }
}

function sum(text: string): string {
  return [...text].reduce((hash, letter) => (hash * 31 + letter.charCodeAt(0)) >>> 0, 7).toString(16)
}
