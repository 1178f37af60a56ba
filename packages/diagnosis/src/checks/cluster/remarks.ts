/** Collects the notes that `explain` prints for one Service. For all Services of a cluster they would be too many. */

import type { ClusterFacts } from '@clarion/cluster'
import { poolOfAll, type ServiceView, spanOf, whyNetBoxClosed } from '@clarion/core'
import { type ClusterConnection, listUnread } from '../../cluster/connection.ts'
import { type Decided, whyUnchecked } from '../../cluster/decide.ts'
import { isUnread } from '../../cluster/reading.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { hasOtherAnnouncer } from '../../evidence/survey.ts'
import { findUnshared } from '../../reports/address-faults.ts'
import { computedPart } from '../../reports/announcement-part.ts'
import { bgpPart } from '../../reports/bgp-part.ts'
import { nodeOf } from '../../reports/foreign-addresses.ts'
import { type Finding, note } from '../finding.ts'

export function listRemarks({ connection, focus }: Evidence): readonly Finding[] {
  if (isUnread(focus)) return []
  const { view: service, decided } = focus
  const { facts, unread } = connection
  const remarks = [
    ...(service.unknownAnnotations ?? []),
    ...(service.hints ?? []),
    ...describeNodeIps(service, facts, decided),
    ...describeIpsClosedByNetBox(service, decided),
    ...nameUnusedReservations(service, decided),
    ...(findUnshared(facts, decided).get(service.key) ?? []).map(({ message }) => message),
    ...decided.faults.map(({ message }) => `the configuration is refused, and the last valid one stays in force: ${message}`),
    ...decided.bgpFaults.map(({ message }) => `the BGP objects are refused, and the last valid ones stay in force: ${message}`),
    ...whyNotAdvertised(service, connection, decided),
    ...facts.faults.map(({ where, message }) => `${where}: ${message}`),
    ...connection.unknownNames,
    ...listUnread(connection),
    whyUnchecked(unread, facts.config) ?? [],
  ]
  return remarks.flat().map((message) => ({ ...note(message), name: service.key, is: 'service', line: message }))
}

/** Gives hints if no advertisement matches the Service: one that is meant for it may have a wrong pool name or selector. */
function whyNotAdvertised(service: ServiceView, connection: ClusterConnection, decided: Decided): readonly string[] {
  const { no: refusal, advertisements } = computedPart(service.key, connection, decided, '')
  if (refusal?.why !== 'NoMatchingAdvertisement') return []
  // `no` is the reason why BGP sends no route, or null if it sends one.
  const isSentByBgp = bgpPart(service, connection, decided)?.no === null
  if (isSentByBgp) return []
  if (hasOtherAnnouncer(connection)) return ['there is no speaker and no advertisement, so another program must announce it']
  const pool = poolOfAll(service, decided.config?.pools ?? [])?.name
  const notSelecting = (decided.config?.l2Advertisements ?? []).filter(
    ({ name, pools }) => pools.has(pool ?? '') && !advertisements.includes(name),
  )
  return [
    ...notSelecting.map(
      ({ name }) => `L2Advertisement/${name} covers the pool, but its spec.serviceSelectors do not match the Service`,
    ),
    ...decided.warnings
      .filter(({ object }) => object === `IPAddressPool/${pool}` || object.startsWith('L2Advertisement/'))
      .map(({ message }) => message),
  ]
}

/** Points out external IPs that belong to a node. Without this note, the usual fix would make the user add them to a pool. */
function describeNodeIps({ ips }: ServiceView, { nodes }: ClusterFacts, { index: { pools } }: Decided): readonly string[] {
  if (pools === undefined) return []
  return ips.flatMap((ip) => {
    const node = nodeOf(ip, nodes)
    if (node === undefined || pools.find(ip) !== undefined) return []
    return [
      `${ip} belongs to node ${node.name}: another load balancer has written it, such as ServiceLB of K3s. Stop that program, and do not add the address to a pool`,
    ]
  })
}

/**
 * Names the reservations that are bound to the Service, but unused. A Service that had an IP before the binding keeps that IP.
 */
function nameUnusedReservations({ key, namespace, ips, request }: ServiceView, { index }: Decided): readonly string[] {
  const { reserved } = index.constraints
  const bound = reserved.boundTo(key).length > 0 ? reserved.boundTo(key) : reserved.boundTo(namespace)
  const isUsed = bound.some(
    (reservation) => reservation.name === request.reservation || ips.some((ip) => reserved.of(ip) === reservation),
  )
  if (ips.length === 0 || isUsed) return []
  return bound.map(
    ({ name }) =>
      `AddressReservation/${name} is bound to the Service, which has ${ips.join(' and ')} instead. To move it, make clarion.dev/reservation=${name} its only request`,
  )
}

function describeIpsClosedByNetBox({ ips }: ServiceView, { index }: Decided): readonly string[] {
  return ips.flatMap((ip) => {
    const why = whyNetBoxClosed(index.constraints.reserved.of(ip), spanOf(ip))
    return why === undefined ? [] : `the Service keeps ${ip}, but would not get it again. It is unavailable in NetBox: ${why}`
  })
}
