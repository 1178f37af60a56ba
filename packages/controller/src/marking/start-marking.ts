import { staleKinds } from '@clarion/cluster'
import { ApiMarkingPort } from '@clarion/kube/marking'
import type { Context } from '../cluster.ts'
import type { Probes } from '../probes.ts'
import { Marker } from './marker.ts'
import type { ProbePort } from './probe-port.ts'

/** Starts the marker of dead nodes' pods, if `--mark-pods-of-lost-nodes` is set. */
export function startMarking(context: Context, probes: Probes, probe: ProbePort): Marker | undefined {
  const { flags, cluster, client, log, metrics } = context
  if (client === undefined || !flags['mark-pods-of-lost-nodes']) return undefined
  const clusterIpNamespaces = flags['mark-cluster-ip-pods-in']
  const port = new ApiMarkingPort({
    ...context,
    clusterIpNamespaces,
    client: client.sibling(), // A client of its own keeps these urgent writes from queueing behind others.
    instance: flags['pod-name'] || 'controller',
    wallNow: context.localNow,
    onLog: ({ level, msg, ...fields }) => log[level](msg, { op: 'marking', ...fields }),
  })
  probes.collectors.push(() => metrics.stale([...staleKinds(cluster).map(({ kind }) => kind), ...port.staleKinds()]))
  return new Marker({ ...context, namespaces: flags['mark-pods-in'], clusterIpNamespaces, port, probe })
}
