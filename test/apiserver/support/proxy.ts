/**
 * A proxy between a client and the API server that imitates faults of networks and overloaded servers. It ends TLS with the server's own
 * certificate, so the client notices no other difference.
 */
import { readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { Agent, createServer, request } from 'node:https'
import type { AddressInfo, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from 'node:tls'
import type { ApiServer } from './apiserver.ts'

/** The treatment of a request. */
export type ProxyFault =
  /** Sends this answer. */
  | { readonly status: number; readonly headers?: Readonly<Record<string, string>>; readonly body?: string }
  /** Accepts it and never answers. */
  | 'hang'
  /** Drops the connection. */
  | 'reset'
  /** Passes on the beginning of the answer and drops the connection. */
  | 'break'
  /** Passes the request on and drops the connection without the answer. */
  | 'swallow'
  /** Passes the answer on in small pieces. */
  | 'slow'

export interface Seen {
  readonly method: string
  readonly path: string
  /** On performance.now(). */
  readonly at: number
}

export interface FaultyProxy {
  readonly url: string
  readonly seen: readonly Seen[]
  /** TLS connections made so far. */
  readonly connections: number
  /** Treats matching requests like this, the next ones or all; returns a function that stops it. */
  inject(fault: ProxyFault, matches: (seen: Seen) => boolean, times?: number): () => void
  /** Resets every connection; returns their number. */
  cut(): number
  /** Half-open: present connections stay open, and no byte passes on them any more. */
  freeze(): void
  /** The same for the connections of watches only. */
  freezeWatches(): void
  /** Ends watches regularly, as a server does that wants new ones. */
  endWatches(): void
  /** No program listens any more. */
  away(): Promise<void>
  back(): Promise<void>
  close(): Promise<void>
}

export const isWatch = ({ path }: Seen): boolean => path.includes('watch=1')
export const isList = ({ method, path }: Seen): boolean => method === 'GET' && !isWatch({ method, path, at: 0 })

export async function startProxy(server: ApiServer): Promise<FaultyProxy> {
  const upstream = new Agent({ keepAlive: true, ca: readFileSync(server.certificate) })
  const seen: Seen[] = []
  const faults = new Set<{ readonly fault: ProxyFault; readonly matches: (seen: Seen) => boolean; left: number }>()
  const sockets = new Set<Socket>()
  const frozen = new WeakSet<Duplex>()
  const watches = new Set<ServerResponse>()
  let connections = 0

  const faultFor = (one: Seen): ProxyFault | undefined => {
    for (const entry of faults) {
      if (!entry.matches(one)) continue
      if (--entry.left === 0) faults.delete(entry)
      return entry.fault
    }
    return undefined
  }

  const pass = (asked: IncomingMessage, answer: ServerResponse, fault: ProxyFault | undefined) => {
    const onwards = request(server.url + asked.url, { method: asked.method, headers: asked.headers, agent: upstream })
    onwards.on('error', () => reset(asked.socket))
    answer.on('close', () => onwards.destroy())
    onwards.on('response', (head) => {
      if (fault === 'swallow') {
        reset(asked.socket)
        return
      }
      if (answer.writableEnded) return void head.resume() // a watch that was ended before the server answered
      answer.writeHead(head.statusCode ?? 502, head.headers)
      answer.flushHeaders() // a watch without events is open all the same
      relay(head, answer, fault)
    })
    asked.pipe(onwards)
  }

  const relay = (head: IncomingMessage, answer: ServerResponse, fault: ProxyFault | undefined) => {
    const { socket } = answer.req
    head.on('data', (chunk: Buffer) => {
      if (frozen.has(socket)) return
      if (fault === 'break') answer.write(chunk.subarray(0, chunk.length / 2), () => reset(socket))
      else if (fault === 'slow') void trickle(head, answer, chunk)
      else answer.write(chunk)
    })
    head.on('error', () => frozen.has(socket) || reset(socket))
    head.on('end', () => frozen.has(socket) || answer.end())
  }

  const listener = createServer(
    { cert: readFileSync(server.certificate), key: readFileSync(server.key), keepAliveTimeout: 0 },
    (asked, answer) => {
      const one = { method: asked.method ?? '', path: asked.url ?? '', at: performance.now() }
      seen.push(one)
      // Bytes from the server after the end of an answer, or from a client that has gone, are dropped; they must not end the test.
      asked.on('error', () => {})
      answer.on('error', () => {})
      if (frozen.has(asked.socket)) return
      const fault = faultFor(one)
      if (isWatch(one)) {
        watches.add(answer)
        answer.on('close', () => watches.delete(answer))
      }
      if (fault === 'hang') return
      if (fault === 'reset') reset(asked.socket)
      else if (typeof fault === 'object') {
        asked.resume()
        answer.writeHead(fault.status, { 'content-type': 'application/json', ...fault.headers })
        answer.end(fault.body ?? '')
      } else pass(asked, answer, fault)
    },
  )
  // A port-forward is a WebSocket.
  listener.on('upgrade', ({ method, url, headers }: IncomingMessage, socket: Duplex) => {
    const onwards = connect({ host: '127.0.0.1', port: server.port, ca: readFileSync(server.certificate) })
    const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    onwards.write(`${method} ${url} HTTP/1.1\r\n${fields.join('')}\r\n`)
    onwards.on('data', (chunk: Buffer) => frozen.has(socket) || socket.write(chunk))
    onwards.on('error', () => {}).on('close', () => frozen.has(socket) || socket.end())
    socket.on('close', () => onwards.destroy()).pipe(onwards)
  })
  listener.on('secureConnection', () => connections++)
  listener.on('connection', (socket: Socket) => {
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket))
    socket.on('error', () => {}) // resets are its purpose
  })
  const tlsSockets = new Set<Duplex>()
  listener.on('secureConnection', (socket: Duplex) => {
    tlsSockets.add(socket)
    socket.on('close', () => tlsSockets.delete(socket))
    socket.on('error', () => {})
  })

  let port = 0
  const listen = () =>
    new Promise<void>((resolve, reject) => {
      listener.once('error', reject)
      listener.listen(port, '127.0.0.1', () => {
        listener.off('error', reject)
        const address = listener.address()
        port = isPort(address) ? address.port : 0
        resolve()
      })
    })
  await listen()

  const cut = () => {
    const count = sockets.size
    for (const socket of sockets) socket.resetAndDestroy()
    return count
  }
  const away = () =>
    new Promise<void>((resolve) => {
      listener.close(() => resolve())
      cut()
    })
  return {
    url: `https://127.0.0.1:${port}`,
    seen,
    get connections() {
      return connections
    },
    inject(fault, matches, times = Number.POSITIVE_INFINITY) {
      const entry = { fault, matches, left: times }
      faults.add(entry)
      return () => void faults.delete(entry)
    },
    cut,
    freeze() {
      for (const socket of tlsSockets) frozen.add(socket)
    },
    freezeWatches() {
      for (const answer of watches) frozen.add(answer.req.socket)
    },
    endWatches() {
      for (const answer of watches) answer.end()
    },
    away,
    back: listen,
    async close() {
      await away()
      upstream.destroy()
    },
  }
}

const SLOW_PIECE = 4_096 // bytes
const SLOW_PAUSE = 20 // ms

async function trickle(head: IncomingMessage, answer: ServerResponse, chunk: Buffer): Promise<void> {
  head.pause()
  for (let i = 0; i < chunk.length; i += SLOW_PIECE) {
    answer.write(chunk.subarray(i, i + SLOW_PIECE))
    await sleep(SLOW_PAUSE)
  }
  head.resume()
}

const reset = (socket: Duplex): void => void socket.destroy()

const isPort = (address: AddressInfo | string | null): address is AddressInfo => typeof address === 'object' && address !== null
