/** Time as an interface, so that everything that waits also runs on a virtual clock. */
export interface Clock {
  /** Milliseconds, monotonic. */
  now(): number
  /** Runs once after `ms`, with 0 after the present work; the returned function cancels it. */
  after(ms: number, run: () => void, slackMs?: number): () => void
  /** True: this clock may wait up to `slackMs` longer, so that several timers share one wake-up. */
  readonly usesSlack?: boolean
}

/** Node's global is a getter, which costs more than reading the time. */
const { performance } = globalThis

export const systemClock: Clock = {
  now: () => performance.now(),
  after(ms, run) {
    if (ms === 0) {
      const soon = setImmediate(run) // a timer of 0 takes a whole millisecond, which every new Service would wait
      return () => clearImmediate(soon)
    }
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  },
}

/** Its timers keep no program alive. */
export const backgroundClock: Clock = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms).unref()
    return () => clearTimeout(timer)
  },
}
