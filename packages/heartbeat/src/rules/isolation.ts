/**
 * Decides whether this node is isolated: it cannot deliver packets to the pods of other nodes, and so ranks behind them. The way to the pods
 * is the *node link*, which has the gossip address. There are three signs:
 *
 * 1. The node link has no carrier.
 * 2. Nobody is heard on it, while another link still hears a node that should be. Without that node, all others may simply be dead.
 * 3. Gossip reaches nobody, while it works on a node that we hear. Heartbeats pass where IP does not, as when a VPN takes our routes.
 *
 * A fault that stops gossip on all nodes isolates none, because then no heartbeat says that its sender gossips.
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
  // A node link without Ethernet, such as a tunnel, carries no heartbeats, so only its device tells.
  const isCutOff = nodeLink === undefined ? gossip.isCutOff?.() === true : nodeLink.reception.traffic.lacksPeers(now)
  if (isCutOff) return listStaying(context, now).some((member) => isExpectedOnNodeLink(context, member))
  return gossip.isAlone?.() === true && listStaying(context, now).some((member) => showsThatGossipWorks(context, member, now))
}

/** A node that the node link has never heard may be in another subnet, so it counts only if gossip fails too. */
function isExpectedOnNodeLink({ gossip, nodeLink }: IsolationContext, { node }: LinkMember): boolean {
  return nodeLink === undefined || nodeLink.members.of(node).length > 0 || gossip.isAlone?.() === true
}

/** Without heartbeats on the node link, it is enough that gossip has had time to meet the member. */
function showsThatGossipWorks({ nodeLink }: IsolationContext, { heardSince, beat }: LinkMember, now: number): boolean {
  return now - heardSince >= GOSSIP_MEETS_WITHIN_MS && (nodeLink === undefined || beat.gossips === true)
}

/**
 * Whether this node may be better off than the isolated `node`: our node link does not hear it, gossip reaches a third node, or there is no
 * gossip. Two nodes that lose each other learn it from gossip at different times, so the first one to be isolated is not necessarily worse
 * off.
 */
export function mayReachOthersThan({ gossip, nodeLink }: IsolationContext, node: NodeId): boolean {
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
