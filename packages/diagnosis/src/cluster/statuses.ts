import type { ClusterFacts } from '@clarion/cluster'
import { type AnnouncingNode, answers, type ServiceKey, stoppedSpeakers } from '@clarion/core'

/** Returns the ServiceL2Status objects of a Service, without those that crashed speakers have left behind. */
export function statusesOf(key: ServiceKey, { announced, speakers }: ClusterFacts): readonly AnnouncingNode[] {
  const reports = announced.get(key) ?? []
  if (!speakers.values().some(({ isStopped }) => isStopped)) return reports
  const stopped = stoppedSpeakers(speakers)
  return reports.filter(({ node }) => !stopped.has(node))
}

/**
 * Whether a ready node reports that it announces the Service in layer 2. That outranks the configuration that a command reads, because
 * speakers go on during a release hold, and with the last valid objects.
 */
export const isReportedAnnounced = (key: ServiceKey, facts: ClusterFacts): boolean =>
  statusesOf(key, facts).some((status) => answers(status) && !facts.nodes.get(status.node)?.notReady)
