/** Performs the planned writes (effects) of a Service in order, and updates the address index after each. */

import type { Cluster } from '@clarion/cluster'
import type { AddressIndex, Effect, Outcome, ServiceKey } from '@clarion/core'
import type { ForeignWrites } from './other-allocator.ts'

export interface EffectRunnerOptions {
  readonly cluster: Pick<Cluster, 'facts' | 'perform'>
  readonly index: AddressIndex
  readonly otherAllocator: Pick<ForeignWrites, 'note'>
  readonly mayAssign: () => boolean
  readonly isStopped: () => boolean
  readonly report: { writeFailed(effect: Effect, why: string, message: string): void }
  /** Is called when an address has become free or shareable, so that pending Services are planned again. */
  readonly freed: () => void
}

export interface EffectRunner {
  perform(effect: Effect): Promise<Outcome>
  /** Stops at the first write that fails, and returns it. Returns `stopped` if this controller may no longer assign, or is shutting down. */
  performAll(
    key: ServiceKey,
    effects: readonly Effect[],
  ): Promise<'done' | 'stopped' | { readonly effect: Effect; readonly outcome: Outcome }>
}

export function createEffectRunner({
  cluster,
  index,
  otherAllocator,
  mayAssign,
  isStopped,
  report,
  freed,
}: EffectRunnerOptions): EffectRunner {
  const { facts } = cluster

  /**
   * Copies the written object into the index, and returns whether that has freed an address. The watch event may arrive only after the
   * next pass, which would plan the same write again.
   */
  const noteDone = (effect: Effect): boolean => {
    if (effect.do === 'write-status') {
      const service = facts.services.get(effect.service)
      otherAllocator.note(effect.service, service, false)
      return index.noteService(effect.service, service)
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
        if (!mayAssign()) {
          index.noteUndone(key) // The Service's events were not recorded, so its next plan must include them again.
          return 'stopped'
        }
        const outcome = await perform(effect)
        if (outcome.done) continue
        const takenAddress = effect.do === 'claim-address' && outcome.why === 'AlreadyExists' ? effect.address : undefined
        // If the answer to an earlier try was lost, the existing claim is the Service's own. Indexing it keeps the Service on that address.
        if (takenAddress !== undefined && facts.claims.has(takenAddress) && noteDone(effect)) freed()
        // The index avoids an address whose claim exists but is not in the cache, so that the retry picks another.
        index.noteUndone(key, takenAddress)
        report.writeFailed(effect, outcome.why, outcome.message)
        return { effect, outcome }
      }
      return 'done'
    },
  }
}
