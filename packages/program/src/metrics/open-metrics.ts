import { type Clock, systemClock } from '../clock.ts'
import { type HttpEndpoint, serveMetrics } from '../http/endpoints.ts'
import { deduplicatingLog } from '../log/faults.ts'
import type { Log } from '../log/log.ts'
import type { Access, Review } from './gate.ts'
import { serveSecureMetrics } from './serve-secure-metrics.ts'
import { type TlsValues, tlsOptions } from './tls-flags.ts'

const LOOPBACK = '127.0.0.1'
const EVERY_ADDRESS = undefined

export interface OpenMetricsOptions {
  readonly flags: TlsValues & { readonly port: number; readonly 'metrics-cert-dir': string }
  /**
   * Reviews a bearer token at the API server. Without it, metrics are served on the loopback address, with no TLS or
   * authentication.
   */
  readonly review: ((token: string) => Promise<Review>) | undefined
  readonly render: () => Promise<string>
  /** The name in the self-signed certificate. */
  readonly name: string
  readonly refused: (why: Access) => void
  readonly log: Log
  readonly clock?: Clock
}

/** Starts the metrics server on `--port`, or none if that is 0. Rejects if the certificate cannot be read. */
export async function openMetrics(options: OpenMetricsOptions): Promise<readonly HttpEndpoint[]> {
  const { flags, review, render, name, clock = systemClock } = options
  const log = deduplicatingLog(options.log, clock)
  const onFault = (error: string) => log.warn('metrics server fault', { op: 'metrics', error })
  if (flags.port === 0) return []
  if (review === undefined) return [serveMetrics(LOOPBACK, flags.port, render, clock, onFault)]
  const refused = (reason: Access) => {
    options.refused(reason)
    log.warn('metrics refused', { op: 'metrics', reason })
  }
  return [
    await serveSecureMetrics({
      host: EVERY_ADDRESS,
      port: flags.port,
      tls: tlsOptions(flags),
      certificates: flags['metrics-cert-dir'],
      name,
      review,
      render,
      clock,
      wallNow: Date.now,
      refused,
      onFault,
    }),
  ]
}
