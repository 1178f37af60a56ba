/**
 * The interface that http1.ts and http2.ts implement for the transport. A "link" here is a connection to the API server, not a
 * NIC.
 */
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Credentials } from './kubeconfig/connection.ts'
import type { Body } from './reading.ts'

export interface HttpRequest {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
  /** The idle timeout: the request fails after this many milliseconds without a byte. */
  readonly idleTimeoutMs: number
  /** The idle timeout of a watch. It replaces `idleTimeoutMs` once the response's headers have arrived. */
  readonly watchIdleTimeoutMs?: number | undefined
  /** Aborts the request. If it was already sent, the server may still apply it. */
  readonly signal: AbortSignal
  /** Called just before the request is sent. If it returns a message, the request is not sent. */
  readonly checkBeforeSend?: (() => string | undefined) | undefined
}

/** A response whose headers have arrived. The caller reads the body. */
export interface HttpAnswer {
  readonly status: number
  readonly retryAfter: string | undefined
  /** The Date header, which shows the server's clock. */
  readonly date: string | undefined
  /** The Content-Encoding header. */
  readonly encoding: string | undefined
  /** The Warning headers, joined by commas. */
  readonly warning?: string | undefined
  readonly body: Body
}

/** The connections to one server. The failure `Reconnected` means that another connection may bring the answer. */
export interface Link {
  /** Resolves when the response's headers arrive, or with a failure of the network. */
  send(http: HttpRequest, credentials: Credentials): Promise<HttpAnswer | ApiFailure>
  /** Closes the link gracefully: open requests may finish, and no new one follows. */
  retire(): void
  destroy(): void
}

/** The message of a timeout. */
export const SILENT = 'nothing was heard for too long'

export const NOT_SENT = noAnswer('TimedOut', 'ended before it was sent')

/** The failure of a request that the server has not processed. It is safe to retry, whatever its method (RFC 9113 §8.7). */
export const NOT_PROCESSED = noAnswer('NotProcessed', 'the server refused the stream, or ended the connection before it (GOAWAY)')

/** Returns the host name, without the brackets of an IPv6 address. */
export const hostOf = (server: URL): string => server.hostname.replace(/^\[|\]$/g, '')

/** Prepends the path of the server's URL. A gateway such as Rancher's serves the cluster's API below a path. */
export const pathAt = (server: URL, path: string): string => `${server.pathname.replace(/\/$/, '')}${path}`
