import type { Clock } from './clock.ts'

export interface VirtualClock extends Clock {
  /** Lets so much time pass and runs, in order, all timers that fall due meanwhile, also those set up on the way. */
  advance(ms: number): void
  /** The same for programs with promises: before each timer and at the end all promises settle that depend only on other promises. */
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

/** More timers at one moment show an endless loop, which would hang the test. */
const MAX_AT_ONCE = 200_000

/** Time that passes only by calls: thirty seconds of a cluster take milliseconds, and are always the same. */
export function virtualClock(start = 0): VirtualClock {
  let now = start
  let ranAtOnce = 0
  const alarms: Alarm[] = [] // by time, then in the order of their calls

  /** Whether there was one. */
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
      alarms.splice(placeOf(alarm.at, alarms), 0, alarm)
      return () => {
        let place = placeOf(alarm.at, alarms) - 1
        while (alarms[place]?.at === alarm.at && alarms[place] !== alarm) place--
        if (alarms[place] === alarm) alarms.splice(place, 1)
      }
    },
    advance(ms) {
      const until = now + ms
      while (runNext(until)) {}
      now = until
    },
    async pass(ms) {
      const until = now + ms
      do await settled()
      while (runNext(until))
      now = until
    },
    sleep(ms) {
      now += ms
    },
    waiting: () => alarms.length,
  }
}

/** Immediates run when no microtask is left. */
const settled = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))

function placeOf(at: number, alarms: readonly Alarm[]): number {
  let low = 0
  let high = alarms.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((alarms[middle]?.at ?? 0) <= at) low = middle + 1
    else high = middle
  }
  return low
}
