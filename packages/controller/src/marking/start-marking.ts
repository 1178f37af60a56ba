import { staleKinds } from '@clarion/cluster'
import { ApiMarkingPort } from '@clarion/kube/marking'
import type { Context } from '../cluster.ts'
import type { Probes } from '../probes.ts'
import { Marker } from './marker.ts'
import type { ProbePort } from './probe-port.ts'

/** Joins the marker to the API server and to the probe of nodes, if the flags turn it on. */
export function startMarking(context: Context, probes: Probes, probe: ProbePort): Marker | undefined {
  const { flags, cluster, client, log, metrics } = context
  if (client === undefined || !flags['mark-pods-of-lost-nodes']) return undefined
  const port = new ApiMarkingPort({
    ...context,
    client: client.sibling(), // Marks wait behind no other write.
    instance: flags['pod-name'] || 'controller',
    wallNow: context.localNow,
    onLog: ({ level, msg, ...fields }) => log[level](msg, { op: 'marking', ...fields }),
  })
  probes.collectors.push(() => metrics.stale([...staleKinds(cluster).map(({ kind }) => kind), ...port.staleKinds()]))
  return new Marker({ ...context, namespaces: flags['mark-pods-in'], port, probe })
}
