import { countPodsByNode } from '../cluster/ready-pods.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { nameNodes } from '../words/name-nodes.ts'
import type { Trouble } from './trouble.ts'

const SEE_PLAN = 'clarion plan --node-failure shows how to shorten such outages (docs/layer2.md#when-a-node-dies)'

export function findLostPods({ connection: { facts }, services, deadNodes }: Evidence): readonly Trouble[] {
  if (!deadNodes?.size) return []
  return [...services.announced, ...services.unanswered].flatMap(({ key: name, onlyLocalEndpoints }): readonly Trouble[] => {
    const slices = facts.endpoints.get(name) ?? []
    const nodes = [...countPodsByNode(slices).keys()]
    const dead = nodes.filter((node) => deadNodes.has(node)).sort()
    const hasOthers = dead.length < nodes.length || slices.some(({ servingElsewhere }) => servingElsewhere)
    // With the policy Local, the living nodes send connections only to their own pods.
    if (dead.length === 0 || (onlyLocalEndpoints && hasOthers)) return []
    const lost = `${nameNodes(dead)} ${dead.length === 1 ? 'is' : 'are'} lost`
    const words = hasOthers
      ? {
          message: `${lost}, and connections to the pods there fail until Kubernetes notices, usually after about 50 s`,
          remedy: `wait, or bring the node back. ${SEE_PLAN}`,
        }
      : {
          message: `${lost} with all pods of the Service, and Kubernetes usually replaces them after about 6 minutes`,
          remedy: `bring the node back, or start a pod on another node. ${SEE_PLAN}`,
        }
    return [{ kind: 'lost-pods', name, is: 'service', state: 'pods on a lost node', ...words }]
  })
}
