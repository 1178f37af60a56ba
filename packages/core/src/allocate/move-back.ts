/**
 * Carries out `clarion restore --move`. The command only notes a Move on the claim of each address that goes back to a Service. A Service
 * keeps its present addresses until its former ones are free, so a chain of moves unwinds from its end. A cycle has no end:
 *
 *     web has .1, and had .2     web steps aside to the free .3, or to no address if the pool is full
 *     dns has .2, and had .1     dns moves to .1
 *                                web moves to .2
 *
 * Each step is an ordinary decision with the ordinary writes, and follows from the present claims alone. So no address is doubled, and any
 * controller can go on where another has stopped.
 *
 * The Move names a Service until its status shows the addresses, so a new leader does not undo half a move. A claim with a Move rests
 * when it loses its last holder, so no other Service gets the address.
 *
 * A Service steps aside only if every Service that it waits for, directly or not, has all its annotations and may have its addresses.
 * From then on the controller needs nothing from the command. So a command that dies at any write leaves no Service without an
 * address. The Services of a cycle move one after the other, so in a full pool the first has no address for as long as its cycle
 * takes. The command rehearses these rules, and orders only moves that succeed.
 */
import type { Ip } from '@clarion/inet'
import type { AddressIndex } from '../addresses/address-index.ts'
import { type AllocationRequest, type Granted, isRefusal, type Refusal, type Refused } from '../addresses/decision.ts'
import { cooldownOfMove, openMoveOf } from '../addresses/restored-claims.ts'
import type { WaitsFor } from '../addresses/waiting.ts'
import type { ServiceView } from '../facts.ts'
import type { Pool } from '../pools/pool.ts'
import { compareIps } from '../sorted.ts'
import { type Found, findAddress, findSecondAddress } from './find-address.ts'
import { poolToKeep, readRequest } from './keep-addresses.ts'

/** The addresses that a Service had in the backup. */
interface Destination {
  readonly ips: readonly Ip[]
  readonly pool: Pool
}

/** `keeps` says whether the Service can keep the addresses that it shows. Undefined: no move changes anything for it now. */
export function decideMove(request: AllocationRequest, keeps: boolean, index: AddressIndex): Granted | Refused | undefined {
  const { service, now } = request
  const [move] = index.movesOf(service.key, now)
  if (move === undefined) return undefined
  const why: Refusal = { why: 'RestoreUnderWay', until: cooldownOfMove(move).until, isMoving: true }
  const lost = service.ips.length > 0 ? why : undefined
  const destination = findDestination(service, index, now)
  if (destination === undefined) {
    const found = makeWay(request, index)
    return found && { decision: 'Granted', ...found, lost }
  }
  const { ips, pool } = destination
  const isForOthers = (ip: Ip) => openMoveOf(index.claimAt(ip), now)?.to.has(service.key) === false
  const leaving = withoutAddresses(request, service.ips.filter(isForOthers))
  if (ips.every((ip) => index.whyNotHold(ip, service) === undefined)) {
    const second = findSecondAddress(ips, pool, leaving, index)
    const all = typeof second === 'string' ? [...ips, second] : ips
    const additional = isRefusal(second) ? second : undefined
    return { decision: 'Granted', ips: all, pool: pool.name, how: 'Claimed', lost, additional }
  }
  if (keeps && !mustStepAside(service, index, now)) return undefined
  // The detour stays in the pool, because another pool may be announced on another network.
  const detour = findUnpromised(requestingPool(leaving, pool.name), index)
  if (detour !== undefined) return { decision: 'Granted', ...detour, lost }
  return { decision: 'Refused', refusal: why, ips: [], pool: undefined, lost }
}

/**
 * A Service that waits for the holder of a claim is planned when that claim changes, and not at each step of every other Service.
 * Undefined: no move names it.
 */
export function moveWaitsFor(service: ServiceView, index: AddressIndex, now: number): WaitsFor | undefined {
  if (index.movesOf(service.key, now).length === 0) return undefined
  const isHeld = (ip: Ip) => index.claimAt(ip)?.cooldown === undefined && index.findInWay(ip, service).length > 0
  return service.ips.length > 0 && findOrderedIps(service, index, now).some(isHeld) ? 'Pools' : 'Address'
}

/** The addresses that a Service has yet to move to. There are none until the command has noted the move on all their claims. */
function findOrderedIps({ key, ips: shown }: ServiceView, index: AddressIndex, now: number): readonly Ip[] {
  const move = index.movesOf(key, now).find(({ to }) => to.has(key))
  const ips = move?.to.get(key)?.toSorted(compareIps) ?? []
  const isComplete = ips.every((ip) => openMoveOf(index.claimAt(ip), now)?.to.has(key))
  return isComplete && ips.some((ip) => !shown.includes(ip)) ? ips : []
}

/** Undefined: the Service does not move, or something else than their present holders keeps it from its former addresses. */
function findDestination(service: ServiceView, index: AddressIndex, now: number): Destination | undefined {
  const ips = findOrderedIps(service, index, now)
  if (ips.length === 0 || ips.some((ip) => index.whyNotGain(ip, service, now) !== undefined)) return undefined
  const request = readRequest(service, index, now)
  const pool = isRefusal(request) ? request : poolToKeep(ips, request, index, { ignoresHolders: true })
  return isRefusal(pool) ? undefined : { ips, pool }
}

/**
 * Follows the Services that this one waits for, and those that they wait for. It steps aside only if they lead back to it, and all of them
 * will move, so that it is sure to get its addresses. The lowest uid of a cycle is chosen.
 */
function mustStepAside(service: ServiceView, index: AddressIndex, now: number): boolean {
  const reached = new Map([[service.key, service]])
  let isCycle = false
  for (const waiting of reached.values()) {
    const inWay = findOrderedIps(waiting, index, now).flatMap((ip) => index.findInWay(ip, waiting))
    if (inWay.length === 0) return false
    for (const key of inWay) {
      const next = index.serviceOf(key)
      if (next === undefined || next.uid < service.uid) return false
      isCycle ||= key === service.key
      reached.set(key, next)
    }
  }
  return isCycle && reached.values().every((one) => findDestination(one, index, now) !== undefined)
}

/** Finds other addresses for a Service that is in the way and has none to go back to. Undefined: it stays. */
function makeWay(request: AllocationRequest, index: AddressIndex): Found | undefined {
  const { service, now, invalid } = request
  const isWanted = (ip: Ip) => {
    const move = openMoveOf(index.claimAt(ip), now)
    const returning = move?.evicts.includes(service.key) ? [...move.to.keys()].flatMap((key) => index.serviceOf(key) ?? []) : []
    return returning.some((one) => findDestination(one, index, now) !== undefined)
  }
  const wanted = service.ips.filter(isWanted)
  if (wanted.length === 0 || request.ips.length > 0 || invalid !== undefined) return undefined
  const found = findUnpromised(keepingPool(withoutAddresses(request, wanted), index), index)
  return found !== undefined && found.ips.length >= service.ips.length ? found : undefined
}

/** Why a Service finds nothing in place of this address. Undefined: it does, or only addresses that are promised to others. */
export function whyNoWayOut(ip: Ip, service: ServiceView, index: AddressIndex, now: number): Refusal | undefined {
  const request = readRequest(service, index, now)
  const found = isRefusal(request) ? request : findAddress(keepingPool(withoutAddresses(request, [ip]), index), index)
  return isRefusal(found) ? found : found.additional
}

/** A Service that makes way stays in its pool, because another pool may be announced on another network. */
function keepingPool(request: AllocationRequest, index: AddressIndex): AllocationRequest {
  const [left] = request.leaves ?? []
  return requestingPool(request, left && index.poolAt(left)?.name)
}

function requestingPool(request: AllocationRequest, pool: string | undefined): AllocationRequest {
  const { service } = request
  return { ...request, service: { ...service, request: { ...service.request, pool } } }
}

function withoutAddresses(request: AllocationRequest, leaves: readonly Ip[]): AllocationRequest {
  const stays = (ip: Ip) => !leaves.includes(ip)
  return { ...request, leaves, own: request.own.filter(stays), inherited: request.inherited.filter(stays) }
}

/** A Service that has an address takes none that rests for another Service of the backup. */
function findUnpromised(request: AllocationRequest, index: AddressIndex): Found | undefined {
  const found = findAddress(request, index)
  const isPromised = (ip: Ip) => index.claimAt(ip)?.cooldown?.isRestored === true && !request.own.includes(ip)
  const mayBorrow = (ip: Ip) => request.service.ips.length === 0 && index.claimAt(ip)?.move !== undefined
  return isRefusal(found) || found.ips.some((ip) => isPromised(ip) && !mayBorrow(ip)) ? undefined : found
}
