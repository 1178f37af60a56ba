/**
 * Orders the candidates for one address on one link. Each gets a tier, which adds up penalties from the Kubernetes objects, its health and
 * its link. The lowest tier wins, and the order of `entry.candidates` decides within a tier.
 *
 * Terminating pods count only with the policy `Local`, if another candidate has a ready pod. All speakers must rank alike, so they also
 * count only while each speaker with heartbeats has `KNOWS_TERMINATING` in its gossip metadata.
 *
 * Among the NICs of one node, the one with the route to the address comes first, then one in its subnet, then one with any address.
 *
 * settle.ts compares the tiers, and waits.ts turns them into delays. `me` is this speaker, and `link.heardOf(node)` returns the node's
 * living interfaces on this link, each with its last heartbeat (`beat`).
 */
import { familyOf } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { AddressCandidates, Contest, Speaker } from './contest.ts'
import type { LinkMember } from './member.ts'

/**
 * Whether replies to the clients on this link would leave through another link. Take a node with two NICs on one switch, whose first NIC
 * loses its cable: the second hears the clients, but the route to them stays on the first. The own addresses of the other nodes that are
 * heard here show which LAN this link is on.
 */
export function lacksRoute({ me, entry, link, options: { routeTo } }: Contest): boolean {
  const routed = routeTo?.(entry.address)
  if (routed === undefined || routed === link.index || !entry.links.has(routed)) return false
  const isOnThatLan = ({ beat }: LinkMember) => beat.address !== undefined && routeTo?.(beat.address) === routed
  return entry.candidates.some((node) => node !== me.node && link.heardOf(node).some(isOnThatLan))
}

export const isServing = ({ ready, leaving }: Speaker): boolean => ready && !leaving

/**
 * Whether a node that ranks late may keep the addresses that it has. Only the node itself decides when its condition NetworkUnavailable has
 * lasted too long.
 */
export function mayStay({ me, entry, options }: Contest, node: NodeId): boolean {
  if (entry.terminating?.includes(node)) return false
  if (entry.unavailable?.includes(node)) return node !== me.node || options.staysUnavailable?.() !== true
  return options.staysOnCordon === true && entry.candidates.includes(node)
}

/** Whether the Kubernetes objects give the node no penalty: it is in `entry.wanted`, or it has the address and `mayStay`. */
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

// The penalties that add up to a tier. A node without a health port may still forward, so SICK weighs less than the states that
// are known to break traffic. Each is a power of two, and so outweighs all smaller ones together.
export const CORDONED = 1
const SICK = 2
const UNAVAILABLE = 4
const TERMINATING = 8
const ISOLATED = 16
const LACKS_IPV6 = 32
const NO_CANDIDATE = 64

/** Returns the sum of the speaker's penalties; lower is better. A penalty only makes a candidate rank later, and never removes it. */
export const tierOf = (contest: Contest, speaker: Speaker): number =>
  Math.min(
    NO_CANDIDATE,
    objectPenaltyOf(contest, speaker.node) + (speaker.sick ? SICK : 0) + networkPenaltyOf(contest.entry, speaker),
  )

/** Returns the penalty that the Kubernetes objects give the node. */
export function objectPenaltyOf(contest: Contest, node: NodeId): number {
  const { candidates, unavailable, terminating } = contest.entry
  if (isWanted(contest, node)) return 0
  if (terminating?.includes(node)) return TERMINATING
  if (unavailable?.includes(node)) return UNAVAILABLE
  return candidates.includes(node) ? CORDONED : NO_CANDIDATE
}

/** Returns the penalty for what the speaker's network cannot serve: it is isolated, or lacks IPv6 for an IPv6 address. */
export const networkPenaltyOf = ({ address }: AddressCandidates, { isolated, lacksIpv6 }: Speaker): number =>
  (isolated ? ISOLATED : 0) + (lacksIpv6 === true && familyOf(address) === 'ipv6' ? LACKS_IPV6 : 0)

/** Returns how long this link lets better candidates go first: one heartbeat interval for each better one that is alive here. */
export function betterCandidatesMs(contest: Contest, candidates: readonly NodeId[] = contest.entry.candidates): number {
  const { me, link } = contest
  const myTier = tierOf(contest, me)
  let ms = 0
  let isAfterMe = false
  for (const node of candidates) {
    // No later candidate can beat the best tier.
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

/** Compares two links of this node for the address. The result is negative if `a` is better, and 0 if they rank alike. */
export function compareLinks({ entry, options: { rankLink } }: Contest, a: number, b: number): number {
  return rankLink === undefined ? 0 : rankLink(a, entry.address) - rankLink(b, entry.address)
}
