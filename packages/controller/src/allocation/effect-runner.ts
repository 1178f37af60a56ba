/** Does the effects of a Service one after the other, and notes the result of each. */

import type { Cluster } from '@clarion/cluster'
import type { AddressIndex, Effect, Outcome, ServiceKey } from '@clarion/core'
import type { ForeignWrites } from './other-allocator.ts'

export interface EffectRunnerOptions {
  readonly cluster: Pick<Cluster, 'facts' | 'perform'>
  readonly index: AddressIndex
  readonly foreign: Pick<ForeignWrites, 'note'>
  readonly leads: () => boolean
  readonly isStopped: () => boolean
  readonly report: { undone(effect: Effect, why: string, message: string): void }
  /** An address became free, or could be shared. */
  readonly freed: () => void
}

export interface EffectRunner {
  perform(effect: Effect): Promise<Outcome>
  /** Ends at the first effect that is not done, and returns it. `stopped`: this controller may write no more. */
  performAll(
    key: ServiceKey,
    effects: readonly Effect[],
  ): Promise<'done' | 'stopped' | { readonly effect: Effect; readonly outcome: Outcome }>
}

export function createEffectRunner({
  cluster,
  index,
  foreign,
  leads,
  isStopped,
  report,
  freed,
}: EffectRunnerOptions): EffectRunner {
  const { facts } = cluster

  /** The event of a write may come after the next pass: its effect on the facts is noted now, or it would be planned again. */
  const noteDone = (effect: Effect): boolean => {
    if (effect.do === 'write-status') {
      const view = facts.services.get(effect.service)
      foreign.note(effect.service, view, false)
      return index.noteService(effect.service, view)
    }
    return 'address' in effect && index.noteClaim(effect.address, facts.claims.get(effect.address))
  }

  const perform = async (effect: Effect): Promise<Outcome> => {
    const outcome = await cluster.perform(effect)
    if (outcome.done && noteDone(effect)) freed()
    return outcome
  }

  return {
    perform,
    async performAll(key, effects) {
      for (const effect of effects) {
        if (isStopped()) return 'stopped'
        if (!leads()) {
          index.noteUndone(key)
          return 'stopped'
        }
        const outcome = await perform(effect)
        if (outcome.done) continue
        const taken = effect.do === 'claim-address' && outcome.why === 'AlreadyExists' ? effect.address : undefined
        // After a lost answer, the claim in the way is the Service's own. It must not look for another address then.
        if (taken !== undefined && facts.claims.has(taken) && noteDone(effect)) freed()
        index.noteUndone(key, taken)
        report.undone(effect, outcome.why, outcome.message)
        return { effect, outcome }
      }
      return 'done'
    },
  }
}
