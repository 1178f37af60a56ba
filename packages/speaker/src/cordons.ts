/**
 * Helps both threads to process a cordon cheaply. A table entry lists the nodes that may announce an address (`candidates`), and those of
 * them that are neither cordoned nor unavailable (`lasting`; if there are none, the best of the others). So one cordon can change every
 * entry, and on 1,000 nodes that must not cost as much as a new table.
 *
 * packed-table.ts uses this file to send less, and the worker's candidate-table.ts to decide less. A link owner is the node that answers
 * for an address on one interface's LAN.
 */
import { sameEntry, sameNames, type TableEntry } from '@clarion/core'

/** As a rule, the next owners of an address are among this many first uncordoned candidates. */
const LEADING_CANDIDATES = 5

export const differsOnlyInCordons = (before: TableEntry, after: TableEntry): boolean =>
  sameEntry({ ...before, lasting: after.lasting }, after)

/**
 * Whether an entry has changed only by cordons that need no new decision at once: the leading uncordoned candidates are the same, this
 * node's own cordon is unchanged, and no link owner is or was cordoned.
 */
export function isDistantCordon(before: TableEntry, after: TableEntry, linkOwners: readonly string[], self: string): boolean {
  if (before.lasting === after.lasting || after.terminating !== undefined || !differsOnlyInCordons(before, after)) return false
  const isLasting = ({ candidates, lasting = candidates }: TableEntry, node: string) => lasting.includes(node)
  const listLeading = (entry: TableEntry): readonly string[] => {
    const inOrder = (entry.preferred ?? entry.candidates).values()
    return [...inOrder.filter((node) => isLasting(entry, node)).take(LEADING_CANDIDATES)]
  }
  return (
    sameNames(listLeading(before), listLeading(after)) &&
    isLasting(before, self) === isLasting(after, self) &&
    linkOwners.every((node) => isLasting(before, node) && isLasting(after, node))
  )
}

/**
 * Returns the indexes of the candidates that `lasting` omits, such as cordoned ones, or undefined if it is no subsequence of `candidates`.
 */
export function findGaps({ candidates, lasting = candidates }: TableEntry): readonly number[] | undefined {
  const gaps: number[] = []
  for (let i = 0; i < candidates.length; i++) if (candidates[i] !== lasting[i - gaps.length]) gaps.push(i)
  return gaps.length + lasting.length === candidates.length ? gaps : undefined
}

/** The inverse of `findGaps`: returns the entry with `lasting` set to its candidates without those at the given indexes. */
export function withGaps(entry: TableEntry, gaps: readonly number[]): TableEntry {
  if (gaps.length === 0) return { ...entry, lasting: undefined }
  const lasting = [...entry.candidates]
  for (const gap of gaps.toReversed()) lasting.splice(gap, 1)
  return { ...entry, lasting }
}
