import { createSocket } from 'node:dgram'
import { networkInterfaces } from 'node:os'
import { addressText, type Endpoint, isPrivate, parseAddress } from '../rules/index.ts'
import type { SocketAddress } from './transport.ts'

const OUTSIDE = '192.0.2.1' // RFC 5737: in no real network, so that the default route is used
const DISCARD_PORT = 9

/** Parses a sender's address into bytes, or returns undefined. An IPv6 zone (`%eth0`) is dropped, because it is local. */
export function endpointOf({ address, port }: SocketAddress): Endpoint | undefined {
  const addr = parseAddress(address.replace(/%.*$/, ''))
  return addr === undefined ? undefined : { addr, port }
}

export function socketAddressOf({ addr, port }: Endpoint): SocketAddress {
  return { address: addressText(addr), port }
}

/** Returns the address to advertise for a bind address. A wildcard, even `::`, is replaced by an IPv4 address of this host. */
export async function advertisedAddress(address: string): Promise<Uint8Array | undefined> {
  const bytes = parseAddress(address)
  return bytes?.every((byte) => byte === 0) ? ((await defaultAddress()) ?? firstPrivateAddress()) : bytes
}

/**
 * Returns this host's source address on its default route, which avoids the addresses of container bridges. Connecting a UDP
 * socket makes the kernel choose that address, and sends nothing.
 */
function defaultAddress(): Promise<Uint8Array | undefined> {
  const socket = createSocket('udp4')
  return new Promise((resolve) => {
    const end = (address?: string) => {
      socket.close()
      resolve(address === undefined ? undefined : parseAddress(address))
    }
    socket.once('error', () => end())
    socket.once('connect', () => end(socket.address().address))
    socket.connect(DISCARD_PORT, OUTSIDE) // Without a default route, this emits 'error'.
  })
}

function firstPrivateAddress(): Uint8Array | undefined {
  const candidates = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter((entry) => !entry.internal && entry.family === 'IPv4')
    .map((entry) => parseAddress(entry.address))
  return candidates.find((addr) => addr !== undefined && isPrivate(addr))
}
