/**
 * Plans a late restore: the moves that give Services the addresses of the backup, although they have others by now. The controller's rules
 * for moves are simulated, and a Service that would not arrive is taken out, until all others do.
 */

import type { ClusterFacts } from '@clarion/cluster'
import { type AddressIndex, type ClaimView, isSameSet, type Move, type ServiceKey, withMove } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { type AddressPrediction, type Backup, type SimulatedRestore, simulateRestore } from './predict-restore.ts'
import { factsAfter, indexFacts, type RestoreContext } from './restored-facts.ts'
import { findSideEffects, type SideEffect } from './side-effects.ts'

export interface ServiceMove {
  readonly service: ServiceKey
  readonly from: readonly Ip[]
  readonly to: readonly Ip[]
  /** Kept: the Service does not exist yet, and its addresses are kept for it. */
  readonly reason: 'Returns' | 'MakesWay' | 'Kept'
}

export interface MovePlan {
  /** The prospects without these moves, and with them. */
  readonly without: readonly AddressPrediction[]
  readonly predictions: readonly AddressPrediction[]
  readonly moves: readonly ServiceMove[]
  readonly sideEffects: readonly SideEffect[]
  /** The claims with the moves that they must have. A claim without a move must lose its present one. */
  readonly orders: readonly ClaimView[]
}

/** The Services that go back, with their former addresses. */
type Returning = ReadonlyMap<ServiceKey, readonly Ip[]>

export function planMoves(backup: Backup, facts: ClusterFacts, context: RestoreContext): MovePlan {
  const baseline = simulateRestore(backup, facts, context)
  const index = indexFacts(facts, context.lbClass)
  const returning = new Map(findCandidates(baseline.predictions, index))
  for (;;) {
    const orders = orderMoves(backup, returning, index, context.now)
    const claims = new Map([...facts.claims, ...orders.map((claim) => [claim.address, claim] as const)])
    const simulated = orders.length === 0 ? baseline : simulateRestore(backup, { ...factsAfter(facts, [], 0), claims }, context)
    const hopeless = findHopeless(simulated, returning)
    for (const key of hopeless) returning.delete(key)
    if (hopeless.length > 0) continue
    const moves = listMoves(returning, orders, facts, simulated)
    const moved = new Set(moves.map(({ service }) => service))
    const sideEffects = findSideEffects(facts.services.keys(), moved, baseline.index, simulated.index)
    return { without: baseline.predictions, predictions: simulated.predictions, moves, sideEffects, orders }
  }
}

/** The Services that miss an address, or that an earlier run has sent on their way. */
function findCandidates(predictions: readonly AddressPrediction[], index: AddressIndex): Returning {
  const byAddress = Map.groupBy(predictions, ({ address }) => address)
  const requesters = [...index.requesters].flatMap((key) => index.serviceOf(key) ?? [])
  const isRequested = ({ address }: AddressPrediction) =>
    requesters.some(
      ({ key, request }) =>
        request.ips.includes(address) && !byAddress.get(address)?.some((prediction) => prediction.service === key),
    )
  const needsMove = ({ service, address, result, remedy }: AddressPrediction) =>
    remedy !== null || (result !== 'Has' && index.claimAt(address)?.move?.to.has(service) === true)
  const byService = [...Map.groupBy(predictions, ({ service }) => service)]
  const candidates = byService.filter(([, ofService]) => ofService.some(needsMove) && !ofService.some(isRequested))
  return new Map(candidates.map(([key, ofService]) => [key, ofService.map(({ address }) => address)]))
}

function orderMoves({ claims }: Backup, returning: Returning, index: AddressIndex, now: number): readonly ClaimView[] {
  const ordered = claims.flatMap((saved) => {
    const move = findMove(saved, returning, index, now)
    return move === undefined ? [] : withMove(index.claimAt(saved.address) ?? withoutHolders(saved), move)
  })
  const addresses = new Set(ordered.map(({ address }) => address))
  const withdrawn = [...index.holdings()].flatMap(({ ip, pool, claim }) =>
    claim?.move === undefined || pool === undefined || addresses.has(ip) ? [] : withMove(claim, undefined),
  )
  return [...withdrawn, ...ordered]
}

/** Nobody is evicted for a Service that does not exist, because it may have been deleted on purpose. */
function findMove(
  { address, holders, overrides = [] }: ClaimView,
  returning: Returning,
  index: AddressIndex,
  now: number,
): Move | undefined {
  const keys = holders.map(({ service }) => service)
  const to = new Map(keys.filter((key) => returning.has(key)).map((key) => [key, returning.get(key) ?? []]))
  const existing = [...to.keys()].flatMap((key) => index.serviceOf(key) ?? [])
  const inWay = new Set(existing.flatMap((view) => index.findInWay(address, view)))
  const evicts = [...inWay].filter((key) => !returning.has(key) && !keys.includes(key))
  return to.size === 0 ? undefined : { at: now, to, evicts, overrides }
}

function withoutHolders(claim: ClaimView): ClaimView {
  return { ...claim, sharing: undefined, holders: [], phase: 'Resting', cooldown: { for: undefined, since: 0, until: 0 } }
}

/**
 * A Service that only waits for another failing one gets a second try, because that one may then be evicted. HasOther may hide such a wait
 * for the other address of a dual-stack Service.
 */
function findHopeless({ predictions }: SimulatedRestore, returning: Returning): readonly ServiceKey[] {
  const failing = predictions.filter(({ service, remedy }) => remedy !== null && returning.has(service))
  const causes = failing.filter(({ by }) => by === null || !returning.has(by))
  const evident = causes.filter(({ result }) => result !== 'HasOther')
  return ([evident, causes].find((some) => some.length > 0) ?? failing).map(({ service }) => service)
}

function listMoves(
  returning: Returning,
  orders: readonly ClaimView[],
  { services }: ClusterFacts,
  { index }: SimulatedRestore,
): readonly ServiceMove[] {
  const evicted = orders.flatMap(({ move }) => move?.evicts ?? [])
  return [...new Set([...returning.keys(), ...evicted])].sort().flatMap((service): readonly ServiceMove[] => {
    const from = services.get(service)?.ips
    const to = index.serviceOf(service)?.ips ?? []
    if (from === undefined) return [{ service, from: [], to, reason: 'Kept' }]
    return isSameSet(from, to) ? [] : [{ service, from, to, reason: returning.has(service) ? 'Returns' : 'MakesWay' }]
  })
}
