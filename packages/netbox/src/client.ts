/** Requests to NetBox's REST API. They are bounded in time and size, follow no redirect, and are not retried. */
import { once } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import { isPlainObject, type PlainObject } from '@clarion/kinds'
import { connectionFault, tlsOptionsFor } from '@clarion/kube'
import { CommandRefused, VERSION } from '@clarion/program'
import { printable } from '@clarion/program/printable'

const TIMEOUT_MS = 30_000
const MAX_RESPONSE_MIB = 16
const MAX_DETAIL_LENGTH = 200
/**
 * After a write, these statuses concern only its record: it is invalid, gone, needed by another object, or changed since it was
 * read.
 */
const RECORD_ERROR_STATUSES = [400, 404, 409, 412]
const DENIED_STATUSES = [403, 404]

export interface NetBoxRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE'
  /** The path below /api/ipam/, including the query. */
  readonly path: string
  readonly body?: PlainObject
  readonly ifMatch?: string
  /** Return a 403 or 404 as `refused`, because the sync can go on without this permission. */
  readonly mayBeDenied?: boolean
}

export type NetBoxAnswer = { readonly body: unknown } | { readonly refused: string }

/** Sends one request. It returns `refused` if the sync can go on after the error, and otherwise rejects with CommandRefused. */
export type AskNetBox = (request: NetBoxRequest) => Promise<NetBoxAnswer>

export interface HttpRequest {
  readonly method: string
  readonly url: URL
  readonly headers: Readonly<Record<string, string>>
  readonly body: string | undefined
}

export type SendHttp = (request: HttpRequest) => Promise<{ readonly status: number; readonly text: string }>

/** Creates a client for the NetBox at `base`, which must end with a slash. */
export function netBoxClient(base: URL, token: string, send: SendHttp): AskNetBox {
  const authorization = `${token.startsWith('nbt_') ? 'Bearer' : 'Token'} ${token}`
  // The token is redacted from messages, because a proxy may echo the request. In nbt_KEY.SECRET, only the part after the dot is
  // secret.
  const secret = token.slice(token.indexOf('.') + 1)
  const redact = (text: string) => printable(text.replaceAll(secret, '[redacted]'), MAX_DETAIL_LENGTH)
  return async ({ method, path, body, ifMatch, mayBeDenied }) => {
    const url = new URL(`api/ipam/${path}`, base)
    const requestLine = `${method} ${url.origin}${url.pathname}`
    const headers = {
      authorization,
      accept: 'application/json',
      'content-type': 'application/json',
      'user-agent': `clarion-netbox/${VERSION}`,
      ...(ifMatch && { 'if-match': ifMatch }),
    }
    const { status, text } = await send({ method, url, headers, body: body && JSON.stringify(body) }).catch((error: unknown) => {
      throw new CommandRefused(`${requestLine} failed: ${redact(connectionFault(error))}.`)
    })
    const json = parseJson(text)
    if (status < 300 && (json !== undefined || method === 'DELETE')) return { body: json }
    const answer = `${status}: ${redact(describeAnswer(status, json))}`
    if (method !== 'GET' && json !== undefined && RECORD_ERROR_STATUSES.includes(status)) return { refused: answer }
    if (mayBeDenied && DENIED_STATUSES.includes(status)) return { refused: answer }
    throw new CommandRefused(`NetBox answered ${requestLine} with ${answer}`)
  }
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** NetBox explains a refusal in `detail`, a crash in `error`, and an invalid value under the name of its field. */
function describeAnswer(status: number, json: unknown): string {
  if (status >= 300 && status < 400) return 'a redirect, which Clarion does not follow. Check the URL.'
  if (!isPlainObject(json))
    return `the answer is empty or not JSON. Check ${status < 500 ? 'the URL, and ALLOWED_HOSTS' : 'the log'} of NetBox.`
  const { detail = json.error } = json
  if (typeof detail === 'string') return detail
  return Object.entries(json)
    .map(([field, faults]) => `${field}: ${Array.isArray(faults) ? faults.join(' ') : JSON.stringify(faults)}`)
    .join(' ')
}

/** The real HTTP transport. `ca` replaces the public CAs. Node's global agents keep the connection open without delaying the exit. */
export const sendOverHttp =
  (ca: string | undefined, timeoutMs: number = TIMEOUT_MS): SendHttp =>
  async ({ method, url, headers, body }) => {
    const signal = AbortSignal.timeout(timeoutMs)
    const tls = tlsOptionsFor(url, ca === undefined ? {} : { ca })
    const request = (url.protocol === 'https:' ? https : http).request(url, { method, headers, signal, ...tls })
    try {
      // The empty listener keeps a later error from crashing the program. The loop over the body throws then.
      const [answer]: http.IncomingMessage[] = await once(request.on('error', () => {}).end(body), 'response')
      const pieces: Buffer[] = []
      let bytes = 0
      for await (const piece of answer ?? []) {
        bytes += piece.length
        if (bytes > MAX_RESPONSE_MIB * 2 ** 20) throw new Error(`the answer has more than ${MAX_RESPONSE_MIB} MiB`)
        pieces.push(piece)
      }
      return { status: answer?.statusCode ?? 0, text: Buffer.concat(pieces).toString() }
    } catch (error) {
      if (signal.aborted) throw new Error(`no whole answer came within ${timeoutMs / 1_000} s`)
      // A name with several addresses fails with one error for each, and has no message of its own.
      throw error instanceof AggregateError ? error.errors[0] : error
    }
  }
