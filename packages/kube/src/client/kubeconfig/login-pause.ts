/**
 * Each start of a login plugin can call an identity provider, or open a browser. If a login fails or is refused, the next one follows at
 * once, because tokens do expire. Further ones wait longer and longer.
 */
const PAUSES_MS = [0, 2_000, 4_000, 8_000, 16_000]
const LONGEST_PAUSE_MS = 30_000
/** A login that has worked for this long resets the backoff. */
const RESET_AFTER_MS = 30_000

/** The backoff between the starts of a login plugin. */
export class LoginPause {
  #failures = 0
  #pausedUntil = Number.NEGATIVE_INFINITY

  isOver(now: number): boolean {
    return now >= this.#pausedUntil
  }

  /** A login has failed, or the server has refused its credentials after it had served for `servedMs`. */
  noteFailure(servedMs: number, now: number): void {
    if (servedMs >= RESET_AFTER_MS) this.#failures = 0
    this.#pausedUntil = now + (PAUSES_MS[this.#failures++] ?? LONGEST_PAUSE_MS)
  }
}
