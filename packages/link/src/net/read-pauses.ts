/**
 * Saves CPU on a busy socket, as interrupt coalescing does. Waking the thread costs more than reading one more frame. So under
 * load the event loop stops polling the socket for a moment (a "pause"), and then reads the queued frames in one batch.
 */
import type { Clock } from '@clarion/program/clock'

/** The frame rate above which pausing pays. At lower rates it saves nothing, because its timer wakes the thread too. */
const FRAMES_PER_PAUSE = 2
/**
 * Pausing begins after this many frames in excess of FRAMES_PER_PAUSE. A smaller burst may be the heartbeats of a few nodes that
 * arrive together by chance.
 */
const BURST_FRAMES = 8
/** Node's timers fire up to this much early, which is not worth another wait. */
const EARLY_MS = 2

/** Returns the function to call after each read, with the number of frames. It pauses a busy socket for `pauseMs`. */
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
    const leftMs = readAt + pauseMs - clock.now() // A read on demand (`PacketSocket.receive`) extends the pause.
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
