/**
 * Finds the main owner of a Service: the node that answers for its first address on the pool's LAN. Its other family, and its addresses on
 * other LANs, follow that node.
 *
 * Each address is elected separately on each link, so a fault can split a Service. Take n1, which loses its cable on the pool's LAN. There
 * n2 takes the address, but on the management LAN n1 keeps it. Nothing fails back by the hash, so both nodes would report themselves as the
 * owner for ever, and a CNI that reads the ServiceL2Status, such as Kube-OVN, needs exactly one.
 */
import type { Ip } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { AddressCandidates, ElectionOptions, LinkView, MainOwner } from './contest.ts'
import type { HoldSet } from './holds.ts'
import { standingOf } from './standing.ts'

export interface OwnedLink extends LinkView {
  readonly requested: { has(address: Ip): boolean }
  linkOwnerOf(address: Ip): { readonly node: NodeId; readonly holds: HoldSet } | undefined
}

interface NodeLinks {
  readonly links: ReadonlyMap<number, OwnedLink>
  readonly options: Pick<ElectionOptions, 'routeTo'>
}

/** Returns undefined unless the main owner is settled. `here` is the link that asks, and counts as the pool's LAN if that is unknown. */
export function findMainOwner(entry: AddressCandidates, here: OwnedLink, node: NodeLinks): MainOwner | undefined {
  const first = entry.rankedBy
  const link = findPoolLink(entry, node) ?? here
  const isMainAddress = link === here && entry.address === first
  if (isMainAddress || link.isNew(first)) return undefined // A better candidate may still take a new address.
  const owner = link.linkOwnerOf(first)
  const hold = owner?.holds.get(first)
  if (owner === undefined || hold === undefined) return undefined
  // An owner that may be cut off, only stands in, or wants to give the address up will probably not keep it.
  const isSettled = standingOf(hold.term) === 'Confirmed' && hold.standsInFor === undefined && !hold.declined
  return isSettled ? { node: owner.node, link } : undefined
}

/** The pool's LAN is the one that has its subnet. For a pool outside every subnet, it is the only one on which clients have asked. */
function findPoolLink({ rankedBy, links: permitted }: AddressCandidates, { links, options }: NodeLinks): OwnedLink | undefined {
  const routed = options.routeTo?.(rankedBy)
  if (routed !== undefined && permitted.has(routed)) return links.get(routed)
  const [asked, another] = links.values().filter(({ requested }) => requested.has(rankedBy))
  return another === undefined ? asked : undefined
}
