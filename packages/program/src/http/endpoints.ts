/** The two small HTTP servers of a program: health (`/healthz`, `/readyz`) and metrics (`/metrics`). */
import {
  createServer,
  type IncomingMessage,
  type Server as PlainServer,
  type RequestListener,
  type ServerResponse,
} from 'node:http'
import type { Server as SecureServer } from 'node:https'
import { pipeline, Readable } from 'node:stream'
import type { Clock } from '../clock.ts'
import { limitConnections } from './limit-connections.ts'

/** Returns the reasons why the program is not ready, or an empty list if it is. */
export type Readiness = () => readonly string[]

export interface HttpEndpoint {
  /** Resolves with the port once the server listens. */
  readonly listening: Promise<number>
  close(): Promise<void>
}

const RETRY_MS = 500

/** The timeouts of the servers in milliseconds, so that slow or idle clients cannot occupy their connections. */
export const LIMITS = { requestTimeout: 10_000, headersTimeout: 5_000, keepAliveTimeout: 5_000 } as const
const MAX_CONNECTIONS = 64

/** Starts listening, and retries after an error, so that a new pod can start while the old one still holds the port. */
export function listenOn(
  server: PlainServer | SecureServer,
  host: string | undefined,
  port: number,
  clock: Clock,
  onFault: (why: string) => void,
): HttpEndpoint {
  limitConnections(server, MAX_CONNECTIONS)
  let cancelRetry = () => {}
  const listening = new Promise<number>((resolve) => {
    server.on('listening', () => {
      const address = server.address()
      resolve(typeof address === 'object' && address !== null ? address.port : port)
    })
  })
  server.on('error', (error) => {
    onFault(error.message)
    cancelRetry = clock.after(RETRY_MS, () => server.listen(port, host))
  })
  server.listen(port, host)
  const close = async () => {
    cancelRetry()
    server.closeAllConnections()
    await new Promise<void>((resolve) => server.close(() => resolve()))
  }
  return { listening, close }
}

/** Returns the path without the query, because probes and scrapers add parameters such as `?verbose`. */
const pathOf = ({ url = '' }: IncomingMessage): string => url.replace(/\?.*$/s, '')

/** Handles a GET of an additional JSON endpoint on the health port. */
export type Page = (query: URLSearchParams) => PageAnswer | Promise<PageAnswer>

export interface PageAnswer {
  readonly status: number
  /** A JSON value, or a Readable of JSON lines, which is destroyed when the client disconnects or stops reading. */
  readonly body: unknown
}

/**
 * The Host headers for which pages are served. This stops DNS rebinding, by which a web site could read them through a browser on
 * the node.
 */
const LOOPBACK_HOST = /^(localhost|127\.0\.0\.1|\[::1\])(:\d+)?$/i

const STALLED_AFTER_MS = 30_000

function sendPage(response: ServerResponse, { status, body }: PageAnswer): void {
  if (body instanceof Readable) {
    response.setTimeout(STALLED_AFTER_MS).writeHead(status, { 'content-type': 'application/x-ndjson' })
    // Listen on the request, because a pipelined response that waits behind another one never emits `close`.
    response.req.on('close', () => body.destroy())
    pipeline(body, response, () => {})
  } else response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body)}\n`)
}

/**
 * Serves the probes. `/healthz` fails with the reasons from `liveness`, and `/readyz` also with those from `readiness`. `pages`
 * are further endpoints by path. They have no authentication, so pass them only if `host` is the loopback address.
 */
export function serveHealth(
  host: string | undefined,
  port: number,
  readiness: Readiness,
  clock: Clock,
  onFault: (why: string) => void,
  pages: Readonly<Record<string, Page>> = {},
  liveness: () => readonly string[] = () => [],
): HttpEndpoint {
  const handler: RequestListener = (request, response) => {
    const url = request.method === 'GET' ? URL.parse(request.url ?? '', 'http://host') : null
    const page = url !== null && Object.hasOwn(pages, url.pathname) ? pages[url.pathname] : undefined
    if (url !== null && page !== undefined) return servePage(page, url.searchParams, request, response)
    const path = pathOf(request)
    const problems = path === '/readyz' ? [...liveness(), ...readiness()] : liveness()
    if (path === '/healthz' || path === '/readyz') sendProbeResult(response, problems)
    else response.writeHead(404).end()
  }
  return listenOn(createServer(LIMITS, handler), host, port, clock, onFault)
}

function servePage(page: Page, query: URLSearchParams, request: IncomingMessage, response: ServerResponse): void {
  if (!LOOPBACK_HOST.test(request.headers.host ?? '')) {
    sendPage(response, { status: 403, body: { error: 'the host is not localhost' } })
    return
  }
  Promise.resolve(page(query)).then(
    (answer) => sendPage(response, answer),
    (error: unknown) => sendPage(response, { status: 500, body: { error: String(error) } }),
  )
}

function sendProbeResult(response: ServerResponse, problems: readonly string[]): void {
  response.writeHead(problems.length === 0 ? 200 : 503, { 'content-type': 'text/plain' })
  response.end(`${problems.join('\n') || 'ok'}\n`)
}

/** Prometheus text at `/metrics`. */
export const metricsHandler =
  (render: () => Promise<string>): RequestListener =>
  (request, response) => {
    if (pathOf(request) !== '/metrics') {
      response.writeHead(404).end()
      return
    }
    render().then(
      (body) => response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' }).end(body),
      (error: unknown) => response.writeHead(500).end(String(error)),
    )
  }

/** Serves `/metrics` without TLS or authentication. It is meant for the loopback address. */
export const serveMetrics = (
  host: string,
  port: number,
  render: () => Promise<string>,
  clock: Clock,
  onFault: (why: string) => void,
): HttpEndpoint => listenOn(createServer(LIMITS, metricsHandler(render)), host, port, clock, onFault)
