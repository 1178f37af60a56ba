/**
 * Finds "unsteady" nodes, whose heartbeats the other speakers lose again and again. The web UI and `doctor` use these numbers and texts,
 * and the alert ClarionNodeLostRepeatedly has its own copy of them.
 */

/** The window in which a speaker counts its losses of a node's heartbeats. */
export const LOSSES_WITHIN_MS = 600_000
const MIN_LOSSES = 3

/** One speaker has lost the heartbeats of the node `count` times in the last ten minutes. */
export interface NodeLosses {
  readonly node: string
  readonly count: number
}

/** Takes the counts of all speakers, and returns the highest one of each node that some speaker has lost at least MIN_LOSSES times. */
export function findUnsteadyNodes(reports: readonly (readonly NodeLosses[])[]): readonly NodeLosses[] {
  const often = reports.flat().filter(({ count }) => count >= MIN_LOSSES)
  // The counts ascend, and a Map keeps the last entry of each node.
  return [...new Map(often.toSorted((a, b) => a.count - b.count).map((losses) => [losses.node, losses])).values()]
}

export const describeLosses = (count: number): string => `its heartbeats were lost ${count} times in ten minutes`

export const UNSTEADY_REMEDY =
  'check its cable and whether the machine stalls. The profile steady tolerates longer stalls: set speaker.failoverProfile=steady'
