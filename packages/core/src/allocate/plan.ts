/**
 * Plans the writes for some Services: facts and keys in, decisions and effects out. Five types carry everything here:
 *
 *     ServiceView    a Service as the rules read it                  facts.ts
 *     ClaimView      an AddressClaim: one address and its holders    facts.ts
 *     AddressIndex   which Service has which address                 addresses/address-index.ts
 *     Decision       what a Service gets, or why not                 addresses/decision.ts
 *     Effect         one write to the cluster                        effects.ts, one folder up
 *
 * Service shop/web is new, and pool `public` has 192.0.2.40 and 192.0.2.41, of which shop/api holds the first:
 *
 *     decide        its status shows no address and it has no claim, so findAddress tries the pools in order:
 *                   { decision: 'Granted', ips: ['192.0.2.41'], pool: 'public', how: 'Automatic' }
 *     effectsFor    { do: 'claim-address', address: '192.0.2.41', … }    Kubernetes accepts one claim per address
 *                   { do: 'write-status', ips: ['192.0.2.41'], … }       `kubectl get service` shows it
 *     withhold      may still stop both, and everything stays as it is   evaluate-losses.ts
 *     events        { do: 'record-event', reason: 'IPAllocated', … }
 *
 * The index knows all addresses in use, by claim or status, before any new one is assigned. So a restart loses no address and assigns
 * none twice, whatever the order and number of the Services that are planned together.
 *
 * An address is "planned" from the decision until its claim exists, and the index keeps it for its Service meanwhile. After a restore from
 * a backup, a claim still lists Services that may not exist yet. Those are its "awaited holders" (restore.ts).
 */

import type { Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import type { Decision, Refused, Withheld } from '../addresses/decision.ts'
import { assignedTo } from '../addresses/own-addresses.ts'
import type { AddressFacts } from '../addresses/rebuild-index.ts'
import { claimWaitsUntil } from '../addresses/restored-claims.ts'
import type { Effect } from '../effects.ts'
import { isOurs, type ServiceKey, type ServiceView } from '../facts.ts'
import { decide, waitsFor } from './decide.ts'
import { effectsFor, endCooldown, endUnusedCooldowns, releaseClaims, type ServiceEffects } from './effects.ts'
import { messagesFor, type ServiceEvent } from './messages.ts'
import { moveWaitsFor } from './move-back.ts'
import { findObstacle } from './restore.ts'

export interface AllocationFacts extends Pick<AddressFacts, 'services' | 'lbClass'> {
  /**
   * The caller keeps the index up to date with the facts. `plan` writes to it too: it records each new address as planned, so that the next
   * Service sees it, and what each Service waits for.
   */
  readonly index: AddressIndex
  /** The current time in milliseconds since the epoch. Reservations and cooldowns expire by it. */
  readonly now: number
  /** Can veto the changes to a Service: it is called before them, and if it returns a reason, nothing is done. */
  readonly withhold?: ((intent: Intent) => Withheld | undefined) | undefined
}

/** The changes that a plan is about to make for a Service. */
export interface Intent {
  readonly key: ServiceKey
  /** The Service, or undefined if it was deleted. */
  readonly service: ServiceView | undefined
  /** The addresses that the Service has now (`assignedTo`) and would lose. */
  readonly loses: readonly Ip[]
  /** Whether a claim would be released or left, or a status emptied. */
  readonly releases: boolean
  /** Whether the addresses in the Service's status would change. */
  readonly changesStatus: boolean
}

export interface Plan {
  readonly decisions: ReadonlyMap<ServiceKey, Decision>
  /**
   * The effects of each Service that has any. Perform them in order, stop at the first that is refused, and then plan the Service again.
   */
  readonly effects: ReadonlyMap<ServiceKey, readonly Effect[]>
  /** Whether the effects free addresses. If so, plan the Services of `index.waiting` once the effects are done. */
  readonly freed: boolean
  /** Whether an address that was only planned has become available. If so, plan the Services of `index.waiting` at once. */
  readonly unplanned: boolean
}

/** Returns the keys to plan after a start: all Services, and the deleted ones that claims still name. */
export function allKeys(facts: Pick<AddressFacts, 'services' | 'claims'>): ReadonlySet<ServiceKey> {
  const keys = new Set(facts.services.keys())
  for (const claim of facts.claims.values()) for (const { service } of claim.holders) keys.add(service)
  return keys
}

export function plan(facts: AllocationFacts, keys: Iterable<ServiceKey>): Plan {
  const decisions = new Map<ServiceKey, Decision>()
  const effects = new Map<ServiceKey, readonly Effect[]>()
  let freed = false
  let unplanned = false
  // `setAsideRequested` costs a decision for each requesting Service, so it runs at most once, and only if another Service could take a
  // requested address.
  let areRequestsSetAside = facts.index.requesters.size === 0
  for (const key of [...new Set(keys)].sort(planOrder(facts.services))) {
    const service = facts.services.get(key)
    if (!areRequestsSetAside && service !== undefined && gainsUnrequested(service, facts)) {
      unplanned = setAsideRequested(facts) || unplanned
      areRequestsSetAside = true
    }
    const planned = service === undefined ? planGone(key, facts) : planService(service, facts)
    decisions.set(key, planned.decision)
    if (planned.effects.length > 0) effects.set(key, planned.effects)
    freed ||= planned.frees
    unplanned ||= planned.unplanned
  }
  return { decisions, effects, freed, unplanned }
}

/**
 * Returns the order in which Services are planned. Those that show the most addresses come first. Then, unlike in MetalLB, come those
 * that request certain addresses, because they can have no others, and those that had addresses in a backup. Then the oldest comes first.
 */
export function planOrder(services: ReadonlyMap<ServiceKey, ServiceView>): (a: ServiceKey, b: ServiceKey) => number {
  const shown = (service?: ServiceView) => (service === undefined ? 0 : service.ips.length + service.unreadableIps.length)
  const requests = (service?: ServiceView) => Number(Boolean(service?.request.ips.length || service?.formerIps?.length))
  const created = (service?: ServiceView) => service?.created ?? 0
  return (a, b) => {
    const [x, y] = [services.get(a), services.get(b)]
    return shown(y) - shown(x) || requests(y) - requests(x) || created(x) - created(y) || (a < b ? -1 : Number(a > b))
  }
}

/** Whether the Service is about to get addresses that it does not request by IP. */
function gainsUnrequested(service: ServiceView, { index, lbClass, now }: AllocationFacts): boolean {
  return isOurs(service, lbClass) && service.request.ips.length === 0 && decide(service, index, now).decision === 'Granted'
}

/**
 * Marks the requested addresses as planned for the Services that can have them, before another Service takes them or the last room in their
 * quota. `planOrder` is not enough for that, because a Service is not planned while its writes are in flight. Returns true if a waiting
 * Service may now be able to share one of the addresses.
 */
function setAsideRequested(facts: AllocationFacts): boolean {
  const { services, index, now } = facts
  let opened = false
  for (const key of [...index.requesters].sort(planOrder(services))) {
    const service = services.get(key)
    if (service === undefined) continue
    const decision = decide(service, index, now)
    const writes = effectsFor(service, decision, 'as-it-is', index, now)
    if (askToWithhold(service, writes, facts) !== undefined) continue
    // Addresses that were planned earlier stay planned, because their claims may be on their way.
    const due = new Set([...index.plannedOf(key), ...writes.unclaimed, ...findFreedHalf(service, decision, facts)])
    opened = index.notePlanned(key, [...due]) || opened
  }
  return opened
}

/**
 * Returns the free address that a dual-stack Service keeps planned while it waits for the other one that it requests. The two addresses
 * of the former holder are freed one after the other, and a third Service could otherwise take the first.
 */
function findFreedHalf(service: ServiceView, decision: Decision, { services, index, now }: AllocationFacts): readonly Ip[] {
  if (decision.decision !== 'Refused' || !('ip' in decision.refusal)) return []
  const awaited = index.claimAt(decision.refusal.ip)
  const isOrphaned = awaited?.phase === 'Assigned' && awaited.holders.every((holder) => !services.has(holder.service))
  if (awaited?.phase !== 'Releasing' && !isOrphaned) return []
  const hasNoHolder = (ip: Ip) => (index.claimAt(ip)?.holders.length ?? 0) === 0
  const mayHave = (ip: Ip) => (index.whyNotGain(ip, service, now) ?? index.whyNotHold(ip, service)) === undefined
  return service.request.ips.filter((ip) => hasNoHolder(ip) && mayHave(ip))
}

function askToWithhold(
  service: ServiceView,
  { effects, ips }: ServiceEffects,
  { index, withhold }: AllocationFacts,
): Withheld | undefined {
  if (effects.length === 0) return undefined
  return withhold?.({
    key: service.key,
    service,
    loses: assignedTo(index, service).filter((ip) => !ips.includes(ip)),
    releases: effects.some(takesAway),
    changesStatus: service.isLoadBalancer && service.ips.join() !== ips.join(),
  })
}

interface Planned {
  readonly decision: Decision
  readonly effects: readonly Effect[]
  /** Whether the effects free an address, as `Plan.freed`. */
  readonly frees: boolean
  /** Whether a planned address has become available, as `Plan.unplanned`. */
  readonly unplanned: boolean
}

function planService(service: ServiceView, facts: AllocationFacts): Planned {
  const { index, lbClass, now } = facts
  const { key, uid, isLoadBalancer, allocatedFromPool: pool } = service
  // The Service was one of ours, and its type has changed.
  const needsCleanup = !isLoadBalancer && (pool !== undefined || index.claimsOf(key).length > 0)
  if (!isOurs(service, lbClass) && !needsCleanup) {
    // The claims of a Service of another class may be another installation's, so they stay. Only those of a deleted predecessor go.
    const predecessor = planGone(key, facts, uid)
    if (predecessor.effects.length > 0) return predecessor
    return doNothing(key, { decision: 'NotOurs', why: isLoadBalancer ? 'OtherClass' : 'NotLoadBalancer' }, index, 'Nothing')
  }
  // The API server empties the status when the type changes; claim and annotation stay until the allocator removes them.
  const decision: Decision = isLoadBalancer ? decide(service, index, now) : { decision: 'Cleared', why: 'NotLoadBalancer' }
  if (decision.decision === 'Refused' && decision.refusal.why === 'PoolsUnknown') return poolsUnknown(service, decision, index)

  const cleared = clearObstacle(service, decision, facts)
  if (cleared !== undefined) return cleared

  const waits = moveWaitsFor(service, index, now) ?? waitsFor(decision)
  const { condition, ofWrite, standing } = messagesFor(service, decision)
  const writes = effectsFor(service, decision, condition, index, now)
  const { effects, unclaimed, writesStatus, frees } = writes
  const withheld = askToWithhold(service, writes, facts)
  if (withheld !== undefined) return keepWithheld(key, withheld, { ips: service.ips, pool }, index)

  const unplanned = index.notePlanned(key, [...unclaimed, ...findFreedHalf(service, decision, facts)])
  const hasChanged = index.noteDecided(key, joinEvents(standing), waits)
  const events = [...(writesStatus ? ofWrite : []), ...(hasChanged ? standing : [])]
  return {
    decision,
    effects: [
      ...effects,
      ...events.map((event) => ({ do: 'record-event', service: key, uid, ...event }) as const),
      ...endUnusedCooldowns(index.restoredCooldownsOf(key), writes.ips, now),
    ],
    frees: frees || unplanned,
    unplanned,
  }
}

/**
 * Frees the way for a Service that a claim from a backup blocks, because the two cannot share the address, or because the claim fills the
 * quota. The claim keeps its address for a Service of the backup, either as an awaited holder or by a cooldown. This plan removes that
 * holder, or ends that cooldown. The blocked Service stays as it is, and is planned again when an address is freed.
 *
 * Returns undefined if there is no such claim, or if it may still wait.
 */
function clearObstacle(service: ServiceView, decision: Decision, facts: AllocationFacts): Planned | undefined {
  const { services, index, withhold, now } = facts
  const obstacle = findObstacle(decision, index, now)
  if (obstacle === undefined || obstacle.until !== undefined) return undefined
  const by = obstacle.holder
  if (services.has(by) && index.serviceOf(by) === undefined) return undefined // not our Service: maybe another installation's claim
  const current = { ips: service.ips, pool: service.allocatedFromPool }
  const withheld = withhold?.({ key: by, service: undefined, loses: [], releases: true, changesStatus: false })
  if (withheld !== undefined) return keepWithheld(service.key, withheld, current, index)
  index.noteDecided(service.key, undefined, 'Address')
  return {
    decision: {
      decision: 'Refused',
      refusal: { why: 'AddressReleasing', ip: obstacle.claim.address, by },
      ...current,
      lost: undefined,
    },
    effects:
      obstacle.claim.cooldown === undefined ? releaseClaims([obstacle.claim], by, index, now) : [endCooldown(obstacle.claim)],
    frees: true,
    unplanned: false,
  }
}

/**
 * Plans a Service while the configuration is invalid and no earlier one is known. Nothing changes, but a Service without an address gets
 * an event with the reason.
 */
function poolsUnknown(service: ServiceView, decision: Refused, index: AddressIndex): Planned {
  const { key, uid, ips } = service
  const { standing } = messagesFor(service, decision)
  const events = ips.length === 0 && index.claimsOf(key).length === 0 ? standing : []
  const hasChanged = index.noteDecided(key, joinEvents(events), 'Pools')
  const effects = hasChanged ? events.map((event) => ({ do: 'record-event', service: key, uid, ...event }) as const) : []
  return { decision, effects, frees: false, unplanned: false }
}

function joinEvents(events: readonly ServiceEvent[]): string | undefined {
  return events.length === 0 ? undefined : events.map(({ reason, message }) => `${reason}: ${message}`).join('\n')
}

/**
 * Plans the release of a deleted Service's claims, except those from a backup that still wait for it. `living` is the uid of the Service
 * that has its name now, if any.
 */
function planGone(key: ServiceKey, { index, withhold, now }: AllocationFacts, living?: string): Planned {
  const claims = index.claimsOf(key).filter((claim) => claimWaitsUntil(claim, key, now) === undefined)
  const effects = releaseClaims(claims, key, index, now, living === undefined ? undefined : { uid: living, isServed: true })
  if (effects.length === 0) return doNothing(key, { decision: 'NotOurs', why: 'ServiceGone' }, index, 'Nothing')
  const withheld = withhold?.({ key, service: undefined, loses: [], releases: true, changesStatus: false })
  const ips = claims.map(({ address }) => address)
  if (withheld !== undefined) return keepWithheld(key, withheld, { ips, pool: claims[0]?.pool }, index)
  return { ...doNothing(key, { decision: 'Cleared', why: 'ServiceGone' }, index, 'Nothing'), effects, frees: true }
}

/**
 * Lets a Service keep its addresses because its changes are withheld. A freed address cannot help it, so it is recorded as waiting for
 * `Pools`.
 */
function keepWithheld(key: ServiceKey, refusal: Withheld, current: Pick<Refused, 'ips' | 'pool'>, index: AddressIndex): Planned {
  return doNothing(key, { decision: 'Refused', refusal, ...current, lost: undefined }, index, 'Pools')
}

/** Returns a plan without effects, and frees the addresses that were only planned for the Service. */
function doNothing(key: ServiceKey, decision: Decision, index: AddressIndex, waits: 'Nothing' | 'Pools'): Planned {
  index.noteDecided(key, undefined, waits)
  return { decision, effects: [], frees: false, unplanned: index.notePlanned(key, []) }
}

const RELEASING_EFFECTS: ReadonlySet<Effect['do']> = new Set([
  'mark-releasing',
  'delete-claim',
  'rest-claim',
  'mark-leaving',
  'leave-claim',
])

function takesAway(effect: Effect): boolean {
  return RELEASING_EFFECTS.has(effect.do) || (effect.do === 'write-status' && effect.ips.length === 0)
}
