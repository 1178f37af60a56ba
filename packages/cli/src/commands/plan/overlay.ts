/** The cluster with a folder's manifests on top: objects of the folder replace the cluster's, all others stay. */

import type { ClusterFacts } from '@clarion/cluster'
import type { ConfigObjects, EndpointView, ReservationView, ServiceKey, ServiceView } from '@clarion/core'
import { editedFamilies, familiesOfCluster, newFamilies, refusesFamilies, type WrittenFamilies } from './written-families.ts'

/**
 * `prune`: pools and advertisements that are missing in the folder are deleted, unless an object of the folder is unreadable. Unreadable
 * objects of the cluster are no problem of the folder, and block nothing here, because nothing is really taken away.
 */
export function overlay(
  cluster: ClusterFacts,
  folder: ClusterFacts,
  prune: boolean,
  written: ReadonlyMap<ServiceKey, WrittenFamilies> = new Map(),
): ClusterFacts {
  const { claims, speakers, announced, gossipSecret, health } = cluster
  const services = new Map(cluster.services)
  // After all existing ones: younger Services wait behind older ones.
  const newest = [...services.values(), ...cluster.reservations.values()].reduce((max, { created }) => Math.max(max, created), 0)
  const families = familiesOfCluster(cluster)
  const isDualStack = families.length > 1 || [...services.values()].some(({ clusterFamilies }) => clusterFamilies.length > 1)
  for (const [key, view] of folder.services) {
    const there = cluster.services.get(key)
    if (there === undefined) services.set(key, { ...recreate(view, newest), ...newFamilies(view, written.get(key), families) })
    else services.set(key, onTop(there, view, written.get(key), isDualStack))
  }
  return {
    services,
    claims,
    ...(health && { health }),
    speakers,
    announced,
    gossipSecret,
    confirmedRelease: folder.confirmedRelease ?? cluster.confirmedRelease,
    endpoints: new Map([...cluster.endpoints, ...folder.endpoints]),
    nodes: new Map([...cluster.nodes, ...folder.nodes]),
    serviceCidrs: new Map([...(cluster.serviceCidrs ?? []), ...(folder.serviceCidrs ?? [])]),
    namespaces: namespacesTogether(cluster, folder),
    reservations: new Map([
      ...cluster.reservations,
      ...[...folder.reservations.values()].map((reservation) => reserved(cluster, reservation, newest)),
    ]),
    quotas: new Map([...cluster.quotas, ...folder.quotas]),
    config: prune && folder.faults.length === 0 ? folder.config : together(cluster.config, folder.config),
    complete: true,
    faults: folder.faults,
  }
}

/** A namespace without labels has no manifest: only a Service names it. */
function namespacesTogether(cluster: ClusterFacts, folder: ClusterFacts): ClusterFacts['namespaces'] {
  const written = [...folder.namespaces].filter(([, labels]) => labels.size > 0)
  return new Map([...folder.namespaces, ...cluster.namespaces, ...written])
}

/** An edited reservation keeps its age and the addresses that it has chosen. */
function reserved(cluster: ClusterFacts, view: ReservationView, newest: number): readonly [string, ReservationView] {
  const { uid, created, chosen } = cluster.reservations.get(view.name) ?? { ...view, created: newest + 1 + view.created }
  return [view.name, { ...view, uid, created, chosen }]
}

function recreate(view: ServiceView, newest: number): ServiceView {
  return { ...view, created: newest + 1 + view.created, ips: [], unreadableIps: [], allocatedFromPool: undefined }
}

/** The request of the manifest, with the cluster's own fields: identity, status, and families that the manifest leaves out. */
function onTop(there: ServiceView, view: ServiceView, written: WrittenFamilies | undefined, isDualStack: boolean): ServiceView {
  if (refusesFamilies(there, written)) return there
  const { uid, resourceVersion, created, clusterIps } = there
  const { ips, unreadableIps, allocatedFromPool, assignedCondition, announcedCondition } = there
  const given = { uid, resourceVersion, created, clusterIps, ...editedFamilies(there, written, isDualStack) }
  return { ...view, ...given, ips, unreadableIps, allocatedFromPool, assignedCondition, announcedCondition }
}

function together(cluster: ConfigObjects, folder: ConfigObjects): ConfigObjects {
  return {
    pools: byName(cluster.pools, folder.pools),
    l2Advertisements: byName(cluster.l2Advertisements, folder.l2Advertisements),
    bgp: bgpTogether(cluster.bgp, folder.bgp),
  }
}

/** Undefined if the cluster's object is not known. */
function bgpTogether(below: ConfigObjects['bgp'], above: ConfigObjects['bgp']): ConfigObjects['bgp'] {
  if (below === undefined || above === undefined) return below
  return {
    advertisements: byName(below.advertisements, above.advertisements),
    peers: byName(below.peers, above.peers),
    bfdProfiles: byName(below.bfdProfiles, above.bfdProfiles),
    communities: byName(below.communities, above.communities),
  }
}

function byName<T extends { readonly name: string; readonly created?: number | undefined }>(
  below: readonly T[],
  above: readonly T[],
): readonly T[] {
  const there = new Map(below.map((object) => [object.name, object.created ?? 0]))
  const dated = above.map((object) => ({ ...object, created: there.get(object.name) })) // new objects are younger than all existing ones
  return [
    ...below.filter(({ name }) => !above.some((object) => object.name === name)).map((object) => ({ created: 0, ...object })),
    ...dated,
  ]
}

/** Services without a slice count as served by every node: a manifest of a Service does not show its pods. */
export function asIfServed({
  services,
  endpoints,
  nodes,
}: Pick<ClusterFacts, 'services' | 'endpoints' | 'nodes'>): ReadonlyMap<ServiceKey, readonly EndpointView[]> {
  const served = new Map(endpoints)
  const servingNodes = [...nodes.keys()]
  for (const service of services.keys()) {
    if (!endpoints.has(service)) served.set(service, [{ slice: service, service, servingNodes, servingElsewhere: true }])
  }
  return served
}

/** The cluster without new manifests. */
export function takenOver(cluster: ClusterFacts): ClusterFacts {
  return { ...overlay(cluster, cluster, false), faults: [] }
}
