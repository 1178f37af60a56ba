/** What HTTP/1.1 and HTTP/2 have in common for the transport. */
import { type ApiFailure, noAnswer } from './failure.ts'
import type { Credentials } from './kubeconfig/connection.ts'
import type { Body } from './reading.ts'

export interface HttpRequest {
  readonly method: string
  readonly path: string
  readonly headers: Readonly<Record<string, string>>
  readonly body?: string | undefined
  /** The request fails after so long without a byte. */
  readonly silence: number // ms
  /** Makes it a watch, and replaces `silence` after the head of the answer. */
  readonly watchSilence?: number | undefined
  /** Ends the request; a request that was sent may still be done. */
  readonly signal: AbortSignal
  /** Called when everything is ready to be sent: a reason not to send it. */
  readonly lastLook?: (() => string | undefined) | undefined
}

/** The head of an answer. The caller reads the body. */
export interface HttpAnswer {
  readonly status: number
  readonly retryAfter: string | undefined
  /** The server's clock, as the header Date has it. */
  readonly date: string | undefined
  /** The header Content-Encoding. */
  readonly encoding: string | undefined
  /** The headers Warning, joined by commas. */
  readonly warning?: string | undefined
  readonly body: Body
}

/** The connections to one server. The failure `Reconnected` means that another connection may bring the answer. */
export interface Link {
  /** Never rejects. */
  send(http: HttpRequest, credentials: Credentials): Promise<HttpAnswer | ApiFailure>
  /** No request will follow. The open ones may finish. */
  retire(): void
  destroy(): void
}

export const SILENT = 'nothing was heard for too long'

export const NOT_SENT = noAnswer('TimedOut', 'ended before it was sent')

/** RFC 9113 §8.7: such a request may be sent again, whatever its method. */
export const NOT_PROCESSED = noAnswer('NotProcessed', 'the server refused the stream, or ended the connection before it (GOAWAY)')

export const hostOf = (server: URL): string => server.hostname.replace(/^\[|\]$/g, '')

/** A gateway such as Rancher's has the cluster's API below a path. */
export const pathAt = (server: URL, path: string): string => `${server.pathname.replace(/\/$/, '')}${path}`
