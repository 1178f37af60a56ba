import { type FrameFacts, PACKET_HOST } from '../rules/frame-drop.ts'
import type { Link } from '../rules/link.ts'
import { LinkFault } from './link-fault.ts'
import { type MemorySocket, memorySocket } from './memory-socket.ts'
import type { OpenPacketSocket, PacketSocket } from './packet-socket.ts'

/** Overrides the metadata that the kernel would give a frame. By default it arrives on this link, for this host, untagged. */
export type ArrivalFacts = Partial<Pick<FrameFacts, 'linkIndex' | 'packetType' | 'vlan'>>

/** A simulated network interface of one host, with methods that inject faults. */
export interface MemoryPort {
  /** The link's present state, or after `remove` its last one. */
  readonly link: Link
  /** Opens a socket on this link. `memoryHost` combines the ports of a host. */
  readonly open: OpenPacketSocket
  /** Opens a socket that plays the host's kernel: it goes on reading while the port is frozen. */
  readonly openInKernel: OpenPacketSocket
  /** Pulls the cable: frames are lost both ways, and the carrier with them. */
  cut(): void
  heal(): void
  change(to: Partial<Omit<Link, 'index'>>): void
  /** The link goes away for good, with its sockets. */
  remove(): void
  /** Simulates a stalled process: frames wait and age until `thaw`. */
  freeze(): void
  thaw(): void
  /** Delivers a frame to the sockets of this port. */
  arrive(frame: Uint8Array, facts?: ArrivalFacts): void
  /** Frames that arrived so far, read or not. */
  received(): number
  /** Whether a frame waits on a socket that was opened with `decides`. */
  hasDecidingFrame(): boolean
  /** Tells the port about all ports of its host, including itself. */
  setHostPorts(ports: readonly MemoryPort[]): void
  /** Calls the listener after each change, with undefined once the link is gone. The returned function unsubscribes. */
  onChange(listener: (link: Link | undefined) => void): () => void
}

export interface Cable {
  /** Returns the time in milliseconds. */
  now(): number
  /** Sends a frame. The caller must not change its bytes afterwards. */
  transmit(frame: Uint8Array): void
}

export function memoryPort(initialLink: Link, cable: Cable): MemoryPort {
  const sockets = new Set<MemorySocket>()
  const inKernel = new WeakSet<PacketSocket>()
  const listeners = new Set<(link: Link | undefined) => void>()
  let link: Link | undefined = initialLink
  let lastLink = initialLink
  let isFrozen = false
  let received = 0
  let hostPorts: readonly MemoryPort[] = []

  const setLink = (next: Link | undefined) => {
    link = next
    lastLink = next ?? lastLink
    for (const listener of [...listeners]) listener(next)
  }
  const change: MemoryPort['change'] = (to) => link && setLink({ ...link, ...to })

  const self: MemoryPort = {
    get link() {
      return lastLink
    },
    open(wanted, options) {
      if (link === undefined || wanted.index !== link.index) {
        throw new LinkFault('LINK_GONE', `There is no ${wanted.name} (index ${wanted.index}) any more.`, 'ENODEV')
      }
      const transmit = (frame: Uint8Array) => {
        if (!link?.up) return false
        if (link.carrier) cable.transmit(frame.slice())
        return true
      }
      const socket = memorySocket(wanted, options, {
        now: cable.now,
        transmit,
        mayAnswerFromCache: () => !hostPorts.some((port) => port.hasDecidingFrame()),
        forget: (closed) => sockets.delete(closed),
      })
      sockets.add(socket)
      return socket
    },
    openInKernel(wanted, options) {
      const socket = self.open(wanted, options)
      inKernel.add(socket)
      return socket
    },
    cut: () => change({ carrier: false }),
    heal: () => change({ carrier: true }),
    change,
    remove() {
      setLink(undefined)
      for (const socket of [...sockets]) socket.lose(`${lastLink.name} is gone`)
    },
    freeze() {
      isFrozen = true
    },
    thaw() {
      isFrozen = false
      for (const socket of [...sockets]) socket.receive()
    },
    arrive(bytes, facts = {}) {
      if (!(link?.up && link.carrier)) return
      received++
      const frame = { bytes, truncated: false, linkIndex: link.index, packetType: PACKET_HOST, vlan: undefined, ...facts }
      const receivers = [...sockets]
      for (const socket of receivers) socket.arrive(frame)
      for (const socket of receivers) if (!isFrozen || inKernel.has(socket)) socket.receive()
    },
    received: () => received,
    hasDecidingFrame: () => sockets.values().some((socket) => socket.hasDecidingFrame()),
    setHostPorts(ports) {
      hostPorts = ports
    },
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
  hostPorts = [self]
  return self
}
