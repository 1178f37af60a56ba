import type { EndpointView } from '@clarion/core'

/** Counts the ready pods of a Service on each node that has one. With dual stack each pod counts twice. */
export function countPodsByNode(slices: readonly EndpointView[] = []): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const { servingNodes, readyCounts } of slices)
    for (const [i, node] of servingNodes.entries()) counts.set(node, (counts.get(node) ?? 0) + (readyCounts?.[i] ?? 1))
  return new Map([...counts].filter(([, count]) => count > 0))
}
