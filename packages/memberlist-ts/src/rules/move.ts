/**
 * Lets this node change its address, which the Go library does not support. By default a name belongs to its address there until
 * the node has left or is forgotten, and an alive message from another address is a conflict.
 *
 * But a node that has left may return at any address. So a member that knows us at a former address gets three entries about us
 * in one push/pull: alive at the old address, left at the old address, and alive at the new one. It accepts each in turn, and no
 * other message comes in between.
 */
import type { PushPull, PushPullNode } from '../wire/message.ts'
import { type Endpoint, endpointKey } from './address.ts'
import { nextIncarnation } from './refute.ts'
import { type Swim, viewOf } from './swim.ts'

const ALIVE = 0
const SUSPECT = 1
const LEFT = 3

/** Records our new address. Nothing is broadcast, because members would take that alive message for a conflict. */
export function move(swim: Swim, to: Endpoint): void {
  const us = swim.table.get(swim.name)
  swim.self = to
  if (us === undefined) return
  swim.table.move(us, to)
  us.incarnation = nextIncarnation(swim)
}

/** Finds this node at a former address in a peer's table. Another node with our name does not count (`Hooks.isFormerSelf`). */
export function formerSelf(swim: Swim, { nodes }: PushPull): PushPullNode | undefined {
  return nodes.find((entry) => isFormerSelf(swim, entry))
}

export function isFormerSelf(swim: Swim, entry: PushPullNode): boolean {
  const us = swim.table.get(swim.name)
  if (us === undefined || entry.Name !== swim.name || entry.State >= LEFT) return false
  const there = { addr: entry.Addr, port: entry.Port }
  const state = entry.State === ALIVE ? 'alive' : entry.State === SUSPECT ? 'suspect' : 'dead'
  return endpointKey(there) !== endpointKey(us) && swim.hooks.isFormerSelf({ ...viewOf(us), ...there, state })
}

/** Returns the entries "alive" and "left" for our former address. They must precede our present entry. */
export function leaveEntriesFor(swim: Swim, former: PushPullNode): readonly PushPullNode[] {
  const there = { ...former, Incarnation: former.Incarnation + 1, Meta: swim.meta, Vsn: swim.vsn }
  return [
    { ...there, State: ALIVE },
    { ...there, State: LEFT },
  ]
}

/** Raises our incarnation above that of the entries for our former address, so that our present entry wins. */
export function supersedeFormerSelf(swim: Swim, former: PushPullNode): void {
  const us = swim.table.get(swim.name)
  // `leaveEntriesFor` uses the former incarnation plus 1, so the present entry needs at least plus 2.
  if (us !== undefined && us.incarnation < former.Incarnation + 2) us.incarnation = nextIncarnation(swim, former.Incarnation + 1)
}
