/**
 * A node is isolated if packets for the pods of other nodes would end at it. Heartbeats on the link of the gossip address show that
 * first. But heartbeats and ARP also pass where no IP packet does, for example when a VPN takes the routes of a node. So a node is isolated too
 * if gossip leaves it alone while two others gossip.
 *
 * While a speaker doubts its contact (contact.ts of the speaker), its heartbeats do not say that it gossips. So a fault of all
 * isolates no node.
 */
import type { NodeId } from '../wire/heartbeat.ts'
import type { GossipMembers } from './common.ts'
import type { LinkRules } from './link-rules.ts'
import { isHeard, type LinkMember } from './member.ts'
import { GOSSIP_MEETS_WITHIN_MS } from './timing.ts'

export interface IsolationContext {
  readonly self: NodeId
  readonly gossip: GossipMembers
  readonly links: ReadonlyMap<number, LinkRules>
  /** The link of the gossip address, if it carries heartbeats. */
  readonly nodeLink: LinkRules | undefined
}

/** Whether this node is isolated. */
export function isIsolated(context: IsolationContext, now: number): boolean {
  const { gossip, nodeLink } = context
  if (nodeLink?.hasCarrier === false) return true
  const isCutOff = nodeLink === undefined ? gossip.isCutOff?.() === true : nodeLink.reception.isIsland(now)
  if (isCutOff) return listStaying(context, now).length > 0
  if (gossip.isAlone?.() !== true) return false
  return listStaying(context, now).some(
    (member) => isKnownForLong(member, now) && (nodeLink === undefined || member.beat.gossips),
  )
}

/** Whether this node is known to reach more pods than that one. Gossip tells two nodes at different times that they are apart. */
export function hasNodeLinkBeside({ gossip, nodeLink }: IsolationContext, node: NodeId): boolean {
  return (nodeLink !== undefined && nodeLink.heardOf(node).length === 0) || gossip.isAloneWith?.(node) !== true
}

/**
 * Returns the members of other nodes that are heard on any link, except for those that leave. A leaving speaker ends its gossip before its
 * heartbeats, so it is no evidence that the fault is here.
 */
export function listStaying({ self, links }: IsolationContext, now: number): readonly LinkMember[] {
  const members = [...links.values()].flatMap((link) => [...link.members.all()])
  return members.filter((member) => member.node !== self && !member.beat.leaving && isHeard(member, now))
}

const isKnownForLong = ({ heardSince }: LinkMember, now: number): boolean => now - heardSince >= GOSSIP_MEETS_WITHIN_MS
