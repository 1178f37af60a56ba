/**
 * Decides whether this node is isolated: it cannot deliver packets to the pods of other nodes. Heartbeats on the node link (the link of the
 * gossip address) show that first. But heartbeats and ARP also pass where IP packets do not, for example when a VPN takes over a node's
 * routes. So a node is also isolated if gossip reaches nobody from here, while two other nodes still gossip.
 *
 * While a speaker doubts its own gossip contact (contact.ts of the speaker), its heartbeats do not say that it gossips. So a fault that
 * stops gossip on all nodes isolates none of them, if their node links carry heartbeats.
 *
 * An isolated node ranks behind the others (ranking.ts). A member is another interface whose heartbeats arrive on one of our links.
 */
import type { NodeId } from '../wire/heartbeat.ts'
import type { GossipMembers } from './common.ts'
import type { LinkRules } from './link-rules.ts'
import type { LinkMember } from './member.ts'

/** Gossip gets this long to reconnect to a node whose heartbeats are back. Until then, missing it in gossip does not isolate us. */
const GOSSIP_MEETS_WITHIN_MS = 5_000

export interface IsolationContext {
  readonly self: NodeId
  readonly gossip: GossipMembers
  readonly links: ReadonlyMap<number, LinkRules>
  /** The link of the gossip address, if it carries heartbeats. */
  readonly nodeLink: LinkRules | undefined
}

export function isIsolated(context: IsolationContext, now: number): boolean {
  const { gossip, nodeLink } = context
  if (nodeLink?.hasCarrier === false) return true
  const isCutOff = nodeLink === undefined ? gossip.isCutOff?.() === true : nodeLink.reception.traffic.lacksPeers(now)
  // The node link is cut off. That isolates us only if some other node is still heard, because all others may be dead.
  // A node that this link has never heard may be in another subnet, so it counts only if gossip fails too.
  const isAlone = gossip.isAlone?.() === true
  const isMissed = ({ node }: LinkMember): boolean => isAlone || nodeLink === undefined || nodeLink.members.of(node).length > 0
  if (isCutOff) return listStaying(context, now).some(isMissed)
  if (!isAlone) return false
  // Gossip reaches nobody. The fault is ours if gossip has had time to meet a node that we hear, and still works there. Without heartbeats
  // on the node link, hearing that node is enough.
  const showsOurFault = (member: LinkMember): boolean =>
    isKnownForLong(member, now) && (nodeLink === undefined || member.beat.gossips === true)
  return listStaying(context, now).some(showsOurFault)
}

/**
 * Whether this node may be better off than the isolated `node`: our node link does not hear it, gossip reaches a third node, or there is no
 * gossip. Two nodes that lose each other learn it from gossip at different times, so the first one to be isolated is not necessarily worse
 * off.
 */
export function hasNodeLinkBeside({ gossip, nodeLink }: IsolationContext, node: NodeId): boolean {
  return (nodeLink !== undefined && nodeLink.heardOf(node).length === 0) || gossip.isAloneWith?.(node) !== true
}

/**
 * Returns the members of other nodes that are heard on any link, except for leaving ones. A leaving speaker leaves gossip before its
 * heartbeats end, so missing it in gossip is no sign of a fault on this node.
 */
export function listStaying({ self, links }: IsolationContext, now: number): readonly LinkMember[] {
  const members = [...links.values()].flatMap((link) => [...link.members.all()])
  return members.filter((member) => member.node !== self && !member.beat.leaving && member.isHeard(now))
}

const isKnownForLong = ({ heardSince }: LinkMember, now: number): boolean => now - heardSince >= GOSSIP_MEETS_WITHIN_MS
