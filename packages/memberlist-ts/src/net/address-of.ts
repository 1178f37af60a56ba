import { createSocket } from 'node:dgram'
import { networkInterfaces } from 'node:os'
import { addressText, type Endpoint, isPrivate, parseAddress } from '../rules/index.ts'
import type { SocketAddress } from './transport.ts'

const OUTSIDE = '192.0.2.1' // RFC 5737: in no real network, so that the default route is used

/** The bytes of a sender's address; undefined for invalid text. A zone id has a meaning only on this machine. */
export function endpointOf({ address, port }: SocketAddress): Endpoint | undefined {
  const addr = parseAddress(address.replace(/%.*$/, ''))
  return addr === undefined ? undefined : { addr, port }
}

export function socketAddressOf({ addr, port }: Endpoint): SocketAddress {
  return { address: addressText(addr), port }
}

/** The advertised address when bound to `address`: the same, or for a wildcard an address that others can reach. */
export async function advertisedAddress(address: string): Promise<Uint8Array | undefined> {
  const bytes = parseAddress(address)
  return bytes?.every((byte) => byte === 0) ? ((await defaultAddress()) ?? firstPrivateAddress()) : bytes
}

/** The source address of packets to the outside; connecting a UDP socket sends nothing. Bridges of containers have no default route. */
function defaultAddress(): Promise<Uint8Array | undefined> {
  const socket = createSocket('udp4')
  return new Promise((resolve) => {
    const end = (address?: string) => {
      socket.close()
      resolve(address === undefined ? undefined : parseAddress(address))
    }
    socket.once('error', () => end())
    socket.connect(9, OUTSIDE, () => end(socket.address().address))
  })
}

function firstPrivateAddress(): Uint8Array | undefined {
  const candidates = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter((entry) => !entry.internal && entry.family === 'IPv4')
    .map((entry) => parseAddress(entry.address))
  return candidates.find((addr) => addr !== undefined && isPrivate(addr))
}
