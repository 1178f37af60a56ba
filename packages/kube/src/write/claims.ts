/**
 * Performs the effects on AddressClaims. The result of each write goes into the cache at once, before the watch reports it.
 *
 * An effect was planned from the cache, which may be stale. So it can have a precondition on a holder's Service, which a GET
 * checks: `onlyIfGone` (it is deleted) or `onlyIfAt` (it still has this resourceVersion). In an effect's name, "rest" is the
 * cooldown of a released IP.
 */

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
import { isFailure, outcomeOf } from '../client/failure.ts'
import { readClaim as viewServedClaim } from '../facts/served-views.ts'
import { cacheAnswer, WITHOUT_FIELD_WARNINGS, type WriteDeps, writeWithLease } from './write-deps.ts'

export async function performClaim(effect: ClaimEffect, deps: WriteDeps): Promise<Outcome> {
  switch (effect.do) {
    case 'claim-address':
      return deps.claims.run(effect.address, () => claimAddress(effect, deps))
    case 'join-claim':
    case 'mark-leaving':
    case 'leave-claim':
    case 'complete-claim':
      return deps.claims.run(effect.address, () => changeHolders(effect, deps))
    case 'mark-releasing':
      return markReleasing(effect, deps)
    case 'delete-claim':
      return deleteClaim(effect, deps)
    case 'rest-claim':
      return startCooldown(effect, deps)
    case 'end-rest':
      return endCooldown(effect, deps)
  }
}

/**
 * Creates the claim. If one exists already, it is fetched into the cache: a broken watch would never show that claim if it is
 * deleted before the next relist.
 */
async function claimAddress(effect: ClaimAddress, deps: WriteDeps): Promise<Outcome> {
  // The field manager later shows that the claim is not from a backup. Its default is the user agent, which a proxy may replace.
  const path = withQuery(pathOf('AddressClaim'), { fieldManager: CONTROLLER_MANAGER, ...WITHOUT_FIELD_WARNINGS })
  const answer = await writeWithLease({ method: 'POST', path, body: claimObject(effect, deps.wallNow()) }, deps)
  const outcome = cacheAnswer(answer, 'AddressClaim', deps)
  if (outcome.done || outcome.why !== 'AlreadyExists') return outcome
  const store = deps.facts.stores.AddressClaim
  return store.duringLookUp(async () => {
    const existing = await deps.client.request({ method: 'GET', path: claimPath(effect.address) })
    if (!existing.ok && existing.status !== 404) return outcomeOf(existing)
    if (existing.ok) store.put(existing.body)
    // The watch may have reported the claim's deletion before this response came, and the cache has then ignored the `put`. An
    // unparsable claim is missing from the cache too, but exists.
    const isGone = !existing.ok || !(deps.facts.claims.has(effect.address) || 'invalid' in KINDS.AddressClaim.read(existing.body))
    return isGone ? refuse('Conflict', `${effect.address} was claimed a moment ago`) : outcome
  })
}

/**
 * Edits the holders of a claim. The cached claim is used only if the edit leads to a write, because the server then checks its
 * resourceVersion. A refusal or a no-op has no such check, so it must be based on a fresh GET. The claim is read before the
 * Service, so that any later change of the claim makes the write fail.
 */
async function changeHolders(effect: ClaimEdit, deps: WriteDeps): Promise<Outcome> {
  const cached = deps.facts.claims.get(effect.address)
  const claim = cached !== undefined && wouldChange(cached, effect) ? cached : await refreshClaim(effect.address, deps)
  if (isFailure(claim)) return claim
  const refusal = await checkServicePrecondition(effect, deps)
  if (refusal !== undefined) return refusal
  const edited = editClaim(claim, effect)
  if ('why' in edited) return refuse(edited.why, edited.message)
  if (edited === claim) return DONE
  const outcome = await patchClaim(effect.address, holdersPatch(claim, edited, deps.wallNow()), deps)
  // Refresh the cache, so that the next attempt need not wait for the watch.
  if (!outcome.done && outcome.why === 'Conflict') await refreshClaim(effect.address, deps)
  return outcome
}

async function checkServicePrecondition(effect: ClaimEdit, deps: WriteDeps): Promise<Outcome | undefined> {
  if (effect.do === 'mark-leaving') return refuseIfServiceChanged(effect.onlyIfAt, deps)
  return 'onlyIfGone' in effect ? refuseIfServiceExists(effect.onlyIfGone, deps) : undefined
}

function wouldChange(claim: ClaimView, effect: ClaimEdit): boolean {
  const edited = editClaim(claim, effect)
  return !('why' in edited) && edited !== claim
}

function refreshClaim(address: Ip, deps: WriteDeps) {
  const store = deps.facts.stores.AddressClaim
  return store.duringLookUp(() => fetchClaim(address, deps, (object) => store.put(object)))
}

async function markReleasing(effect: MarkReleasing, deps: WriteDeps): Promise<Outcome> {
  const refusal = (await refuseIfServiceExists(effect.onlyIfGone, deps)) ?? (await refuseIfServiceChanged(effect.onlyIfAt, deps))
  if (refusal !== undefined) return refusal
  const claim = await getCheckedClaim(effect, (current) => whyNotMarked(current, effect), deps)
  return isFailure(claim) ? claim : patchClaim(effect.address, releasingPatch(claim, effect, deps.wallNow()), deps)
}

async function deleteClaim(effect: DeleteClaim, deps: WriteDeps): Promise<Outcome> {
  const claim = await getFreeableClaim(effect, deps)
  return isFailure(claim) ? claim : deleteExactVersion(claim, deps)
}

async function startCooldown(effect: StartCooldown, deps: WriteDeps): Promise<Outcome> {
  const claim = await getFreeableClaim(effect, deps)
  return isFailure(claim) ? claim : patchClaim(effect.address, cooldownPatch(claim, effect, deps.wallNow()), deps)
}

async function endCooldown(effect: EndCooldown, deps: WriteDeps): Promise<Outcome> {
  const claim = await getCheckedClaim(effect, (current) => whyNotEnded(current, effect), deps)
  return isFailure(claim) ? claim : deleteExactVersion(claim, deps)
}

async function getFreeableClaim(effect: DeleteClaim | StartCooldown, deps: WriteDeps): Promise<ClaimView | Outcome> {
  return (
    (await refuseIfServiceExists(effect.onlyIfGone, deps)) ??
    getCheckedClaim(effect, (current) => whyNotFreed(current, effect), deps)
  )
}

/** Returns the claim of an address, or a Conflict if `whyNot` gives a reason against the change. */
async function getCheckedClaim(
  { address }: Pick<ClaimEffect, 'address'>,
  whyNot: (claim: ClaimView) => string | undefined,
  deps: WriteDeps,
): Promise<ClaimView | Outcome> {
  const claim = deps.facts.claims.get(address) ?? (await fetchClaim(address, deps))
  const refusal = isFailure(claim) ? undefined : whyNot(claim)
  return refusal === undefined ? claim : refuse('Conflict', refusal)
}

async function patchClaim(address: Ip, body: PlainObject, deps: WriteDeps): Promise<Outcome> {
  return cacheAnswer(
    await writeWithLease({ method: 'PATCH', path: claimPath(address), patch: 'merge', body }, deps),
    'AddressClaim',
    deps,
  )
}

async function deleteExactVersion({ address, uid, resourceVersion }: ClaimView, deps: WriteDeps): Promise<Outcome> {
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid, resourceVersion } }
  const answer = await writeWithLease({ method: 'DELETE', path: claimPath(address), body }, deps)
  if (!answer.ok) return outcomeOf(answer)
  deps.facts.stores.AddressClaim.addTombstone(claimName(address), uid, resourceVersion)
  return DONE
}

/** Confirms with a GET that a holder is deleted. Returns a failure if the Service still exists, or cannot be read. */
async function refuseIfServiceExists(
  holder: Pick<Holder, 'service' | 'uid'> | undefined,
  { client, facts }: WriteDeps,
): Promise<Outcome | undefined> {
  if (holder === undefined) return undefined
  const answer = await client.request({ method: 'GET', path: servicePath(holder.service) })
  if (!answer.ok) return answer.status === 404 ? undefined : outcomeOf(answer)
  if (textAt(answer.body, 'metadata', 'uid') !== holder.uid) return undefined
  facts.stores.Service.put(answer.body)
  return refuse('Conflict', `Service ${holder.service} is still there`)
}

/**
 * Asks the API server whether the claim of an address is assigned to this Service. Returns an Outcome if the claim cannot be
 * read.
 */
export async function fetchIsHolder(serviceUid: string, address: Ip, deps: WriteDeps): Promise<boolean | Outcome> {
  const claim = await fetchClaim(address, deps)
  if (isFailure(claim)) return !claim.done && claim.why === 'NotFound' ? false : claim
  return isHeldBy(claim, { uid: serviceUid })
}

/** Confirms with a GET that a Service still has the expected resourceVersion. Returns a failure if not, or if it cannot be read. */
async function refuseIfServiceChanged(
  expected: MarkReleasing['onlyIfAt'],
  { client, facts }: WriteDeps,
): Promise<Outcome | undefined> {
  if (expected === undefined) return undefined
  const answer = await client.request({ method: 'GET', path: servicePath(expected.key) })
  if (!answer.ok && answer.status === 404) facts.refetchFormerLoadBalancer(expected.key)
  if (!answer.ok) return outcomeOf(answer)
  if (textAt(answer.body, 'metadata', 'resourceVersion') === expected.resourceVersion) return undefined
  facts.stores.Service.put(answer.body)
  return refuse('Conflict', `Service ${expected.key} has changed`)
}

async function fetchClaim(address: Ip, { client }: WriteDeps, onObject: (object: unknown) => void = () => {}) {
  const answer = await client.request({ method: 'GET', path: claimPath(address) })
  if (!answer.ok) return outcomeOf(answer)
  onObject(answer.body)
  const parsed = viewServedClaim(answer.body)
  if ('invalid' in parsed) return refuse('Conflict', `the claim of ${address} cannot be read: ${parsed.invalid}`)
  return parsed.view
}

function claimPath(address: Ip): string {
  return `${pathOf('AddressClaim')}/${claimName(address)}`
}
