/** Counts how many of the other nodes on a link are still there. side.ts concludes from that whether the LAN is split. */
import type { LinkMember } from './member.ts'
import { PROBE_KERNEL_AFTER_INTERVALS } from './timing.ts'

/**
 * Nodes that have announced their leave are not counted. A node that loses power moves from `heard` to both `undecided` and `missing`. It
 * leaves `undecided` with its verdict, and the census a minute later, when it is forgotten.
 */
export interface Census {
  /** All nodes but ours. */
  all: number
  /** The nodes whose heartbeats are on time, or are relayed by a third node. */
  heard: number
  /** The late nodes that are not certainly lost. */
  undecided: number
  /** The late nodes whose kernel does not answer our probes either. */
  missing: number
}

/** `nodes` has one array for each other node, with its interfaces on this link. */
export function countNodes(nodes: Iterable<readonly LinkMember[]>, now: number): Census {
  const census = { all: 0, heard: 0, undecided: 0, missing: 0 }
  // A node counts as late from the first probe of its kernel on.
  const isOnTime = (member: LinkMember): boolean =>
    member.isRelayed(now) || now < member.lastHeartbeatAt + PROBE_KERNEL_AFTER_INTERVALS * member.intervalMs
  for (const members of nodes) {
    if (members.every(({ beat }) => beat.leaving)) continue
    census.all++
    if (members.some(isOnTime)) {
      census.heard++
      continue
    }
    if (!members.every(({ isCertainlyLost }) => isCertainlyLost)) census.undecided++
    if (!members.some(({ kernel }) => kernel.stillAnswers)) census.missing++
  }
  return census
}
