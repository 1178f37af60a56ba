/** The speaker's half of early marking: which nodes it reports as lost. losses.ts has the controller's half. */

/** The controller needs two reports, so one reporter may fail. More would only load the API server. */
const REPORTERS = 3
/** A majority that is gone for longer was not only stalled: the switch may have failed. */
const LONGEST_STALL_MS = 3_000
/** The ports of a switch return one by one, and the last ones get this time before they count as lost. */
const AWAIT_PORTS_MS = 5_000

export interface Hearing {
  readonly self: string
  /** The nodes that have a speaker's pod. */
  readonly speakers: ReadonlySet<string>
  /** The other nodes whose heartbeats arrive on any link. */
  readonly heard: readonly string[]
  readonly rank: (reporter: string, lost: string) => string
  readonly now: number
}

export interface LostReport {
  readonly lost: readonly string[]
  /** When each node was heard last. A node that was never heard may be on another LAN, so its silence means nothing. */
  readonly heardAt: ReadonlyMap<string, number>
  /** It is undefined while this speaker hears a majority. */
  readonly minoritySince: number | undefined
  /** The last time at which the majority had been gone for longer than a stall. */
  readonly cutOffAt: number
}

export const NO_LOST_REPORT: LostReport = { lost: [], heardAt: new Map(), minoritySince: undefined, cutOffAt: -Infinity }

/**
 * A speaker that hears a majority reports the nodes that are silent now. Without a majority it adds no node. It keeps its report through a
 * stall of another speaker, because the controller would otherwise begin its probes again. Among three nodes, one death and one stall
 * already cost the majority.
 */
export function findLostNodes({ self, speakers, heard, rank, now }: Hearing, last: LostReport): LostReport {
  const living = new Set([self, ...heard].filter((node) => speakers.has(node)))
  const heardAt = new Map([...last.heardAt, ...heard.map((node) => [node, now] as const)])
  const hasMajority = 2 * living.size > speakers.size
  const minoritySince = last.minoritySince ?? now
  const cutOffAt = now - minoritySince > LONGEST_STALL_MS ? now : last.cutOffAt

  const isSilent = (node: string): boolean => speakers.has(node) && !living.has(node)
  const isAwaited = (node: string): boolean => (heardAt.get(node) ?? now) < cutOffAt && now - cutOffAt < AWAIT_PORTS_MS
  const isReporter = (lost: string): boolean => {
    const own = rank(self, lost)
    return [...living].filter((node) => rank(node, lost) < own).length < REPORTERS
  }
  const suspects = hasMajority ? [...heardAt.keys()] : last.lost
  const lost = suspects.filter((node) => isSilent(node) && !isAwaited(node) && isReporter(node)).sort()
  return { lost, heardAt, minoritySince: hasMajority ? undefined : minoritySince, cutOffAt }
}
