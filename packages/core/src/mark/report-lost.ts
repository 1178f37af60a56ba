/** The speaker's half of early marking: which nodes it reports as lost. losses.ts has the controller's half. */

/** The controller needs two reports, so one reporter may fail. More would only load the API server. */
const REPORTERS = 3

export interface Hearing {
  readonly self: string
  /** The nodes that have a speaker's pod. */
  readonly speakers: ReadonlySet<string>
  /** The other nodes whose heartbeats arrive on any link. */
  readonly heard: readonly string[]
  /** `known` of the last result. */
  readonly known: readonly string[]
  readonly rank: (reporter: string, lost: string) => string
}

export interface LostReport {
  readonly lost: readonly string[]
  /** The nodes that this speaker has heard since it belongs to a majority. */
  readonly known: readonly string[]
}

/** A speaker without a majority forgets all nodes: the ports of a switch return one by one, and the last ones are not lost. */
export function findLostNodes({ self, speakers, heard, known, rank }: Hearing): LostReport {
  const living = new Set([self, ...heard].filter((node) => speakers.has(node)))
  if (2 * living.size <= speakers.size) return { lost: [], known: [] }
  const isReporter = (lost: string) => {
    const own = rank(self, lost)
    return [...living].filter((node) => rank(node, lost) < own).length < REPORTERS
  }
  return {
    lost: known.filter((node) => speakers.has(node) && !living.has(node) && isReporter(node)).sort(),
    known: [...new Set([...known, ...heard])],
  }
}
