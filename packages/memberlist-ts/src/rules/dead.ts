import type { Dead } from '../wire/message.ts'
import { isGone } from './node-table.ts'
import { refute, tellAccused } from './refute.ts'
import { broadcast } from './send.ts'
import { type Swim, tell } from './swim.ts'

/**
 * Handles a dead message (PROTOCOL.md#dead). If `From` equals `Node`, the node has left voluntarily. A node that is gone already
 * keeps its state, whether dead or left. `ticket` is reported when the broadcast ends.
 */
export function onDead(swim: Swim, dead: Dead, now: number, ticket?: number): void {
  const { Node, From, Incarnation } = dead
  const node = swim.table.get(Node)
  if (node === undefined) return
  if (Node === swim.name && From !== Node) tellAccused(swim, node) // a leave in our own name is no accusation
  if (Incarnation < node.incarnation) return
  swim.suspicions.delete(Node)
  if (isGone(node)) {
    node.incarnation = Incarnation // else an older alive message that comes late brings it back
    return
  }
  if (Node === swim.name && !swim.leaving) {
    refute(swim, node, Incarnation)
    return
  }
  broadcast(swim, dead, ticket)
  node.incarnation = Incarnation
  node.state = From === Node ? 'left' : 'dead'
  node.since = now
  tell(swim, 'leave', node)
}
