/**
 * Early marking lets the controller mark the pods of a dead node as not ready, long before Kubernetes does. This is the speaker's half:
 * which nodes it reports as lost, because their heartbeats have stopped ("silent" nodes). lost-nodes.ts has the controller's half.
 */

/**
 * Only this many speakers report a lost node. The controller needs two reports, so one reporter may fail. More would only load the API
 * server.
 */
const REPORTERS = 3
/**
 * If a speaker hears no majority of the nodes for longer than this, they have not just stalled: the speaker itself was cut off, perhaps by
 * a failed switch.
 */
const LONGEST_STALL_MS = 3_000
/**
 * After a speaker was cut off, the ports of the switch return one by one. Nodes get this much time to be heard again before they count as
 * lost.
 */
const AWAIT_PORTS_MS = 5_000

/** What a speaker knows at one moment. Nodes are given by name, and `now` is in milliseconds. */
export interface Hearing {
  readonly self: string
  /** The nodes that have a speaker's pod. */
  readonly speakers: ReadonlySet<string>
  /** Whether Kubernetes has given the node up. While it is silent too, as during a repair, a majority does not need it. */
  readonly isNotReady: (node: string) => boolean
  /** The other nodes whose heartbeats arrive on any link. */
  readonly heard: readonly string[]
  /** Ranks the possible reporters of a lost node. Those with the smallest strings report it. */
  readonly rank: (reporter: string, lost: string) => string
  readonly now: number
}

/** The result of `findLostNodes`, and the state for its next call. */
export interface LostReport {
  readonly lost: readonly string[]
  /** When each node was heard last. A node that was never heard may be on another LAN, so its silence means nothing. */
  readonly heardAt: ReadonlyMap<string, number>
  /** Since when this speaker has heard no majority of the nodes. It is undefined while it hears one. */
  readonly minoritySince: number | undefined
  /** The last time at which this speaker had been without a majority for longer than LONGEST_STALL_MS. */
  readonly cutOffAt: number
}

export const NO_LOST_REPORT: LostReport = { lost: [], heardAt: new Map(), minoritySince: undefined, cutOffAt: -Infinity }

/**
 * Returns the nodes that this speaker reports as lost. While it hears a majority, those are the silent nodes for which it is one of the
 * reporters. Without a majority it adds no node, but keeps reporting the silent ones of its last report, because the controller would
 * otherwise have to begin its probes again. That case is common: among three nodes, one death and one stalled speaker already cost the
 * majority. After LONGEST_STALL_MS without a majority, the report becomes empty.
 */
export function findLostNodes({ self, speakers, isNotReady, heard, rank, now }: Hearing, last: LostReport): LostReport {
  const living = new Set([self, ...heard].filter((node) => speakers.has(node)))
  const heardAt = new Map([...last.heardAt, ...heard.map((node) => [node, now] as const)])
  const expected = [...speakers].filter((node) => living.has(node) || !isNotReady(node))
  const hasMajority = 2 * living.size > expected.length
  const minoritySince = last.minoritySince ?? now
  const cutOffAt = now - minoritySince > LONGEST_STALL_MS ? now : last.cutOffAt

  const isSilent = (node: string): boolean => speakers.has(node) && !living.has(node)
  // A node is awaited if it was last heard before this speaker's cut-off ended, so that its switch port may not be back yet.
  const isAwaited = (node: string): boolean => (heardAt.get(node) ?? now) < cutOffAt && now - cutOffAt < AWAIT_PORTS_MS
  const isReporter = (lost: string): boolean => {
    const own = rank(self, lost)
    return [...living].filter((node) => rank(node, lost) < own).length < REPORTERS
  }
  const suspects = hasMajority ? [...heardAt.keys()] : last.lost
  const lost = suspects.filter((node) => isSilent(node) && !isAwaited(node) && isReporter(node)).sort()
  return { lost, heardAt, minoritySince: hasMajority ? undefined : minoritySince, cutOffAt }
}
