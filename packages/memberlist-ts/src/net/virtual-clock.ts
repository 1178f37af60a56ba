import type { Clock } from './clock.ts'

export interface VirtualClock extends Clock {
  /** Advances the time, and runs the timers that fall due in order, including those that they start. */
  advance(ms: number): void
  /** Like `advance`, for code with promises: pending microtasks run before each timer and at the end. */
  pass(ms: number): Promise<void>
  /** Time passes and nothing runs, as while a machine is suspended. */
  sleep(ms: number): void
  /** Timers that are neither run nor cancelled. */
  waiting(): number
}

interface Alarm {
  readonly at: number
  readonly run: () => void
}

/** If more timers than this run at one instant, they form an endless loop. The clock then throws, so that no test hangs. */
const MAX_AT_ONCE = 200_000

/** Time that passes only by calls: thirty seconds of a cluster take milliseconds, and are always the same. */
export function virtualClock(start = 0): VirtualClock {
  let now = start
  let ranAtOnce = 0
  const alarms: Alarm[] = [] // by time, then in the order of their calls

  /** Runs the earliest timer that is due by `until`. Returns false if there is none. */
  const runNext = (until: number): boolean => {
    const [next] = alarms
    if (next === undefined || next.at > until) return false
    alarms.shift()
    ranAtOnce = next.at > now ? 1 : ranAtOnce + 1
    if (ranAtOnce > MAX_AT_ONCE) throw new Error(`time stands still at ${now} ms: timers start each other without end`)
    now = Math.max(now, next.at)
    next.run()
    return true
  }

  return {
    now: () => now,
    after(ms, run) {
      const alarm = { at: now + Math.max(0, ms), run }
      alarms.splice(firstIndexAfter(alarm.at, alarms), 0, alarm)
      return () => {
        let index = firstIndexAfter(alarm.at, alarms) - 1
        while (alarms[index]?.at === alarm.at && alarms[index] !== alarm) index--
        if (alarms[index] === alarm) alarms.splice(index, 1)
      }
    },
    advance(ms) {
      const until = now + ms
      while (runNext(until)) {}
      now = until
    },
    async pass(ms) {
      const until = now + ms
      do await drainMicrotasks()
      while (runNext(until))
      now = until
    },
    sleep(ms) {
      now += ms
    },
    waiting: () => alarms.length,
  }
}

/** Resolves when all pending microtasks have run, because Node runs an immediate only then. */
const drainMicrotasks = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))

function firstIndexAfter(at: number, alarms: readonly Alarm[]): number {
  let low = 0
  let high = alarms.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((alarms[middle]?.at ?? 0) <= at) low = middle + 1
    else high = middle
  }
  return low
}
