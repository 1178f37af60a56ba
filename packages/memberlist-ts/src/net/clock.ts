/** The source of time, so that a whole cluster can run on a virtual clock. */
export interface Clock {
  /** Milliseconds, monotonic; only differences have a meaning. */
  now(): number
  /** Runs once after so many milliseconds; the returned function cancels it. */
  after(ms: number, run: () => void, slackMs?: number): () => void
  /** True: this clock may wait up to `slackMs` longer, so that several timers share one wake-up. */
  readonly usesSlack?: boolean
}

export const realClock: Clock = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, Math.max(0, ms)) // Node prints a warning for a negative delay.
    return () => clearTimeout(timer)
  },
}
