import type { Clock } from './clock.ts'

/** A step of the wall clock is noticed within this time. */
const COMPARE_EVERY_MS = 15_000
/** A smaller change of the wall clock is no jump. It may be NTP's slewing, or the imprecision of a time read from an API server. */
const MIN_STEP_MS = 5_000

export interface Clocks {
  readonly clock: Clock
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
}

/**
 * Calls `onWake` once: at `date`, or soon after the wall clock has jumped in either direction. So `onWake` must check what is
 * due. A plain timer could be late, because it neither follows a corrected clock nor runs during a suspend. With an infinite
 * date, only a jump ends the wait. Returns a function that cancels the wait.
 */
export function atDate({ clock, wallNow }: Clocks, date: number, onWake: () => void): () => void {
  let cancel: () => void
  const wait = (now: number): void => {
    const offset = now - clock.now()
    cancel = clock.after(Math.min(Math.max(0, date - now), COMPARE_EVERY_MS), () => {
      const later = wallNow()
      const hasJumped = Math.abs(later - clock.now() - offset) > MIN_STEP_MS
      if (later >= date || hasJumped) onWake()
      else wait(later)
    })
  }
  wait(wallNow())
  return () => cancel()
}
