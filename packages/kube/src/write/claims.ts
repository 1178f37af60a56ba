/** Effects on AddressClaims. The server's answer is known at once, before the watch reports it. */

import { DONE, refuse } from '@clarion/cluster'
import {
  type ClaimAddress,
  type ClaimEdit,
  type ClaimEffect,
  type ClaimView,
  type DeleteClaim,
  type EndCooldown,
  editClaim,
  type Holder,
  isHeldBy,
  type MarkReleasing,
  type Outcome,
  type StartCooldown,
  whyNotEnded,
  whyNotFreed,
  whyNotMarked,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { PlainObject } from '@clarion/kinds'
import {
  CONTROLLER_MANAGER,
  claimName,
  claimObject,
  cooldownPatch,
  holdersPatch,
  KINDS,
  pathOf,
  releasingPatch,
  servicePath,
  textAt,
  withQuery,
} from '@clarion/kinds'
import { outcomeOf } from '../client/failure.ts'
import { readClaim as viewServedClaim } from '../facts/served-views.ts'
import { known, type Performing, writeWithLease } from './performing.ts'

export async function performClaim(effect: ClaimEffect, on: Performing): Promise<Outcome> {
  switch (effect.do) {
    case 'claim-address':
      return on.claims.run(effect.address, () => claimAddress(effect, on))
    case 'join-claim':
    case 'mark-leaving':
    case 'leave-claim':
    case 'complete-claim':
      return on.claims.run(effect.address, () => changeHolders(effect, on))
    case 'mark-releasing':
      return markReleasing(effect, on)
    case 'delete-claim':
      return deleteClaim(effect, on)
    case 'rest-claim':
      return startCooldown(effect, on)
    case 'end-rest':
      return endCooldown(effect, on)
  }
}

/** The claim in the way is read at once: the watch may miss it, if its next list comes after the claim has gone. */
async function claimAddress(effect: ClaimAddress, on: Performing): Promise<Outcome> {
  // The name shows later that the claim was not restored. A proxy may replace the user agent, which is its default.
  const path = withQuery(pathOf('AddressClaim'), { fieldManager: CONTROLLER_MANAGER })
  const answer = await writeWithLease({ method: 'POST', path, body: claimObject(effect, on.wallNow()) }, on)
  const outcome = known(answer, 'AddressClaim', on)
  if (outcome.done || outcome.why !== 'AlreadyExists') return outcome
  const store = on.facts.stores.AddressClaim
  return store.duringLookUp(async () => {
    const there = await on.client.request({ method: 'GET', path: claimPath(effect.address) })
    if (!there.ok && there.status !== 404) return outcomeOf(there)
    if (there.ok) store.put(there.body)
    // The watch may have reported its deletion before this answer came.
    const isGone = !there.ok || !(on.facts.claims.has(effect.address) || 'invalid' in KINDS.AddressClaim.read(there.body))
    return isGone ? refuse('Conflict', `${effect.address} was claimed a moment ago`) : outcome
  })
}

/**
 * The rule applies to a claim that was read before all other look-ups here, and the server checks that version with the write. So a
 * refusal, or a change that is done already, follows from the present claim and not from older facts.
 */
async function changeHolders(effect: ClaimEdit, on: Performing): Promise<Outcome> {
  const old = on.facts.claims.get(effect.address)
  const claim = old !== undefined && changes(old, effect) ? old : await readAgain(effect.address, on)
  if ('done' in claim) return claim
  const refusal = await lookFirst(effect, on)
  if (refusal !== undefined) return refusal
  const edited = editClaim(claim, effect)
  if ('why' in edited) return refuse(edited.why, edited.message)
  if (edited === claim) return DONE
  const outcome = await patch(effect.address, holdersPatch(claim, edited, on.wallNow()), on)
  if (!outcome.done && outcome.why === 'Conflict') await readAgain(effect.address, on) // the claim in the way is known at once
  return outcome
}

async function lookFirst(effect: ClaimEdit, on: Performing): Promise<Outcome | undefined> {
  if (effect.do === 'mark-leaving') return changedSince(effect.onlyIfAt, on)
  return 'onlyIfGone' in effect ? stillHeld(effect.onlyIfGone, on) : undefined
}

function changes(claim: ClaimView, effect: ClaimEdit): boolean {
  const edited = editClaim(claim, effect)
  return !('why' in edited) && edited !== claim
}

function readAgain(address: Ip, on: Performing) {
  const store = on.facts.stores.AddressClaim
  return store.duringLookUp(() => readClaim(address, on, (object) => store.put(object)))
}

async function markReleasing(effect: MarkReleasing, on: Performing): Promise<Outcome> {
  const refusal = (await stillHeld(effect.onlyIfGone, on)) ?? (await changedSince(effect.onlyIfAt, on))
  if (refusal !== undefined) return refusal
  const claim = await suited(effect, (there) => whyNotMarked(there, effect), on)
  return 'done' in claim ? claim : patch(effect.address, releasingPatch(claim, effect, on.wallNow()), on)
}

async function deleteClaim(effect: DeleteClaim, on: Performing): Promise<Outcome> {
  const claim = await freeable(effect, on)
  return 'done' in claim ? claim : remove(claim, on)
}

async function startCooldown(effect: StartCooldown, on: Performing): Promise<Outcome> {
  const claim = await freeable(effect, on)
  return 'done' in claim ? claim : patch(effect.address, cooldownPatch(claim, effect, on.wallNow()), on)
}

async function endCooldown(effect: EndCooldown, on: Performing): Promise<Outcome> {
  const claim = await suited(effect, (there) => whyNotEnded(there, effect), on)
  return 'done' in claim ? claim : remove(claim, on)
}

async function freeable(effect: DeleteClaim | StartCooldown, on: Performing): Promise<ClaimView | Outcome> {
  return (await stillHeld(effect.onlyIfGone, on)) ?? suited(effect, (there) => whyNotFreed(there, effect), on)
}

/** The claim of an address, if nothing prevents the change. */
async function suited(
  { address }: Pick<ClaimEffect, 'address'>,
  why: (claim: ClaimView) => string | undefined,
  on: Performing,
): Promise<ClaimView | Outcome> {
  const claim = on.facts.claims.get(address) ?? (await readClaim(address, on))
  const refusal = 'done' in claim ? undefined : why(claim)
  return refusal === undefined ? claim : refuse('Conflict', refusal)
}

async function patch(address: Ip, body: PlainObject, on: Performing): Promise<Outcome> {
  return known(await writeWithLease({ method: 'PATCH', path: claimPath(address), patch: 'merge', body }, on), 'AddressClaim', on)
}

/** Exactly the version that was read. */
async function remove({ address, uid, resourceVersion }: ClaimView, on: Performing): Promise<Outcome> {
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid, resourceVersion } }
  const answer = await writeWithLease({ method: 'DELETE', path: claimPath(address), body }, on)
  if (!answer.ok) return outcomeOf(answer)
  on.facts.stores.AddressClaim.addTombstone(claimName(address), uid, resourceVersion)
  return DONE
}

/** Why the claim may not be freed: its holder exists after all, or cannot be read. */
async function stillHeld(
  holder: Pick<Holder, 'service' | 'uid'> | undefined,
  { client, facts }: Performing,
): Promise<Outcome | undefined> {
  if (holder === undefined) return undefined
  const answer = await client.request({ method: 'GET', path: servicePath(holder.service) })
  if (!answer.ok) return answer.status === 404 ? undefined : outcomeOf(answer)
  if (textAt(answer.body, 'metadata', 'uid') !== holder.uid) return undefined
  facts.stores.Service.put(answer.body)
  return refuse('Conflict', `Service ${holder.service} is still there`)
}

/** Whether the claim of an address is Assigned to this Service; reads it from the server. */
export async function holds(serviceUid: string, address: Ip, on: Performing): Promise<boolean | Outcome> {
  const claim = await readClaim(address, on)
  if ('done' in claim) return !claim.done && claim.why === 'NotFound' ? false : claim
  return isHeldBy(claim, { uid: serviceUid })
}

/** Why the holder's claim may not be freed: the Service has changed, or cannot be read. */
async function changedSince(then: MarkReleasing['onlyIfAt'], { client, facts }: Performing): Promise<Outcome | undefined> {
  if (then === undefined) return undefined
  const answer = await client.request({ method: 'GET', path: servicePath(then.key) })
  if (!answer.ok && answer.status === 404) facts.outdated(then.key)
  if (!answer.ok) return outcomeOf(answer)
  if (textAt(answer.body, 'metadata', 'resourceVersion') === then.resourceVersion) return undefined
  facts.stores.Service.put(answer.body)
  return refuse('Conflict', `Service ${then.key} has changed`)
}

async function readClaim(address: Ip, { client }: Performing, found: (object: unknown) => void = () => {}) {
  const answer = await client.request({ method: 'GET', path: claimPath(address) })
  if (!answer.ok) return outcomeOf(answer)
  found(answer.body)
  const read = viewServedClaim(answer.body)
  if ('invalid' in read) return refuse('Conflict', `the claim of ${address} cannot be read: ${read.invalid}`)
  return read.view
}

function claimPath(address: Ip): string {
  return `${pathOf('AddressClaim')}/${claimName(address)}`
}
