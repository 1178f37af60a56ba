/**
 * Simulates the controller to predict whether each Service gets back the address that it has in a backup. It first
 * reconciles the existing Services. Then it
 * creates a "stand-in", a Service made up from the saved claims, for each one that does not exist yet.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type AddressIndex,
  awaitsUntil,
  type ClaimView,
  type Decision,
  RESTORED_COOLDOWN_MS,
  type Refusal,
  refusalMessage,
  SERVICE_WAITS_MS,
  type ServiceKey,
  type ServiceView,
  spanOf,
  whyNetBoxClosed,
  whyNotKeep,
  whyNoWayOut,
} from '@clarion/core'
import { remedyFor, timeText } from '@clarion/diagnosis'
import { familyOf, type Ip } from '@clarion/inet'
import { addressesOf, findEdits, simulateGroups } from '../../predict/predict.ts'
import { Simulation } from '../../predict/simulation.ts'
import { describeOutranking, type Outranked } from './outranked-claims.ts'
import { factsAfter, type RestoreContext, standInFor } from './restored-facts.ts'

export interface AddressPrediction {
  readonly service: ServiceKey
  readonly address: Ip
  /** Has, Gets and Awaited are successes. Awaited means that the Service gets the address if it is created in time. */
  readonly result: 'Has' | 'Gets' | 'Awaited' | 'HasOther' | 'NotClaimed' | 'NotMoved' | 'NotOurs' | Refusal['why']
  /** The Service that has the address instead. */
  readonly by: ServiceKey | null
  readonly message: string
  /** Tells the operator how to get the address back. It is null if the result is a success. */
  readonly remedy: string | null
}

export interface Backup {
  readonly claims: readonly ClaimView[]
  readonly outranked: Outranked
}

export interface SimulatedRestore {
  readonly predictions: readonly AddressPrediction[]
  /** The addresses at the end of the simulation. */
  readonly index: AddressIndex
}

/** One Service of the backup at the end of the simulation. */
interface SimulatedService extends RestoreContext {
  /** The Service before the simulation, or its stand-in. */
  readonly view: ServiceView
  /** The Service's addresses in the backup. */
  readonly ips: readonly Ip[]
  readonly decision: Decision | undefined
  readonly outranked: Outranked
  readonly index: AddressIndex
}

type Verdict = Omit<AddressPrediction, 'service' | 'address'>

const REQUEST_ADDRESS = 'request this address by the annotation metallb.io/loadBalancerIPs'

/** Replaces the usual remedies of these refusals, which would give the Service some address, but not the saved one. */
const REMEDIES: Partial<Record<Refusal['why'], string>> = {
  RequestChanged: `${REQUEST_ADDRESS}, in place of its present request`,
  PoolChanged: `remove its annotation metallb.io/address-pool, and ${REQUEST_ADDRESS}`,
  FamiliesChanged: `give it its former ipFamilies, and ${REQUEST_ADDRESS}`,
  NoPools: 'restore or create the pool of this address',
}

/** Predicts one result for each holder of each saved claim. `facts` must already include the restored objects. */
export function simulateRestore(
  { claims: saved, outranked }: Backup,
  facts: ClusterFacts,
  context: RestoreContext,
): SimulatedRestore {
  const { lbClass, now } = context
  const holdings = saved.flatMap((claim) => claim.holders.map(({ service }) => ({ service, claim })))
  const byService = Map.groupBy(holdings, ({ service }) => service)
  const claimsOf = (key: ServiceKey) => byService.get(key)?.map(({ claim }) => claim) ?? []
  const serviceOrStandIn = (key: ServiceKey) => facts.services.get(key) ?? standInFor(key, claimsOf(key), lbClass)
  const services = new Map([...facts.services, ...byService.keys().map((key) => [key, serviceOrStandIn(key)] as const)])
  const after = { ...factsAfter(facts, [], now), services, config: withoutServiceSelectors(facts.config) }
  // The simulation begins when the Services that cannot have their former addresses have taken others.
  const scene = { before: facts, after, lbClass, now: now + SERVICE_WAITS_MS, assumesSync: true }
  const simulation = new Simulation(scene)
  const predictions: AddressPrediction[] = []
  // Each Service is evaluated right after its own stage. The scene's only edits of Services are the stand-ins.
  const stages = [
    { isForExisting: true, edits: [] },
    { isForExisting: false, edits: findEdits(scene) },
  ]
  for (const { isForExisting, edits } of stages) {
    const { decisions } = simulateGroups(simulation, [edits])
    for (const [i, { service, claim }] of holdings.entries()) {
      if (facts.services.has(service) !== isForExisting) continue
      const ips = claimsOf(service).map(({ address }) => address)
      const simulated = {
        ...context,
        outranked,
        view: serviceOrStandIn(service),
        ips,
        decision: decisions.get(service),
        index: simulation.index,
      }
      const verdict = describeSuccess(claim.address, simulated, facts) ?? describeFailure(claim, simulated, facts)
      predictions[i] = { service, address: claim.address, ...verdict }
    }
  }
  return { predictions, index: simulation.index }
}

/** Returns undefined unless the Service keeps or gets the address. One that does not exist yet also needs a claim on it. */
function describeSuccess(address: Ip, simulated: SimulatedService, facts: ClusterFacts): Verdict | undefined {
  const { view, decision, index, now, outranked } = simulated
  const success = (result: Verdict['result'], message: string): Verdict => ({ result, by: null, message, remedy: null })
  const getsAddress = addressesOf(decision).includes(address)
  const losesAddress = decision !== undefined && 'lost' in decision && decision.lost !== undefined
  if (view.ips.includes(address) && (getsAddress || !losesAddress)) return success('Has', 'it has the address')
  if (!getsAddress) return undefined
  const restriction = describeRestriction(address, index)
  if (facts.services.has(view.key)) return success('Gets', `it gets the address${restriction}`)
  // The Service does not exist yet. Unless a claim keeps the address for it, another Service could take the address first.
  const claim = facts.claims.get(address)
  const until = awaitsUntil(claim, view, now) ?? (claim?.cooldown?.for === view.key ? claim.cooldown.until : undefined)
  // A node's address is given only on request. The stand-in requests it, but the real Service may not.
  const isOfNode = 'node' in (outranked.get(address)?.get(view.key) ?? {})
  if (until === undefined || isOfNode) return undefined
  const when = until === now + RESTORED_COOLDOWN_MS ? 'within a day' : `before ${timeText(until)}`
  return success('Awaited', `it gets the address if you create it ${when}${restriction}${describeFullQuota(address, simulated)}`)
}

/** Returns a sentence to append if the namespace's quota is full, and otherwise an empty text. */
function describeFullQuota(address: Ip, { view: { namespace }, index }: SimulatedService): string {
  const refusal = index.constraints.counts.whyNotGainAny(index.poolAt(address)?.name ?? '', familyOf(address), namespace)
  if (refusal?.why !== 'QuotaExceeded') return ''
  return `. Its claim counts in the full quota ${refusal.quota}, so new Services of ${namespace} wait until you delete it`
}

/**
 * Returns a clause to append to a success if the address awaits a sync with NetBox or is excluded, and otherwise an empty text.
 */
function describeRestriction(address: Ip, index: AddressIndex): string {
  const { constraints } = index
  const pool = index.poolAt(address)?.name ?? ''
  const reservation = constraints.reserved.of(address)
  const netBoxReason = whyNetBoxClosed(reservation, spanOf(address))
  if (constraints.isShared(pool) && (netBoxReason ?? constraints.whyUnseen(pool, address)) !== undefined)
    return ', once a sync with NetBox shows that no other cluster has it'
  if (reservation?.mode !== 'Exclude') return ''
  return `, although ${netBoxReason === undefined ? `the reservation ${reservation.name} excludes it` : `it is unavailable in NetBox: ${netBoxReason}`}`
}

/** Describes that the Service `by` blocks the address. The remedy is for the case that `--move` cannot free it. */
function describeTaken(address: Ip, by: ServiceKey, simulated: SimulatedService, { services }: ClusterFacts): Verdict {
  const { view } = simulated
  const occupant = services.get(by)
  const taken = (message: string, firstStep: string): Verdict => ({
    result: 'AddressTaken',
    by,
    message,
    remedy: `${firstStep}, and repeat the command`,
  })
  if (occupant?.request.ips.includes(address)) return taken(`${by} requests the address`, `remove that request from ${by}`)
  const message = occupant?.ips.includes(address) ? `${by} has the address` : `the address is kept for ${by}`
  if (!services.has(view.key)) return taken(message, `create ${view.key}`)
  const { why, remedy } = describeLackOfRoom(address, by, simulated)
  return taken(message + why, remedy)
}

/**
 * Explains why the Service `by` has no other address to move to. `why` is a clause to append to the message, and may be empty.
 */
function describeLackOfRoom(
  address: Ip,
  by: ServiceKey,
  { index, now, namespace }: SimulatedService,
): { readonly why: string; readonly remedy: string } {
  const occupant = index.serviceOf(by)
  const refusal = occupant && whyNoWayOut(address, occupant, index, now)
  const add = `add a free address for ${by} to`
  if (refusal?.why === 'ReservationExhausted')
    return { why: ', and its reservation has no other', remedy: `${add} AddressReservation ${refusal.reservation}` }
  if (refusal?.why === 'NetBoxAwaited')
    return { why: ', and its pool has no spare', remedy: 'wait for the next sync with NetBox' }
  if (refusal?.why === 'QuotaExceeded') return { why: `, and ${refusalMessage(refusal)}`, remedy: remedyFor(refusal, namespace) }
  const hasOtherPools = (index.pools?.size ?? 0) > 1
  return {
    why: refusal !== undefined && hasOtherPools ? ', and would have to change its pool' : '',
    remedy: `${add} the ${familyOf(address) === 'ipv4' ? 'IPv4' : 'IPv6'} range of pool ${index.poolAt(address)?.name}`,
  }
}

/**
 * Explains why the Service does not get its saved address. The causes are tried in this order: the claim is outranked
 * (outranked-claims.ts), another Service is in the way, the Service is not Clarion's, the allocator refuses it.
 */
function describeFailure({ address, holders }: ClaimView, simulated: SimulatedService, facts: ClusterFacts): Verdict {
  const { view, ips, decision, index, namespace, outranked } = simulated
  const failure = (result: Verdict['result'], message: string, remedy: string): Verdict => ({ result, by: null, message, remedy })
  const outranking = outranked.get(address)?.get(view.key)
  if (outranking !== undefined) return { result: outranking.why, by: null, ...describeOutranking(outranking) }
  const outrankedIp = ips.find((ip) => outranked.get(ip)?.has(view.key))
  if (outrankedIp !== undefined) {
    const result = view.ips.length > 0 ? 'HasOther' : 'NotClaimed'
    return failure(
      result,
      `it cannot have its other address ${outrankedIp}`,
      `${REQUEST_ADDRESS}, with a free one of the other family`,
    )
  }
  const blockers = [...index.findInWay(address, view), index.claimAt(address)?.cooldown?.for]
  // Services that shared the address in the backup are not to blame.
  const by = blockers.find((key) => !holders.some(({ service }) => service === key))
  const refusalEvenIfFree = whyNotKeep(ips, view, index, { ignoresHolders: true })
  const isOurs = index.serviceOf(view.key) !== undefined
  if (by !== undefined && refusalEvenIfFree === undefined && isOurs) return describeTaken(address, by, simulated, facts)
  if (decision === undefined || !('ips' in decision))
    return failure('NotOurs', 'it is no load balancer of this installation', 'correct its type or its loadBalancerClass')
  const refusal = refusalEvenIfFree ?? whyNotKeep(ips, view, index) ?? ('refusal' in decision ? decision.refusal : undefined)
  const remedy = findRemedy(address, refusal, namespace)
  const keepsOther = view.ips.length > 0 && !view.ips.includes(address) && refusal?.why !== 'OutsideEveryPool'
  if (keepsOther) return failure('HasOther', `it keeps ${view.ips.join(' and ')}`, remedy)
  return refusal === undefined
    ? failure('NotClaimed', 'no claim keeps the address for it', remedy)
    : failure(refusal.why, refusalMessage(refusal), remedy)
}

function findRemedy(address: Ip, refusal: Refusal | undefined, namespace: string): string {
  if (refusal === undefined) return REQUEST_ADDRESS
  if ('ip' in refusal && 'by' in refusal && refusal.ip !== address) return `first free its other address ${refusal.ip}`
  return REMEDIES[refusal.why] ?? remedyFor(refusal, namespace)
}

/** Drops the pools' Service selectors. A stand-in has no labels and would fail them, although the real Service matched before. */
function withoutServiceSelectors(config: ClusterFacts['config']): ClusterFacts['config'] {
  const pools = config.pools.map((pool) => {
    const { serviceAllocation } = pool.spec
    if (!serviceAllocation?.serviceSelectors?.length) return pool
    return { ...pool, spec: { ...pool.spec, serviceAllocation: { ...serviceAllocation, serviceSelectors: [] } } }
  })
  return { ...config, pools }
}
