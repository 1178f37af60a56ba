/**
 * The HTTP/1.1 client: for proxies, for servers without HTTP/2, and for requests beyond HTTP/2's limit of streams. Each open request
 * has its own connection. There are no pings, so timeouts and TCP keepalive have to find a dead server.
 *
 * A socket has one idle timer, which emits `timeout` on the request. It is set anew in each stage:
 *
 *     until the connection is ready       CONNECT_WITHIN_MS
 *     from then on                        http.idleTimeoutMs
 *     after a watch's response headers    http.watchIdleTimeoutMs, because a healthy watch may be quiet for minutes
 *
 * A deadline for the whole request is up to the caller, who aborts `http.signal`.
 */
import { Agent as PlainAgent, request as plainRequest, type RequestOptions } from 'node:http'
import { request, Agent as TlsAgent } from 'node:https'
import { createSecureContext } from 'node:tls'
import { CONNECT_WITHIN_MS } from './dial.ts'
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Credentials, Tls } from './kubeconfig/connection.ts'
import { type HttpAnswer, type HttpRequest, hostOf, type Link, pathAt, SILENT } from './link.ts'
import { sharedLookup } from './shared-lookup.ts'
import { connectionFault } from './tls-fault.ts'
import { type TlsOptions, tlsOptionsFor } from './tls-options.ts'

/** Keepalive probes begin after this idle time. They find a dead peer at most 10 s later. */
const TCP_KEEPALIVE_MS = 15_000
/** By default Node tries one IP of a host name for only 250 ms before the next, which is too little for a distant server. */
const AGENT_OPTIONS = {
  keepAlive: true,
  keepAliveMsecs: TCP_KEEPALIVE_MS,
  autoSelectFamilyAttemptTimeout: 2_000,
  lookup: sharedLookup,
}

/**
 * An agent with a constant key for its socket pool. Node's own key contains all certificates, and is built several times per
 * request.
 */
class OneServerAgent extends TlsAgent {
  constructor(tls: TlsOptions) {
    // Without a shared context each connection parses the certificates, into memory that the garbage collector does not count.
    super({ ...AGENT_OPTIONS, ...tls, secureContext: createSecureContext(tls) })
  }

  override getName(): string {
    return 'server'
  }
}

export class Http1Link implements Link {
  readonly #server: URL
  readonly #agent: PlainAgent

  constructor(server: URL, tls: Tls) {
    this.#server = server
    this.#agent = server.protocol === 'https:' ? new OneServerAgent(tlsOptionsFor(server, tls)) : new PlainAgent(AGENT_OPTIONS)
  }

  send(http: HttpRequest, credentials: Credentials): Promise<HttpAnswer | ApiFailure> {
    const server = this.#server
    const agent = credentials.proxy ?? this.#agent
    const options: RequestOptions = {
      agent,
      host: hostOf(server),
      port: server.port,
      method: http.method,
      path: pathAt(server, http.path),
      // Node writes an array of headers as it is. An object would be set field by field, which costs a tenth of the request.
      headers: Object.entries({
        host: server.host,
        ...credentials.headers,
        ...(http.body === undefined ? {} : { 'content-length': String(Buffer.byteLength(http.body)) }),
        ...http.headers,
      }).flat(),
      timeout: CONNECT_WITHIN_MS,
    }
    const isTls = server.protocol === 'https:'
    const outgoing = isTls ? request(options) : plainRequest(options)
    const { promise: answer, resolve } = Promise.withResolvers<HttpAnswer | ApiFailure>()
    // Do not replace this with Node's request option `signal`, which destroys the socket with an AbortError. If the response has
    // just ended, the socket has no error listener any more, and that error would crash the program.
    const abort = (): void => {
      outgoing.destroy()
      resolve(noAnswer('TimedOut', SILENT)) // A request that still waits for a proxy's tunnel emits no `error`.
    }
    http.signal.addEventListener('abort', abort, { once: true })
    outgoing.on('close', () => http.signal.removeEventListener('abort', abort))
    let hasTimedOut = false
    outgoing.on('timeout', () => {
      hasTimedOut = true
      closeIdle(agent)
      outgoing.destroy() // Before the response, this leads to the `error` handler below.
    })
    outgoing.on('socket', (socket) => {
      const startIdleTimeout = () => void socket.setTimeout(http.idleTimeoutMs)
      if (socket.connecting) socket.once(isTls ? 'secureConnect' : 'connect', startIdleTimeout)
      else startIdleTimeout()
      socket.setKeepAlive(true, TCP_KEEPALIVE_MS)
    })
    outgoing.on('response', (body) => {
      const { statusCode: status = 0, headers } = body
      // Do not reuse the connection to a failing server. Behind a load balancer, a new one may reach a healthy server.
      if (status >= 500) outgoing.shouldKeepAlive = false
      if (http.watchIdleTimeoutMs !== undefined) body.socket.setTimeout(http.watchIdleTimeoutMs)
      resolve({
        status,
        retryAfter: headers['retry-after'],
        date: headers.date,
        warning: headers.warning,
        encoding: headers['content-encoding'],
        body,
      })
    })
    outgoing.on('error', (error) => {
      const message = hasTimedOut ? SILENT : connectionFault(error)
      if (hasTimedOut) return resolve(noAnswer('TimedOut', message))
      // The server may have closed the idle connection just as we reused it. A GET is safe to send again, and the reason
      // `Reconnected` makes the transport do so.
      const mayRetry = outgoing.reusedSocket && http.method === 'GET'
      if (mayRetry) closeIdle(agent)
      resolve(noAnswer(mayRetry ? 'Reconnected' : 'Unreachable', message))
    })
    outgoing.end(http.body)
    return answer
  }

  retire(): void {
    this.#agent.maxFreeSockets = 0
    closeIdle(this.#agent)
  }

  destroy(): void {
    this.#agent.destroy()
  }
}

/** Closes the idle connections after another one has failed. They may be dead too, and would make the next requests fail. */
function closeIdle({ freeSockets }: PlainAgent): void {
  for (const sockets of Object.values(freeSockets)) for (const socket of sockets ?? []) socket.destroy()
}
