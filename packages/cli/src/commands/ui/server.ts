/**
 * The HTTP server of the web UI. Other local users and web pages can reach its port, and must learn nothing about the cluster.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Writable } from 'node:stream'
import { CommandRefused } from '@clarion/program'
import { type Details, type PageFile, type Route, readRoute, type ServiceTable, type Subject, type Table } from '@clarion/ui'

export interface Site {
  readonly files: ReadonlyMap<string, PageFile>
  /** Streams the view to one browser tab, as server-sent events. */
  follow(page: Writable): void
  find(text: string): Table
  listServices(route: Route): ServiceTable
  describe(subject: Subject, page: number): Promise<Details>
}

export interface PageServer {
  readonly address: string
  close(): void
}

const MAX_CONNECTIONS = 64
/**
 * The allowed Host headers. Any other name could be a DNS rebinding attack. The port is free, because an SSH tunnel may change
 * it.
 */
const OWN_HOST = /^(127\.0\.0\.1|localhost)(:\d+)?$/i

const HEADERS = new Map([
  [
    'Content-Security-Policy',
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'",
  ],
  ['Referrer-Policy', 'no-referrer'],
  ['Cache-Control', 'no-store'],
  ['X-Content-Type-Options', 'nosniff'],
])

/**
 * Serves the UI on 127.0.0.1, below a random secret path. A cookie would not do, because browsers send it to all ports of a host.
 */
export async function servePage(port: number, site: Site): Promise<PageServer> {
  const token = randomBytes(16).toString('hex')

  async function handleRequest(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request
    // The URL has the form /SECRET/PATH?QUERY.
    const [, secret = '', path, query] = /^\/(\w+)(?:\/([^?]*))?(?:\?(.*))?$/.exec(url) ?? []
    if (!OWN_HOST.test(headers.host ?? '')) return refuse(response, 421, 'Use the host name 127.0.0.1 or localhost.')
    if (method !== 'GET' && method !== 'HEAD')
      return refuse(response.setHeader('Allow', 'GET, HEAD'), 405, 'The page only reads.')
    if (!isSameSecret(secret, token)) return refuse(response, 404, 'Open the address that clarion ui has printed.')
    if (path === undefined) return void response.writeHead(303, { Location: `/${token}/` }).end()
    await routeRequest(path, new URLSearchParams(query), site, response)
  }

  const server = createServer((request, response) => {
    handleRequest(request, response.setHeaders(HEADERS)).catch((error: unknown) => refuse(response, 500, String(error)))
  })
  server.maxConnections = MAX_CONNECTIONS
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: NodeJS.ErrnoException) => {
    const why = error.code === 'EADDRINUSE' ? 'another program uses it' : error.message
    throw new CommandRefused(`The page cannot be served on port ${port}: ${why}. Without --port a free one is chosen.`)
  })
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    address: `${origin}/${token}/`,
    close: () => server.close().closeAllConnections(),
  }
}

async function routeRequest(path: string, query: URLSearchParams, site: Site, response: ServerResponse): Promise<void> {
  const file = site.files.get(path)
  if (file !== undefined) return send(response, 200, file)
  // `same-site` is refused too, because browsers send it for a page on another port of this machine.
  const from = response.req.headers['sec-fetch-site']
  if (from === 'cross-site' || from === 'same-site') return refuse(response, 403, 'Only the page itself may read this.')
  if (path === 'events') {
    response.setHeader('Content-Type', 'text/event-stream')
    return response.req.method === 'HEAD' ? void response.end() : site.follow(response)
  }
  if (path === 'find') return sendJson(response, site.find(query.get('q') ?? ''))
  const route = readRoute(String(query))
  if (path === 'services') return sendJson(response, site.listServices(route))
  if (path !== 'details' || route.subject === undefined) return refuse(response, 404, 'The page has no such path.')
  sendJson(response, await site.describe(route.subject, route.detailsPage))
}

function send(response: ServerResponse, status: number, { type, text }: PageFile): void {
  response.writeHead(status, { 'Content-Type': `${type}; charset=utf-8` }).end(text)
}

const sendJson = (response: ServerResponse, value: unknown): void =>
  send(response, 200, { type: 'application/json', text: JSON.stringify(value) })

const refuse = (response: ServerResponse, status: number, message: string): void =>
  send(response, status, { type: 'text/plain', text: `${message}\n` })

const digest = (text: string): Buffer => createHash('sha256').update(text).digest()
/** Compares in constant time. Both are hashed first, because timingSafeEqual needs equal lengths. */
const isSameSecret = (candidate: string, secret: string): boolean => timingSafeEqual(digest(candidate), digest(secret))
