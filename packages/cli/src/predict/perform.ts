/**
 * Applies the allocator's writes ("effects") to Services and AddressClaims in memory. It checks the preconditions on the written
 * object, but not those on other objects.
 */
import {
  awaitedAfter,
  type ClaimEffect,
  type ClaimView,
  type Effect,
  editClaim,
  holderFor,
  type ServiceKey,
  type ServiceView,
  whyNotEnded,
  whyNotFreed,
  whyNotMarked,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'

export interface Objects {
  readonly services: Map<ServiceKey, ServiceView>
  readonly claims: Map<Ip, ClaimView>
}

export interface Moment {
  /** A new resourceVersion for the written object. It also serves as the UID of a new claim. */
  readonly version: string
  /** Milliseconds since the epoch. */
  readonly now: number
}

/** Returns false if a precondition fails. Events and conditions are ignored, because they change no address. */
export function performInMemory(effect: Effect, { services, claims }: Objects, moment: Moment): boolean {
  const resourceVersion = moment.version
  if (effect.do === 'write-status') {
    const service = services.get(effect.service)
    if (service?.resourceVersion !== effect.resourceVersion) return false
    services.set(service.key, { ...service, resourceVersion, ips: effect.ips, unreadableIps: [], allocatedFromPool: effect.pool })
  } else if ('address' in effect) {
    const claim = changeClaim(claims.get(effect.address), effect, moment)
    if (claim === 'refused') return false
    if (claim === 'deleted') claims.delete(effect.address)
    else claims.set(effect.address, { ...claim, resourceVersion })
  }
  return true
}

type ClaimOutcome = Omit<ClaimView, 'resourceVersion'> | 'deleted' | 'refused'

const ASSIGNED = { phase: 'Assigned', cooldown: undefined } as const

/** Returns the claim after the write. `rest-claim` starts the cooldown of a released address, and `end-rest` ends it. */
function changeClaim(claim: ClaimView | undefined, effect: ClaimEffect, { version, now }: Moment): ClaimOutcome {
  if (effect.do === 'claim-address') {
    const { address, pool, sharing } = effect
    return claim ? 'refused' : { address, pool, sharing, holders: [holderFor(effect)], uid: version, ...ASSIGNED }
  }
  if (claim === undefined) return 'refused'
  switch (effect.do) {
    case 'mark-releasing': {
      const mark = effect.onlyIfAt && { releasing: effect.onlyIfAt.resourceVersion }
      const holders = claim.holders.map((holder) => ({ ...holder, ...mark }))
      return whyNotMarked(claim, effect) ? 'refused' : { ...claim, holders, phase: 'Releasing' }
    }
    case 'delete-claim':
      return whyNotFreed(claim, effect) ? 'refused' : 'deleted'
    case 'rest-claim': {
      const cooldown = { ...effect.cooldown, since: now }
      return whyNotFreed(claim, effect) ? 'refused' : { ...claim, holders: [], phase: 'Resting', cooldown }
    }
    case 'end-rest':
      return whyNotEnded(claim, effect) ? 'refused' : 'deleted'
    default: {
      const edited = editClaim(claim, effect)
      if ('why' in edited) return 'refused'
      // A `remainingMove` of undefined keeps the claim's move, and null removes it.
      const { pool, sharing, holders, remainingMove: move = claim.move } = edited
      return { ...claim, pool, sharing, holders, awaited: awaitedAfter(claim, holders), move: move ?? undefined, ...ASSIGNED }
    }
  }
}
