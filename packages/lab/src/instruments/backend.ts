/**
 * `backend.ts NAME HTTP_PORT ECHO_PORT`: the workload of a node. HTTP answers with the node's name; UDP and TCP echo the data, followed by
 * the name (TCP only where HTTP has another port). Bound to the wildcard, so every address the node accepts is served.
 */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { createServer as createTcpServer } from 'node:net'

const [name = 'nobody', httpPort, echoPort] = process.argv.slice(2)

const http = createServer((_, response) =>
  response.writeHead(200, { 'content-type': 'text/plain', connection: 'close' }).end(name),
)
http.listen(Number(httpPort))

// Answers leave from the node's own address, not from the requested one (that would need IP_PKTINFO): a meter accepts answers from any
// address and distinguishes them by their content.
const udp = createSocket({ type: 'udp6', recvBufferSize: 1 << 22 })
const suffix = Buffer.from(` ${name}`)
udp.on('message', (datagram, from) => udp.send(Buffer.concat([datagram, suffix]), from.port, from.address))
udp.bind(Number(echoPort))

const tcp = createTcpServer((socket) => {
  socket.on('error', () => {}) // the client has gone
  socket.on('data', (piece) => socket.write(Buffer.concat([piece, suffix])))
})
const listening = [once(http, 'listening'), once(udp, 'listening')]
if (echoPort !== httpPort) listening.push(once(tcp.listen(Number(echoPort)), 'listening'))

await Promise.all(listening)
console.log(JSON.stringify({ msg: 'serving' }))
