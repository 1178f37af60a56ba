/**
 * Plans `clarion restore --move`, which gives Services the addresses of the backup although they have others by now. It simulates
 * the controller, drops the Services that would not get their addresses, and repeats that until all remaining ones do.
 *
 * For example, web had 192.0.2.1, and a newer Service has that address now. Then web is "returning", and the newer Service is
 * "evicted" to a free address. The "order" is the AddressClaim of 192.0.2.1 with a `move` that says both.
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
  /**
   * - Returns: the Service gets its addresses of the backup.
   * - MakesWay: it changes to other addresses, to free its present ones.
   * - Kept: it does not exist yet, and its addresses are kept for it.
   */
  readonly reason: 'Returns' | 'MakesWay' | 'Kept'
}

export interface MovePlan {
  /** The result for each saved address if no move is made. */
  readonly without: readonly AddressPrediction[]
  /** The results after the moves, in the same order as `without`. */
  readonly predictions: readonly AddressPrediction[]
  readonly moves: readonly ServiceMove[]
  readonly sideEffects: readonly SideEffect[]
  /** The AddressClaims to write, each with its desired move. If a claim has no move here, its present move is withdrawn. */
  readonly orders: readonly ClaimView[]
}

/** The Services that go back, with their former addresses. */
type Returning = ReadonlyMap<ServiceKey, readonly Ip[]>

/** A prediction has a remedy exactly if the Service does not get the address. */
const isFailure = ({ remedy }: AddressPrediction): boolean => remedy !== null

export function planMoves(backup: Backup, facts: ClusterFacts, context: RestoreContext): MovePlan {
  const baseline = simulateRestore(backup, facts, context)
  const { predictions } = baseline
  const hasNothingToMove = !predictions.some(isFailure) && facts.claims.values().every(({ move }) => move === undefined)
  if (hasNothingToMove) return { without: predictions, predictions, moves: [], sideEffects: [], orders: [] }
  const index = indexFacts(facts, context.lbClass)
  const returning = new Map(findCandidates(predictions, index))
  for (;;) {
    const orders = orderMoves(backup, returning, index, context.now)
    const claims = new Map([...facts.claims, ...orders.map((claim) => [claim.address, claim] as const)])
    // `factsAfter` without new objects only makes a copy of the facts that can be spread.
    const simulated = orders.length === 0 ? baseline : simulateRestore(backup, { ...factsAfter(facts, [], 0), claims }, context)
    const hopeless = findHopeless(simulated, returning)
    for (const key of hopeless) returning.delete(key)
    if (hopeless.length > 0) continue
    const moves = listMoves(returning, orders, facts, simulated)
    const moved = new Set(moves.map(({ service }) => service))
    const sideEffects = findSideEffects(facts.services.keys(), moved, baseline.index, simulated.index)
    return { without: predictions, predictions: simulated.predictions, moves, sideEffects, orders }
  }
}

/**
 * Finds the Services that would not get a saved address, or whose move from an earlier run is unfinished. It skips a Service if
 * one of its addresses is requested by another Service that did not share it in the backup.
 */
function findCandidates(predictions: readonly AddressPrediction[], index: AddressIndex): Returning {
  const byAddress = Map.groupBy(predictions, ({ address }) => address)
  const requesters = [...index.requesters].flatMap((key) => index.serviceOf(key) ?? [])
  const isRequestedByOther = ({ address }: AddressPrediction) =>
    requesters.some(
      ({ key, request }) =>
        request.ips.includes(address) && !byAddress.get(address)?.some((prediction) => prediction.service === key),
    )
  const hasUnfinishedMove = ({ service, address, result }: AddressPrediction) =>
    result !== 'Has' && index.claimAt(address)?.move?.to.has(service) === true
  const needsMove = (prediction: AddressPrediction) => isFailure(prediction) || hasUnfinishedMove(prediction)
  const byService = [...Map.groupBy(predictions, ({ service }) => service)]
  const candidates = byService.filter(([, ofService]) => ofService.some(needsMove) && !ofService.some(isRequestedByOther))
  return new Map(candidates.map(([key, ofService]) => [key, ofService.map(({ address }) => address)]))
}

/** Returns the claims that need a move for the returning Services, preceded by the claims whose present move is obsolete. */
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

/**
 * Builds the move that returns one address to its saved holders. Nobody is evicted for a Service that does not exist, because it
 * may have been deleted on purpose.
 */
function findMove(
  { address, holders, overrides = [] }: ClaimView,
  returning: Returning,
  index: AddressIndex,
  now: number,
): Move | undefined {
  const savedHolders = holders.map(({ service }) => service)
  const to = new Map(savedHolders.filter((key) => returning.has(key)).map((key) => [key, returning.get(key) ?? []]))
  const existing = [...to.keys()].flatMap((key) => index.serviceOf(key) ?? [])
  const blockers = new Set(existing.flatMap((service) => index.findInWay(address, service)))
  const evicts = [...blockers].filter((key) => !returning.has(key) && !savedHolders.includes(key))
  return to.size === 0 ? undefined : { at: now, to, evicts, overrides }
}

/** Makes a claim that only carries a move: it has no holders, and its cooldown has already ended. */
function withoutHolders(claim: ClaimView): ClaimView {
  return { ...claim, sharing: undefined, holders: [], phase: 'Resting', cooldown: { for: undefined, since: 0, until: 0 } }
}

/**
 * Chooses the failing Services to drop from the plan, root causes first. If A fails only because B, which is also to return,
 * still has A's IP, then only B is dropped: the next round may evict B.
 */
function findHopeless({ predictions }: SimulatedRestore, returning: Returning): readonly ServiceKey[] {
  const failing = predictions.filter(isFailure).filter(({ service }) => returning.has(service))
  const rootCauses = failing.filter(({ by }) => by === null || !returning.has(by))
  // With HasOther, a dual-stack Service may merely be waiting for its second address.
  const clearRootCauses = rootCauses.filter(({ result }) => result !== 'HasOther')
  if (clearRootCauses.length > 0) return clearRootCauses.map(({ service }) => service)
  return (rootCauses.length > 0 ? rootCauses : failing).map(({ service }) => service)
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
