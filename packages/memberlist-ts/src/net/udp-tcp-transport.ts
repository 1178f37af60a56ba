import { createSocket, type Socket as UdpSocket } from 'node:dgram'
import { connect, createServer, isIPv6, type Server, type Socket } from 'node:net'
import { socketStream } from './socket-stream.ts'
import type { SocketAddress, Transport, TransportFactory } from './transport.ts'

const RECEIVE_BUFFER_BYTES = 2 * 1024 * 1024 // PROTOCOL.md#transport
const MIN_RECEIVE_BUFFER_BYTES = 64 * 1024
const PORT_ATTEMPTS = 10 // with port 0, the TCP port that the kernel picks may be taken for UDP
const MAX_SOCKETS = 512 // including those that linger after their answer

/** UDP and TCP on one address and port, by Node's sockets. */
export const udpTcpTransport: TransportFactory = (bind) => openTransport(bind, undefined)

/** Returns the descriptor of a UDP socket that is bound to the address, or throws. The transport closes it. */
export type OpenUdp = (bind: SocketAddress) => number

/** Like `udpTcpTransport`, but the caller opens the UDP socket. It can then set options that Node lacks, such as a priority. */
export const udpTcpTransportWith =
  (openUdp: OpenUdp): TransportFactory =>
  (bind) =>
    openTransport(bind, openUdp)

async function openTransport(bind: SocketAddress, openUdp: OpenUdp | undefined): Promise<Transport> {
  for (let attempt = 1; ; attempt++) {
    const server = await listenTcp(bind)
    const port = portOf(server)
    try {
      return transportOn(server, await bindUdp({ address: bind.address, port }, openUdp), { address: bind.address, port })
    } catch (error) {
      await new Promise((closed) => server.close(closed))
      if (bind.port !== 0 || attempt === PORT_ATTEMPTS) throw error
    }
  }
}

function transportOn(server: Server, udp: UdpSocket, local: SocketAddress): Transport {
  const sockets = new Set<Socket>()
  const isIpv6 = isIPv6(local.address)
  let isClosed = false
  const trackAsStream = (socket: Socket) => {
    sockets.add(socket)
    socket.once('close', () => sockets.delete(socket))
    return socketStream(socket)
  }
  return {
    local,
    listen(on) {
      udp.on('message', (bytes, { address, port }) => on.packet(bytes, { address: unmapIpv4(address), port }))
      udp.on('error', (error) => on.trouble(error.message))
      server.on('error', (error) => on.trouble(error.message))
      server.on('connection', (socket) => {
        const from = { address: unmapIpv4(socket.remoteAddress ?? ''), port: socket.remotePort ?? 0 }
        on.stream(trackAsStream(socket), from)
      })
    },
    send(to, packet, failed) {
      if (isClosed) return
      // An IPv6 socket needs an IPv4 destination in mapped form.
      udp.send(packet, to.port, isIpv6 && !isIPv6(to.address) ? `::ffff:${to.address}` : to.address, (error) => {
        if (error !== null && !isClosed) failed(error.message)
      })
    },
    dial(to, on) {
      if (isClosed) return () => {}
      const socket = connect({ host: to.address, port: to.port })
      const stream = trackAsStream(socket)
      const failed = (error: Error) => on.failed(error.message)
      socket.once('error', failed)
      socket.once('connect', () => {
        socket.off('error', failed)
        on.open(stream)
      })
      return () => {
        socket.off('error', failed)
        socket.removeAllListeners('connect')
        socket.destroy()
      }
    },
    async close() {
      if (isClosed) return
      isClosed = true
      const gone = Array.from(sockets, (socket) => new Promise((closed) => socket.once('close', closed)))
      for (const socket of sockets) socket.destroy()
      await Promise.all([
        ...gone,
        new Promise<void>((closed) => udp.close(closed)),
        new Promise((closed) => server.close(closed)),
      ])
    },
  }
}

function listenTcp({ address, port }: SocketAddress): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.maxConnections = MAX_SOCKETS
    server.once('error', reject)
    server.listen({ host: address, port, exclusive: true }, () => {
      server.off('error', reject)
      resolve(server)
    })
  })
}

function bindUdp({ address, port }: SocketAddress, openUdp: OpenUdp | undefined): Promise<UdpSocket> {
  return new Promise((resolve, reject) => {
    const place = openUdp === undefined ? { address, port } : { fd: openUdp({ address, port }) }
    // All targets are IP addresses. Node's default lookup would still delay each send by one tick.
    const udp = createSocket({
      type: isIPv6(address) ? 'udp6' : 'udp4',
      lookup: (host, _options, callback) => callback(null, host, isIPv6(host) ? 6 : 4),
    })
    udp.once('error', reject)
    udp.bind({ ...place, exclusive: true }, () => {
      udp.off('error', reject)
      growReceiveBuffer(udp)
      resolve(udp)
    })
  })
}

/** Enlarges the receive buffer, so that bursts are not dropped. If the kernel refuses a size, half of it is tried. */
function growReceiveBuffer(udp: UdpSocket): void {
  for (let size = RECEIVE_BUFFER_BYTES; size >= MIN_RECEIVE_BUFFER_BYTES; size /= 2) {
    try {
      udp.setRecvBufferSize(size)
      return
    } catch {
      // The loop tries the next smaller size.
    }
  }
}

/** Turns `::ffff:192.0.2.1`, as a dual-stack socket reports an IPv4 peer, into `192.0.2.1`. */
const unmapIpv4 = (address: string): string => address.replace(/^::ffff:(?=.*\.)/, '')

function portOf(server: Server): number {
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('a TCP server without a port')
  return address.port
}
