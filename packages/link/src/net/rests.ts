import type { Clock } from '@clarion/program/clock'

/** The end of a rest is a wake-up too, so a rest saves nothing unless more frames than these arrive during it. */
const FRAMES_PER_REST = 2
/** So many frames beyond that rate make a socket busy. The heartbeats of a few nodes may arrive together by chance. */
const BURST = 8
/** Node's timers fire up to so much early, which is not worth another wait. */
const EARLY_MS = 2

/**
 * A busy socket rests after each reading, because every wake-up costs more than reading another frame. `rest` makes it rest, or ends that.
 * Returns the function to call after each reading.
 */
export function createRests(clock: Clock, restMs: number, rest: (rests: boolean) => void): (frames: number) => void {
  let readAt = Number.NEGATIVE_INFINITY
  let surplus = 0
  let isResting = false
  const wake = () => {
    const leftMs = readAt + restMs - clock.now() // others have read it meanwhile, by `receive`
    if (leftMs > EARLY_MS) return void clock.after(leftMs, wake)
    isResting = false
    rest(false)
  }
  return (frames) => {
    const now = clock.now()
    const allowed = (FRAMES_PER_REST * (now - readAt)) / restMs
    surplus = Math.min(2 * BURST, Math.max(0, surplus - allowed) + frames)
    readAt = now
    if (isResting || surplus <= BURST) return
    isResting = true
    rest(true)
    clock.after(restMs, wake)
  }
}
