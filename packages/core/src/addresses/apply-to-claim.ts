/**
 * Applies a write to an AddressClaim in memory, for predictions and tests. It checks the preconditions on the claim itself
 * (claim-rules.ts), but not those on other objects.
 */
import type { ClaimEffect, EffectRefusal } from '../effects.ts'
import type { ClaimView } from '../facts.ts'
import { editClaim, holderFor, whyNotEnded, whyNotFreed, whyNotMarked } from './claim-rules.ts'
import { awaitedAfter } from './restored-claims.ts'

export interface Moment {
  /** A new resourceVersion for the written claim. It also serves as the UID of a new one. */
  readonly version: string
  /** Milliseconds since the epoch. */
  readonly now: number
}

const ASSIGNED = { phase: 'Assigned', cooldown: undefined } as const

/** Returns the claim after the write, undefined if the write deletes it, or a refusal. If nothing changes, it returns `claim` itself. */
export function applyToClaim(
  claim: ClaimView | undefined,
  effect: ClaimEffect,
  { version: resourceVersion, now }: Moment,
): ClaimView | undefined | EffectRefusal {
  if (effect.do === 'claim-address') {
    if (claim !== undefined) return 'AlreadyExists'
    const { address, pool, sharing, origin } = effect
    const identity = { uid: resourceVersion, resourceVersion, ...(origin && { created: now }) }
    return { address, pool, sharing, holders: [holderFor(effect)], ...identity, ...ASSIGNED }
  }
  if (claim === undefined) return 'NotFound'
  const written = { ...claim, resourceVersion }
  switch (effect.do) {
    case 'mark-releasing': {
      const mark = effect.onlyIfAt && { releasing: effect.onlyIfAt.resourceVersion }
      const holders = claim.holders.map((holder) => ({ ...holder, ...mark }))
      return whyNotMarked(claim, effect) ? 'Conflict' : { ...written, holders, phase: 'Releasing' }
    }
    case 'delete-claim':
      return whyNotFreed(claim, effect) ? 'Conflict' : undefined
    case 'rest-claim': {
      const cooldown = { ...effect.cooldown, since: now }
      return whyNotFreed(claim, effect) ? 'Conflict' : { ...written, holders: [], phase: 'Resting', cooldown }
    }
    case 'end-rest':
      return whyNotEnded(claim, effect) ? 'Conflict' : undefined
    default: {
      const edited = editClaim(claim, effect)
      if ('why' in edited) return edited.why
      if (edited === claim) return claim
      // A `remainingMove` of undefined keeps the claim's move, and null removes it.
      const { pool, sharing, holders, remainingMove: move = claim.move } = edited
      return { ...written, pool, sharing, holders, awaited: awaitedAfter(claim, holders), move: move ?? undefined, ...ASSIGNED }
    }
  }
}
