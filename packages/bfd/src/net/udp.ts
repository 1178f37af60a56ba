import { familyOf, type Ip } from '@clarion/inet'
import { ipOfSocketAddress, openRoutingSocket, readMessages, socketAddress, ttlFilter } from '@clarion/link'

export interface UdpSocket {
  /** Returns false if the kernel did not take the packet. */
  send(bytes: Uint8Array, to: Ip, port: number): boolean
  /** Makes the kernel drop packets with a lower TTL than their sender's entry in `bySource`, or else than `min`. */
  requireTtl(min: number, bySource?: ReadonlyMap<Ip, number>): void
  /** Delivers the waiting packets now. */
  drain(): void
  close(): void
}

export interface LocalEnd {
  readonly local: Ip
  /** The interface of a link-local address, or the VRF. */
  readonly device: string | undefined
  /** A device that is created again has another index, and needs new sockets. */
  readonly deviceIndex?: number | undefined
}

/** Opens a bound socket, and throws if the port is taken or the address is gone. testing/memory-udp.ts simulates it. */
export type OpenUdp = (end: LocalEnd, port: number, onPacket: (bytes: Uint8Array, from: Ip) => void) => UdpSocket

/** The length field of a control packet has one byte. */
const MAX_PACKET_BYTES = 255

export const openUdp: OpenUdp = ({ local, device }, port, onPacket) => {
  const socket = openRoutingSocket('udp', familyOf(local), device, (opened) => opened.bind(socketAddress(local, port)))
  const close = readMessages(socket, MAX_PACKET_BYTES, {
    onMessage({ bytes, sender }) {
      const from = ipOfSocketAddress(sender)
      if (from !== undefined) onPacket(bytes, from)
    },
    onUnmatched() {},
    onError() {},
  })
  return {
    send(bytes, to, toPort) {
      try {
        return socket.sendTo(bytes, socketAddress(to, toPort))
      } catch {
        return false // The route or the address has gone, which is what BFD is there to notice.
      }
    },
    requireTtl: (min, bySource) => socket.attachFilter(ttlFilter(familyOf(local), min, bySource)),
    drain: () => socket.receive(),
    close,
  }
}
