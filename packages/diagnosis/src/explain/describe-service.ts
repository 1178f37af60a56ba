/** The parts of an explanation that need only the Service's own namespace. */

import type { EndpointView, ServiceView } from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { openLists } from '../cluster/service-objects.ts'
import { readWorkloads } from '../cluster/workloads.ts'
import { findUnserved } from '../reports/address-faults.ts'
import type { Explanation, ReadyPods, Reason } from '../reports/explanation.ts'
import { describeUnannounced, type UnannouncedContext } from '../reports/unannounced.ts'

type Basics = Pick<Explanation, 'service' | 'cluster' | 'at' | 'addresses' | 'unserved' | 'pool' | 'ports' | 'readyPods'>

export function describeService(
  service: ServiceView,
  connection: ClusterConnection,
  at: string,
  deadNodes?: ReadonlySet<string>,
): Basics {
  const { name, facts, unread } = connection
  const unserved = findUnserved(service, connection)
  return {
    service: service.key,
    cluster: name,
    at,
    addresses: [...service.ips, ...service.unreadableIps],
    ...(unserved.length > 0 && { unserved }),
    pool: service.allocatedFromPool ?? null,
    // "TCP/80" becomes "80/TCP", as kubectl writes it.
    ports: service.ports
      .map((port) => port.replace(/(.*)\/(.*)/, '$2/$1'))
      .sort((a, b) => Number.parseInt(a, 10) - Number.parseInt(b, 10)),
    readyPods: unread.has('EndpointSlice') ? null : countReadyPods(service, facts.endpoints.get(service.key) ?? [], deadNodes),
  }
}

/** Counts the ready pods, without those on `deadNodes`, which Kubernetes takes for ready for most of a minute. */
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
  // Endpoints without a node are not counted, and with dual stack a pod may be listed twice.
  const isUncountable = slices.some(({ servingElsewhere }) => servingElsewhere) || (clusterFamilies.length > 1 && ready.size > 0)
  return {
    count: isUncountable ? null : ready.values().reduce((sum, count) => sum + count, 0),
    nodes: [...ready.keys()].sort(),
  }
}

/**
 * Rewords the refusal (`no`) of the layer 2 or BGP part of an explanation, so that it names the object at fault, as `doctor`
 * does.
 */
export async function refineRefusal<Part extends { readonly no: Reason | null }>(
  part: Part,
  service: ServiceView,
  connection: ClusterConnection,
  config: UnannouncedContext['config'],
): Promise<Part> {
  const { client } = connection
  const idle = part.no?.why === 'NoEndpoints' ? [service] : []
  const workload = (await readWorkloads(idle, client && openLists(client))).get(service.key)
  return { ...part, no: part.no && describeUnannounced(part.no, service, { connection, config, workload }) }
}
