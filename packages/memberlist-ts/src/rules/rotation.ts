import { isGone, type NodeRecord } from './node-table.ts'
import type { Swim } from './swim.ts'

/**
 * Returns the next member to probe, if there is one. A round visits each member once. After it, the nodes that are long gone are
 * forgotten, and the order is shuffled.
 */
export function nextToProbe(swim: Swim, now: number): NodeRecord | undefined {
  for (let checked = 0; checked < swim.table.size; checked++) {
    if (swim.probeIndex >= swim.table.size) {
      reap(swim, now)
      swim.probeIndex = 0
      continue
    }
    const node = swim.table.order[swim.probeIndex++]
    if (node !== undefined && node.name !== swim.name && !isGone(node)) return node
  }
  return undefined
}

/** Forgets the nodes that have been gone for `gossipToTheDeadTime`. This node's own record stays, even after its leave. */
function reap(swim: Swim, now: number): void {
  const longAgo = now - swim.config.gossipToTheDeadTime
  swim.table.reap((node) => isGone(node) && node.since < longAgo && node.name !== swim.name)
}
