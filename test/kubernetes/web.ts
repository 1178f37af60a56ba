/**
 * A workload, alone in its container: HTTP on 80 answers `NAME CLIENT`, its own name and the address of the client; UDP and TCP on 7 echo
 * the data, followed by the name. `/unread` has the number of datagrams that the kernel dropped because it was too slow.
 * HTTP on 8000 keeps connections alive, needs 3 s for `/transfer`, and stops as Traefik does.
 */
import { createSocket } from 'node:dgram'
import { createServer } from 'node:http'
import { createServer as createTcpServer, type Socket, Server as TcpServer } from 'node:net'
import { hostname } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { unreadDatagrams } from '@clarion/lab/judges/unread-datagrams'

const name = hostname()
const plain = (address = '') => address.replace(/^::ffff:/, '')

const http = createServer((request, response) => {
  response.writeHead(200, { 'content-type': 'text/plain', connection: 'close' })
  response.end(request.url === '/unread' ? `${unreadDatagrams()}\n` : `${name} ${plain(request.socket.remoteAddress)}\n`)
})
http.listen(80)

const udp = createSocket({ type: 'udp6', recvBufferSize: 1 << 22 })
const suffix = Buffer.from(` ${name}`)
udp.on('message', (datagram, from) => udp.send(Buffer.concat([datagram, suffix]), from.port, from.address))
udp.bind(7)

createTcpServer((socket) => {
  socket.on('error', () => {}) // the client has gone
  socket.on('data', (piece) => socket.write(`${piece.toString().trimEnd()} ${name}\n`))
}).listen(7)

/** One late piece would arrive also after the address has moved, because it needs no acknowledgement. */
const TRANSFER = { pieces: 15, everyMs: 200 }
const GRACE_MS = 10_000
const idle = new Set<Socket>()
const ingress = createServer(async ({ url, socket }, response) => {
  idle.delete(socket)
  response.on('finish', () => idle.add(socket))
  if (!ingress.listening) response.setHeader('connection', 'close')
  if (url !== '/transfer') return void response.end('end\n')
  response.setHeader('content-length', TRANSFER.pieces + 'end\n'.length)
  for (let left = TRANSFER.pieces; left > 0; left--) {
    response.write('.')
    await sleep(TRANSFER.everyMs)
  }
  response.end('end\n')
})
ingress.on('connection', (socket) => socket.on('close', () => idle.delete(socket)))
ingress.keepAliveTimeout = 0
ingress.listen(8000)

// The port closes at once, and open requests get time to finish. Process 1 of a container ignores signals without a handler.
process.on('SIGTERM', () => {
  // Node's HTTP server would destroy idle connections. The kernel resets those whose next request has just arrived, and a client cannot
  // tell that from a move of the IP.
  TcpServer.prototype.close.call(ingress, () => process.exit(0))
  for (const socket of idle) socket.end()
  setTimeout(() => process.exit(0), GRACE_MS)
})
