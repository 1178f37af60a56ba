import type { Clock } from '@clarion/program'

/** The clock of one program: a killed program has no timers any more, and those of a paused program wait. */
export interface Leash extends Clock {
  /** The same clock without lateness. It draws no random numbers, and pauses and ends together with the program. */
  readonly punctual: Clock
  /** Runs a callback of the program at once, or when its pause ends. */
  run(callback: () => void): void
  pause(): void
  resume(): void
  /** Drops all further callbacks, as when the program is killed. */
  cut(): void
}

/** Wraps the shared clock for one program. Each timer with a delay fires `lateMs()` milliseconds late. */
export function leash(clock: Clock, lateMs: () => number = () => 0): Leash {
  let state: 'running' | 'paused' | 'cut' = 'running'
  const waiting = new Set<() => void>()
  const run = (callback: () => void) => {
    if (state === 'running') callback()
    else if (state === 'paused') waiting.add(callback)
  }
  const after: Clock['after'] = (ms, callback) => {
    const timer = () => callback() // Two timers may have the same callback.
    const cancel = clock.after(ms, () => run(timer))
    return () => {
      cancel()
      waiting.delete(timer)
    }
  }
  const now = () => clock.now()
  return {
    now,
    after: (ms, callback) => after(ms > 0 ? ms + lateMs() : ms, callback),
    punctual: { now, after },
    run,
    pause() {
      state = 'paused'
    },
    resume() {
      state = 'running'
      for (const callback of waiting) callback()
      waiting.clear()
    },
    cut() {
      state = 'cut'
    },
  }
}
