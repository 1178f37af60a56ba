/** Finds out whether this machine is a node, a pod, or outside the cluster. That decides what its connections prove. */

import type { ClusterFacts } from '@clarion/cluster'
import type { NodeView } from '@clarion/core'
import { BITS, familyOf, type Ip, ipFromInt } from '@clarion/inet'
import { dialNode } from '../cluster/dial.ts'
import { GOSSIP_PORT } from '../cluster/gossip-ports.ts'

/** The service proxy forwards the connections of nodes and pods itself, so these never cross the network that clients use. */
export type Vantage = 'node' | 'pod' | 'outside'

export interface NodeAddress {
  readonly name: string
  readonly ip: Ip
  readonly gossipPort: number
}

/** Returns the node's own addresses, which are the /32 and /128 entries among its networks. */
export const listHostIps = (node: NodeView | undefined): readonly Ip[] =>
  (node?.networks ?? [])
    .filter(({ family, length }) => length === BITS[family])
    .map(({ first, family }) => ipFromInt(first, family))

/** Lists the IPs of all nodes. It reads Nodes as well as the speakers' pods, because a node may have no running speaker. */
export const listNodeIps = ({ nodes, speakers }: ClusterFacts): readonly Ip[] => [
  ...speakers.values().map(({ ip }) => ip),
  ...nodes.values().flatMap(listHostIps),
]

export function findVantage(facts: ClusterFacts, own: readonly { readonly ip: Ip }[], env: NodeJS.ProcessEnv): Vantage {
  const nodeIps = listNodeIps(facts)
  if (own.some(({ ip }) => nodeIps.includes(ip))) return 'node'
  return env.KUBERNETES_SERVICE_HOST ? 'pod' : 'outside'
}

/** Returns the address at which to dial a node, if possible of the same family as `like`. */
export function findNode(name: string, like: Ip, { nodes, speakers }: ClusterFacts): NodeAddress | undefined {
  const pod = speakers.values().find(({ node }) => node === name)
  const ips = [...(pod ? [pod.ip] : []), ...listHostIps(nodes.get(name))]
  const ip = ips.find((candidate) => familyOf(candidate) === familyOf(like)) ?? ips[0]
  return ip && { name, ip, gossipPort: pod?.gossipPort ?? GOSSIP_PORT }
}

/**
 * Whether the node accepts a connection. A refusal proves nothing: it may come from a firewall, or another LAN's device with that
 * IP.
 */
export const reachNode = async (node: Parameters<typeof dialNode>[0]): Promise<boolean> => (await dialNode(node)) === 'accepted'
