/**
 * The guard against mass release: `helm uninstall metallb` deletes the CRDs and all pools with them, and a typing error in a pool takes as
 * many addresses. If a configuration would take addresses from many Services at once, or all where no pool is left, everything stays until
 * the edit is undone or an operator confirms exactly that release. This is the one deliberate departure from MetalLB's behaviour
 * (allocation.md).
 *
 * A smaller loss (losses.ts) waits for a moment, because the objects of one edit arrive one by one. An operator who splits a pool shrinks
 * it before the other pool exists, a pool's new selector comes before the label of its namespaces, and the deletion of a CRD begins with
 * one pool. After that moment the edit is whole: the loss is gone, has become a mass release, or was meant.
 *
 * A restarted controller computes the same token. It does not know what was released in the minute before its start, because clocks of
 * two processes are not compared. It does not know what was held either: if fewer than five of those Services are left, it releases
 * their addresses.
 */

import type { Withheld } from '../addresses/decision.ts'
import { DELIBERATE_MS } from '../config/deletion.ts'
import type { ServiceKey, ServiceView } from '../facts.ts'
import type { Loss, Losses } from './losses.ts'

const MANY = 5 // Services
const SHARE = 0.1
/** Configurations in quick succession count as one: the pools of a deleted CRD go one by one. */
const TOGETHER_MS = 60_000

/** These Services keep everything, until the edit is undone or the token is confirmed. */
export interface BlockedRelease {
  readonly token: string
  readonly why: 'NoPools' | 'OutsidePools'
  readonly lost: ReadonlyMap<ServiceKey, ServiceView>
  readonly assigned: number
  /** When each Service with its present addresses joined it. */
  readonly since: ReadonlyMap<string, number>
}

export interface Guard {
  readonly blocked: BlockedRelease | undefined
  /** Services that lost addresses to a configuration without being blocked, and when. */
  readonly allowed: ReadonlyMap<string, number>
  /** Services with a small loss, and until when they keep their addresses. */
  readonly waiting: ReadonlyMap<ServiceKey, Waiting>
  /** The losses of a confirmed release that are not carried out yet: to release thousands takes a while. */
  readonly confirmed: ReadonlySet<string>
}

interface Waiting {
  readonly view: ServiceView
  readonly until: number
}

export const NOTHING_BLOCKED: Guard = { blocked: undefined, allowed: new Map(), waiting: new Map(), confirmed: new Set() }

/** Must be called for every configuration, at start, and after a confirmation by the operator. `hash` gives hexadecimal text. */
export function judgeRelease(
  guard: Guard,
  { assigned, lost: all, wished, spared }: Losses,
  { noPools, isStart, confirmed, now, hash, delayMs = DELIBERATE_MS }: Circumstances,
): Guard {
  const recent = new Map([...guard.allowed].filter(([, at]) => now - at < TOGETHER_MS))
  const leaving = new Set(all.map(textOf).filter((text) => guard.confirmed.has(text)))
  const judged: Guard = { blocked: undefined, allowed: recent, waiting: new Map(), confirmed: leaving }
  const lost = all.filter((loss) => !leaving.has(textOf(loss)))
  if (lost.length === 0) return judged
  const ids = new Set(lost.map(idOf))
  const gone = [...recent.keys()].filter((id) => !ids.has(id)).length
  const count = lost.length + gone
  if (noPools || (count >= MANY && count > SHARE * (assigned + gone)) || isStillHeld(guard, lost, spared, now)) {
    const token = tokenOf([...lost, ...wished], hash)
    if (token === confirmed) return { ...judged, confirmed: new Set([...leaving, ...lost.map(textOf)]) }
    const held = new Map(lost.map(({ view }) => [view.key, view]))
    const joinedAt = isStart ? Number.NEGATIVE_INFINITY : now
    const since = new Map(lost.map(holdingOf).map((holding) => [holding, guard.blocked?.since.get(holding) ?? joinedAt]))
    return { ...judged, blocked: { token, why: noPools ? 'NoPools' : 'OutsidePools', lost: held, assigned, since } }
  }
  const waiting = waitingFor({ ...guard, allowed: recent }, lost, now, delayMs)
  for (const loss of lost) if (!waiting.has(loss.view.key)) recent.set(idOf(loss), now)
  return { ...judged, waiting }
}

function idOf({ view }: Pick<Loss, 'view'>): string {
  return `${view.key} ${view.uid}`
}

function holdingOf(loss: Pick<Loss, 'view'>): string {
  return [idOf(loss), ...loss.view.ips].join(' ')
}

function textOf(loss: Loss): string {
  return [idOf(loss), ...loss.ips, ...loss.claims].join(' ')
}

/**
 * A blocked release stays so while it shrinks, as when owners move or delete some of its Services, or its pools are restored one by one. But if
 * an edit saves the addresses of some, and all the others joined a moment ago, the release was a step of a smaller edit: to rename a pool, one
 * deletes it first.
 */
function isStillHeld({ blocked }: Guard, lost: readonly Loss[], spared: readonly ServiceView[], now: number): boolean {
  if (blocked?.why !== 'OutsidePools') return false
  const areSomeSaved = spared.some((view) => blocked.since.has(holdingOf({ view })))
  const joinedAt = lost.flatMap((loss) => blocked.since.get(holdingOf(loss)) ?? [])
  return joinedAt.some((at) => !areSomeSaved || now - at >= DELIBERATE_MS)
}

/** Each Service waits once: from the moment when its loss was first seen. */
function waitingFor(
  { waiting, allowed }: Guard,
  lost: readonly Loss[],
  now: number,
  delayMs: number,
): ReadonlyMap<ServiceKey, Waiting> {
  const open = lost.flatMap((loss) => {
    const { view } = loss
    if (allowed.has(idOf(loss))) return []
    const before = waiting.get(view.key)
    const until = before?.view.uid === view.uid ? before.until : now + delayMs
    return now < until ? [[view.key, { view, until }] as const] : []
  })
  return new Map(open)
}

export interface Circumstances {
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
export function isAllowed({ allowed, confirmed }: Guard, loss: Loss, now: number): boolean {
  const at = allowed.get(idOf(loss))
  return confirmed.has(textOf(loss)) || (at !== undefined && now - at < TOGETHER_MS)
}

/** Why a Service keeps addresses that it would lose; undefined if it may lose them. */
export function whyBlocked({ blocked, waiting }: Guard, view: ServiceView): Withheld | undefined {
  const then = blocked?.lost.get(view.key) ?? waiting.get(view.key)?.view
  if (then?.uid !== view.uid) return undefined
  return blocked === undefined
    ? { why: 'PoolJustGone' }
    : { why: 'MassReleaseHeld', count: blocked.lost.size, token: blocked.token }
}

/** For the operator. A report that lasts leaves out the total, which is counted only when the release is judged. */
export function blockedSentence({ token, why, lost, assigned }: BlockedRelease, { isLasting = false } = {}): string {
  const cause =
    why === 'NoPools' ? 'there is no address pool any more' : 'the pools or reservations no longer give them these addresses'
  const release = `${lost.size} of ${isLasting ? 'the' : assigned} Services would lose their addresses at once, because ${cause}`
  const confirm = `or until the namespace of the pools is annotated with ${CONFIRM_RELEASE}: ${token}`
  return `${release}. They keep them until that change is undone, ${confirm}`
}

export const CONFIRM_RELEASE = 'clarion.dev/confirm-release'

/** A token covers every Service that the release may move, so it is the same for a command, which cannot tell who has asked for that. */
function tokenOf(moves: readonly Loss[], hash: Circumstances['hash']): string {
  return hash(moves.map(textOf).sort().join('\n')).slice(0, 8)
}
