/** The broadcasts that a node makes about itself: at its start, for new metadata, and when it leaves. */
import { MAX_META } from '../wire/limits.ts'
import { onAlive } from './alive.ts'
import { onDead } from './dead.ts'
import { isGone } from './node-table.ts'
import { aliveMessage, nextIncarnation } from './refute.ts'
import { reportRefusal, type Swim } from './swim.ts'

/** Adds this node to its own empty table, by an alive message about itself. */
export function bootstrap(swim: Swim, now: number): void {
  const { name: Node, self, meta: Meta, vsn: Vsn } = swim
  const Incarnation = nextIncarnation(swim)
  onAlive(swim, { type: 'alive', Incarnation, Node, Addr: self.addr, Port: self.port, Meta, Vsn }, now, { isOwn: true })
}

/** Broadcasts new metadata under a new incarnation. Without other members nobody would be sent it, so the ticket ends at once. */
export function updateMeta(swim: Swim, meta: Uint8Array, now: number, ticket: number): void {
  const us = swim.table.get(swim.name)
  if (meta.length > MAX_META) reportRefusal(swim, 'MetaTooLong', swim.name)
  else if (us !== undefined && !swim.leaving) {
    swim.meta = meta
    const alive = { ...aliveMessage(us), Incarnation: nextIncarnation(swim), Meta: meta }
    onAlive(swim, alive, now, { isOwn: true, ticket })
    if (hasOtherMembers(swim)) return
  }
  swim.effects.push({ do: 'broadcast-done', ticket })
}

/** PROTOCOL.md#leaving: announces our own leave. From now on alive messages about us are neither believed nor refuted. */
export function leaveGossip(swim: Swim, now: number, ticket: number): void {
  const us = swim.table.get(swim.name)
  if (us !== undefined && !swim.leaving) {
    swim.leaving = true
    onDead(swim, { type: 'dead', Incarnation: us.incarnation, Node: us.name, From: us.name }, now, ticket)
    if (hasOtherMembers(swim)) return
  }
  swim.effects.push({ do: 'broadcast-done', ticket })
}

function hasOtherMembers(swim: Swim): boolean {
  return swim.table.order.some((node) => node.name !== swim.name && !isGone(node))
}
