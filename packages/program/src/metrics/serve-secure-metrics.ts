/** Serves `/metrics` over HTTPS, to the clients whose bearer token gate.ts accepts. */
import { createHash } from 'node:crypto'
import type { RequestListener } from 'node:http'
import { createServer } from 'node:https'
import type { Clock } from '../clock.ts'
import { type HttpEndpoint, LIMITS, listenOn, metricsHandler } from '../http/endpoints.ts'
import { followKeyPair, type KeyPair, readKeyPair } from '../http/key-pair-files.ts'
import { type Access, createGate, type Review } from './gate.ts'
import { selfSigned } from './self-signed.ts'
import type { TlsOptions } from './tls-flags.ts'

export interface SecureMetricsOptions {
  /** The address to listen on. Undefined means all addresses. */
  readonly host: string | undefined
  readonly port: number
  readonly tls: TlsOptions
  /** The folder with tls.crt and tls.key. If this is an empty string, a self-signed certificate for `name` is used. */
  readonly certificates: string
  readonly name: string
  readonly review: (token: string) => Promise<Review>
  readonly render: () => Promise<string>
  readonly clock: Clock
  readonly wallNow: () => number
  /** Called for each denied request. */
  readonly refused: (why: Access) => void
  readonly onFault: (why: string) => void
}

const HTTP_STATUS: Readonly<Record<Exclude<Access, 'Allowed'>, number>> = {
  NoToken: 401,
  TokenRefused: 401,
  NotAllowed: 403,
  NotReviewed: 503,
  TooMany: 503,
}

/** Starts the server. Rejects if the certificate cannot be read. */
export async function serveSecureMetrics(options: SecureMetricsOptions): Promise<HttpEndpoint> {
  const { host, port, tls, certificates, clock, refused, onFault } = options
  const pair = certificates === '' ? selfSigned(options.name, options.wallNow()) : await readKeyPair(certificates)
  const digest = (token: string) => createHash('sha256').update(token).digest('base64')
  const authorize = createGate({ review: options.review, digest, clock })
  const sendMetrics = metricsHandler(options.render)
  const handler: RequestListener = (request, response) => {
    void authorize(request.headers.authorization).then((verdict) => {
      if (verdict === 'Allowed') return sendMetrics(request, response)
      refused(verdict)
      const status = HTTP_STATUS[verdict]
      response.writeHead(status, { 'content-type': 'text/plain', ...(status === 401 ? { 'www-authenticate': 'Bearer' } : {}) })
      response.end(`${verdict}\n`)
    })
  }
  const server = createServer({ ...LIMITS, ...tls, ...pair, handshakeTimeout: LIMITS.headersTimeout }, handler)
  const changed = (renewed: KeyPair) => server.setSecureContext({ ...tls, ...renewed })
  const stopReloading =
    certificates === '' ? () => {} : followKeyPair({ folder: certificates, first: pair, clock, changed, onFault })
  const endpoint = listenOn(server, host, port, clock, onFault)
  return {
    listening: endpoint.listening,
    close: async () => {
      stopReloading()
      await endpoint.close()
    },
  }
}
