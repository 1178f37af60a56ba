/** The transport on real sockets. The addon sets the options that Node lacks, and Node runs the connection. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { Socket } from 'node:net'
import { familyOf, type Ip, parseIp } from '@clarion/inet'
import { errnoOf, HIGHEST_TTL, ipOfSocketAddress, openRoutingSocket, readMessages, socketAddress, ttlFilter } from '@clarion/link'
import { isLinkLocal, type Target } from '../rules/addresses.ts'
import { ROUTER_ADVERTISEMENT } from '../wire/router-discovery.ts'
import { findForeignSessions } from './foreign-sessions.ts'
import { type Connection, type ConnectionEvents, MAX_PASSWORD_BYTES, type Transport } from './transport.ts'

const [SOL_TCP, TCP_MD5SIG] = [6, 14]
const [SOL_ICMPV6, ICMPV6_FILTER] = [58, 1]
const READ_BYTES_PER_TURN = 65_536
const ADVERTISEMENT_HEAD_BYTES = 64
/**
 * After `close`, a connected socket stays open up to this long, because a TCP reset could discard our NOTIFICATION before the
 * peer reads it.
 */
const LINGER_MS = 1_000
/** With a hold time of 0, only TCP's keepalive notices a dead peer. */
const TCP_KEEPALIVE_MS = 60_000

export function socketTransport(): Transport {
  const ownSockets = new Set<Socket>()
  return {
    dial(target, events) {
      try {
        return connect(target, events, ownSockets)
      } catch (error) {
        const failing = setImmediate(() => events.onError(errnoOf(error) ?? String(error)))
        return { write: () => false, close: () => clearImmediate(failing) }
      }
    },
    findForeignSessions: (target) => findForeignSessions(target, () => Array.from(ownSockets, ({ localPort }) => localPort)),
    findSource,
    openDiscovery,
  }
}

function connect(target: Target, listener: ConnectionEvents, ownSockets: Set<Socket>): Connection {
  let events: ConnectionEvents | undefined = listener
  const buffer = new Uint8Array(READ_BYTES_PER_TURN)
  // Reading pauses until the next turn of the loop, so that a peer with a full table delays no heartbeat.
  const callback = (length: number) => {
    events?.onData(buffer.subarray(0, length))
    setImmediate(() => socket.resume())
    return false
  }
  // Without `manualStart`, Node would read from the descriptor before it is connected.
  const options = { fd: openTcp(target), manualStart: true, onread: { buffer, callback } }
  const socket = new Socket(options)
  if (target.device !== undefined && isLinkLocal(target.address)) connectInZone(socket, target.device)
  ownSockets.add(socket)
  socket.on('close', () => ownSockets.delete(socket))
  socket.on('error', (error) => events?.onError(errnoOf(error) ?? error.message))
  // BGP has no half-closed state, so the peer's FIN is reported like a reset.
  socket.on('end', () => events?.onError('ECONNRESET'))
  socket.on('drain', () => events?.onDrain())
  socket.connect({ host: target.address, port: target.port }, () => {
    socket.setNoDelay(true).setKeepAlive(true, TCP_KEEPALIVE_MS).resume()
    const local = parseIp(socket.localAddress?.split('%')[0] ?? '')
    if (local === undefined) events?.onError('ECONNRESET')
    else events?.onConnect(local)
  })
  return {
    write: (bytes) => socket.write(bytes),
    close() {
      events = undefined
      if (socket.connecting) return void socket.destroy()
      socket.end()
      setTimeout(() => socket.destroy(), LINGER_MS).unref()
    },
  }
}

interface TcpHandle {
  connect6(request: unknown, address: string, port: number): number
}

/**
 * Makes the socket connect to a link-local address on this device. Without a zone, libuv takes the first interface that has a
 * link-local address, and the kernel refuses that on a socket of another one. Node would take `fe80::1%up_1` for a host name,
 * because of the underscore, so the zone is added below Node's check.
 *
 * `_handle.connect6` is private to Node. The unnumbered session of test/lan/bgp-sessions.test.ts fails if Node no longer calls
 * it.
 */
function connectInZone(socket: Socket, device: string): void {
  const handle = (socket as Socket & { _handle: TcpHandle })._handle
  const connect6 = handle.connect6.bind(handle)
  handle.connect6 = (request, address, port) => connect6(request, `${address}%${device}`, port)
}

const openTcp = ({ address, device, password, source }: Target): number =>
  openRoutingSocket('tcp', familyOf(address), device, (socket) => {
    if (password) socket.setOption(SOL_TCP, TCP_MD5SIG, md5Key(address, password))
    if (source !== undefined) socket.bind(socketAddress(source, 0))
  }).release()

/**
 * struct tcp_md5sig, for RFC 2385.
 *
 *     0                  128     129      130          132       136   216
 *     | sockaddr_storage | flags | prefix | key length | ifindex | key |
 */
function md5Key(peer: Ip, password: string): Uint8Array {
  const key = Buffer.from(password)
  const b = Buffer.alloc(136 + MAX_PASSWORD_BYTES)
  b.set(socketAddress(peer, 0))
  b.writeUInt16LE(key.length, 130)
  b.set(key, 136)
  return b
}

/** Connecting a UDP socket sends nothing, and shows which source address the kernel would choose, also inside a VRF. */
async function findSource({ address, port, device, source }: Target): Promise<Ip | undefined> {
  if (source !== undefined) return source
  const family = familyOf(address)
  const socket = createSocket(family === 'ipv4' ? 'udp4' : 'udp6')
  try {
    socket.bind({ fd: openRoutingSocket('udp', family, device, () => {}).release() })
    const connected = once(socket, 'connect')
    socket.connect(port, address)
    await connected
    return parseIp(socket.address().address.split('%')[0] ?? '')
  } catch {
    return undefined
  } finally {
    socket.close()
  }
}

const openDiscovery: Transport['openDiscovery'] = (device, onAdvertisement) => {
  // The filter has one bit for each ICMPv6 type. All are blocked but router advertisements.
  const blockedTypes = new Uint8Array(32).fill(0xff)
  blockedTypes[ROUTER_ADVERTISEMENT >> 3] = ~(1 << (ROUTER_ADVERTISEMENT & 7))
  const socket = openRoutingSocket('icmpv6', 'ipv6', device, (opened) => {
    opened.setOption(SOL_ICMPV6, ICMPV6_FILTER, blockedTypes)
    opened.attachFilter(ttlFilter('ipv6', HIGHEST_TTL))
  })
  const close = readMessages(socket, ADVERTISEMENT_HEAD_BYTES, {
    onMessage({ bytes, sender }) {
      const from = ipOfSocketAddress(sender)
      if (from !== undefined) onAdvertisement(bytes, from)
    },
    onUnmatched() {},
    onError() {},
  })
  return { send: (bytes, group) => void socket.sendTo(bytes, socketAddress(group, 0)), close }
}
