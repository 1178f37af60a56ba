/** Sends HTTP requests to a port on a pod's loopback address, through the API server, like `kubectl port-forward`. */
import { request } from 'node:http'
import { Duplex } from 'node:stream'
import { WebSocket } from 'ws'
import type { ApiClient } from './client.ts'
import { type ApiFailure, answered, noAnswer } from './failure.ts'
import { fromJson } from './json.ts'
import { Lines } from './reading.ts'
import { sharedLookup } from './shared-lookup.ts'
import { connectionFault } from './tls-fault.ts'

/** The limit of a whole response, or of one line of a stream. */
const MAX_BODY_BYTES = 8 * 1024 * 1024

export interface PodPort {
  readonly client: Pick<ApiClient, 'dialling'>
  readonly namespace: string
  readonly pod: string
  readonly port: number
}

export interface Forwarding extends PodPort {
  /** The path, including the query. */
  readonly path: string
  /** Milliseconds for the whole request. */
  readonly within: number
}

export type ForwardedAnswer<Body = unknown> = { readonly ok: true; readonly status: number; readonly body: Body } | ApiFailure

/** Sends a GET, and resolves when the answer begins. It rejects if there is none. The caller ends the connection by the signal. */
export type OpenAnswer = (path: string, signal: AbortSignal) => Promise<ForwardedAnswer<AsyncIterable<Buffer>>>

/** Fetches JSON from a port on a pod's loopback address. Never rejects. */
export const forwardedGet = ({ path, within, ...port }: Forwarding): Promise<ForwardedAnswer> =>
  readJsonAnswer(openForwarded(port), path, within)

/** Sends a GET through `open`, parses the response as JSON, and closes the connection. Never rejects. */
export async function readJsonAnswer(open: OpenAnswer, path: string, withinMs: number): Promise<ForwardedAnswer> {
  const controller = new AbortController()
  const timer = setTimeout(() => controller.abort(), withinMs)
  try {
    const answer = await open(path, controller.signal)
    return answer.ok ? { ...answer, body: await readJson(answer.body) } : answer
  } catch (error) {
    return controller.signal.aborted
      ? noAnswer('TimedOut', `no answer within ${withinMs / 1_000} s`)
      : noAnswer('Unreachable', connectionFault(error))
  } finally {
    clearTimeout(timer)
    controller.abort()
  }
}

/** Each request has its own connection to the subresource pods/portforward. */
export function openForwarded({ client, namespace, pod, port }: PodPort): OpenAnswer {
  return async (path, signal) => {
    const { url, headers, tls, proxy } = await client.dialling(
      `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`,
      signal,
    )
    signal.throwIfAborted()
    const socket = new WebSocket(url, [PROTOCOL], {
      ...tls,
      ...(proxy ? { agent: proxy } : { lookup: sharedLookup }),
      finishRequest(request) {
        for (const [name, value] of Object.entries(headers)) request.setHeader(name, value) // a header may have several values
        request.end()
      },
      maxPayload: MAX_BODY_BYTES,
      followRedirects: false,
    })
    signal.addEventListener('abort', () => socket.terminate(), { once: true })
    // Listen before the WebSocket is open, because the first messages may arrive with the handshake.
    const channel = channelOf(socket).on('error', () => {})
    return (await awaitHandshake(socket, signal)) ?? (await sendGet(channel, path, signal))
  }
}

/** Resolves with undefined when the WebSocket is open, or with a failure if the server refuses the upgrade. */
function awaitHandshake(socket: WebSocket, signal: AbortSignal): Promise<ApiFailure | undefined> {
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true })
    socket.on('error', reject)
    socket.once('open', () => resolve(undefined))
    socket.once('unexpected-response', (_, response) => {
      readJson(response).then((body) => resolve(answered(response.statusCode ?? 0, body, undefined)), reject)
    })
  })
}

function sendGet(stream: Duplex, path: string, signal: AbortSignal): ReturnType<OpenAnswer> {
  return new Promise((resolve, reject) => {
    if (stream.errored !== null) throw stream.errored
    stream.on('error', reject)
    const outgoing = request({ createConnection: () => stream, host: 'localhost', path, signal })
    outgoing.on('error', reject)
    outgoing.on('response', (body) => resolve({ ok: true, status: body.statusCode ?? 0, body }))
    outgoing.end()
  })
}

/** Reads the whole body, and returns undefined if it is not JSON. */
export async function readJson(body: AsyncIterable<Buffer>): Promise<unknown> {
  const pieces: Buffer[] = []
  let length = 0
  for await (const piece of body) {
    length += piece.length
    if (length > MAX_BODY_BYTES) throw new Error('the answer is too long')
    pieces.push(piece)
  }
  return tryParseJson(Buffer.concat(pieces).toString('utf8'))
}

/** Yields the value of each whole line, until the body ends or breaks off. */
export async function* readJsonLines(body: AsyncIterable<Buffer>): AsyncGenerator<unknown> {
  const [lines, decoder] = [new Lines(), new TextDecoder()]
  let length = 0
  try {
    for await (const piece of body) {
      const completeLines = lines.feed(decoder.decode(piece, { stream: true }))
      length = completeLines.length > 0 ? 0 : length + piece.length
      if (length > MAX_BODY_BYTES) throw new Error('the answer is too long')
      yield* completeLines.map(tryParseJson)
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ECONNRESET') throw error
  }
}

function tryParseJson(text: string): unknown {
  try {
    return fromJson(text)
  } catch {
    return undefined
  }
}

/** Kubernetes' subprotocol for streams over a WebSocket: the first byte of each message is its channel. */
export const PROTOCOL = 'v4.channel.k8s.io'
const DATA_CHANNEL = 0
const ERROR_CHANNEL = 1
const PORT_PREFIX_BYTES = 2 // each channel begins with the port's number, little-endian

/** The one forwarded port of a WebSocket as a stream. It ends with an error if the far side sends one. */
function channelOf(socket: WebSocket): Duplex {
  const seenChannels = new Set<number>()
  const stream = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      socket.send(Buffer.concat([Buffer.of(DATA_CHANNEL), chunk]), done)
    },
    final: (done) => done(), // the protocol cannot close one direction
    destroy(error, done) {
      socket.terminate()
      done(error)
    },
  })
  socket.on('message', (message: Buffer) => {
    const [channel] = message
    if (channel === undefined) return
    const payload = message.subarray(1 + (seenChannels.has(channel) ? 0 : PORT_PREFIX_BYTES))
    seenChannels.add(channel)
    if (payload.length === 0) return
    if (channel === DATA_CHANNEL) stream.push(payload)
    else if (channel === ERROR_CHANNEL) stream.destroy(new Error(payload.toString('utf8').slice(0, 500)))
  })
  socket.on('close', () => stream.push(null))
  socket.on('error', (error) => stream.destroy(error))
  return stream
}
