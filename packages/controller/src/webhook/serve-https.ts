/** The HTTPS server of the webhooks. It limits the size and the duration of requests, and its certificate can be replaced while it runs. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse, type ServerHttp2Session } from 'node:http2'
import { createServer } from 'node:https'
import type { Socket } from 'node:net'
import type { PlainObject } from '@clarion/kinds'
import { fromJson, toJson } from '@clarion/kube'
import { type Clock, limitConnections, type TlsOptions } from '@clarion/program'
import type { Served } from '../certificates/read-certificates.ts'

export interface Reply {
  readonly status: number
  readonly body: PlainObject
}

export interface ServeHttpsOptions {
  readonly host: string | undefined
  /** With 0 the server takes any free port. */
  readonly port: number
  readonly http2: boolean
  readonly tls: TlsOptions
  /** Returns the handler for a path, or undefined for an unknown path. */
  readonly findHandler: (path: string) => ((body: unknown) => Promise<Reply>) | undefined
  readonly clock: Clock
  readonly onListening: (port: number) => void
  readonly onFault: (why: string) => void
}

export interface HttpsServer {
  /** Serves this certificate to new connections. The server begins to listen when it gets its first certificate. */
  useCertificate(served: Served): void
  /** Begins to drain: the server still answers, but closes each connection afterwards, so that the next request can reach another pod. */
  drain(): void
  /** Closes the server. Requests in progress get CLOSE_WITHIN_MS to finish. */
  close(): Promise<void>
}

type Request = IncomingMessage | Http2ServerRequest
type Response = ServerResponse | Http2ServerResponse

/** An AdmissionReview has an object and its former version, of at most 3 MiB each (etcd accepts less), and some text around them. */
const MAX_BODY_BYTES = 7 * 1_048_576
/** The limit for the bodies of all requests in progress together. */
const MAX_BYTES = 64 * 1_048_576
const MAX_CONNECTIONS = 512
const RETRY_MS = 500
const CLOSE_WITHIN_MS = 2_000
/** This exceeds the 90 s for which API servers keep an idle connection. If we closed it first, a request of theirs could race with that. */
const KEEP_ALIVE_MS = 120_000
const TIMES = { requestTimeout: 10_000, headersTimeout: 5_000, keepAliveTimeout: KEEP_ALIVE_MS }

export function serveHttps(options: ServeHttpsOptions): HttpsServer {
  const { host, port, clock, onListening, onFault } = options
  let bytesInProgress = 0
  let isDraining = false
  const handler = (request: Request, response: Response) => {
    answer(request, response).catch((error: unknown) => {
      onFault(String(error))
      send(response, { status: 500, body: { error: 'see the log' } })
    })
  }
  let server: ReturnType<typeof open> | undefined
  const sockets = new Set<Socket>()
  const sessions = new Set<ServerHttp2Session>()
  let cancelRetry = () => {}

  async function answer(request: Request, response: Response): Promise<void> {
    if (isDraining && request.httpVersionMajor === 1) response.setHeader('connection', 'close')
    const handle = options.findHandler(request.url?.split('?')[0] ?? '')
    if (handle === undefined) return send(response, { status: 404, body: { error: 'not found' } })
    if (request.method !== 'POST') return send(response, { status: 405, body: { error: 'POST only' } })
    let bodyBytes = 0
    try {
      const pieces: Buffer[] = []
      for await (const piece of request) {
        bodyBytes += piece.length
        bytesInProgress += piece.length
        if (bodyBytes > MAX_BODY_BYTES)
          return send(response, { status: 413, body: { error: `more than ${MAX_BODY_BYTES} bytes` } })
        if (bytesInProgress > MAX_BYTES) return send(response, { status: 503, body: { error: 'too many requests' } })
        pieces.push(piece)
      }
      const body = parseBody(Buffer.concat(pieces).toString('utf8'))
      return send(response, body === undefined ? { status: 400, body: { error: 'no JSON' } } : await handle(body))
    } catch (error) {
      if (!request.complete) return // The client has disconnected, so nobody waits for an answer.
      throw error
    } finally {
      bytesInProgress -= bodyBytes
    }
  }

  function open({ cert, key }: Served) {
    const secure = { ...options.tls, cert, key, ...TIMES, handshakeTimeout: TIMES.headersTimeout }
    const opened = options.http2 ? createSecureServer({ ...secure, allowHTTP1: true }, handler) : createServer(secure, handler)
    limitConnections(opened, MAX_CONNECTIONS)
    opened.on('connection', (socket: Socket) => {
      sockets.add(socket)
      socket.once('close', () => sockets.delete(socket))
    })
    opened.on('session', (session: ServerHttp2Session) => {
      sessions.add(session)
      session.once('close', () => sessions.delete(session))
    })
    opened.on('listening', () => {
      const address = opened.address()
      onListening(typeof address === 'object' && address !== null ? address.port : port)
    })
    opened.on('error', (error: Error) => {
      onFault(error.message)
      cancelRetry = clock.after(RETRY_MS, () => opened.listen(port, host))
    })
    opened.listen(port, host)
    return opened
  }

  return {
    useCertificate(served) {
      try {
        if (server === undefined) server = open(served)
        else server.setSecureContext({ ...options.tls, ...served })
      } catch (error) {
        onFault(String(error)) // TLS may reject a key, for example as too short. The former certificate then stays in use.
      }
    },
    drain() {
      isDraining = true
      for (const session of sessions) session.close() // An HTTP/2 session still answers its requests in progress.
    },
    async close() {
      cancelRetry()
      const closing = server
      if (closing === undefined) return
      await new Promise<void>((resolve) => {
        const cancel = clock.after(CLOSE_WITHIN_MS, () => {
          for (const socket of sockets) socket.destroy()
        })
        closing.close(() => {
          cancel()
          resolve()
        })
        if ('closeIdleConnections' in closing) closing.closeIdleConnections()
      })
    },
  }
}

function parseBody(text: string): unknown {
  try {
    return fromJson(text) // Unlike JSON.parse it keeps large integers exact, such as the address count of an IPv6 pool.
  } catch {
    return undefined
  }
}

function send(response: Response, { status, body }: Reply): void {
  if (response.headersSent) return
  const { req } = response
  response.statusCode = status
  response.setHeader('content-type', 'application/json')
  if (status === 413 || status === 503) response.once('finish', () => req.destroy()) // The rest of an oversized body is never read.
  response.end(toJson(body))
}
