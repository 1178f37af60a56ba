/** IP sockets that send ahead of bulk traffic: for BGP, BFD, router advertisements and gossip. All options here need NET_RAW at most. */
import { type Family, familyOf, type Ip, ipBytes, ipFromBytes, putU16 } from '@clarion/inet'
import { AF_INET6, SO_PRIORITY, SOCK_DGRAM, SOCK_RAW, SOL_IPV6, SOL_SOCKET, TC_PRIO_INTERACTIVE } from './linux.ts'
import { loadNative, type NativeSocket } from './native.ts'

const AF_INET = 2
const SOCK_STREAM = 1
const SO_BINDTODEVICE = 25
const SOL_IP = 0
const IP_TOS = 1
const IP_TTL = 2
const IPV6_UNICAST_HOPS = 16
const IPV6_MULTICAST_HOPS = 18
const IPV6_TCLASS = 67
const IPPROTO_ICMPV6 = 58
const NETWORK_CONTROL = 0xc0 // RFC 4594 §3.2
/** A packet that arrives with this TTL has passed no router (RFC 5082). */
export const HIGHEST_TTL = 255

const KINDS = { tcp: [SOCK_STREAM, 0], udp: [SOCK_DGRAM, 0], icmpv6: [SOCK_RAW, IPPROTO_ICMPV6] } as const

/** Opens a socket that sends with TTL 255 and ahead of bulk traffic. `device` is an interface or a VRF. If `prepare` throws, it is closed. */
export function openRoutingSocket(
  kind: keyof typeof KINDS,
  family: Family,
  device: string | undefined,
  prepare: (socket: NativeSocket) => void,
): NativeSocket {
  const [type, protocol] = KINDS[kind]
  const socket = new (loadNative().Socket)(family === 'ipv4' ? AF_INET : AF_INET6, type, protocol)
  const [level, ttl, tos] = family === 'ipv4' ? [SOL_IP, IP_TTL, IP_TOS] : [SOL_IPV6, IPV6_UNICAST_HOPS, IPV6_TCLASS]
  try {
    socket.setOption(level, ttl, HIGHEST_TTL)
    socket.setOption(level, tos, NETWORK_CONTROL)
    socket.setOption(SOL_SOCKET, SO_PRIORITY, TC_PRIO_INTERACTIVE)
    if (kind === 'icmpv6') socket.setOption(SOL_IPV6, IPV6_MULTICAST_HOPS, HIGHEST_TTL)
    if (device !== undefined) socket.setOption(SOL_SOCKET, SO_BINDTODEVICE, new TextEncoder().encode(`${device}\0`))
    prepare(socket)
    return socket
  } catch (error) {
    socket.close()
    throw error
  }
}

/** Returns the descriptor of a bound UDP socket. Only this node's queue prefers its packets, which look as usual on the wire. */
export function bindPriorityUdp(ip: Ip, port: number): number {
  const socket = new (loadNative().Socket)(familyOf(ip) === 'ipv4' ? AF_INET : AF_INET6, SOCK_DGRAM, 0)
  try {
    socket.setOption(SOL_SOCKET, SO_PRIORITY, TC_PRIO_INTERACTIVE)
    socket.bind(socketAddress(ip, port))
    return socket.release()
  } catch (error) {
    socket.close()
    throw error
  }
}

/**
 * struct sockaddr_in and sockaddr_in6. A link-local address takes its scope from the socket's device.
 *
 *     0        2      4         8   16        0        2      4      8         24      28
 *     | family | port | address | 0 |         | family | port | flow | address | scope |
 */
export function socketAddress(ip: Ip, port: number): Uint8Array {
  const [domain, length, offset] = familyOf(ip) === 'ipv4' ? [AF_INET, 16, 4] : [AF_INET6, 28, 8]
  const b = new Uint8Array(length)
  b[0] = domain
  putU16(b, 2, port)
  b.set(ipBytes(ip), offset)
  return b
}

export const ipOfSocketAddress = (b: Uint8Array): Ip | undefined =>
  ipFromBytes(b[0] === AF_INET ? b.subarray(4, 8) : b.subarray(8, 24))
