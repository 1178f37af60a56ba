import { countOf } from '@clarion/ui'

export const MAX_NAMED = 3

/** Names a few nodes, and counts more: "n1", "n1 and n2", "n1, n2 and n3", "4 nodes". */
export function nameNodes(nodes: readonly string[]): string {
  if (nodes.length > MAX_NAMED) return countOf(nodes.length, 'node')
  // The pattern matches the last comma.
  return nodes.join(', ').replace(/, (?!.*, )/, ' and ')
}
