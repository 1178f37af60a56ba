import type { PlainObject } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import { pause, type Spacing, waitAfter } from './backoff.ts'
import type { ApiFailure } from './failure.ts'
import { parseAnswer, toJson } from './json.ts'
import type { HttpRequest } from './link.ts'
import { type AnswerEnd, readLines, readText } from './reading.ts'
import { ApiTransport, type Dialling, type TransportOptions } from './transport.ts'
import type { Priority } from './window.ts'
import { afterAnswer, FIRST_WINDOW, Slots } from './window.ts'

const WRITE_WITHIN = 10_000 // ms for the whole write; the server gives it up after the same time
const READ_SILENCE = 30_000 // ms without a byte
const READS_AT_ONCE = 16
const READ_REPEATS = 2 // after an answer that broke off
const CLOCKS_MAY_DIFFER = 3_000 // ms: the header Date has whole seconds, and comes late
/** A command repeats its requests for so long after a 429, however many it makes. The spacing keeps its requests from colliding again. */
const BUSY_FOR_MS = 30_000
const WHILE_BUSY: Spacing = { first: 500, longest: 4_000 }

export interface ClientOptions extends TransportOptions {
  /** It repeats a request after a 429. The controller and the speakers do not need that, because they plan each request again. */
  readonly waitsIfBusy?: boolean | undefined
}

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** With its query. */
  readonly path: string
  readonly body?: PlainObject | undefined
  /** The type of a PATCH: RFC 7386, Kubernetes' strategic merge (lists by key, built-in kinds only), or server-side apply. */
  readonly patch?: 'merge' | 'strategic' | 'apply' | undefined
  /** The media type of a GET's answer, if it is to be another form of JSON than the whole object. */
  readonly accept?: string | undefined
  /** Called last, when the request is ready to be sent: a sentence refuses it. */
  readonly lastLook?: (() => string | undefined) | undefined
  /** Milliseconds that it may take, read when it begins. A write takes 10 s at most. */
  readonly within?: (() => number) | undefined
  /** Its place among the writes that wait. */
  readonly priority?: Priority | undefined
  /** Receives the headers Warning of a good answer, joined by commas. */
  readonly warned?: ((header: string) => void) | undefined
  /** Gets the length of the answer's text. */
  readonly onLength?: ((characters: number) => void) | undefined
}

export type ApiAnswer = { readonly ok: true; readonly body: unknown } | ApiFailure

export interface WatchRequest {
  readonly path: string
  /** Milliseconds without a byte after which an open request is given up. */
  readonly silence: number
  readonly signal: AbortSignal
  /** The answer ends by itself and cannot be resumed, as a log. It stays with its server when the watches move. */
  readonly isFinite?: boolean
  readonly opened: () => void
  readonly line: (text: string) => void
}

/** JSON to one API server: one connection, a limit for writes and reads, and every failure as a value. */
export class ApiClient {
  readonly #options: ClientOptions
  readonly #transport: ApiTransport
  readonly #ownsTransport: boolean
  readonly #clock: Clock
  readonly #wallNow: () => number
  readonly #writes = new Slots(() => this.#window.size)
  readonly #reads = new Slots(() => READS_AT_ONCE)
  readonly #underWay = new Set<AbortController>()
  readonly #closing = new AbortController()
  #window = FIRST_WINDOW
  /** Until then, on the clock, the server wants no writes. */
  #quietUntil = 0
  /** The server has answered every request with 429 since then. */
  #busySince: number | undefined

  constructor(options: ClientOptions, shared?: ApiTransport) {
    const { clock, wallNow } = options
    this.#options = options
    this.#transport = shared ?? new ApiTransport(options)
    this.#ownsTransport = shared === undefined
    this.#clock = clock
    this.#wallNow = wallNow
  }

  /** A client on the same connection with limits of its own: its requests do not wait behind a thousand writes of this one. */
  sibling(): ApiClient {
    return new ApiClient(this.#options, this.#transport)
  }

  /** The name of the kubeconfig's context. A pod has none. */
  get context(): string | undefined {
    return this.#options.connection.context
  }

  /** The namespace of that context, or of the pod in which this program runs. */
  get namespace(): string | undefined {
    return this.#options.connection.namespace
  }

  /** Checks at once whether the server lives, and moves to another one if it does not. */
  ping(): void {
    this.#transport.ping()
  }

  /** Is aborted when the server next answers any request after it could not be reached. */
  get returned(): AbortSignal {
    return this.#transport.returned
  }

  /**
   * Milliseconds since the epoch: our own time, unless the server's clock differs much from it. The server's clock wins because it
   * sets the creation times from which the waits of a restore count, and validates the webhooks' certificate.
   */
  serverNow(): number {
    const own = this.#wallNow()
    const servers = this.#transport.serverNow() ?? own
    return Math.abs(servers - own) > CLOCKS_MAY_DIFFER ? servers : own
  }

  /** One request and its whole answer. Never rejects. A write without an answer may have been done. */
  request(request: ApiRequest): Promise<ApiAnswer> {
    return this.#options.waitsIfBusy ? this.#repeatWhileBusy(request) : this.#enqueue(request)
  }

  /** The server has not processed a request that it answers with 429, so a write may be repeated too. */
  async #repeatWhileBusy(request: ApiRequest): Promise<ApiAnswer> {
    let answer = await this.#enqueue(request)
    const own = this.#clock.now() + Math.min(BUSY_FOR_MS, request.within?.() ?? BUSY_FOR_MS)
    for (let tries = 1; !answer.ok && answer.status === 429 && !this.#closing.signal.aborted; tries++) {
      this.#busySince ??= this.#clock.now()
      const until = Math.min(own, this.#busySince + BUSY_FOR_MS)
      const ms = waitAfter(tries, WHILE_BUSY, Math.random, answer.retryAfter)
      if (this.#clock.now() + ms > until) return { ...answer, message: `the server stays too busy (${answer.message})` }
      await pause(ms, this.#clock, this.#closing.signal)
      answer = await this.#enqueue(request)
    }
    this.#busySince = undefined
    return answer
  }

  #enqueue(request: ApiRequest): Promise<ApiAnswer> {
    return request.method === 'GET'
      ? this.#reads.run(() => this.#ask(request))
      : this.#writes.run(() => this.#write(request), request.priority)
  }

  /** Each line of a streamed answer, until it ends, fails, is silent for too long, or `signal`. Never rejects. */
  async watch(request: WatchRequest): Promise<AnswerEnd> {
    const left = request.isFinite ? new AbortController().signal : this.#transport.left
    const end = await this.#stream({ ...request, signal: AbortSignal.any([request.signal, this.#closing.signal, left]) })
    return !end.ok && end.status === undefined && left.aborted ? left.reason : end
  }

  async #stream({ path, silence, signal, opened, line }: WatchRequest): Promise<AnswerEnd> {
    const head = await this.#transport.send({
      method: 'GET',
      path,
      headers: {},
      silence: Math.min(silence, READ_SILENCE),
      watchSilence: silence,
      signal,
    })
    if (head.status === 401) this.#transport.forgetCredentials()
    if ('ok' in head) return head
    opened()
    return readLines(head.body, line)
  }

  /** The options for a WebSocket to the server. Rejects with a sentence if there are no credentials. */
  dialling(path: string, signal?: AbortSignal): Promise<Dialling> {
    return this.#transport.dialling(path, signal)
  }

  /** Ends all open requests. */
  close(): void {
    this.#closing.abort()
    for (const exchange of this.#underWay) exchange.abort()
    if (this.#ownsTransport) this.#transport.close()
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
    if (this.#options.isPatient) {
      const login = await this.#transport.awaitCredentials(this.#closing.signal)
      if ('ok' in login) return login
    }
    const deadline = new AbortController()
    const within = withinOf(request)
    const cancel = within === undefined ? () => {} : this.#clock.after(within, () => deadline.abort())
    if (this.#closing.signal.aborted) deadline.abort()
    this.#underWay.add(deadline) // AbortSignal.any costs more than the rest of a request's bookkeeping
    try {
      for (let left = request.method === 'GET' ? READ_REPEATS : 0; ; left--) {
        const head = await this.#transport.send(httpOf(request, within, deadline.signal))
        if ('ok' in head) return head
        if (head.warning !== undefined) request.warned?.(head.warning)
        const read = await readText(head.body, head.encoding)
        if (read.ok) request.onLength?.(read.text.length)
        if (read.ok) return parseAnswer(read.text)
        if (left === 0 || deadline.signal.aborted) return read
      }
    } finally {
      cancel()
      this.#underWay.delete(deadline)
    }
  }
}

const PATCHES = {
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml', // JSON is YAML
}

function withinOf({ method, within }: ApiRequest): number | undefined {
  const max = method === 'GET' ? Number.POSITIVE_INFINITY : WRITE_WITHIN
  const ms = Math.min(max, within?.() ?? max)
  return ms === Number.POSITIVE_INFINITY ? undefined : Math.max(1, Math.round(ms)) // 0 would mean the server's own limit
}

function httpOf(
  { method, path, body, patch, accept, lastLook }: ApiRequest,
  within: number | undefined,
  signal: AbortSignal,
): HttpRequest {
  const type = patch === undefined ? 'application/json' : PATCHES[patch]
  const limit = `${path.includes('?') ? '&' : '?'}timeout=${within}ms`
  return {
    method,
    path: method === 'GET' ? path : `${path}${limit}`,
    headers: body === undefined ? { 'accept-encoding': 'gzip', ...(accept && { accept }) } : { 'content-type': type },
    body: body === undefined ? undefined : toJson(body),
    silence: READ_SILENCE,
    signal,
    lastLook,
  }
}
