import { type IncomingMessage, Agent as PlainAgent, request as plainRequest, type RequestOptions } from 'node:http'
import { request, Agent as TlsAgent } from 'node:https'
import { createSecureContext } from 'node:tls'
import { messageOf } from '../error-of.ts'
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Connection, Credentials, Tls } from './kubeconfig/connection.ts'
import { connectionFault, expiredCertificate } from './tls-fault.ts'

const CONNECT_WITHIN = 10_000 // ms, TLS included
const TCP_KEEPALIVE = 15_000 // ms of silence; a dead peer is noticed at most 10 s later

export interface HttpRequest {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
  /** The request fails after so long without a byte. */
  readonly silence: number // ms
  /** Ends the request; a request that was sent may still be done. */
  readonly signal: AbortSignal
  /** Called when everything is ready to be sent: a reason not to send it. */
  readonly lastLook?: (() => string | undefined) | undefined
}

export interface Dialling {
  readonly url: string
  readonly headers: Credentials['headers']
  readonly tls: Tls
  readonly proxy: PlainAgent | undefined
}

/** All its connections are alike; Node would compare them by a text with all certificates, made several times for each request. */
class OneServerAgent extends TlsAgent {
  constructor(tls: Tls) {
    // Without a shared context each connection parses the certificates, into memory that the garbage collector does not count.
    super({ keepAlive: true, keepAliveMsecs: TCP_KEEPALIVE, ...tls, secureContext: createSecureContext(tls) })
  }

  override getName(): string {
    return 'server'
  }
}

/** One keep-alive agent for all calls to one server. */
export class ApiTransport {
  readonly #connection: Connection
  readonly #userAgent: string
  #agent: PlainAgent | TlsAgent | undefined
  /** The certificates of the agent: if they change, a new agent is made. */
  #made: Tls | undefined

  constructor(connection: Connection, userAgent: string) {
    this.#connection = connection
    this.#userAgent = userAgent
  }

  /** Sends it and resolves with the head of the answer; the caller reads the rest. Never rejects. */
  async send(http: HttpRequest): Promise<IncomingMessage | ApiFailure> {
    let credentials: Credentials
    let agent: PlainAgent | TlsAgent
    try {
      credentials = await this.#connection.credentials.read()
      agent = credentials.proxy ?? this.#agentFor(credentials.tls)
    } catch (error) {
      return noAnswer('NoCredentials', messageOf(error))
    }
    if (http.signal.aborted) return noAnswer('TimedOut', 'ended before it was sent')
    const no = http.lastLook?.()
    return no === undefined ? this.#exchange(http, credentials, agent) : noAnswer('MayNotWrite', no)
  }

  /** The options for a WebSocket to the server. Rejects with a sentence if there are no credentials. */
  async dialling(path: string): Promise<Dialling> {
    const { server } = this.#connection
    const { headers, tls, proxy } = await this.#connection.credentials.read()
    const scheme = server.protocol === 'https:' ? 'wss:' : 'ws:'
    return {
      url: `${scheme}//${server.host}${server.pathname.replace(/\/$/, '')}${path}`,
      headers: { 'user-agent': this.#userAgent, ...headers },
      tls,
      proxy,
    }
  }

  /** The credentials were refused: the next request looks for newer ones. */
  forgetCredentials(): void {
    this.#connection.credentials.forget()
  }

  /** Why the server may have refused the credentials, as far as they show it. `now`: milliseconds since the epoch. */
  credentialsFault(now: number): string | undefined {
    return expiredCertificate(this.#made?.cert, now)
  }

  close(): void {
    this.#agent?.destroy()
  }

  #exchange(http: HttpRequest, credentials: Credentials, agent: PlainAgent | TlsAgent): Promise<IncomingMessage | ApiFailure> {
    const { server } = this.#connection
    const options: RequestOptions = {
      agent,
      host: server.hostname.replace(/^\[|\]$/g, ''),
      port: server.port,
      method: http.method,
      path: `${server.pathname.replace(/\/$/, '')}${http.path}`,
      headers: Object.entries({
        host: server.host,
        accept: 'application/json',
        'user-agent': this.#userAgent,
        ...credentials.headers,
        ...(http.body === undefined ? {} : { 'content-length': String(Buffer.byteLength(http.body)) }),
        ...http.headers,
      }).flat(), // Node writes a list as it is; it sets fields of an object one by one, which costs a tenth of the request
      timeout: CONNECT_WITHIN,
    }
    const secure = server.protocol === 'https:'
    const asked = secure ? request(options) : plainRequest(options)
    // Destroyed without an error, and not by the option `signal`: a socket whose answer has just ended would emit that error after its
    // listeners were removed, and end the program.
    const abort = () => void asked.destroy()
    http.signal.addEventListener('abort', abort, { once: true })
    asked.on('close', () => http.signal.removeEventListener('abort', abort))
    let silent = false
    asked.on('timeout', () => {
      silent = true
      this.#distrust(agent)
      asked.destroy()
    })
    asked.on('socket', (socket) => {
      const connected = () => void socket.setTimeout(http.silence)
      if (socket.connecting) socket.once(secure ? 'secureConnect' : 'connect', connected)
      else connected()
      socket.setKeepAlive(true, TCP_KEEPALIVE)
    })
    const answer = new Promise<IncomingMessage | ApiFailure>((resolve) => {
      let isAnswered = false
      asked.on('response', (head) => {
        isAnswered = true
        // Behind a load balancer a new connection may lead to another server.
        if ((head.statusCode ?? 0) >= 500) asked.shouldKeepAlive = false
        resolve(head)
      })
      asked.on('error', (error) => {
        if (asked.reusedSocket && http.method === 'GET' && !isAnswered && !silent) {
          this.#distrust(agent) // the server closed the idle connection at this moment
          resolve(this.send(http))
          return
        }
        const message = silent ? 'nothing was heard for too long' : connectionFault(error)
        resolve(noAnswer(http.signal.aborted || silent ? 'TimedOut' : 'Unreachable', message))
      })
    })
    asked.end(http.body)
    return answer
  }

  /** A connection fell silent or was closed: idle ones may be dead too, and would make the next requests fail. */
  #distrust(agent: PlainAgent | TlsAgent): void {
    if (agent === this.#agent) this.#agent = undefined
    for (const sockets of Object.values(agent.freeSockets)) for (const socket of sockets ?? []) socket.destroy()
  }

  #agentFor(tls: Tls): PlainAgent | TlsAgent {
    const made = this.#made
    if (this.#agent !== undefined && tls.ca === made?.ca && tls.cert === made?.cert && tls.key === made?.key) return this.#agent
    // The former agent finishes its requests; the server closes its idle connections.
    this.#agent =
      this.#connection.server.protocol === 'https:'
        ? new OneServerAgent(tls)
        : new PlainAgent({ keepAlive: true, keepAliveMsecs: TCP_KEEPALIVE })
    this.#made = tls
    return this.#agent
  }
}
