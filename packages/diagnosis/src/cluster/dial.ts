/** Opens TCP connections and sends UDP datagrams from this machine, and lists its addresses. */
import { createSocket } from 'node:dgram'
import { connect, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type Cidr, familyOf, type Ip, parseCidr, parseIp } from '@clarion/inet'
import { GOSSIP_PORT } from './gossip-ports.ts'

const KUBELET_PORT = 10_250
/** The timeout of a TCP handshake. It leaves room for one repeated SYN, which TCP sends after a second. */
export const DIAL_WITHIN_MS = 1_300

export type DialResult = 'accepted' | 'refused' | 'timed out' | 'unreachable'

const describeError = ({ code }: NodeJS.ErrnoException): DialResult => (code === 'ECONNREFUSED' ? 'refused' : 'unreachable')

/** Opens a connection, and closes it when `talk` has ended. */
export async function dial(
  host: Ip,
  port: number,
  withinMs: number,
  talk?: (socket: Socket) => Promise<void>,
): Promise<DialResult> {
  const socket = connect({ host, port, timeout: Math.max(1, withinMs) })
  const result = await new Promise<DialResult>((resolve) => {
    socket.on('connect', () => resolve('accepted'))
    // A server that hangs up at once can reset the connection before this process has seen it open.
    socket.on('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNRESET' ? 'accepted' : describeError(error)))
    // After a stall of this process, timers run before I/O. setImmediate lets a handshake that finished meanwhile win.
    socket.on('timeout', () => setImmediate(resolve, 'timed out'))
  })
  if (result === 'accepted') await talk?.(socket)
  socket.destroy()
  return result
}

/** Tries the gossip port of a node, and if that fails, the port of its kubelet. Returns the better result. */
export async function dialNode(node: { readonly ip: Ip; readonly gossipPort?: number | undefined }): Promise<DialResult> {
  const gossipResult = await dial(node.ip, node.gossipPort ?? GOSSIP_PORT, DIAL_WITHIN_MS)
  if (gossipResult === 'accepted') return gossipResult
  const kubeletResult = await dial(node.ip, KUBELET_PORT, DIAL_WITHIN_MS)
  return kubeletResult === 'accepted' || kubeletResult === 'refused' ? kubeletResult : gossipResult
}

export interface OwnAddress {
  readonly ip: Ip
  readonly subnet: Cidr
}

/** Lists this machine's addresses, without loopback and IPv6 link-local ones: even a machine without IPv6 routes has fe80::. */
export function listOwnAddresses(): readonly OwnAddress[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.flatMap(({ address, cidr, internal }) => {
      const ip = parseIp(address)
      const subnet = parseCidr(cidr ?? '')
      return ip && subnet && !internal && !address.startsWith('fe80') ? { ip, subnet } : []
    }),
  )
}

/** Sends one datagram, and repeats it after each second. A closed port refuses by ICMP. */
export function sendDatagram(
  host: Ip,
  port: number,
  bytes: Uint8Array,
  withinMs: number,
  onReply?: (reply: Buffer) => void,
): Promise<DialResult> {
  const socket = createSocket(familyOf(host) === 'ipv6' ? 'udp6' : 'udp4')
  const timers: NodeJS.Timeout[] = []
  return new Promise<DialResult>((resolve) => {
    timers.push(setTimeout(() => setImmediate(resolve, 'timed out'), withinMs))
    socket.on('error', (error) => resolve(describeError(error)))
    socket.once('message', (reply) => {
      onReply?.(reply)
      resolve('accepted')
    })
    // This uses the event, because a callback of `connect` would also be called if there is no route.
    socket.on('connect', () => {
      socket.send(bytes)
      timers.push(setInterval(() => socket.send(bytes), 1_000))
    })
    socket.connect(port, host)
  }).finally(() => {
    for (const timer of timers) clearTimeout(timer)
    socket.close()
  })
}
