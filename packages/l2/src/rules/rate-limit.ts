/** A token bucket that stores only one number: the time up to which passed items are paid for (GCRA, ITU-T I.371). Times are in ms. */
export interface RateLimit {
  /** Takes a token, and returns false if none is available now. */
  take(now: number): boolean
  /** Returns the time from which `take` succeeds. */
  readyAt(): number
  /** Returns the time from which the bucket is full again, so that it can be discarded. */
  fullAt(): number
}

/** Creates a limit that passes at most `burst + t * perSecond` items in any t seconds. */
export function createRateLimit(perSecond: number, burst: number): RateLimit {
  const interval = 1_000 / perSecond
  const slack = interval * (burst - 1)
  let accounted = Number.NEGATIVE_INFINITY
  return {
    take(now) {
      if (now < accounted - slack) return false
      accounted = Math.max(now, accounted) + interval
      return true
    },
    readyAt: () => accounted - slack,
    fullAt: () => accounted,
  }
}
