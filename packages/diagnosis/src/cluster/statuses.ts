import type { ClusterFacts } from '@clarion/cluster'
import { type AnnouncingNode, type ServiceKey, stoppedSpeakers } from '@clarion/core'

/** What the speakers have written about a Service, without the leftovers of those that have crashed. */
export function statusesOf(key: ServiceKey, { announced, speakers }: ClusterFacts): readonly AnnouncingNode[] {
  const reports = announced.get(key) ?? []
  if (!speakers.values().some(({ isStopped }) => isStopped)) return reports
  const stopped = stoppedSpeakers(speakers)
  return reports.filter(({ node }) => !stopped.has(node))
}
