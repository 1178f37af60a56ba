/**
 * A clock that wakes its thread only when a timer is due. Node's timers cannot do that: a cancelled one still wakes the thread, and others
 * fire up to 2 ms early, so their owner must wait again. Each heartbeat that arrives cancels a timer.
 *
 * A timer with "slack" may run that much later, so that it shares a wake-up, usually that of the next heartbeat. Periodic work
 * that is not urgent uses this, such as reading counters or an empty turn of gossip. BGP and BFD use Node's timers.
 */
import { type Clock, systemClock } from '@clarion/program/clock'
import { loadNative, type Native } from './native.ts'

interface Timer {
  readonly dueAt: number
  /** `dueAt` plus the slack. The alarm is set for the earliest of these times, and then runs all timers that are due. */
  readonly latestAt: number
  readonly run: () => void
}

/** Creates the clock. Setting or cancelling a timer scans all waiting ones, so it suits dozens of timers, not thousands. */
export function createAlarmClock(openAlarm: Native['openAlarm'] = loadNative().openAlarm, base: Clock = systemClock): Clock {
  const timers = new Set<Timer>()
  let ringsAt: number | undefined
  let isRinging = false

  const setAlarm = openAlarm(() => {
    const now = base.now()
    const due = [...timers].filter(({ dueAt }) => dueAt <= now).sort((a, b) => a.latestAt - b.latestAt)
    isRinging = true
    ringsAt = undefined
    // A timer may cancel a later one, which `delete` then no longer finds.
    for (const timer of due) if (timers.delete(timer)) timer.run()
    isRinging = false
    updateAlarm()
  })

  const updateAlarm = (): void => {
    if (isRinging) return
    let next = Number.POSITIVE_INFINITY
    for (const { latestAt } of timers) if (latestAt < next) next = latestAt
    if (next !== ringsAt) setAlarm(next - base.now())
    ringsAt = next
  }

  return {
    now: base.now,
    usesSlack: true,
    after(ms, run, slackMs = 0) {
      if (!(ms > 0)) return base.after(0, run)
      const dueAt = base.now() + ms
      const timer = { dueAt, latestAt: dueAt + slackMs, run }
      timers.add(timer)
      updateAlarm()
      return () => {
        if (timers.delete(timer)) updateAlarm()
      }
    },
  }
}
