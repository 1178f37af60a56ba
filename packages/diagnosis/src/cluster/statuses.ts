import type { ClusterFacts } from '@clarion/cluster'
import { type AnnouncingNode, type ServiceKey, stoppedSpeakers } from '@clarion/core'

/** Returns the ServiceL2Status objects of a Service, without those that crashed speakers have left behind. */
export function statusesOf(key: ServiceKey, { announced, speakers }: ClusterFacts): readonly AnnouncingNode[] {
  const reports = announced.get(key) ?? []
  if (!speakers.values().some(({ isStopped }) => isStopped)) return reports
  const stopped = stoppedSpeakers(speakers)
  return reports.filter(({ node }) => !stopped.has(node))
}
