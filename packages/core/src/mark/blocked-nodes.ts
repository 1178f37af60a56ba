/**
 * Finds the living nodes that a firewall hides from the controller, so that the operator learns it before a node dies.
 *
 * With early marking (lost-nodes.ts), the controller marks the pods of a dead node as not ready before Kubernetes does. It confirms the
 * death by "probes", which are TCP connections to the node's gossip port, so it must be able to reach that port.
 */
import type { MarkingFacts } from './facts.ts'
import { type ProbeAnswer, UNREACHABLE_AFTER_PROBES } from './lost-nodes.ts'

export const BLOCKED_NODE_MESSAGE = 'the controller cannot reach its gossip port, so early marking may not work when a node dies'
export const BLOCKED_NODE_REMEDY =
  'let the controller’s pods reach the gossip port of all nodes (TCP 7946), in NetworkPolicies and host firewalls'

export class BlockedNodes {
  /** The number of probes in a row that each node has not accepted. */
  readonly #failed = new Map<string, number>()

  noteProbe(node: string, answer: ProbeAnswer): void {
    if (answer === 'accepted') this.#failed.delete(node)
    else this.#failed.set(node, (this.#failed.get(node) ?? 0) + 1)
  }

  /** Returns the blocked nodes. Call it after each round of probes. It forgets the failed probes of nodes that may really be down. */
  find(facts: MarkingFacts): readonly string[] {
    for (const node of this.#failed.keys()) if (!mustAccept(node, facts)) this.#failed.delete(node)
    return [...this.#failed].flatMap(([node, count]) => (count >= UNREACHABLE_AFTER_PROBES ? node : [])).sort()
  }
}

/** Whether a node ought to accept probes: its speaker's pod is ready, and neither Kubernetes nor another speaker reports it as lost. */
function mustAccept(node: string, { speakers, nodes, reports }: MarkingFacts): boolean {
  const isMissed = nodes.get(node)?.notReady === true || reports.values().some((lost) => lost.includes(node))
  return !isMissed && speakers.values().some((pod) => pod.node === node && pod.state === 'ready')
}
