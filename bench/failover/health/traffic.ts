/** `traffic.ts ROLE ADDRESS PORT [AMOUNT]`: the pods and clients of the table. Each prints {msg: ready}, and then one line for each event. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

const DOWNLOAD_WITHIN_MS = 20_000
const TALKERS = 3
const TALK_EVERY_MS = 2
const FLOOD_EVERY_MS = 5
/** The buffer of one socket is full before the queue is. */
const FLOOD_SOCKETS = 3
/** With its headers, such a datagram has 10,000 bits. */
const DATAGRAM = Buffer.alloc(1_208)

const [role = '', host = '', ...numbers] = process.argv.slice(2)
const [port = 0, amount = 0] = numbers.map(Number)
const print = (msg: string, fields: object = {}): void => console.log(JSON.stringify({ msg, ...fields }))
/** The event `close` follows each error. */
const ignoreErrors = (socket: Socket): Socket => socket.on('error', () => {})

function download(): void {
  const socket = ignoreErrors(connect({ host, port, signal: AbortSignal.timeout(DOWNLOAD_WITHIN_MS) })).resume()
  socket.on('close', () => print('download', { bytes: socket.bytesRead }))
}

function talk(): void {
  const socket = ignoreErrors(connect({ host, port, noDelay: true }))
  socket.write('?')
  socket.once('data', () => print('answered'))
  socket.on('data', () => setTimeout(() => socket.write('?'), TALK_EVERY_MS))
  socket.on('close', () => {
    if (socket.bytesRead > 0) print('reset')
    setTimeout(talk, 200)
  })
}

const ROLES = {
  /** Sends AMOUNT bytes to each client. */
  files(): Promise<unknown> {
    const file = Buffer.alloc(amount)
    return once(createServer((socket) => ignoreErrors(socket).end(file)).listen(port, host), 'listening')
  },
  /** Each line of the input begins a download. */
  downloads: (): unknown => createInterface(process.stdin).on('line', download),
  /** Keeps busy connections to an echo. */
  talk: (): unknown => Array.from({ length: TALKERS }, talk),
  /** Sends AMOUNT datagrams a second, whether they arrive or not. */
  flood(): void {
    const sockets = Array.from({ length: FLOOD_SOCKETS }, () => createSocket('udp4'))
    const began = performance.now()
    let sent = 0
    setInterval(() => {
      for (; sent < ((performance.now() - began) * amount) / 1_000; sent++)
        sockets[sent % FLOOD_SOCKETS]?.send(DATAGRAM, port, host, () => {})
    }, FLOOD_EVERY_MS)
  },
}
export type Role = keyof typeof ROLES

await ROLES[role as Role]()
print('ready')
