/**
 * The guard against mass release: `helm uninstall metallb` deletes the CRDs and all pools with them, and a typing error in a pool takes as
 * many addresses. If a configuration would take addresses from many Services at once, or all where no pool is left, everything stays until
 * the pools are back or an operator confirms exactly that release. This is the one deliberate departure from MetalLB's behaviour
 * (allocation.md).
 *
 * The deletion of a CRD deletes its pools one by one, and the first of them may have few Services. And pools must not overlap, so an operator
 * who splits one takes addresses out of it before another pool gets them. So addresses without a pool stay for a moment: by then the other
 * pools are gone too, or have them, or the operator meant it.
 *
 * The guard never blocks a Service that is deleted, changes its type or requests something else: that is one Service, and its owner's wish.
 *
 * A restarted controller computes the same token. It does not know what was released in the minute before its start, because clocks of
 * two processes are not compared. It does not know what was held either: if fewer than five of those Services are left, it releases
 * their addresses.
 */

import type { Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Withheld } from '../addresses/decision.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import { isHeldBy } from '../addresses/sharing.ts'
import { DELIBERATE_MS } from '../config/deletion.ts'
import { isOurs, type ServiceKey, type ServiceView } from '../facts.ts'
import { whyNotFor } from '../pools/service-allocation.ts'
import { decide } from './decide.ts'
import { isSameSet } from './keep-addresses.ts'
import type { Intent } from './plan.ts'

const MANY = 5 // Services
const SHARE = 0.1
/** Configurations in quick succession count as one: the pools of a deleted CRD go one by one. */
const TOGETHER_MS = 60_000

/** The addresses that the configuration in force takes from one Service. */
export interface Loss {
  readonly view: ServiceView
  readonly ips: readonly Ip[]
  /** The uids of their claims: they make a token valid once. */
  readonly claims: readonly string[]
  /** No pool has one of its addresses, or their pool is gone. */
  readonly isHomeless: boolean
}

export interface Losses {
  /** Services that have an address. */
  readonly assigned: number
  readonly lost: readonly Loss[]
}

/** These Services keep everything, until the pools are back or the token is confirmed. */
export interface BlockedRelease {
  readonly token: string
  readonly why: 'NoPools' | 'OutsidePools'
  readonly lost: ReadonlyMap<ServiceKey, ServiceView>
  readonly assigned: number
}

export interface Guard {
  readonly blocked: BlockedRelease | undefined
  /** Services that lost addresses to a configuration without being blocked, and when. */
  readonly allowed: ReadonlyMap<string, number>
  /** Services whose addresses have had no pool for a moment, and until when they keep them. */
  readonly waiting: ReadonlyMap<ServiceKey, Waiting>
  /** Services of a confirmed release that still have their addresses: to release thousands takes a while. */
  readonly confirmed: ReadonlySet<string>
}

interface Waiting {
  readonly view: ServiceView
  readonly until: number
}

export const NOTHING_BLOCKED: Guard = { blocked: undefined, allowed: new Map(), waiting: new Map(), confirmed: new Set() }

/** Compares the pools in force with all assigned addresses. O(Services). */
export function lossesOf(services: Iterable<ServiceView>, index: AddressIndex, lbClass: string | undefined): Losses {
  const lost: Loss[] = []
  let assigned = 0
  for (const view of services) {
    if (!isOurs(view, lbClass)) continue
    const has = assignedTo(index, view)
    if (has.length > 0) assigned++
    const ips = takenByPools(view, has, index)
    if (ips.length === 0) continue
    const claims = claimsOf(view, index).filter(({ address }) => ips.includes(address))
    const isHomeless =
      claims.some(({ address }) => index.poolAt(address) === undefined) ||
      poolsBefore(view, claims).some((name) => index.pools?.get(name) === undefined)
    lost.push({ view, ips, claims: claims.map(({ uid }) => uid), isHomeless })
  }
  return { assigned, lost }
}

/** Must be called for every configuration, at start, and after a confirmation by the operator. `hash` gives hexadecimal text. */
export function judgeRelease(
  guard: Guard,
  { assigned, lost: all }: Losses,
  { noPools, confirmed, now, hash, delayMs = DELIBERATE_MS }: Circumstances,
): Guard {
  const recent = new Map([...guard.allowed].filter(([, at]) => now - at < TOGETHER_MS))
  const leaving = new Set(all.map(idOf).filter((id) => guard.confirmed.has(id)))
  const judged: Guard = { blocked: undefined, allowed: recent, waiting: new Map(), confirmed: leaving }
  const lost = all.filter((loss) => !leaving.has(idOf(loss)))
  if (lost.length === 0) return judged
  const ids = lost.map(idOf)
  const gone = [...recent.keys()].filter((id) => !ids.includes(id)).length
  const count = lost.length + gone
  if (noPools || (count >= MANY && count > SHARE * (assigned + gone)) || isStillHeld(guard, lost)) {
    const token = tokenOf(lost, hash)
    if (token === confirmed) return { ...judged, confirmed: new Set([...leaving, ...ids]) }
    const held = new Map(lost.map(({ view }) => [view.key, view]))
    return { ...judged, blocked: { token, why: noPools ? 'NoPools' : 'OutsidePools', lost: held, assigned } }
  }
  const waiting = waitingFor({ ...guard, allowed: recent }, lost, now, delayMs)
  for (const loss of lost) if (!waiting.has(loss.view.key)) recent.set(idOf(loss), now)
  return { ...judged, waiting }
}

function idOf({ view }: Loss): string {
  return `${view.key} ${view.uid}`
}

/** A part of a blocked release is no smaller one that needs no confirmation, if other Services of it are deleted. */
function isStillHeld({ blocked }: Guard, lost: readonly Loss[]): boolean {
  return blocked?.why === 'OutsidePools' && lost.some(({ view }) => blocked.lost.get(view.key)?.uid === view.uid)
}

/** Each Service waits once: from the moment when its pool was missed first. */
function waitingFor(
  { waiting, allowed }: Guard,
  lost: readonly Loss[],
  now: number,
  delayMs: number,
): ReadonlyMap<ServiceKey, Waiting> {
  const open = lost.flatMap((loss) => {
    const { view, isHomeless } = loss
    if (!isHomeless || allowed.has(idOf(loss))) return []
    const before = waiting.get(view.key)
    const until = before?.view.uid === view.uid ? before.until : now + delayMs
    return now < until ? [[view.key, { view, until }] as const] : []
  })
  return new Map(open)
}

export interface Circumstances {
  readonly noPools: boolean
  /** The release that an operator has confirmed, if any. */
  readonly confirmed: string | undefined
  /** Milliseconds, monotonic. */
  readonly now: number
  readonly hash: (text: string) => string
  /** How long a Service keeps an address that no pool has. With 0 the caller asks for the final state. */
  readonly delayMs?: number | undefined
}

export interface Doubts {
  /** All objects could be read. An object that cannot be read may exist all the same. */
  readonly factsComplete: boolean
  readonly otherAllocatorActive: boolean
  readonly guard: Guard
}

/** Why nothing is done for a Service, and everything stays. */
export function whyWithheld({ view, loses, takes, shows }: Intent, doubts: Doubts): Withheld | undefined {
  if (!doubts.factsComplete && (takes || loses.length > 0)) return { why: 'FactsIncomplete' }
  if (doubts.otherAllocatorActive && shows) return { why: 'OtherAllocatorActive' }
  return view !== undefined && loses.length > 0 ? whyBlocked(doubts.guard, view) : undefined
}

/** Why a Service keeps addresses that it would lose; undefined if it may lose them. */
export function whyBlocked({ blocked, waiting }: Guard, view: ServiceView): Withheld | undefined {
  const then = blocked?.lost.get(view.key) ?? waiting.get(view.key)?.view
  if (then === undefined || then.uid !== view.uid || !asksTheSame(then, view)) return undefined
  return blocked === undefined
    ? { why: 'PoolJustGone' }
    : { why: 'MassReleaseHeld', count: blocked.lost.size, token: blocked.token }
}

/** For the operator. A report that lasts leaves out the total, which is counted only when the release is judged. */
export function blockedSentence({ token, why, lost, assigned }: BlockedRelease, { isLasting = false } = {}): string {
  const cause = why === 'NoPools' ? 'there is no address pool any more' : 'no pool has their addresses any more'
  const release = `${lost.size} of ${isLasting ? 'the' : assigned} Services would lose their addresses at once, because ${cause}`
  const confirm = `or until the namespace of the pools is annotated with ${CONFIRM_RELEASE}: ${token}`
  return `${release}. They keep them until the pools are back, ${confirm}`
}

export const CONFIRM_RELEASE = 'clarion.dev/confirm-release'

function claimsOf(view: ServiceView, index: AddressIndex) {
  return index.claimsOf(view.key).filter((claim) => isHeldBy(claim, view))
}

function takenByPools(view: ServiceView, has: readonly Ip[], index: AddressIndex): readonly Ip[] {
  if (index.pools === undefined || has.every((ip) => isAtHome(view, ip, index))) return []
  const decision = decide(view, index, 0)
  const keeps = 'ips' in decision ? decision.ips : []
  return has.filter((ip) => !keeps.includes(ip))
}

/** A pool for the Service has it, and it is the pool that the Service requests: a rename makes it another one. */
function isAtHome(view: ServiceView, ip: Ip, index: AddressIndex): boolean {
  const { key, request, allocatedFromPool } = view
  const pool = index.poolAt(ip)
  if (pool === undefined || whyNotFor(pool.view, view, index) !== undefined) return false
  const home = pool.name
  const before = index.claimsOf(key).find(({ address }) => address === ip)?.pool ?? allocatedFromPool
  return before === undefined || home === before || request.pool === undefined || request.pool === home
}

/** The names of the pools that its addresses came from. */
function poolsBefore({ allocatedFromPool }: ServiceView, claims: readonly { readonly pool: string }[]): readonly string[] {
  return claims.length > 0 ? claims.map(({ pool }) => pool) : allocatedFromPool === undefined ? [] : [allocatedFromPool]
}

function tokenOf(lost: readonly Loss[], hash: Circumstances['hash']): string {
  const lines = lost.map(({ view, ips, claims }) => [view.key, view.uid, ...ips, ...claims].join(' '))
  return hash(lines.sort().join('\n')).slice(0, 8)
}

function asksTheSame(a: ServiceView, b: ServiceView): boolean {
  return (
    a.isLoadBalancer === b.isLoadBalancer &&
    a.loadBalancerClass === b.loadBalancerClass &&
    a.request.pool === b.request.pool &&
    isSameSet(a.request.ips, b.request.ips) &&
    a.request.reservation === b.request.reservation &&
    a.familyPolicy === b.familyPolicy &&
    a.clusterFamilies.join() === b.clusterFamilies.join()
  )
}
