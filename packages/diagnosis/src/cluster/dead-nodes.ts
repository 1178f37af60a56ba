/** The speakers miss a dead node, but also one on which only the speaker has crashed. */
import type { ClusterFacts } from '@clarion/cluster'
import { dialNode } from './dial.ts'

const MOST_DIALLED = 50

/** Takes the nodes whose speakers are lost. Returns those that show no sign of life, and that Kubernetes still takes for ready. */
export async function findDeadNodes(
  { speakers, nodes }: ClusterFacts,
  lost: readonly string[],
  dial = dialNode,
): Promise<ReadonlySet<string>> {
  const unnoticed = [...speakers.values()]
    .filter(({ node }) => lost.includes(node) && !nodes.get(node)?.notReady)
    .filter(({ state, stoppedBy }) => state === 'ready' && stoppedBy === undefined) // Only a living kubelet reports anything else.
  const dialling = unnoticed.slice(0, MOST_DIALLED).map(async (pod) => {
    const result = await dial(pod)
    return result === 'accepted' || result === 'refused' ? [] : pod.node
  })
  return new Set((await Promise.all(dialling)).flat())
}
