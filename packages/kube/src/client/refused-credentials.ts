/**
 * An API server ends an HTTP/2 connection whose credentials it refuses, so every further request would cost it a handshake. After
 * two such answers in a row, requests with the same credentials get the last answer without being sent, for a time that grows.
 */

import { isDeepStrictEqual } from 'node:util'
import { type Backoff, doubledMs } from '@clarion/program/backoff'
import type { ApiFailure } from './failure.ts'
import type { Credentials } from './kubeconfig/connection.ts'

const BACKOFF: Backoff = { first: 250, longest: 5_000 }

interface Refusal {
  readonly credentials: Credentials
  readonly failure: ApiFailure
  /** How many refusals came before this one. */
  readonly earlier: number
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
    const earlier = last === undefined ? 0 : last.earlier + 1
    const pauseMs = earlier === 0 ? 0 : doubledMs(earlier - 1, BACKOFF)
    this.#last = failure && { credentials, failure, earlier, until: now + pauseMs }
  }

  #lastRefusalOf({ headers, tls }: Credentials): Refusal | undefined {
    const former = this.#last?.credentials
    return former !== undefined && isDeepStrictEqual(former.headers, headers) && former.tls.cert === tls.cert
      ? this.#last
      : undefined
  }
}
