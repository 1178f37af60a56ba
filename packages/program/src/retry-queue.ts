/** Exponential back-off for each key, with full jitter: a retry waits a random time up to a limit, which doubles with each failure. */
import type { Clock } from '@clarion/program'

const FIRST_MS = 50
const MAX_MS = 30_000

export interface Backoff<K> {
  /** Counts a failure, and calls `again` after the back-off. A success of the key in between cancels that call. */
  failed(key: K, again: () => void): void
  succeeded(key: K): void
  /** Whether the key is backing off: it has failed, and its `again` has not been called yet. */
  isWaiting(key: K): boolean
  /** Calls every waiting `again` at once, for when the common cause of the failures is gone. */
  retryAllNow(): void
  stop(): void
}

interface Failure {
  readonly count: number
  cancel: () => void
  /** The retry, until it has been called. */
  again: (() => void) | undefined
}

export function createBackoff<K>(clock: Clock, random: () => number): Backoff<K> {
  const failures = new Map<K, Failure>()
  const run = (failure: Failure) => {
    const { again } = failure
    failure.again = undefined
    again?.()
  }
  return {
    failed(key, again) {
      const before = failures.get(key)
      before?.cancel()
      const count = (before?.count ?? 0) + 1
      const limit = Math.min(MAX_MS, FIRST_MS * 2 ** (count - 1))
      const failure: Failure = { count, cancel: () => {}, again }
      failure.cancel = clock.after(random() * limit, () => run(failure))
      failures.set(key, failure)
    },
    succeeded(key) {
      failures.get(key)?.cancel()
      failures.delete(key)
    },
    isWaiting: (key) => failures.get(key)?.again !== undefined,
    retryAllNow() {
      for (const failure of [...failures.values()]) {
        failure.cancel()
        run(failure)
      }
    },
    stop() {
      for (const { cancel } of failures.values()) cancel()
      failures.clear()
    },
  }
}
