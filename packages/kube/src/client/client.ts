import type { IncomingMessage } from 'node:http'
import type { Clock } from '@clarion/program/clock'
import type { PlainObject } from '../kinds/plain.ts'
import { pause, retryAfter } from './backoff.ts'
import { type ApiFailure, answered, noAnswer } from './failure.ts'
import { fromJson, toJson } from './json.ts'
import type { Connection } from './kubeconfig/connection.ts'
import { type AnswerEnd, readLines, readText } from './reading.ts'
import { ApiTransport, type Dialling, type HttpRequest } from './transport.ts'
import { afterAnswer, FIRST_WINDOW, Slots } from './window.ts'

const WRITE_WITHIN = 10_000 // ms for the whole write; the server gives it up after the same time
const READ_SILENCE = 30_000 // ms without a byte
const READS_AT_ONCE = 16

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** With its query. */
  readonly path: string
  readonly body?: PlainObject | undefined
  /** The type of a PATCH: RFC 7386, Kubernetes' strategic merge (lists by key, built-in kinds only), or server-side apply. */
  readonly patch?: 'merge' | 'strategic' | 'apply' | undefined
  /** Called last, when the request is ready to be sent: a sentence refuses it. */
  readonly lastLook?: (() => string | undefined) | undefined
  /** Milliseconds that it may take, read when it begins. A write takes 10 s at most. */
  readonly within?: (() => number) | undefined
  /** A write that lets all others go first. */
  readonly unhurried?: boolean | undefined
  /** A write that goes before all that wait. */
  readonly urgent?: boolean | undefined
}

export type ApiAnswer = { readonly ok: true; readonly body: unknown } | ApiFailure

export interface ApiClientOptions {
  readonly connection: Connection
  readonly clock: Clock
  /** Milliseconds since the epoch. */
  readonly wallNow: () => number
  /** `program/version`, for the server's log. */
  readonly userAgent: string
}

export interface WatchRequest {
  readonly path: string
  /** Milliseconds without a byte after which an open request is given up. */
  readonly silence: number
  readonly signal: AbortSignal
  readonly opened: () => void
  readonly line: (text: string) => void
}

/** JSON to one API server: one keep-alive agent, a limit for writes and reads, and every failure as a value. */
export class ApiClient {
  readonly #transport: ApiTransport
  readonly #clock: Clock
  readonly #wallNow: () => number
  readonly #writes = new Slots(() => this.#window.size)
  readonly #reads = new Slots(() => READS_AT_ONCE)
  readonly #underWay = new Set<AbortController>()
  readonly #closing = new AbortController()
  #window = FIRST_WINDOW
  /** Until then, on the clock, the server wants no writes. */
  #quietUntil = 0

  constructor({ connection, clock, wallNow, userAgent }: ApiClientOptions) {
    this.#transport = new ApiTransport(connection, userAgent)
    this.#clock = clock
    this.#wallNow = wallNow
  }

  /** One request and its whole answer. Never rejects. A write without an answer may have been done. */
  request(request: ApiRequest): Promise<ApiAnswer> {
    return request.method === 'GET'
      ? this.#reads.run(() => this.#ask(request))
      : this.#writes.run(() => this.#write(request), request.unhurried, request.urgent)
  }

  /** Each line of a streamed answer, until it ends, fails, is silent for too long, or `signal`. Never rejects. */
  async watch({ path, silence, signal, opened, line }: WatchRequest): Promise<AnswerEnd> {
    const ended = AbortSignal.any([signal, this.#closing.signal])
    const head = await this.#transport.send({
      method: 'GET',
      path,
      headers: {},
      silence: Math.min(silence, READ_SILENCE),
      signal: ended,
    })
    if ('ok' in head) return head
    if (head.statusCode === 401) this.#transport.forgetCredentials()
    if (head.statusCode !== 200) return this.#refusal(head)
    head.socket.setTimeout(silence)
    opened()
    return readLines(head, line)
  }

  /** The options for a WebSocket to the server. Rejects with a sentence if there are no credentials. */
  dialling(path: string): Promise<Dialling> {
    return this.#transport.dialling(path)
  }

  /** Ends all open requests. */
  close(): void {
    this.#closing.abort()
    for (const exchange of this.#underWay) exchange.abort()
    this.#transport.close()
  }

  async #write(request: ApiRequest): Promise<ApiAnswer> {
    while (this.#clock.now() < this.#quietUntil && !this.#closing.signal.aborted)
      await pause(this.#quietUntil - this.#clock.now(), this.#clock, this.#closing.signal)
    const answer = await this.#ask(request)
    const pushedBack = !answer.ok && (answer.status === 429 || answer.status === 503)
    if (answer.ok || pushedBack) this.#window = afterAnswer(this.#window, { underWay: this.#writes.busy, pushedBack })
    if (!answer.ok && answer.retryAfter !== undefined) {
      this.#quietUntil = Math.max(this.#quietUntil, this.#clock.now() + Math.min(answer.retryAfter, WRITE_WITHIN))
    }
    return answer
  }

  async #ask(request: ApiRequest): Promise<ApiAnswer> {
    const first = await this.#exchange(request)
    if (first.ok || first.status !== 401) return first
    this.#transport.forgetCredentials() // their source may have renewed them
    const second = await this.#exchange(request)
    if (second.ok || second.status !== 401) return second
    const why = this.#transport.credentialsFault(this.#wallNow())
    return why === undefined ? second : { ...second, message: `${second.message}: ${why}` }
  }

  async #exchange(request: ApiRequest): Promise<ApiAnswer> {
    const deadline = new AbortController()
    const within = withinOf(request)
    const cancel = within === undefined ? () => {} : this.#clock.after(within, () => deadline.abort())
    if (this.#closing.signal.aborted) deadline.abort()
    this.#underWay.add(deadline) // AbortSignal.any costs more than the rest of a request's bookkeeping
    try {
      const head = await this.#transport.send(httpOf(request, within, deadline.signal))
      if ('ok' in head) return head
      if ((head.statusCode ?? 0) >= 300) return await this.#refusal(head)
      const read = await readText(head)
      return read.ok ? parsed(read.text) : read
    } finally {
      cancel()
      this.#underWay.delete(deadline)
    }
  }

  async #refusal(head: IncomingMessage): Promise<ApiFailure> {
    const read = await readText(head)
    const body = read.ok ? parsed(read.text) : read
    const wait = retryAfter(head.headers['retry-after'], this.#wallNow())
    return answered(head.statusCode ?? 0, body.ok ? body.body : undefined, wait)
  }
}

const PATCHES = {
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml', // JSON is YAML
}

function withinOf({ method, within }: ApiRequest): number | undefined {
  const most = method === 'GET' ? Number.POSITIVE_INFINITY : WRITE_WITHIN
  const ms = Math.min(most, within?.() ?? most)
  return ms === Number.POSITIVE_INFINITY ? undefined : Math.max(1, Math.round(ms)) // 0 would mean the server's own limit
}

function httpOf(
  { method, path, body, patch, lastLook }: ApiRequest,
  within: number | undefined,
  signal: AbortSignal,
): HttpRequest {
  const type = patch === undefined ? 'application/json' : PATCHES[patch]
  const limit = `${path.includes('?') ? '&' : '?'}timeout=${within}ms`
  return {
    method,
    path: method === 'GET' ? path : `${path}${limit}`,
    headers: body === undefined ? {} : { 'content-type': type },
    body: body === undefined ? undefined : toJson(body),
    silence: READ_SILENCE,
    signal,
    lastLook,
  }
}

function parsed(text: string): ApiAnswer {
  try {
    return { ok: true, body: fromJson(text) }
  } catch {
    return noAnswer('NotAnswered', 'the answer is not JSON')
  }
}
