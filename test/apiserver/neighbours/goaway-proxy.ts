/**
 * A proxy that takes only so many requests on a connection, as nginx does. It answers the next one with GOAWAY and drops all later ones.
 * All other frames pass unchanged, so a frozen server answers neither pings nor new handshakes through it.
 */
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import type { Duplex } from 'node:stream'
import { connect, TLSSocket } from 'node:tls'
import type { Stage } from '../support/stage.ts'

const PREFACE_BYTES = 24 // RFC 9113 §3.4
const HEAD_BYTES = 9 // §4.1
const GOAWAY = 7
const REQUESTS = 40

export interface GoawayProxy {
  /** The number of requests that it has refused. */
  refused: number
}

export async function startGoawayProxy(
  { lane, lifetime }: Stage,
  host: string,
  port: number,
  serverPort: number,
): Promise<GoawayProxy> {
  const proxy: GoawayProxy = { refused: 0 }
  const [cert, key] = [readFileSync(lane.server.certificate), readFileSync(lane.server.key)]
  const lastStream = 2 * REQUESTS - 1
  const listener = createServer({ noDelay: true }, (socket) => {
    const server = connect({ host, port: serverPort, ca: cert, servername: 'kubernetes', ALPNProtocols: ['h2'] }).setNoDelay()
    const close = () => void [socket, server].map((one) => one.destroy())
    for (const one of [socket, server]) one.unref().on('error', close).on('close', close)
    server.once('secureConnect', () => {
      const client = new TLSSocket(socket, { isServer: true, cert, key, ALPNProtocols: ['h2'] })
        .on('error', close)
        .on('close', close)
      let newest = lastStream
      forEachFrame(server, 0, (frame) => client.write(frame))
      forEachFrame(client, PREFACE_BYTES, (frame, stream) => {
        if (stream <= lastStream) return void server.write(frame)
        if (newest === lastStream) client.write(goaway(lastStream))
        if (stream > newest) proxy.refused++
        newest = Math.max(newest, stream)
      })
    })
  }).listen(port, host)
  await once(listener.unref(), 'listening')
  lifetime.onEnd(() => void listener.close())
  return proxy
}

/** The preface counts as a frame of stream 0. */
function forEachFrame(from: Duplex, prefaceBytes: number, take: (frame: Buffer, stream: number) => void): void {
  let rest = Buffer.alloc(0)
  let preface = prefaceBytes
  from.on('data', (bytes: Buffer) => {
    for (rest = Buffer.concat([rest, bytes]); rest.length >= HEAD_BYTES; preface = 0) {
      const length = preface || HEAD_BYTES + rest.readUIntBE(0, 3)
      if (rest.length < length) return
      take(rest.subarray(0, length), preface ? 0 : rest.readUInt32BE(5))
      rest = rest.subarray(length)
    }
  })
}

function goaway(lastStream: number): Buffer {
  const frame = Buffer.alloc(HEAD_BYTES + 8)
  frame.writeUIntBE(8, 0, 3)
  frame.writeUInt8(GOAWAY, 3)
  frame.writeUInt32BE(lastStream, HEAD_BYTES)
  return frame
}
