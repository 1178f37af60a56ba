import type { Clock } from '@clarion/program/clock'

/** The end of a pause is a wake-up too, so a pause saves nothing unless more frames than this arrive during it. */
const FRAMES_PER_PAUSE = 2
/**
 * A socket is busy once it is this many frames ahead of that rate. The heartbeats of a few nodes may arrive together by chance.
 */
const BURST_FRAMES = 8
/** Node's timers fire up to this much early, which is not worth another wait. */
const EARLY_MS = 2

/**
 * Pauses a busy socket for `pauseMs` after a read, so that frames are read in batches: a wake-up costs more than reading another
 * frame. Returns the function to call after each read.
 */
export function createReadPauses(
  clock: Clock,
  pauseMs: number,
  setPaused: (isPaused: boolean) => void,
): (frames: number) => void {
  let readAt = Number.NEGATIVE_INFINITY
  // A leaky bucket: each frame adds one, and FRAMES_PER_PAUSE drain away in each `pauseMs`.
  let surplus = 0
  let isPaused = false
  const endPause = () => {
    const leftMs = readAt + pauseMs - clock.now() // A call of `receive` during the pause extends it.
    if (leftMs > EARLY_MS) return void clock.after(leftMs, endPause)
    isPaused = false
    setPaused(false)
  }
  return (frames) => {
    const now = clock.now()
    const drained = (FRAMES_PER_PAUSE * (now - readAt)) / pauseMs
    surplus = Math.min(2 * BURST_FRAMES, Math.max(0, surplus - drained) + frames)
    readAt = now
    if (isPaused || surplus <= BURST_FRAMES) return
    isPaused = true
    setPaused(true)
    clock.after(pauseMs, endPause)
  }
}
