/** A wait that doubles each time. */
export interface Backoff {
  /** The first wait, in milliseconds. */
  readonly first: number
  /** The wait stops doubling at this many milliseconds. */
  readonly longest: number
}

/** The backoff for transient failures. */
export const FAST_BACKOFF: Backoff = { first: 100, longest: 10_000 }

/** The backoff for failures that last until somebody acts, such as a missing permission or CRD. */
export const SLOW_BACKOFF: Backoff = { first: 1_000, longest: 30_000 }

const MAX_RETRY_AFTER_MS = 60_000

/** Returns the wait after it has doubled so many times. */
export function doubledMs(doublings: number, { first, longest }: Backoff): number {
  return Math.min(longest, first * 2 ** doublings)
}

/**
 * Returns the milliseconds to wait after this many failures in a row: the server's Retry-After, and then a random part of the doubled wait.
 * This full jitter keeps the clients of one server from retrying at the same moment.
 */
export function backoffMs(failures: number, backoff: Backoff, random: () => number, retryAfterMs = 0): number {
  return Math.min(retryAfterMs, MAX_RETRY_AFTER_MS) + random() * doubledMs(failures - 1, backoff)
}

/** Parses Retry-After (RFC 9110 §10.2.3), which has seconds or a date, into milliseconds. `now` is milliseconds since the epoch. */
export function retryAfter(text: string | undefined, now: number): number | undefined {
  if (text === undefined) return undefined
  if (/^\d{1,9}$/.test(text.trim())) return Number(text) * 1_000
  const date = Date.parse(text)
  return Number.isNaN(date) ? undefined : Math.max(0, date - now)
}
