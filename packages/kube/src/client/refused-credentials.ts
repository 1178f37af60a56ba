/**
 * An API server ends an HTTP/2 connection whose credentials it refuses, so every further request would cost it a handshake. After
 * two such answers in a row, requests with the same credentials get the last answer without being sent, for a time that grows.
 */
import { isDeepStrictEqual } from 'node:util'
import type { ApiFailure } from './failure.ts'
import type { Credentials } from './kubeconfig/connection.ts'

const FIRST_PAUSE_MS = 250
const LONGEST_PAUSE_MS = 5_000

interface Refusal {
  readonly credentials: Credentials
  readonly failure: ApiFailure
  readonly pauseMs: number
  readonly until: number
}

export class RefusedCredentials {
  #last: Refusal | undefined

  /** Returns the cached 401 while requests with these credentials are paused. */
  find(credentials: Credentials, now: number): ApiFailure | undefined {
    const last = this.#lastRefusalOf(credentials)
    return last !== undefined && now < last.until ? last.failure : undefined
  }

  /** Records the server's response to these credentials. `failure` is its 401, or undefined if it has accepted them. */
  note(credentials: Credentials, failure: ApiFailure | undefined, now: number): void {
    const last = this.#lastRefusalOf(credentials)
    // Requests that were in flight when the pause began do not extend it.
    if (failure !== undefined && last !== undefined && now < last.until) return
    const pauseMs = last === undefined ? 0 : Math.min(Math.max(2 * last.pauseMs, FIRST_PAUSE_MS), LONGEST_PAUSE_MS)
    this.#last = failure && { credentials, failure, pauseMs, until: now + pauseMs }
  }

  #lastRefusalOf({ headers, tls }: Credentials): Refusal | undefined {
    const former = this.#last?.credentials
    return former !== undefined && isDeepStrictEqual(former.headers, headers) && former.tls.cert === tls.cert
      ? this.#last
      : undefined
  }
}
