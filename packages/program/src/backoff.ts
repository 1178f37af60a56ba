import type { Clock } from '@clarion/program/clock'

/**
 * An exponential backoff with full jitter: each wait is a random time up to a limit that doubles. The jitter keeps the clients of
 * one server from retrying at the same moment.
 */
export interface Backoff {
  /** The limit of the first wait, in milliseconds. */
  readonly first: number
  /** The limit stops doubling at this many milliseconds. */
  readonly longest: number
}

/** The backoff for transient failures. */
export const FAST_BACKOFF: Backoff = { first: 100, longest: 10_000 }

/** The backoff for failures that last until somebody acts, such as a missing permission or CRD. */
export const SLOW_BACKOFF: Backoff = { first: 1_000, longest: 30_000 }

const MAX_RETRY_AFTER_MS = 60_000

/** Returns the milliseconds to wait after this many failures in a row. The backoff is added to the server's Retry-After. */
export function backoffMs(failures: number, backoff: Backoff, random: () => number, retryAfterMs = 0): number {
  const limit = Math.min(backoff.longest, backoff.first * 2 ** Math.min(failures - 1, 30))
  return Math.min(retryAfterMs, MAX_RETRY_AFTER_MS) + random() * limit
}

/** Parses Retry-After (RFC 9110 §10.2.3), which has seconds or a date, into milliseconds. `now` is milliseconds since the epoch. */
export function retryAfter(text: string | undefined, now: number): number | undefined {
  if (text === undefined) return undefined
  if (/^\d{1,9}$/.test(text.trim())) return Number(text) * 1_000
  const date = Date.parse(text)
  return Number.isNaN(date) ? undefined : Math.max(0, date - now)
}

/** Resolves after `ms`, or when the signal is aborted during the wait. */
export function pause(ms: number, clock: Clock, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      cancel()
      signal.removeEventListener('abort', finish)
      resolve()
    }
    const cancel = clock.after(ms, finish)
    signal.addEventListener('abort', finish)
  })
}
