/**
 * Finds the AddressClaims of a backup that are "outranked": since the backup, a node, a reservation or NetBox has got a better
 * right to the address. The controller's order of precedence decides.
 */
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

/**
 * Records in each saved claim its "overrides": the reservations, or the node, that must not outrank it. A Service keeps an
 * address that is later reserved for others, so a reservation that already covered the address in the backup is no new obstacle.
 * OF_NODE and OF_NETBOX are the names by which an override refers to a node and to NetBox.
 */
export function noteOverrides(saved: readonly Saved[], facts: ClusterFacts, context: RestoreContext): readonly Saved[] {
  const nodeIps = findIntendedNodeIps(saved, facts, context)
  const savedReservations = readReservations(saved.flatMap(({ reservation }) => reservation ?? []))
  const presentNames = new Map(
    savedReservations.map((reservation) => [reservation, findPresentNames(reservation.object, facts.reservations)]),
  )
  return saved.map((entry) => {
    if (!isSavedClaim(entry)) return entry
    const covering = savedReservations.filter((reservation) => reservationHas(reservation, entry.claim.address))
    const reservations = new Set(covering.flatMap((reservation) => presentNames.get(reservation) ?? []))
    return withOverrides(entry, [...reservations, ...(nodeIps.has(entry.claim.address) ? [OF_NODE] : [])])
  })
}

/**
 * Returns the saved addresses that a node has too, but that some Service gets in any case: a Service uses the address now, or the
 * backup leaves no other one free in its pool. Refusing such a claim would not protect the node.
 */
function findIntendedNodeIps(saved: readonly Saved[], facts: ClusterFacts, { lbClass, now }: RestoreContext): ReadonlySet<Ip> {
  const claims = new Map(saved.filter(isSavedClaim).map(({ claim }) => [claim.address, claim]))
  const poolNames = new Set(facts.config.pools.map(({ name }) => name))
  const missingPools = saved.filter(({ kind, name }) => kind === 'IPAddressPool' && !poolNames.has(name))
  const { pools } = indexFacts({ ...factsAfter(facts, missingPools, now), claims, services: new Map() }, lbClass)
  const ipsInUse = new Set(facts.services.values().flatMap(({ ips }) => ips))
  const isIntended = (ip: Ip): boolean => {
    const pool = pools?.find(ip)?.pool
    return pool?.view.nodeIps?.has(ip) === true && (ipsInUse.has(ip) || pool.lowestFree(familyOf(ip)) === undefined)
  }
  return new Set(claims.keys().filter(isIntended))
}

/**
 * Returns the names under which a saved reservation exists now, since it may have been renamed or given other addresses. A
 * reservation of the same name that is now for other Services counts as a new one.
 */
function findPresentNames(saved: ReservationView, present: ClusterFacts['reservations']): readonly string[] {
  if (saved.netbox !== undefined) return [OF_NETBOX]
  const specWithoutAddresses = ({ spec }: ReservationView) => ({ ...spec, addresses: undefined })
  const isUnchanged = isDeepStrictEqual(specWithoutAddresses(present.get(saved.name) ?? saved), specWithoutAddresses(saved))
  const duplicates = [...present.values()].filter(({ spec }) => isDeepStrictEqual(spec, saved.spec))
  return [...(isUnchanged ? [saved] : []), ...duplicates].map(({ name }) => name)
}

/**
 * Checks each holder of each saved claim. `facts` must include the restored pools and reservations. Services that now use an
 * address are ignored, because they can be moved away.
 */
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
