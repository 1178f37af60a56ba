/**
 * Orders the candidates for one address on one link: by the operator's objects, by what their links can serve, and then by MetalLB's
 * order.
 *
 * Terminating pods count only with the policy `Local`, if another candidate has a ready pod. All speakers must rank alike, so they
 * also count only while each speaker with heartbeats has `KNOWS_TERMINATING` in its gossip metadata.
 *
 * Among the cards of one node, the one with the route to the address comes first, then one in its subnet, then one with any address.
 */
import { familyOf } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { AddressCandidates, Contest, Speaker } from './contest.ts'
import type { LinkMember } from './member.ts'

/**
 * Whether replies to the clients on this link leave by another one. Take a node with two cards on one switch, whose first card loses its cable.
 * The second card hears the clients, but the route to them stays on the first. The other nodes' addresses show whose LAN a link is on.
 */
export function lacksRoute({ me, entry, link, options: { routeTo } }: Contest): boolean {
  const routed = routeTo?.(entry.address)
  if (routed === undefined || routed === link.index || !entry.links.has(routed)) return false
  const isOnThatLan = ({ beat }: LinkMember) => beat.address !== undefined && routeTo?.(beat.address) === routed
  return entry.candidates.some((node) => node !== me.node && link.heardOf(node).some(isOnThatLan))
}

export const isServing = ({ ready, leaving }: Speaker): boolean => ready && !leaving

/** Whether a node that comes late keeps the addresses that it has. Only that node itself times its condition NetworkUnavailable. */
export function mayStay({ me, entry, options }: Contest, node: NodeId): boolean {
  if (entry.terminating?.includes(node)) return false
  if (entry.unavailable?.includes(node)) return node !== me.node || options.staysUnavailable?.() !== true
  return options.staysOnCordon === true && entry.candidates.includes(node)
}

/** Whether the node is a candidate, and neither a cordon, its condition nor the end of its pods counts against it. */
export function isWanted(contest: Contest, node: NodeId): boolean {
  const { me, entry, link } = contest
  if (entry.wanted.includes(node)) return true
  if (!mayStay(contest, node)) return false
  const linkOwners = [
    { node: me.node, holds: link.holds },
    ...[...link.linkOwnersOf(entry.address)].filter(({ verdict }) => verdict !== 'Lost'),
  ]
  return linkOwners.some((linkOwner) => {
    const hold = linkOwner.holds.get(entry.address)
    return hold !== undefined && !hold.declined && (hold.standsInFor ?? linkOwner.node) === node
  })
}

/** A node without a health port may still forward, so a sick one comes before those that are known not to. */
export const [CORDONED, SICK, UNAVAILABLE, TERMINATING, ISOLATED, LACKS_IPV6, NO_CANDIDATE] = [1, 2, 4, 8, 16, 32, 64]

/** Preferences order the candidates and never remove one: cordoned nodes come late, and nodes that cannot serve come last. */
export const tierOf = (contest: Contest, speaker: Speaker): number =>
  Math.min(NO_CANDIDATE, dislikeOf(contest, speaker.node) + (speaker.sick ? SICK : 0) + handicapOf(contest.entry, speaker))

export function dislikeOf(contest: Contest, node: NodeId): number {
  const { candidates, unavailable, terminating } = contest.entry
  if (isWanted(contest, node)) return 0
  if (terminating?.includes(node)) return TERMINATING
  if (unavailable?.includes(node)) return UNAVAILABLE
  return candidates.includes(node) ? CORDONED : NO_CANDIDATE
}

export const handicapOf = ({ address }: AddressCandidates, { isolated, lacksIpv6 }: Speaker): number =>
  (isolated ? ISOLATED : 0) + (lacksIpv6 === true && familyOf(address) === 'ipv6' ? LACKS_IPV6 : 0)

/** How long this link waits for better candidates that are heard here: one interval of theirs for each. */
export function betterCandidatesMs(contest: Contest, candidates: readonly NodeId[] = contest.entry.candidates): number {
  const { me, link } = contest
  const myTier = tierOf(contest, me)
  let ms = 0
  let isAfterMe = false
  for (const node of candidates) {
    if (isAfterMe && myTier === 0) break
    for (const { beat, linkIndex, intervalMs } of link.heardOf(node)) {
      const tier = tierOf(contest, beat)
      const isEarlier = node === me.node ? isBetterLink(contest, linkIndex) : !isAfterMe
      if (isServing(beat) && (tier < myTier || (tier === myTier && isEarlier))) ms += intervalMs
    }
    if (node === me.node) isAfterMe = true
  }
  return ms
}

/** Whether another link of this node should answer in place of this one, if both are on one LAN. */
function isBetterLink(contest: Contest, other: number): boolean {
  const { entry, link } = contest
  return entry.links.has(other) && (compareLinks(contest, other, link.index) || other - link.index) < 0
}

export function compareLinks({ entry, options: { rankLink } }: Contest, a: number, b: number): number {
  return rankLink === undefined ? 0 : rankLink(a, entry.address) - rankLink(b, entry.address)
}
