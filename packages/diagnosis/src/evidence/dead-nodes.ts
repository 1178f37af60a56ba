/** Tells a dead node from one on which only the speaker has crashed. The other speakers report both as lost. */
import type { ClusterFacts } from '@clarion/cluster'
import type { ServiceView } from '@clarion/core'
import { dialNode } from '../cluster/dial.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { listLost } from '../ownership/ownership.ts'
import type { ClusterSurvey } from './survey.ts'

const MAX_DIALLED_NODES = 50

/**
 * Dials up to MAX_DIALLED_NODES of the `lost` nodes that Kubernetes still takes for ready, and returns those that neither accept
 * nor refuse a connection.
 */
export async function findLifeless(
  { speakers, nodes }: ClusterFacts,
  lost: readonly string[],
  dial = dialNode,
): Promise<ReadonlySet<string>> {
  const unnoticed = [...speakers.values()]
    .filter(({ node }) => lost.includes(node) && !nodes.get(node)?.notReady)
    .filter(({ state, stoppedBy }) => state === 'ready' && stoppedBy === undefined) // Only a living kubelet reports anything else.
  const dialling = unnoticed.slice(0, MAX_DIALLED_NODES).map(async (pod) => {
    const result = await dial(pod)
    return result === 'accepted' || result === 'refused' ? [] : pod.node
  })
  return new Set((await Promise.all(dialling)).flat())
}

/**
 * Returns the dead nodes: those from `findLifeless`, which Kubernetes has not noticed yet, and the NotReady ones that the
 * speakers are not known to hear.
 */
export function findDeadNodes({ connection, speakers }: ClusterSurvey, lifeless: ReadonlySet<string>): ReadonlySet<string> {
  const lost = listLost(speakers.nodes)
  const isHeard = (node: string) => speakers.isLive && !lost.includes(node) && speakers.nodes.some(({ name }) => name === node)
  const noticed = connection.facts.nodes.values().filter(({ name, notReady }) => notReady && !isHeard(name))
  return new Set([...lost.filter((name) => lifeless.has(name)), ...noticed.map(({ name }) => name)])
}

/** Lists the Services that may have a ready endpoint on a dead node. That includes endpoints without a nodeName. */
export function listServicesOnDeadNodes(
  { connection, services }: ClusterSurvey,
  dead: ReadonlySet<string>,
): readonly ServiceView[] {
  if (dead.size === 0) return []
  return [...services.announced, ...services.unanswered].filter(({ key }) => {
    const slices = connection.facts.endpoints.get(key) ?? []
    return (
      slices.some(({ servingElsewhere }) => servingElsewhere) ||
      [...countPodsByNode(slices).keys()].some((node) => dead.has(node))
    )
  })
}
