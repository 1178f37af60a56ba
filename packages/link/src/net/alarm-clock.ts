/**
 * A clock that wakes its thread only when a timer is due. Node's timers cannot do that: a cancelled one still wakes the thread, and others
 * fire up to 2 ms early, so their owner must wait again. Each heartbeat that arrives cancels a timer.
 *
 * The counters, the pass over the addresses and an empty turn of gossip have slack: they may wait for the wake-up of the next
 * heartbeat. BGP and BFD use Node's timers.
 */
import { type Clock, systemClock } from '@clarion/program/clock'
import { loadNative, type Native } from './native.ts'

interface Timer {
  readonly dueAt: number
  readonly latestAt: number
  readonly run: () => void
}

/** Each change looks at all waiting timers, so this clock suits dozens of them, not thousands. */
export function createAlarmClock(openAlarm: Native['openAlarm'] = loadNative().openAlarm, base: Clock = systemClock): Clock {
  const timers = new Set<Timer>()
  let ringsAt: number | undefined
  let isRinging = false

  const setAlarm = openAlarm(() => {
    const now = base.now()
    const due = [...timers].filter(({ dueAt }) => dueAt <= now).sort((a, b) => a.latestAt - b.latestAt)
    isRinging = true
    ringsAt = undefined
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
