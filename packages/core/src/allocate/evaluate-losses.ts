/**
 * Protects Services from losing their addresses to a mistaken edit of the configuration. A "loss" is an address that a Service would have
 * to give up although its own request has not changed (losses.ts). Each loss gets one of two treatments:
 *
 * - A release hold, if many Services are affected or no pool is left. They keep their addresses until the edit is undone, or until an
 *   operator confirms exactly that release with a token. This catches a typo in a pool or a label, and `helm uninstall metallb`, which
 *   deletes the CRDs and with them all pools.
 * - A delay otherwise, because the objects of one edit arrive one by one. An operator who splits a pool shrinks it before the second pool
 *   exists, a pool's new selector comes before the label of its namespaces, and the deletion of a CRD begins with one pool. When the
 *   delay ends, the edit is complete: the loss has vanished, has become a release hold, or was intended.
 *
 * A restarted controller computes the same token. If a release hold has shrunk below the thresholds, the conditions of its Services tell
 * the new controller to continue it. It does not know what was released in the minute before its start, because the clocks of two processes
 * are never compared.
 *
 * All times here are monotonic milliseconds. release-guard.ts keeps the state, and asks before a Service loses an address.
 */

import type { HoldCause, Withheld } from '../addresses/decision.ts'
import { DELIBERATE_MS, FOLLOW_MS } from '../config/deletion.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import { KEEP_HELD_IPS } from './advice.ts'
import type { Loss, Losses } from './losses.ts'
import { isSaidToBeHeld } from './messages.ts'

// A mass release affects at least this many Services, and more than this fraction of the Services that have an address.
const MASS_RELEASE_MIN_SERVICES = 5
const MASS_RELEASE_FRACTION = 0.1
/** Releases within this window are added up, because the pools of a deleted CRD disappear one by one. */
const RELEASE_WINDOW_MS = 60_000
/**
 * A release hold that has lasted this long continues even if it shrinks below the thresholds of a mass release. A shorter one may be only
 * an intermediate state of an edit, such as the split of a pool, whose objects follow each other within FOLLOW_MS (one second).
 */
const HOLD_STICKS_AFTER_MS = 2 * FOLLOW_MS

/** A blocked release. Its Services keep their addresses until the edit is undone or an operator confirms the token. */
export interface ReleaseHold {
  /** Identifies exactly these losses under exactly these address ranges, so that it cannot confirm another edit. */
  readonly token: string
  readonly why: HoldCause
  /** The causes of the losses, worded to follow "because" in a message. */
  readonly because: string
  /** The Services that would lose an address. */
  readonly lost: ReadonlyMap<ServiceKey, ServiceView>
  /** How many Services have an address. */
  readonly assigned: number
  /** When each Service entered the release hold, by `serviceIdOf`. Empty if the losses are few, and held only because no pool is left. */
  readonly since: ReadonlyMap<string, number>
}

/** The result of `evaluateLosses`, and the state for its next call. */
export interface GuardState {
  readonly releaseHold: ReleaseHold | undefined
  /**
   * What each Service was last allowed to lose because its delay had ended, and when, by `serviceIdOf`. An entry counts for
   * RELEASE_WINDOW_MS.
   */
  readonly allowed: ReadonlyMap<string, { readonly loss: Loss; readonly at: number }>
  /** The Services whose losses are too few for a release hold. They keep their addresses for a delay, in case the next edit gives them back. */
  readonly delayed: ReadonlyMap<ServiceKey, Delay>
  /** The confirmed losses that are not carried out yet, by `fingerprintOf`. Releasing thousands of addresses takes a while. */
  readonly confirmedLosses: ReadonlySet<string>
}

interface Delay {
  readonly service: ServiceView
  readonly until: number
}

export const INITIAL_GUARD_STATE: GuardState = {
  releaseHold: undefined,
  allowed: new Map(),
  delayed: new Map(),
  confirmedLosses: new Set(),
}

/**
 * Decides which of the current losses are held, delayed or allowed. Call it at startup, after each change of the configuration, after an
 * operator's confirmation, and when a delay ends.
 */
export function evaluateLosses(previous: GuardState, losses: Losses, context: LossContext): GuardState {
  const { noPools, now, isUndone } = context

  // Carry over what earlier calls have let through. A delay may have ended during an outage, in which the edit was undone and nothing was
  // released. The next loss of that Service must then get a delay of its own.
  const allowed = new Map([...previous.allowed].filter(([, { loss, at }]) => now - at < RELEASE_WINDOW_MS && !isUndone?.(loss)))
  const confirmedLosses = new Set(
    losses.lost.map(fingerprintOf).filter((fingerprint) => previous.confirmedLosses.has(fingerprint)),
  )
  const carriedOver: GuardState = { releaseHold: undefined, allowed, delayed: new Map(), confirmedLosses }

  const pending = losses.lost.filter((loss) => !confirmedLosses.has(fingerprintOf(loss)))
  if (pending.length === 0) return carriedOver

  const isMassRelease =
    exceedsThresholds(pending, allowed, losses.assigned) ||
    pending.some((loss) => mustStayHeld(loss, previous.releaseHold, context))
  if (!isMassRelease && !noPools) return { ...carriedOver, ...delayOrAllow(pending, previous.delayed, allowed, context) }

  const token = confirmationToken(pending, losses.ranges, context)
  if (token === context.confirmedToken)
    return { ...carriedOver, confirmedLosses: new Set([...confirmedLosses, ...pending.map(fingerprintOf)]) }

  const releaseHold: ReleaseHold = {
    token,
    why: holdCauseOf(pending, context),
    because: [...new Set(pending.map((loss) => loss.because))].sort().join(', or '),
    lost: new Map(pending.map(({ service }) => [service.key, service])),
    assigned: losses.assigned,
    since: isMassRelease ? holdStartTimes(pending, previous.releaseHold, context) : new Map(),
  }
  return { ...carriedOver, releaseHold }
}

function holdCauseOf(pending: readonly Loss[], { noPools }: LossContext): HoldCause {
  if (!noPools) return 'OutsidePools'
  return pending.some(({ claims }) => claims.length > 0) ? 'NoPools' : 'NoPoolYet'
}

/** Services that have just lost their addresses count too. Otherwise a large edit could pass as a series of small ones. */
function exceedsThresholds(pending: readonly Loss[], allowed: GuardState['allowed'], assigned: number): boolean {
  const pendingIds = new Set(pending.map(serviceIdOf))
  const justReleased = [...allowed.keys()].filter((id) => !pendingIds.has(id)).length
  const affected = pending.length + justReleased
  // The released Services are added to the total too, because `assigned` may no longer count them.
  return affected >= MASS_RELEASE_MIN_SERVICES && affected > MASS_RELEASE_FRACTION * (assigned + justReleased)
}

/** Whether an earlier release hold of this Service continues, however few Services remain in it. */
function mustStayHeld(loss: Loss, earlier: ReleaseHold | undefined, { isStart, noPools, now }: LossContext): boolean {
  // After a restart, only the condition of the Service shows that its release was held.
  if (isStart) return !noPools && isSaidToBeHeld(loss.service)
  const heldSince = earlier?.since.get(serviceIdOf(loss)) ?? now
  return now - heldSince >= HOLD_STICKS_AFTER_MS
}

function holdStartTimes(pending: readonly Loss[], earlier: ReleaseHold | undefined, { isStart, now }: LossContext) {
  const since = new Map<string, number>()
  for (const id of pending.map(serviceIdOf)) {
    // A release hold that is found at startup may be of any age, so it sticks at once.
    since.set(id, isStart ? Number.NEGATIVE_INFINITY : (earlier?.since.get(id) ?? now))
  }
  return since
}

/** Hashes the losses and the address ranges. The lines are sorted, so that every controller computes the same token. */
function confirmationToken(pending: readonly Loss[], ranges: readonly string[], { hash }: LossContext): string {
  const lines = [...pending.map(fingerprintOf), ...ranges].sort()
  return hash(lines.join('\n')).slice(0, 8)
}

/** Delays each small loss once, from the moment when it is first seen, and allows it when that delay has ended. */
function delayOrAllow(
  pending: readonly Loss[],
  runningDelays: GuardState['delayed'],
  allowedBefore: GuardState['allowed'],
  { now, delayMs = DELIBERATE_MS }: LossContext,
): Pick<GuardState, 'allowed' | 'delayed'> {
  const allowed = new Map(allowedBefore)
  const delayed = new Map<ServiceKey, Delay>()
  for (const loss of pending) {
    const { service } = loss
    const running = runningDelays.get(service.key)
    const until = running?.service.uid === service.uid ? running.until : now + delayMs
    if (now < until && !allowedBefore.has(serviceIdOf(loss))) delayed.set(service.key, { service, until })
    else allowed.set(serviceIdOf(loss), { loss, at: now })
  }
  return { allowed, delayed }
}

/** The ID includes the uid, so a Service that is deleted and created again counts as a new one. */
function serviceIdOf({ service }: Loss): string {
  return `${service.key} ${service.uid}`
}

/** Identifies one loss: the Service, its addresses, and the uids of their AddressClaims. */
function fingerprintOf(loss: Loss): string {
  return [serviceIdOf(loss), ...loss.ips, ...loss.claims].join(' ')
}

export interface LossContext {
  /** No IPAddressPool exists. Even a single loss is then held. */
  readonly noPools: boolean
  /** True for the first evaluation after startup. An earlier process may have held the same release for a long time. */
  readonly isStart?: boolean | undefined
  /** The token that an operator has put into the annotation `CONFIRM_RELEASE`, if any. */
  readonly confirmedToken: string | undefined
  /** Monotonic time in milliseconds. */
  readonly now: number
  /** Returns a hash in hexadecimal. The token is its first eight digits. */
  readonly hash: (text: string) => string
  /** How long a small loss is delayed. The default is DELIBERATE_MS (ten seconds). Pass 0 to get the final state at once. */
  readonly delayMs?: number | undefined
  /** Whether the Service of an earlier loss has those addresses now, and can keep them. */
  readonly isUndone?: (loss: Loss) => boolean
}

/** Whether the Service may lose its addresses now: an operator has confirmed the loss, or its delay has recently ended. */
export function isAllowed({ allowed, confirmedLosses }: GuardState, loss: Loss, now: number): boolean {
  const at = allowed.get(serviceIdOf(loss))?.at
  return confirmedLosses.has(fingerprintOf(loss)) || (at !== undefined && now - at < RELEASE_WINDOW_MS)
}

/** Returns why the Service keeps its addresses despite the loss, or undefined if the loss is neither held nor delayed. */
export function whyKept({ releaseHold, delayed }: GuardState, { service, because }: Loss): Withheld | undefined {
  const protectedService = releaseHold?.lost.get(service.key) ?? delayed.get(service.key)?.service
  if (protectedService?.uid !== service.uid) return undefined
  // A state has a release hold or delays, never both. PoolJustGone is the reason for every delay, whatever its cause.
  if (releaseHold === undefined) return { why: 'PoolJustGone', because }
  return { why: 'MassReleaseHeld', cause: releaseHold.why, count: releaseHold.lost.size, token: releaseHold.token, because }
}

/**
 * Explains a release hold to the operator, and how to end it. Set `isLasting` for a text that stays on display. It omits the total number
 * of Services, which is counted only when the losses are evaluated, and so would go stale.
 */
export function releaseHoldMessage({ why, token, because, lost, assigned }: ReleaseHold, { isLasting = false } = {}): string {
  const release = `${lost.size} of ${isLasting ? 'the' : assigned} Services would lose their addresses at once, because ${because}`
  const keep = `${release}. They keep them for now. Fix: ${KEEP_HELD_IPS[why]}`
  // Before the first pool, a confirmation could only take away the addresses that the former load balancer serves.
  if (why === 'NoPoolYet') return keep
  return `${keep}. To release them instead, annotate the namespace of the pools with ${CONFIRM_RELEASE}: ${token}`
}

/** The annotation, on the namespace of the pools, with which an operator confirms a held release. */
export const CONFIRM_RELEASE = 'clarion.dev/confirm-release'
