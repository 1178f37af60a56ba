/** Checks in the recorded ARP frames that one node at a time answers for an IP. */
import { type ArpRecord, conflicts, SILENCE_MS } from '../judges/history.ts'
import type { StageWatch } from './stage.ts'

/** How long two machines may answer for a moving address. Longer is a fault. */
const MAX_CONFLICT_MS = 2_000

/** Returns the longest time in ms during which two machines claimed the IP, or 0 without an overlap. */
export const longestConflict = (records: readonly ArpRecord[], ip: string): number =>
  Math.max(0, ...conflicts(records, ip).map(({ from, until }) => until - from))

/** Returns the longest time in which two nodes answered, and throws if that exceeds MAX_CONFLICT_MS. */
export function oneAtATime(records: readonly ArpRecord[], ip: string): number {
  const ms = longestConflict(records, ip)
  if (ms > MAX_CONFLICT_MS) throw new Error(`two nodes answered for ${ip} at the same time for ${Math.round(ms)} ms`)
  return ms
}

/** Waits until one machine alone has answered for the IP for `calmMs`, counted from `since`, and returns its MAC. */
export async function settledOwner(
  watch: StageWatch,
  ip: string,
  since: number,
  within: number,
  calmMs = SILENCE_MS,
): Promise<string> {
  const claim = await watch.waitFor(
    ({ at, mac, ip: heard }) => {
      if (heard !== ip || at < since + calmMs) return false
      const last = watch.records().filter((r) => r.ip === ip && r.at > at - calmMs && r.at <= at)
      return last.every((r) => r.mac === mac)
    },
    `one node alone to answer for ${ip} for ${calmMs} ms`,
    within,
  )
  return claim.mac
}
