/**
 * Decides what becomes of losses (losses.ts). `helm uninstall metallb` deletes the CRDs and all pools with them, and a typing error in a
 * pool or a label takes as many addresses. So if many Services would lose addresses at once, or no pool is left, there is a hold:
 * everything stays until the edit is undone or an operator confirms exactly that release.
 *
 * A smaller loss gets a delay, because the objects of one edit arrive one by one. An operator who splits a pool shrinks it before the
 * other pool exists, a pool's new selector comes before the label of its namespaces, and the deletion of a CRD begins with one pool.
 * After the delay the edit is whole: the loss is gone, has become a hold, or was meant.
 *
 * A restarted controller computes the same token. It does not know what was released in the minute before its start, because clocks of
 * two processes are not compared. A hold that has shrunk below the threshold shows in the conditions of its Services.
 */

import type { Withheld } from '../addresses/decision.ts'
import { DELIBERATE_MS, FOLLOW_MS } from '../config/deletion.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import type { Loss, Losses } from './losses.ts'
import { isSaidToBeHeld } from './messages.ts'

const MANY = 5 // Services
const SHARE = 0.1
/** Configurations in quick succession count as one: the pools of a deleted CRD go one by one. */
const TOGETHER_MS = 60_000
/** After this time a Service stays held however few remain. A shorter hold may be a step of an edit, as when a pool is split. */
const STEP_MS = 2 * FOLLOW_MS

/** These Services keep everything, until the edit is undone or the token is confirmed. */
export interface ReleaseHold {
  readonly token: string
  readonly why: 'NoPools' | 'OutsidePools'
  /** The causes of its losses, as the end of a sentence. */
  readonly because: string
  readonly lost: ReadonlyMap<ServiceKey, ServiceView>
  readonly assigned: number
  /** When each Service joined it. Empty for a few that are held only because no pool is left. */
  readonly since: ReadonlyMap<string, number>
}

export interface GuardState {
  readonly releaseHold: ReleaseHold | undefined
  /** Services that lost addresses to a configuration without being held, and when. */
  readonly allowed: ReadonlyMap<string, number>
  /** Services with a small loss, and until when they keep their addresses. */
  readonly delayed: ReadonlyMap<ServiceKey, Delay>
  /** The losses of a confirmed release that are not carried out yet: to release thousands takes a while. */
  readonly confirmed: ReadonlySet<string>
}

interface Delay {
  readonly view: ServiceView
  readonly until: number
}

export const INITIAL_GUARD_STATE: GuardState = {
  releaseHold: undefined,
  allowed: new Map(),
  delayed: new Map(),
  confirmed: new Set(),
}

/** Must be called for every configuration, at start, and after a confirmation by the operator. `hash` gives hexadecimal text. */
export function evaluateLosses(
  before: GuardState,
  { assigned, lost: all, ranges }: Losses,
  { noPools, isStart, confirmed, now, hash, delayMs = DELIBERATE_MS }: LossContext,
): GuardState {
  const recent = new Map([...before.allowed].filter(([, at]) => now - at < TOGETHER_MS))
  const leaving = new Set(all.map(textOf).filter((text) => before.confirmed.has(text)))
  const state: GuardState = { releaseHold: undefined, allowed: recent, delayed: new Map(), confirmed: leaving }
  const lost = all.filter((loss) => !leaving.has(textOf(loss)))
  if (lost.length === 0) return state
  const ids = new Set(lost.map(idOf))
  const gone = [...recent.keys()].filter((id) => !ids.has(id)).length
  const count = lost.length + gone
  const joinedAt = (id: string) => before.releaseHold?.since.get(id) ?? now
  const isLasting = (loss: Loss) => (isStart ? !noPools && isSaidToBeHeld(loss.view) : now - joinedAt(idOf(loss)) >= STEP_MS)
  const isLarge = (count >= MANY && count > SHARE * (assigned + gone)) || lost.some(isLasting)
  if (noPools || isLarge) {
    const token = hash([...lost.map(textOf), ...ranges].sort().join('\n')).slice(0, 8)
    if (token === confirmed) return { ...state, confirmed: new Set([...leaving, ...lost.map(textOf)]) }
    const held = new Map(lost.map(({ view }) => [view.key, view]))
    const since = new Map(isLarge ? ids.values().map((id) => [id, isStart ? Number.NEGATIVE_INFINITY : joinedAt(id)]) : [])
    const because = [...new Set(lost.map(({ because }) => because))].sort().join(', or ')
    return { ...state, releaseHold: { token, why: noPools ? 'NoPools' : 'OutsidePools', because, lost: held, assigned, since } }
  }
  const delayed = findDelays({ ...before, allowed: recent }, lost, now, delayMs)
  for (const loss of lost) if (!delayed.has(loss.view.key)) recent.set(idOf(loss), now)
  return { ...state, delayed }
}

function idOf({ view }: Loss): string {
  return `${view.key} ${view.uid}`
}

function textOf(loss: Loss): string {
  return [idOf(loss), ...loss.ips, ...loss.claims].join(' ')
}

/** Each Service waits once: from the moment when its loss was first seen. */
function findDelays(
  { delayed, allowed }: GuardState,
  lost: readonly Loss[],
  now: number,
  delayMs: number,
): ReadonlyMap<ServiceKey, Delay> {
  const open = lost.flatMap((loss) => {
    const { view } = loss
    if (allowed.has(idOf(loss))) return []
    const running = delayed.get(view.key)
    const until = running?.view.uid === view.uid ? running.until : now + delayMs
    return now < until ? [[view.key, { view, until }] as const] : []
  })
  return new Map(open)
}

export interface LossContext {
  readonly noPools: boolean
  /** The program has just started, so a release may have been held for long. */
  readonly isStart?: boolean | undefined
  /** The release that an operator has confirmed, if any. */
  readonly confirmed: string | undefined
  /** Milliseconds, monotonic. */
  readonly now: number
  readonly hash: (text: string) => string
  /** How long a small loss waits. With 0 the caller asks for the final state. */
  readonly delayMs?: number | undefined
}

/** Whether the guard has let this loss pass. */
export function isAllowed({ allowed, confirmed }: GuardState, loss: Loss, now: number): boolean {
  const at = allowed.get(idOf(loss))
  return confirmed.has(textOf(loss)) || (at !== undefined && now - at < TOGETHER_MS)
}

/** Why a Service keeps addresses that it would lose; undefined if it may lose them. */
export function whyKept({ releaseHold, delayed }: GuardState, { view, because }: Loss): Withheld | undefined {
  const then = releaseHold?.lost.get(view.key) ?? delayed.get(view.key)?.view
  if (then?.uid !== view.uid) return undefined
  return releaseHold === undefined
    ? { why: 'PoolJustGone', because }
    : { why: 'MassReleaseHeld', count: releaseHold.lost.size, token: releaseHold.token, because }
}

/** For the operator. A report that lasts leaves out the total, which is counted only when the release is judged. */
export function releaseHoldMessage({ token, because, lost, assigned }: ReleaseHold, { isLasting = false } = {}): string {
  const release = `${lost.size} of ${isLasting ? 'the' : assigned} Services would lose their addresses at once, because ${because}`
  const confirm = `or until the namespace of the pools is annotated with ${CONFIRM_RELEASE}: ${token}`
  return `${release}. They keep them until that change is undone, ${confirm}`
}

export const CONFIRM_RELEASE = 'clarion.dev/confirm-release'
