/** Notices a fast worker that hangs, so that the liveness probe fails and the kubelet restarts the speaker. */
import type { Clock, Log } from '@clarion/program'

/**
 * A worker that sends nothing for this long counts as hung. A working one reports its counters every second, even without an API server.
 */
const MAX_SILENT_MS = 60_000
const CHECK_EVERY_MS = 5_000
/**
 * If a check is later than this, the main thread did not run either, and the interval does not count as silence of the worker. A restart
 * would not help a paused or starved node.
 */
const MAX_LATE_MS = 1_000

export interface WorkerLiveness {
  /** Records that the worker has sent a message, which shows that it runs. */
  noteMessage(): void
  /** The reasons why the speaker is not live. */
  faults(): readonly string[]
  stop(): void
}

export function watchWorkerLiveness(clock: Clock, log: Log): WorkerLiveness {
  let wasHeard = false
  let silentMs = 0
  let checkedAt = clock.now()

  const check = (): void => {
    const isOnTime = clock.now() - checkedAt <= CHECK_EVERY_MS + MAX_LATE_MS
    if (!wasHeard && isOnTime) {
      silentMs += CHECK_EVERY_MS
      // This logs once. It needs MAX_SILENT_MS to be a multiple of CHECK_EVERY_MS.
      if (silentMs === MAX_SILENT_MS)
        log.error('fast worker hangs: the liveness probe fails', { reason: 'WorkerSilent', silentMs })
    }
    wasHeard = false
    checkedAt = clock.now()
    cancel = clock.after(CHECK_EVERY_MS, check)
  }
  let cancel = clock.after(CHECK_EVERY_MS, check)

  return {
    noteMessage() {
      wasHeard = true
      silentMs = 0
    },
    faults: () => (silentMs >= MAX_SILENT_MS ? ['WorkerSilent'] : []),
    stop: () => cancel(),
  }
}
