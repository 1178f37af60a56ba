import type { Ip } from '@clarion/inet'
import { compact } from '../facts.ts'
import type { Rank } from './rank.ts'

/** The candidates of an address, the preferred owner first. Every node computes the same order, whatever the order of its facts. */
export function inElectionOrder(address: Ip, nodes: readonly string[], rank: Rank): readonly string[] {
  return nodes
    .map((node) => ({ node, rank: rank(node, address) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map((candidate) => candidate.node)
}

/** The same as `inElectionOrder`, from an earlier result for this address. Only new nodes and a few neighbours are ranked. */
export function updateElectionOrder(
  address: Ip,
  nodes: readonly string[],
  rank: Rank,
  former: readonly string[],
): readonly string[] {
  const added = new Set(nodes)
  const order = former.filter((node) => added.delete(node))
  if (added.size * Math.log2(nodes.length) >= nodes.length) return inElectionOrder(address, nodes, rank)
  for (const node of added) {
    const own = rank(node, address)
    let [low, high] = [0, order.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if (rank(order[middle] ?? '', address) < own) low = middle + 1
      else high = middle
    }
    order.splice(low, 0, node)
  }
  return compact(order)
}

/** The owner: the first candidate that is alive; undefined if none is. */
export function elect(candidatesInOrder: readonly string[], alive: ReadonlySet<string>): string | undefined {
  return candidatesInOrder.find((node) => alive.has(node))
}
