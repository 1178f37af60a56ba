/** A cordon changes one name in the list `lasting` of every entry. On 1,000 nodes, neither thread should treat that as a new table. */
import { sameEntry, sameNames, type TableEntry } from '@clarion/core'

/** The owner of an address and its successors are among so many candidates, unless many nodes have failed. */
const NEXT_CANDIDATES = 5

export const differsOnlyInCordons = (before: TableEntry, now: TableEntry): boolean =>
  sameEntry({ ...before, lasting: now.lasting }, now)

/** Whether cordons are the only change, and concern neither the next candidates nor this node, while no holder is cordoned. */
export function isDistantCordon(before: TableEntry, now: TableEntry, linkOwners: readonly string[], self: string): boolean {
  if (before.lasting === now.lasting || now.terminating !== undefined || !differsOnlyInCordons(before, now)) return false
  const isLasting = ({ candidates, lasting = candidates }: TableEntry, node: string) => lasting.includes(node)
  const listNext = (entry: TableEntry): readonly string[] => {
    const inOrder = (entry.preferred ?? entry.candidates).values()
    return [...inOrder.filter((node) => isLasting(entry, node)).take(NEXT_CANDIDATES)]
  }
  return (
    sameNames(listNext(before), listNext(now)) &&
    isLasting(before, self) === isLasting(now, self) &&
    linkOwners.every((node) => isLasting(before, node) && isLasting(now, node))
  )
}

/** The places of the candidates that `lasting` leaves out. undefined: it is no part of them in their order. */
export function findGaps({ candidates, lasting = candidates }: TableEntry): readonly number[] | undefined {
  const gaps: number[] = []
  for (let i = 0; i < candidates.length; i++) if (candidates[i] !== lasting[i - gaps.length]) gaps.push(i)
  return gaps.length + lasting.length === candidates.length ? gaps : undefined
}

export function withGaps(entry: TableEntry, gaps: readonly number[]): TableEntry {
  if (gaps.length === 0) return { ...entry, lasting: undefined }
  const lasting = [...entry.candidates]
  for (const gap of gaps.toReversed()) lasting.splice(gap, 1)
  return { ...entry, lasting }
}
