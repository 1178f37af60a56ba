import { MAX_PARTS_SENT } from '../wire/limits.ts'
import { isGone, type NodeRecord } from './node-table.ts'
import { pick } from './random.ts'
import { gossipParts, packetRoom, sendToNode } from './send.ts'
import type { Swim } from './swim.ts'

/** Sends the queued broadcasts to a few random members. Recently dead ones count too, so that they can refute their death. */
export function gossip(swim: Swim, now: number): void {
  const { config, name } = swim
  const diedRecently = (node: NodeRecord) => node.state === 'dead' && now - node.since <= config.gossipToTheDeadTime
  const mayHear = (node: NodeRecord) => node.name !== name && (!isGone(node) || diedRecently(node))
  for (const node of pick(swim.table.order, config.gossipNodes, mayHear, swim.random)) {
    const parts = gossipParts(swim, packetRoom(swim), MAX_PARTS_SENT)
    if (parts.length === 0) return
    sendToNode(swim, node, parts)
  }
}
