/** This machine as a client: its addresses, its connections and its datagrams. */
import { createSocket } from 'node:dgram'
import { connect, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type Cidr, familyOf, type Ip, parseCidr, parseIp } from '@clarion/inet'
import { GOSSIP_PORT } from './gossip-ports.ts'

const KUBELET_PORT = 10_250
/** TCP repeats a lost SYN after one second. */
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
    // After a pause of this process timers run first, so the socket gets one more turn.
    socket.on('timeout', () => setImmediate(resolve, 'timed out'))
  })
  if (result === 'accepted') await talk?.(socket)
  socket.destroy()
  return result
}

/** Tries the gossip port of a node, and then that of its kubelet. Returns the better result. */
export async function dialNode(node: { readonly ip: Ip; readonly gossipPort?: number | undefined }): Promise<DialResult> {
  const ofGossip = await dial(node.ip, node.gossipPort ?? GOSSIP_PORT, DIAL_WITHIN_MS)
  if (ofGossip === 'accepted') return ofGossip
  const ofKubelet = await dial(node.ip, KUBELET_PORT, DIAL_WITHIN_MS)
  return ofKubelet === 'accepted' || ofKubelet === 'refused' ? ofKubelet : ofGossip
}

export interface OwnAddress {
  readonly ip: Ip
  readonly subnet: Cidr
}

/** Each IPv6 link has an address that begins with fe80, also on a machine without IPv6. */
export function listOwnAddresses(): readonly OwnAddress[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) =>
    addresses.flatMap(({ address, cidr, internal }) => {
      const [ip, subnet] = [parseIp(address), parseCidr(cidr ?? '')]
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
    // A callback of connect would be called without a route too.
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
