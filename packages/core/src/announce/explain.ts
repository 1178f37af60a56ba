import type { Announcement } from './announce.ts'
import type { OutOfTheRunning } from './candidates.ts'
import { elect } from './elect.ts'

/** The standing of a node for a Service. */
export type Standing =
  | 'Owner'
  | 'NotOwner' // it could announce, but a better candidate is alive
  | 'Cordoned' // it could announce, and leaves the address to nodes that are not cordoned
  | 'NodeNetworkUnavailable' // it answers only if no other node can
  | 'Returning' // it comes before the owner, and takes the address when it has been heard for long enough
  | 'NoSpeaker' // it could announce, but its speaker is no gossip member
  | 'NodeUnknown' // its speaker is a gossip member, but the cluster has no such Node
  | OutOfTheRunning

/** The node that has the address when all is calm. A cordoned node has it only if no other is alive. */
export function expectedOwner({ candidates, lasting }: Announcement, alive: ReadonlySet<string>): string | undefined {
  return (
    elect(
      candidates.filter((node) => lasting?.includes(node)),
      alive,
    ) ?? elect(candidates, alive)
  )
}

/** Every node with its standing: first the candidates in election order, then the others by name. `owner`: the node that answers; null: none does. */
export function explain(
  announcement: Announcement,
  alive: ReadonlySet<string>,
  owner: string | null = expectedOwner(announcement, alive) ?? null,
): readonly { readonly node: string; readonly standing: Standing }[] {
  const known = new Set([...announcement.candidates, ...announcement.outOfTheRunning.map((out) => out.node)])
  const ownerAt = announcement.candidates.indexOf(owner ?? '')
  const standing = (node: string, at: number): Standing => {
    if (node === owner) return 'Owner'
    if (!alive.has(node)) return 'NoSpeaker'
    if (announcement.unavailable?.includes(node)) return 'NodeNetworkUnavailable'
    if (announcement.lasting?.includes(node) === false) return 'Cordoned'
    return at < ownerAt ? 'Returning' : 'NotOwner'
  }
  return [
    ...announcement.candidates.map((node, at) => ({ node, standing: standing(node, at) })),
    ...announcement.outOfTheRunning.map(({ node, why }) => ({ node, standing: why })),
    ...[...alive]
      .filter((node) => !known.has(node))
      .sort()
      .map((node) => ({ node, standing: 'NodeUnknown' as const })),
  ]
}
