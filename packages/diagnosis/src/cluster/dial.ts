/** This machine as a client: its addresses, and TCP connections without data. */
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type Cidr, type Ip, parseCidr, parseIp } from '@clarion/inet'

import { GOSSIP_PORT } from './gossip-ports.ts'

const KUBELET_PORT = 10_250
/** TCP repeats a lost SYN after one second. */
export const DIAL_WITHIN_MS = 1_300

export type DialResult = 'accepted' | 'refused' | 'timed out' | 'unreachable'

export function dial(host: Ip, port: number, withinMs: number): Promise<DialResult> {
  return new Promise((resolve) => {
    const end = (result: DialResult): void => {
      socket.destroy()
      resolve(result)
    }
    // After a pause of this process timers run first, so the socket gets one more turn.
    const socket = connect({ host, port, timeout: Math.max(1, withinMs) })
      .on('connect', () => end('accepted'))
      .on('timeout', () => setImmediate(end, 'timed out'))
      .on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED' ? 'refused' : 'unreachable'))
  })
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
