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
 * plan-service.ts takes these steps for one Service, and changes nothing. This file orders the Services, and records each result in the
 * index before it plans the next. An address is "planned" from the decision until its claim exists, and the index keeps it meanwhile.
 */

import type { Decision } from '../addresses/decision.ts'
import type { AddressFacts } from '../addresses/rebuild-index.ts'
import type { Effect, RecordEvent } from '../effects.ts'
import { isOurs, type ServiceKey, type ServiceView } from '../facts.ts'
import { decide } from './decide.ts'
import { endUnusedCooldowns } from './effects.ts'
import { type AllocationFacts, planGone, planService, previewPlanned, type ServicePlan } from './plan-service.ts'

export type { Intent } from './plan-service.ts'

export interface Plan {
  readonly decisions: ReadonlyMap<ServiceKey, Decision>
  /**
   * The effects of each Service that has any. Perform them in order, stop at the first that is refused, and then plan the Service again.
   */
  readonly effects: ReadonlyMap<ServiceKey, readonly Effect[]>
  /** Whether the effects free addresses. If so, plan the Services of `index.waiting` once the effects are done. */
  readonly freesByWrites: boolean
  /** Whether an address is available without any write, as one that was only planned. If so, plan the Services of `index.waiting` at once. */
  readonly freesAtOnce: boolean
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
  let freesByWrites = false
  let freesAtOnce = false
  // `setAsideRequested` costs a decision for each requesting Service, so it runs at most once, and only if another Service could take a
  // requested address.
  let areRequestsSetAside = facts.index.requesters.size === 0
  for (const key of [...new Set(keys)].sort(planOrder(facts.services))) {
    const service = facts.services.get(key)
    if (!areRequestsSetAside && service !== undefined && gainsUnrequested(service, facts)) {
      if (setAsideRequested(facts)) freesAtOnce = true
      areRequestsSetAside = true
    }
    const servicePlan = service === undefined ? planGone(key, facts) : planService(service, facts)
    const recorded = recordInIndex(key, servicePlan, facts)
    decisions.set(key, servicePlan.decision)
    if (recorded.effects.length > 0) effects.set(key, recorded.effects)
    freesByWrites ||= recorded.freesByWrites
    freesAtOnce ||= recorded.freesAtOnce
  }
  return { decisions, effects, freesByWrites, freesAtOnce }
}

interface Recorded extends Pick<Plan, 'freesByWrites' | 'freesAtOnce'> {
  readonly effects: readonly Effect[]
}

/** Records the Service's planned addresses and what it waits for. Returns its effects, with the events that are not recorded already. */
function recordInIndex(key: ServiceKey, servicePlan: ServicePlan, { index, now }: AllocationFacts): Recorded {
  const { effects, standingEvents, freesByWrites, waitsFor } = servicePlan
  switch (servicePlan.kind) {
    case 'assign': {
      const freesAtOnce = index.notePlanned(key, servicePlan.planned)
      const areEventsNew = index.noteDecided(key, joinEvents(standingEvents), waitsFor)
      // The cooldowns are read last, because an address that is planned now no longer counts as being in one.
      const cooldownEnds = endUnusedCooldowns(index.restores.cooldownsOf(key), servicePlan.ips, now)
      return {
        effects: [...effects, ...(areEventsNew ? standingEvents : []), ...cooldownEnds],
        freesByWrites: freesByWrites || freesAtOnce,
        freesAtOnce,
      }
    }
    case 'wait': {
      const areEventsNew = index.noteDecided(key, joinEvents(standingEvents), waitsFor)
      return { effects: areEventsNew ? [...effects, ...standingEvents] : effects, freesByWrites, freesAtOnce: false }
    }
    case 'let go':
      index.noteDecided(key, undefined, waitsFor)
      return { effects, freesByWrites, freesAtOnce: index.notePlanned(key, []) }
  }
}

function joinEvents(events: readonly RecordEvent[]): string | undefined {
  return events.length === 0 ? undefined : events.map(({ reason, message }) => `${reason}: ${message}`).join('\n')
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
  const { services, index } = facts
  let freesAtOnce = false
  for (const key of [...index.requesters].sort(planOrder(services))) {
    const service = services.get(key)
    const planned = service && previewPlanned(service, facts)
    if (planned === undefined) continue
    // Addresses that were planned earlier stay planned, because their claims may be on their way.
    if (index.notePlanned(key, [...new Set([...index.plannedOf(key), ...planned])])) freesAtOnce = true
  }
  return freesAtOnce
}
