/** Leaves the machine's stalls out of measured times. A real node has its own CPUs, so a test must not blame the product for them. */
import type { Span } from '../instruments/stalls.ts'
import { type Breach, SILENCE_MS } from './history.ts'

/** The other speakers take over from an owner that stalls for about 300 ms. They count from its last heartbeat, up to 100 ms before the stall. */
const TAKEOVER_STALL_MS = 200

/** Returns the milliseconds of the span in which nothing stalled. Stalls that overlap count once. */
export function measureWithoutStalls({ from, until }: Span, stalls: readonly Span[]): number {
  let runningMs = 0
  let countedUntil = from
  for (const stall of stalls.toSorted((a, b) => a.from - b.from)) {
    runningMs += Math.max(0, Math.min(stall.from, until) - countedUntil)
    countedUntil = Math.max(countedUntil, stall.until)
  }
  return runningMs + Math.max(0, until - countedUntil)
}

/**
 * Returns the breaches that exceed `limitMs` even without the stalls, each with its remaining time.
 *
 * A long stall of the owner rightly moves its IP. The records then show two answerers until the owner has been silent for SILENCE_MS or has
 * its IP back, so that time belongs to the stall.
 */
export function discountStalls(breaches: readonly Breach[], stalls: readonly Span[], limitMs: number): readonly Breach[] {
  const withTakeovers = stalls.map(({ from, until }) => ({
    from,
    until: until - from >= TAKEOVER_STALL_MS ? until + SILENCE_MS : until,
  }))
  return breaches.flatMap((breach): readonly Breach[] => {
    if (breach.breach === 'NothingHeard') return [breach]
    const ms = measureWithoutStalls(breach, breach.breach === 'TwoAnswerers' ? withTakeovers : stalls)
    return ms > limitMs ? [{ ...breach, ms }] : []
  })
}
