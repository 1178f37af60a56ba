/** Where this machine stands, seen from the cluster. That decides what its connections prove. */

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

export const listHostIps = (node: NodeView | undefined): readonly Ip[] =>
  (node?.networks ?? [])
    .filter(({ family, length }) => length === BITS[family])
    .map(({ first, family }) => ipFromInt(first, family))

/** A node whose speaker has crashed is still a node. */
export const listNodeIps = ({ nodes, speakers }: ClusterFacts): readonly Ip[] => [
  ...speakers.values().map(({ ip }) => ip),
  ...nodes.values().flatMap(listHostIps),
]

export function findVantage(facts: ClusterFacts, own: readonly { readonly ip: Ip }[], env: NodeJS.ProcessEnv): Vantage {
  const ofNodes = listNodeIps(facts)
  if (own.some(({ ip }) => ofNodes.includes(ip))) return 'node'
  return env.KUBERNETES_SERVICE_HOST ? 'pod' : 'outside'
}

/** It prefers an address of the same family as `like`. */
export function findNode(name: string, like: Ip, { nodes, speakers }: ClusterFacts): NodeAddress | undefined {
  const pod = speakers.values().find(({ node }) => node === name)
  const ips = [...(pod ? [pod.ip] : []), ...listHostIps(nodes.get(name))]
  const ip = ips.find((candidate) => familyOf(candidate) === familyOf(like)) ?? ips[0]
  return ip && { name, ip, gossipPort: pod?.gossipPort ?? GOSSIP_PORT }
}

/** Only an accepted connection shows a node. A refusal may come from a firewall, or from a device at home that has the same IP. */
export const reachNode = async (node: Parameters<typeof dialNode>[0]): Promise<boolean> => (await dialNode(node)) === 'accepted'
