/** The parts of an explanation that need only the Service's own namespace. */

import type { EndpointView, ServiceView } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { findWorkload, openLists } from '../cluster/service-objects.ts'
import { findUnserved } from '../reports/address-faults.ts'
import type { Explanation, ReadyPods, Reason } from '../reports/explanation.ts'
import { describeUnannounced, type UnannouncedContext } from '../reports/unannounced.ts'

type Basics = Pick<Explanation, 'service' | 'cluster' | 'at' | 'addresses' | 'unserved' | 'pool' | 'ports' | 'readyPods'>

export function describeService(
  view: ServiceView,
  connection: ClusterConnection,
  at: string,
  deadNodes?: ReadonlySet<string>,
): Basics {
  const { name, facts, unread } = connection
  const unserved = findUnserved(view, connection)
  return {
    service: view.key,
    cluster: name,
    at,
    addresses: [...view.ips, ...view.unreadableIps],
    ...(unserved.length > 0 && { unserved }),
    pool: view.allocatedFromPool ?? null,
    ports: view.ports
      .map((port) => port.replace(/(.*)\/(.*)/, '$2/$1'))
      .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)),
    readyPods: unread.has('EndpointSlice') ? null : countReadyPods(view, facts.endpoints.get(view.key) ?? [], deadNodes),
  }
}

/** Kubernetes takes the pods of a dead node for ready for most of a minute. */
export function countReadyPods(
  { clusterFamilies }: ServiceView,
  slices: readonly EndpointView[],
  deadNodes?: ReadonlySet<string>,
): ReadyPods {
  const ready = new Map(
    countPodsByNode(slices)
      .entries()
      .filter(([node]) => !deadNodes?.has(node)),
  )
  const isUncountable = slices.some(({ servingElsewhere }) => servingElsewhere) || (clusterFamilies.length > 1 && ready.size > 0)
  return {
    count: isUncountable ? null : ready.values().reduce((sum, count) => sum + count, 0),
    nodes: [...ready.keys()].sort(),
  }
}

/** Gives the reason of a part the same words that `doctor` has. */
export async function nameCulprit<Part extends { readonly no: Reason | null }>(
  part: Part,
  view: ServiceView,
  connection: ClusterConnection,
  config: UnannouncedContext['config'],
): Promise<Part> {
  const { client } = connection
  const workload = client && part.no?.why === 'NoEndpoints' ? await findWorkload(view, openLists(client)) : undefined
  return { ...part, no: part.no && describeUnannounced(part.no, view, { connection, config, workload }) }
}
