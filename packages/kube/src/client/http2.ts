/**
 * An HTTP/2 connection, which watches and requests share. While a request is open, optional pings show whether the server
 * lives (RFC 9113 §6.7). An unanswered ping first becomes "late", so that the transport can try another connection, and after
 * five seconds the server counts as "silent".
 */
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2'
import type { Clock } from '@clarion/program/clock'
import type { Dialled } from './dial.ts'
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Credentials } from './kubeconfig/connection.ts'
import { type HttpAnswer, type HttpRequest, type Link, NOT_PROCESSED, pathAt, SILENT } from './link.ts'
import { connectionFault } from './tls-fault.ts'

const PING_EVERY_MS = 1_000
const LATE_AFTER_MS = 400
/** A ping is late after the larger of this many round-trip times and LATE_AFTER_MS, capped at half of SILENT_AFTER_MS. */
const LATE_AFTER_TRIPS = 4
const SILENT_AFTER_MS = 5_000
/** HTTP/2's own window of 64 kB would make a list wait for a round trip sixteen times per megabyte. */
const WINDOW_BYTES = 1_048_576

export interface Http2Events {
  /** A ping is overdue. `answered` is aborted when the server is heard after all, or the pings stop. */
  late(answered: AbortSignal): void
  /** The server has sent nothing for SILENT_AFTER_MS after a ping. */
  silent(): void
  /** The server takes no more requests on this connection (GOAWAY). Those that it has taken go on. */
  draining(): void
  /** The connection is closed. */
  ended(): void
}

export class Http2Link implements Link {
  readonly #server: URL
  readonly #dialled: Dialled
  readonly #session: ClientHttp2Session
  readonly #clock: Clock
  readonly #events: Http2Events
  readonly #sendsPings: boolean
  #openStreams = 0
  /** The last stream that the server will process, according to its GOAWAY. */
  #lastStreamId = Number.POSITIVE_INFINITY
  /** The transport has stopped using this connection. It sends no more pings, and is reset when its last stream ends. */
  #isRetired = false
  #hasAnswered = false
  #fault: Error | undefined
  #roundTripMs = 0
  /** Set while a ping waits for its acknowledgement. */
  #pendingPing: AbortController | undefined
  #cancelTimer: (() => void) | undefined

  constructor(server: URL, dialled: Dialled, clock: Clock, events: Http2Events, sendsPings: boolean) {
    this.#sendsPings = sendsPings
    this.#server = server
    this.#dialled = dialled
    this.#clock = clock
    this.#events = events
    const settings = { enablePush: false, initialWindowSize: WINDOW_BYTES }
    this.#session = connect(server.origin, { createConnection: () => dialled.socket, settings })
    this.#session.once('connect', (session: ClientHttp2Session) => session.destroyed || session.setLocalWindowSize(WINDOW_BYTES))
    this.#session.on('error', (error: Error) => {
      this.#fault ??= error
    })
    this.#session.on('goaway', (_code, lastStreamId: number) => {
      this.#lastStreamId = lastStreamId
      events.draining()
    })
    this.#session.once('close', events.ended)
    this.#session.unref()
  }

  /** Whether the server's limit of streams is reached. A further request would wait, perhaps behind watches that never end. */
  get isFull(): boolean {
    return this.#openStreams >= (this.#session.remoteSettings?.maxConcurrentStreams ?? Number.POSITIVE_INFINITY)
  }

  get isOpen(): boolean {
    return !this.#session.closed && !this.#session.destroyed
  }

  async send(http: HttpRequest, credentials: Credentials): Promise<HttpAnswer | ApiFailure> {
    const { method, path, body, signal } = http
    const target = { ':method': method, ':authority': this.#server.host, ':path': pathAt(this.#server, path) }
    const stream = this.#session.request(
      { ...target, ...credentials.headers, ...http.headers },
      { endStream: body === undefined },
    )
    const wasInUse = this.#hasAnswered
    let hasTimedOut = false
    const cancel = (): void => {
      stream.close(constants.NGHTTP2_CANCEL)
      // `close` alone would wait until the server has read the request's body.
      stream.destroy()
    }
    signal.addEventListener('abort', cancel, { once: true })
    stream.setTimeout(http.idleTimeoutMs, () => {
      hasTimedOut = true
      cancel()
    })
    this.#onStreamOpened()
    if (body !== undefined) stream.end(body)
    return new Promise((resolve) => {
      stream.on('response', (headers) => {
        this.#hasAnswered = true
        if (http.watchIdleTimeoutMs !== undefined) stream.setTimeout(http.watchIdleTimeoutMs)
        resolve({
          status: headers[':status'] ?? 0,
          retryAfter: headers['retry-after'],
          date: headers.date,
          warning: headers.warning,
          encoding: headers['content-encoding'],
          body: stream,
        })
      })
      stream.on('error', () => {}) // The event `close` follows.
      stream.on('close', () => {
        signal.removeEventListener('abort', cancel)
        this.#onStreamClosed()
        // After a response, the promise is settled and these calls do nothing. `Reconnected` means that a connection that used to
        // work has closed, so a new one is worth a try.
        if (signal.aborted || hasTimedOut) resolve(noAnswer('TimedOut', SILENT))
        else if (this.#wasNotProcessed(stream)) resolve(NOT_PROCESSED)
        else resolve(noAnswer(wasInUse && !this.isOpen ? 'Reconnected' : 'Unreachable', this.#faultOf(stream)))
      })
    })
  }

  /** Pings now, unless a ping is under way, pings are off, or the connection is not in service. */
  ping(): void {
    const mayPing = this.#sendsPings && !this.#isRetired && !this.#session.destroyed && !this.#session.connecting
    if (this.#pendingPing !== undefined || !mayPing) return
    const ping = new AbortController()
    const bytesRead = this.#dialled.socket.bytesRead
    this.#pendingPing = ping
    // Any byte counts as an answer, because the answer to the ping may stand behind a long list.
    const unlessHeard = (then: () => void) => (): void =>
      this.#dialled.socket.bytesRead === bytesRead ? then() : this.#onServerHeard(ping)
    const onAck = (error: Error | null, ms = this.#roundTripMs): void => {
      if (error !== null) return
      this.#roundTripMs = ms
      this.#onServerHeard(ping)
    }
    // Node sends no ping after a GOAWAY. Empty settings are acknowledged too (RFC 9113 §6.5.3), but Node reports a wrong time for them.
    if (this.isOpen) this.#session.ping(onAck)
    else this.#session.settings({}, (error) => onAck(error))
    const onLate = (): void => {
      this.#setTimer(SILENT_AFTER_MS - lateMs, unlessHeard(this.#events.silent))
      this.#events.late(ping.signal)
    }
    const lateMs = Math.min(Math.max(LATE_AFTER_MS, LATE_AFTER_TRIPS * this.#roundTripMs), SILENT_AFTER_MS / 2)
    this.#setTimer(lateMs, unlessHeard(onLate))
  }

  retire(): void {
    this.#isRetired = true
    this.#stopPinging()
    if (this.#openStreams === 0) this.destroy()
  }

  /** Resets the connection without waiting for its open requests. */
  abandon(): void {
    this.#isRetired = true
    this.destroy()
  }

  destroy(): void {
    const { socket, tcp } = this.#dialled
    this.#stopPinging()
    // After an orderly close the kernel goes on sending. A write that was given up would reach the server when it is back, up to minutes later.
    if (this.#isRetired && !tcp.destroyed && socket.writable) tcp.resetAndDestroy()
    this.#session.destroy(new Error(SILENT), constants.NGHTTP2_CANCEL)
    socket.destroy() // The session would wait for a server that reads no more.
  }

  #onServerHeard(ping: AbortController): void {
    if (this.#pendingPing !== ping) return
    this.#stopPinging()
    this.#pingLater()
  }

  #pingLater(): void {
    if (this.#openStreams > 0) this.#setTimer(PING_EVERY_MS, () => this.ping())
  }

  #stopPinging(): void {
    this.#cancelTimer?.()
    this.#pendingPing?.abort('over') // Without a reason, Node builds an error with its stack for each ping.
    this.#pendingPing = undefined
  }

  /** After a pause of this process, timers run before sockets are read. The second timer lets the sockets go first. */
  #setTimer(ms: number, run: () => void): void {
    this.#cancelTimer?.()
    this.#cancelTimer = this.#clock.after(ms, () => {
      this.#cancelTimer = this.#clock.after(1, run)
    })
  }

  /** The first stream references the session, and starts the pings if they are on. An idle connection lets a command exit. */
  #onStreamOpened(): void {
    if (this.#openStreams++ > 0) return
    this.#session.ref()
    if (this.#pendingPing === undefined) this.#pingLater()
  }

  #onStreamClosed(): void {
    if (--this.#openStreams > 0) return
    this.#stopPinging()
    if (this.#isRetired || !this.isOpen) this.destroy()
    else this.#session.unref()
  }

  /** Whether the server has certainly not processed the request. A stream without an id has not even left this process. */
  #wasNotProcessed({ id, rstCode }: ClientHttp2Stream): boolean {
    return rstCode === constants.NGHTTP2_REFUSED_STREAM || (id ?? Number.POSITIVE_INFINITY) > this.#lastStreamId
  }

  #faultOf({ rstCode }: ClientHttp2Stream): string {
    if (this.#fault !== undefined) return connectionFault(this.#fault)
    return this.isOpen ? `the server reset the request with code ${rstCode}` : 'the connection was closed'
  }
}
