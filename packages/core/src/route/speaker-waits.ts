/**
 * Only a speaker knows its node's health, and that it waits for a pod network that restarts. It reports both in its ConfigurationState, and
 * every program applies them to the node before it asks the rules.
 */
import type { NodeView, SpeakerPodView, SpeakerWait } from '../facts.ts'
import { type HealthByNode, isBootWait, type NodeHealth } from '../node-health.ts'
import { stoppedSpeakers } from './reach.ts'

/** Returns the node as its speaker sees it. A pod network that only restarts still forwards. */
export const applyWait = (node: NodeView, wait: SpeakerWait | undefined): NodeView =>
  wait === 'WaitsForPodNetwork' ? { ...node, networkUnavailable: false } : node

interface ReportedFacts {
  readonly nodes: ReadonlyMap<string, NodeView>
  readonly speakers: ReadonlyMap<string, SpeakerPodView>
  readonly waits?: ReadonlyMap<string, SpeakerWait> | undefined
  readonly health?: HealthByNode | undefined
}

/** A speaker that has stopped cannot take its report back. */
function dropStopped<T>(reports: ReadonlyMap<string, T> | undefined, { speakers }: ReportedFacts): Map<string, T> {
  if (!reports?.size) return new Map()
  const stopped = stoppedSpeakers(speakers)
  return new Map([...reports].filter(([node]) => !stopped.has(node)))
}

/** The waits for the pod network, by node. Those after a boot are part of a node's health. */
export const believedWaits = (facts: ReportedFacts): ReadonlyMap<string, SpeakerWait> =>
  new Map([...dropStopped(facts.waits, facts)].filter(([, wait]) => wait === 'WaitsForPodNetwork'))

/** The answer of a speaker replaces its written report, because a node without the API server cannot write. */
export function believedHealth(
  facts: ReportedFacts,
  answers: readonly { readonly node: string; readonly health?: NodeHealth | undefined }[] = [],
): HealthByNode {
  const byNode = dropStopped(facts.health, facts)
  for (const { node, health } of answers) {
    if (health !== undefined) byNode.set(node, health)
    // A speaker of 0.9 answers without its health, but writes its wait after a boot.
    else if (!isBootWait(byNode.get(node)?.reason)) byNode.delete(node)
  }
  return byNode
}

export function nodesAsReported(facts: ReportedFacts, health = believedHealth(facts)): ReadonlyMap<string, NodeView> {
  const waits = believedWaits(facts)
  if (waits.size + health.size === 0) return facts.nodes
  const applyHealth = (node: NodeView): NodeView =>
    health.get(node.name)?.effect === 'RanksLast' ? { ...node, mayNotForward: true } : node
  return new Map(Array.from(facts.nodes, ([name, node]) => [name, applyHealth(applyWait(node, waits.get(name)))]))
}
