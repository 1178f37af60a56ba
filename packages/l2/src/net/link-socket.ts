import type { Family, Ip, Mac } from '@clarion/inet'
import type { Clock, FrameDrop, FrameMatch, OpenPacketSocket, PacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import type { Table } from '../rules/table.ts'

/**
 * How long everything passes after an address was added: one new filter serves all addresses that are added together. With 10,000 addresses
 * making it takes 8 ms.
 */
const SETTLE_MS = 500

/** RFC 8200 §5: with a smaller MTU the kernel turns IPv6 off on the link, and forgets the groups of all sockets. */
const IPV6_MTU = 1_280

/** The packet socket of one link, reopened after a loss, and its filter. */
export interface LinkSocket {
  readonly link: Link
  isOpen(): boolean
  /** The present state of the link; opens the socket if there is none, if its MAC changed, or if it has IPv6 again. */
  update(link: Link): void
  /** False: there is no socket, or the kernel refused the frame. */
  send(frame: Uint8Array): boolean
  /** Sends the answer to the frame that `onFrame` has, and to equal ones until `forgetAnswers`. False as for `send`. */
  answer(encode: () => Uint8Array): boolean
  forgetAnswers(): void
  /** An address was added: frames that request it pass from this moment on. */
  widen(): void
  /** An address was removed: frames that request it pass a while longer, and are dropped above. */
  narrow(): void
  /** Does nothing without a socket. */
  join(group: Mac): void
  leave(group: Mac): void
  kernelDrops(): number
  close(): void
}

/** Frames can leave: there is a socket and a carrier. */
export const isReady = (socket: LinkSocket): boolean => socket.isOpen() && socket.link.carrier

/** The responder's sockets and addresses, which its parts only read. */
export interface ResponderView {
  /** Each link has a socket for ARP and one for neighbour discovery. */
  readonly sockets: ReadonlyMap<string, Readonly<Record<Family, LinkSocket>>>
  readonly table: Table
  /** The MACs of the ports of bonds and bridges. */
  readonly portMacs: ReadonlySet<Mac>
  /** The MACs of all links and ports. */
  readonly ownMacs: ReadonlySet<Mac>
  readonly isQuiet: boolean
  answersOn(link: string, address: Ip): boolean
  /** The MAC of the absent node that the answers for the address name. */
  standInOf(address: Ip, link: string): Mac | undefined
}

export interface LinkSocketOptions {
  readonly etherType: number
  readonly open: OpenPacketSocket
  readonly clock: Clock
  readonly match: (link: string) => FrameMatch
  readonly onFrame: (socket: LinkSocket, bytes: Uint8Array, ageMs: number) => void
  readonly onDrop: (why: FrameDrop, count: number) => void
  /** There is no socket any more, or none could be opened. */
  readonly onFault: (link: string, why: string) => void
  readonly onGroupRefused: (link: string, why: string) => void
  /** There is a new socket: the groups must be joined again. */
  readonly onOpened?: () => void
}

export function createLinkSocket(first: Link, options: LinkSocketOptions): LinkSocket {
  let link = first
  let socket: PacketSocket | undefined
  let passesAll = false
  let cancelSettle: (() => void) | undefined

  const settle = (): void => {
    cancelSettle = undefined
    passesAll = false
    socket?.match(options.match(link.name))
  }
  const settleSoon = (): void => {
    cancelSettle ??= options.clock.after(SETTLE_MS, settle)
  }
  const lost = (why: string): void => {
    socket = undefined
    cancelSettle?.()
    cancelSettle = undefined
    options.onFault(link.name, why)
  }
  const close = (): void => {
    cancelSettle?.()
    cancelSettle = undefined
    socket?.close()
    socket = undefined
  }
  const open = (): void => {
    try {
      socket = options.open(link, {
        etherType: options.etherType,
        onFrame: (frame) => options.onFrame(self, frame.bytes, frame.ageMicros / 1_000),
        onDrop: options.onDrop,
        onClosed: lost,
        onJoined: (_, fault) => fault && options.onGroupRefused(link.name, fault.message),
      })
    } catch (error) {
      lost(textOf(error))
      return
    }
    settle()
    options.onOpened?.()
  }
  const self: LinkSocket = {
    get link() {
      return link
    },
    isOpen: () => socket !== undefined,
    update(next) {
      const hasIpv6Again = link.mtu < IPV6_MTU && next.mtu >= IPV6_MTU
      if (next.mac !== link.mac || hasIpv6Again) close() // a socket recognizes its own frames by the MAC at its opening
      link = next
      if (socket === undefined) open()
    },
    send: (frame) => socket?.send(frame) ?? false,
    answer: (encode) => socket?.answer(encode) ?? false,
    forgetAnswers: () => socket?.forgetAnswers(),
    widen() {
      if (socket === undefined) return
      if (!passesAll) socket.match(undefined)
      passesAll = true
      settleSoon()
    },
    narrow() {
      if (socket !== undefined) settleSoon()
    },
    join: (group) => socket?.join(group),
    leave: (group) => socket?.leave(group),
    kernelDrops: () => socket?.kernelDrops() ?? 0,
    close,
  }
  return self
}

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
