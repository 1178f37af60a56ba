/**
 * The basic election of layer 2, as in MetalLB. The candidates, which are the nodes that may announce an address, are sorted by `rank`, a
 * hash of node and address. The first one that is alive owns the address. Speakers refine this with heartbeats and with the health of
 * nodes.
 */
import type { Ip } from '@clarion/inet'
import { compact } from '../facts.ts'
import type { Rank } from './rank.ts'

/** Sorts the candidates of an address, the preferred owner first. Every node computes the same order, whatever the order of `nodes`. */
export function inElectionOrder(address: Ip, nodes: readonly string[], rank: Rank): readonly string[] {
  return nodes
    .map((node) => ({ node, rank: rank(node, address) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .map((candidate) => candidate.node)
}

/**
 * Returns the same as `inElectionOrder`, but reuses the `former` order of this address. New nodes are inserted by binary search, which
 * needs few hashes.
 */
export function updateElectionOrder(
  address: Ip,
  nodes: readonly string[],
  rank: Rank,
  former: readonly string[],
): readonly string[] {
  const added = new Set(nodes)
  // This keeps the former nodes that are still candidates, and leaves only the new nodes in `added`.
  const order = former.filter((node) => added.delete(node))
  // An insertion needs about log2(n) hashes, and a whole sort needs n.
  const isSortingCheaper = added.size * Math.log2(nodes.length) >= nodes.length
  if (isSortingCheaper) return inElectionOrder(address, nodes, rank)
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

/** Returns the owner, which is the first candidate that is alive, or undefined if none is. */
export function elect(candidatesInOrder: readonly string[], alive: ReadonlySet<string>): string | undefined {
  return candidatesInOrder.find((node) => alive.has(node))
}
