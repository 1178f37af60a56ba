import { type Backoff, backoffMs } from './backoff.ts'
import type { Clock } from './clock.ts'

/** Most failed writes are conflicts, which the next try resolves, so the first retries come soon. */
const WRITE_BACKOFF: Backoff = { first: 50, longest: 30_000 }

interface Failure {
  /** The failures of the key in a row. */
  readonly count: number
  readonly cancelTimer: () => void
  /** The retry, until it is called or cancelled. */
  retry: (() => void) | undefined
}

/** Schedules one retry for each key, with a backoff that grows with the key's failures, as client-go's rate-limiting queue does. */
export class RetryQueue<Key> {
  readonly #clock: Clock
  readonly #random: () => number
  readonly #backoff: Backoff
  readonly #failures = new Map<Key, Failure>()

  constructor(clock: Clock, random: () => number, backoff = WRITE_BACKOFF) {
    this.#clock = clock
    this.#random = random
    this.#backoff = backoff
  }

  /** Counts a failure, and calls `retry` after the backoff, in place of any earlier retry of the key. */
  failed(key: Key, retry: () => void): void {
    this.cancel(key)
    const count = (this.#failures.get(key)?.count ?? 0) + 1
    const cancelTimer = this.#clock.after(backoffMs(count, this.#backoff, this.#random), () => this.#retryNow(key))
    this.#failures.set(key, { count, cancelTimer, retry })
  }

  /** Cancels the key's retry, but remembers its failures. */
  cancel(key: Key): void {
    const failure = this.#failures.get(key)
    if (failure === undefined) return
    failure.cancelTimer()
    failure.retry = undefined
  }

  /** Cancels the key's retry, and resets its backoff. Call it when the work is done, or no longer wanted. */
  forget(key: Key): void {
    this.cancel(key)
    this.#failures.delete(key)
  }

  isWaiting(key: Key): boolean {
    return this.#failures.get(key)?.retry !== undefined
  }

  /** Calls every waiting retry at once, for when the common cause of the failures is gone. */
  retryAllNow(): void {
    for (const key of [...this.#failures.keys()]) this.#retryNow(key)
  }

  stop(): void {
    for (const key of this.#failures.keys()) this.forget(key)
  }

  #retryNow(key: Key): void {
    const retry = this.#failures.get(key)?.retry
    this.cancel(key)
    retry?.()
  }
}
