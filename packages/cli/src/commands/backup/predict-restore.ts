/**
 * Asks the planner whether each Service gets back the address that it has in a backup. The simulation begins five minutes after the
 * restore, when other Services can take an address. Then a stand-in arrives for each Service that does not exist yet.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  type AddressIndex,
  awaitsUntil,
  CLAIM_WAITS_MS,
  type ClaimView,
  type Decision,
  RESTORED_COOLDOWN_MS,
  type Refusal,
  refusalMessage,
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
  readonly result: 'Has' | 'Gets' | 'Awaited' | 'HasOther' | 'NotClaimed' | 'NotMoved' | 'NotOurs' | Refusal['why']
  /** The Service that has the address instead. */
  readonly by: ServiceKey | null
  readonly message: string
  /** It is null if the Service has or gets the address. */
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
interface Simulated extends RestoreContext {
  readonly view: ServiceView
  /** Its addresses in the backup. */
  readonly ips: readonly Ip[]
  readonly decision: Decision | undefined
  readonly outranked: Outranked
  readonly index: AddressIndex
}

type Verdict = Omit<AddressPrediction, 'service' | 'address'>

const REQUEST_IT = 'request this address by the annotation metallb.io/loadBalancerIPs'

/** The usual remedies of these refusals lead to another address. */
const REMEDIES: Partial<Record<Refusal['why'], string>> = {
  RequestChanged: `${REQUEST_IT}, in place of its present request`,
  PoolChanged: `remove its annotation metallb.io/address-pool, and ${REQUEST_IT}`,
  FamiliesChanged: `give it its former ipFamilies, and ${REQUEST_IT}`,
  NoPools: 'restore or create the pool of this address',
}

/** `facts` are those after the restore. */
export function simulateRestore(
  { claims: saved, outranked }: Backup,
  facts: ClusterFacts,
  context: RestoreContext,
): SimulatedRestore {
  const { lbClass, now } = context
  const holdings = saved.flatMap((claim) => claim.holders.map(({ service }) => ({ service, claim })))
  const byService = Map.groupBy(holdings, ({ service }) => service)
  const claimsOf = (key: ServiceKey) => byService.get(key)?.map(({ claim }) => claim) ?? []
  const viewOf = (key: ServiceKey) => facts.services.get(key) ?? standInFor(key, claimsOf(key), lbClass)
  const services = new Map([...facts.services, ...byService.keys().map((key) => [key, viewOf(key)] as const)])
  const after = { ...factsAfter(facts, [], now), services, config: withoutServiceSelectors(facts.config) }
  const scene = { before: facts, after, lbClass, now: now + CLAIM_WAITS_MS, assumesSync: true }
  const simulation = new Simulation(scene)
  const predictions: AddressPrediction[] = []
  for (const exists of [true, false]) {
    const { decisions } = simulateGroups(simulation, [exists ? [] : findEdits(scene)])
    for (const [i, { service, claim }] of holdings.entries()) {
      if (facts.services.has(service) !== exists) continue
      const ips = claimsOf(service).map(({ address }) => address)
      const simulated = {
        ...context,
        outranked,
        view: viewOf(service),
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

function describeSuccess(address: Ip, simulated: Simulated, facts: ClusterFacts): Verdict | undefined {
  const { view, decision, index, now, outranked } = simulated
  const good = (result: Verdict['result'], message: string): Verdict => ({ result, by: null, message, remedy: null })
  const gets = addressesOf(decision).includes(address)
  const moves = decision !== undefined && 'lost' in decision && decision.lost !== undefined
  if (view.ips.includes(address) && (gets || !moves)) return good('Has', 'it has the address')
  if (!gets) return undefined
  const although = describeCaveat(address, index)
  if (facts.services.has(view.key)) return good('Gets', `it gets the address${although}`)
  // Without a claim that names it, the stand-in was only lucky.
  const claim = facts.claims.get(address)
  const until = awaitsUntil(claim, view, now) ?? (claim?.cooldown?.for === view.key ? claim.cooldown.until : undefined)
  const isOfNode = 'node' in (outranked.get(address)?.get(view.key) ?? {}) // The stand-in got it only by its request.
  if (until === undefined || isOfNode) return undefined
  const when = until === now + RESTORED_COOLDOWN_MS ? 'within a day' : `before ${timeText(until)}`
  return good('Awaited', `it gets the address if you create it ${when}${although}${describeFullQuota(address, simulated)}`)
}

function describeFullQuota(address: Ip, { view: { namespace }, index }: Simulated): string {
  const full = index.constraints.counts.whyNotGainAny(index.poolAt(address)?.name ?? '', familyOf(address), namespace)
  if (full?.why !== 'QuotaExceeded') return ''
  return `. Its claim counts in the full quota ${full.quota}, but blocks other Services of ${namespace} for only five minutes`
}

function describeCaveat(address: Ip, index: AddressIndex): string {
  const { constraints } = index
  const pool = index.poolAt(address)?.name ?? ''
  const reservation = constraints.reserved.of(address)
  const closed = whyNetBoxClosed(reservation, spanOf(address))
  if (constraints.isShared(pool) && (closed ?? constraints.whyUnseen(pool, address)) !== undefined)
    return ', once a sync with NetBox shows that no other cluster has it'
  if (reservation?.mode !== 'Exclude') return ''
  return `, although ${closed === undefined ? `the reservation ${reservation.name} excludes it` : `it is unavailable in NetBox: ${closed}`}`
}

/** The remedy applies if no move helps. */
function describeTaken(address: Ip, by: ServiceKey, simulated: Simulated, { services }: ClusterFacts): Verdict {
  const { view } = simulated
  const user = services.get(by)
  const taken = (message: string, first: string): Verdict => ({
    result: 'AddressTaken',
    by,
    message,
    remedy: `${first}, and repeat the command`,
  })
  if (user?.request.ips.includes(address)) return taken(`${by} requests the address`, `remove that request from ${by}`)
  const message = user?.ips.includes(address)
    ? `${by} has the address`
    : `the address is kept for ${by}, or that Service takes it after five minutes`
  if (!services.has(view.key)) return taken(message, `create ${view.key}`)
  const { why, remedy } = describeLackOfRoom(address, by, simulated)
  return taken(message + why, remedy)
}

/** Says which range has no address to which the Service `by` could make way. */
function describeLackOfRoom(
  address: Ip,
  by: ServiceKey,
  { index, now, namespace }: Simulated,
): { readonly why: string; readonly remedy: string } {
  const user = index.serviceOf(by)
  const refusal = user && whyNoWayOut(address, user, index, now)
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

function describeFailure({ address, holders }: ClaimView, simulated: Simulated, facts: ClusterFacts): Verdict {
  const { view, ips, decision, index, namespace, outranked } = simulated
  const bad = (result: Verdict['result'], message: string, remedy: string): Verdict => ({ result, by: null, message, remedy })
  const outranking = outranked.get(address)?.get(view.key)
  if (outranking !== undefined) return { result: outranking.why, by: null, ...describeOutranking(outranking) }
  const other = ips.find((ip) => outranked.get(ip)?.has(view.key))
  if (other !== undefined) {
    const result = view.ips.length > 0 ? 'HasOther' : 'NotClaimed'
    return bad(result, `it cannot have its other address ${other}`, `${REQUEST_IT}, with a free one of the other family`)
  }
  const rivals = [...index.findInWay(address, view), index.claimAt(address)?.cooldown?.for]
  const by = rivals.find((key) => !holders.some(({ service }) => service === key))
  const misfit = whyNotKeep(ips, view, index, { ignoresHolders: true })
  const isOurs = index.serviceOf(view.key) !== undefined
  if (by !== undefined && misfit === undefined && isOurs) return describeTaken(address, by, simulated, facts)
  if (decision === undefined || !('ips' in decision))
    return bad('NotOurs', 'it is no load balancer of this installation', 'correct its type or its loadBalancerClass')
  const refusal = misfit ?? whyNotKeep(ips, view, index) ?? ('refusal' in decision ? decision.refusal : undefined)
  const remedy = findRemedy(address, refusal, namespace)
  const keepsOther = view.ips.length > 0 && !view.ips.includes(address) && refusal?.why !== 'OutsideEveryPool'
  if (keepsOther) return bad('HasOther', `it keeps ${view.ips.join(' and ')}`, remedy)
  return refusal === undefined
    ? bad('NotClaimed', 'no claim keeps the address for it', remedy)
    : bad(refusal.why, refusalMessage(refusal), remedy)
}

function findRemedy(address: Ip, refusal: Refusal | undefined, namespace: string): string {
  if (refusal === undefined) return REQUEST_IT
  if ('by' in refusal && refusal.ip !== address) return `first free its other address ${refusal.ip}`
  return REMEDIES[refusal.why] ?? remedyFor(refusal, namespace)
}

/** The labels of a missing Service are unknown, and they fitted its pool before. */
function withoutServiceSelectors(config: ClusterFacts['config']): ClusterFacts['config'] {
  const pools = config.pools.map((pool) => {
    const { serviceAllocation } = pool.spec
    if (!serviceAllocation?.serviceSelectors?.length) return pool
    return { ...pool, spec: { ...pool.spec, serviceAllocation: { ...serviceAllocation, serviceSelectors: [] } } }
  })
  return { ...config, pools }
}
