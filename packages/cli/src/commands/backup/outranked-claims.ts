/** Compares the claims of a backup with what has happened since. The controller's order of precedence decides. */
import { isDeepStrictEqual } from 'node:util'
import type { ClusterFacts } from '@clarion/cluster'
import {
  OF_NETBOX,
  OF_NODE,
  type Refusal,
  type ReservationView,
  readReservations,
  reservationHas,
  type ServiceKey,
} from '@clarion/core'
import { familyOf, type Ip } from '@clarion/inet'
import { isSavedClaim, type Saved, withOverrides } from '@clarion/kube/backup'
import { factsAfter, indexFacts, type RestoreContext, standInFor } from './restored-facts.ts'

/** For each saved address: the Services that may not have it back, and why. */
export type Outranked = ReadonlyMap<Ip, ReadonlyMap<ServiceKey, Refusal>>

/** A Service keeps its address when that is reserved for others. So its claim overrides the reservations that the backup shows on it. */
export function noteOverrides(saved: readonly Saved[], facts: ClusterFacts, context: RestoreContext): readonly Saved[] {
  const ofNodes = findMeantNodeIps(saved, facts, context)
  const known = readReservations(saved.flatMap(({ reservation }) => reservation ?? []))
  const names = new Map(known.map((reservation) => [reservation, findPresentNames(reservation.object, facts.reservations)]))
  return saved.map((entry) => {
    if (!isSavedClaim(entry)) return entry
    const listing = known.filter((reservation) => reservationHas(reservation, entry.claim.address))
    const reservations = new Set(listing.flatMap((reservation) => names.get(reservation) ?? []))
    return withOverrides(entry, [...reservations, ...(ofNodes.has(entry.claim.address) ? [OF_NODE] : [])])
  })
}

/**
 * Returns the saved addresses of nodes that some Service will have in any case, so that a refusal would protect nothing. Either a Service
 * has the address now, or the backup leaves no other one free in its pool.
 */
function findMeantNodeIps(saved: readonly Saved[], facts: ClusterFacts, { lbClass, now }: RestoreContext): ReadonlySet<Ip> {
  const claims = new Map(saved.filter(isSavedClaim).map(({ claim }) => [claim.address, claim]))
  const present = new Set(facts.config.pools.map(({ name }) => name))
  const missing = saved.filter(({ kind, name }) => kind === 'IPAddressPool' && !present.has(name))
  const { pools } = indexFacts({ ...factsAfter(facts, missing, now), claims, services: new Map() }, lbClass)
  const shown = new Set(facts.services.values().flatMap(({ ips }) => ips))
  const isMeant = (ip: Ip): boolean => {
    const pool = pools?.find(ip)?.pool
    return pool?.view.nodeIps?.has(ip) === true && (shown.has(ip) || pool.lowestFree(familyOf(ip)) === undefined)
  }
  return new Set(claims.keys().filter(isMeant))
}

/** A saved reservation may have another name or other addresses by now. If it is for other Services, it counts as a new one. */
function findPresentNames(saved: ReservationView, present: ClusterFacts['reservations']): readonly string[] {
  if (saved.netbox !== undefined) return [OF_NETBOX]
  const termsOf = ({ spec }: ReservationView) => ({ ...spec, addresses: undefined })
  const isUnchanged = isDeepStrictEqual(termsOf(present.get(saved.name) ?? saved), termsOf(saved))
  const duplicates = [...present.values()].filter(({ spec }) => isDeepStrictEqual(spec, saved.spec))
  return [...(isUnchanged ? [saved] : []), ...duplicates].map(({ name }) => name)
}

/** `facts` have the restored pools and reservations. Services that use an address are left aside here, because they may move. */
export function findOutranked(saved: readonly Saved[], facts: ClusterFacts, { lbClass, now }: RestoreContext): Outranked {
  const claims = saved.filter(isSavedClaim)
  const index = indexFacts({ ...factsAfter(facts, claims, now), services: new Map() }, lbClass)
  return new Map(
    claims.map(({ claim }) => {
      const refusals = claim.holders.flatMap(({ service }) => {
        const standIn = standInFor(service, [claim], lbClass)
        const present = facts.services.get(service)
        // A Service may have the address of a node if it requests that, or has it already.
        const request = { ...standIn.request, ips: [...(present?.request.ips ?? []), ...(present?.ips ?? [])] }
        const { refusal } = index.precedenceAt(claim.address, { ...standIn, labels: (present ?? standIn).labels, request }, now)
        return refusal === undefined ? [] : [[service, refusal] as const]
      })
      return [claim.address, new Map(refusals)]
    }),
  )
}

export function describeOutranking(refusal: Refusal): { readonly message: string; readonly remedy: string } {
  if ('node' in refusal) {
    const remedy = `give node ${refusal.node} another address, and repeat the command. If both should have it, request it by the annotation metallb.io/loadBalancerIPs`
    return { message: `node ${refusal.node} has the address`, remedy }
  }
  if ('closedByNetBox' in refusal) {
    const remedy = 'make sure that no other machine uses it, correct NetBox, and repeat the command after the next sync'
    return { message: `the address is unavailable in NetBox: ${refusal.closedByNetBox}`, remedy }
  }
  const reservation = `AddressReservation/${'reservation' in refusal ? refusal.reservation : ''}`
  const verb = refusal.why === 'AddressReserved' ? 'reserved the address for others' : 'excluded the address'
  return {
    message: `${reservation} has ${verb} since the backup`,
    remedy: `take it out of ${reservation}, and repeat the command`,
  }
}
