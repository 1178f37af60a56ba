import { type Announcement, listWanted } from './announce.ts'
import type { OutOfTheRunning } from './candidates.ts'

/** The standing of a node for a Service. */
export type Standing =
  | 'Owner'
  | 'NotOwner' // it could announce, but a better candidate is alive
  | 'Cordoned' // it could announce, and leaves the address to nodes that are not cordoned
  | 'NodeNetworkUnavailable' // it answers only if no other node can
  | 'PodsTerminating' // its pods all terminate, so it answers only if no node with a ready pod can
  | 'Returning' // it comes before the owner, and takes the address when it has been heard for long enough
  | 'WaitsForProxy' // it has just booted, and takes no address from a living node
  | 'WaitsForCNIAgent' // it has not forwarded since its boot, so it answers only if no other node can
  | 'NoSpeaker' // it could announce, but its speaker is no gossip member
  | 'NodeUnknown' // its speaker is a gossip member, but the cluster has no such Node
  | OutOfTheRunning

/** The node that has the address when all is calm. A cordoned node comes late, and one whose pods all terminate comes last. */
export function expectedOwner(announcement: Announcement, alive: ReadonlySet<string>): string | undefined {
  const { candidates, terminating } = announcement
  const wanted = new Set(listWanted(announcement))
  const living = candidates.filter((node) => alive.has(node))
  return living.find((node) => wanted.has(node)) ?? living.find((node) => !terminating?.includes(node)) ?? living[0]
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
    if (announcement.terminating?.includes(node)) return 'PodsTerminating'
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
