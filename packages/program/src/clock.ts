/** Time as an interface, so that everything that waits also runs on a virtual clock. */
export interface Clock {
  /** Milliseconds, monotonic. */
  now(): number
  /** Calls `run` once after `ms`, and even with 0 or less only after returning. Returns a function that cancels the timer. */
  after(ms: number, run: () => void, slackMs?: number): () => void
  /** Whether this clock may fire up to `slackMs` late, so that several timers share one wake-up. */
  readonly usesSlack?: boolean
}

/** Resolves after `ms`, or when the signal is aborted during the wait. */
export function pause(ms: number, clock: Pick<Clock, 'after'>, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      cancel()
      signal?.removeEventListener('abort', finish)
      resolve()
    }
    const cancel = clock.after(ms, finish)
    signal?.addEventListener('abort', finish)
  })
}

/** Cached, because Node's global `performance` is a getter that costs more than reading the time. */
const { performance } = globalThis

export const systemClock: Clock = {
  now: () => performance.now(),
  after(ms, run) {
    if (ms <= 0) {
      // setTimeout(0) takes a whole millisecond, which would delay the IP of every new Service.
      const immediate = setImmediate(run)
      return () => clearImmediate(immediate)
    }
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  },
}

/** A clock whose timers do not keep the process alive. */
export const backgroundClock: Clock = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, Math.max(0, ms)).unref()
    return () => clearTimeout(timer)
  },
}
