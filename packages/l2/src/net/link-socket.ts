/**
 * The responder's packet sockets. A filter in the kernel passes only the frames that concern our addresses or those being probed, so other
 * traffic costs this process nothing.
 */
import type { Family, Ip, Mac } from '@clarion/inet'
import type { Clock, FrameDrop, FrameMatch, OpenPacketSocket, PacketSocket } from '@clarion/link/net'
import type { Link } from '@clarion/link/rules'
import type { Table } from '../rules/table.ts'

/**
 * After an address is added, the socket accepts all frames for this long, and then gets a new kernel filter. So one filter serves all
 * addresses that are added together. Building it takes 8 ms for 10,000 addresses.
 */
const FILTER_DELAY_MS = 500

/** RFC 8200 §5: with a smaller MTU the kernel turns IPv6 off on the link, and forgets the groups of all sockets. */
const IPV6_MTU = 1_280

/** The packet socket of one link and address family, with its kernel filter. `update` reopens it after a failure. */
export interface LinkSocket {
  readonly link: Link
  isOpen(): boolean
  /** Applies the link's present state. Opens a new socket if there is none, if the MAC has changed, or if the link has IPv6 again. */
  update(link: Link): void
  /** Sends a frame. Returns false if there is no socket, or if the kernel refused the frame. */
  send(frame: Uint8Array): boolean
  /**
   * Answers the frame that `onFrame` is handling. The native addon then answers identical frames by itself, until `forgetAnswers`. Returns
   * false if the answer could not be sent.
   */
  answer(encode: () => Uint8Array): boolean
  forgetAnswers(): void
  /** Opens the filter after an address was added, so that frames for it pass from this moment on. */
  widen(): void
  /** Schedules a new filter after an address was removed. Until then its frames still pass, and the responder drops them. */
  narrow(): void
  /** Joins a multicast group. It does nothing while there is no socket. */
  join(group: Mac): void
  leave(group: Mac): void
  /** Counts the frames that the kernel has dropped from a full queue since the last call. */
  kernelDrops(): number
  close(): void
}

/** Whether frames can be sent: the socket is open, and its link has a carrier. */
export const isReady = (socket: LinkSocket): boolean => socket.isOpen() && socket.link.carrier

/** A read-only view of the responder's sockets and addresses, for its receiver, announcements and probes. */
export interface ResponderView {
  /** Each link has a socket for ARP and one for neighbour discovery. */
  readonly sockets: ReadonlyMap<string, Readonly<Record<Family, LinkSocket>>>
  readonly table: Table
  /** The MACs of the ports of bonds and bridges. */
  readonly portMacs: ReadonlySet<Mac>
  /** The MACs of all links and ports. */
  readonly ownMacs: ReadonlySet<Mac>
  /** The speaker is leaving: it still answers, but announces nothing. */
  readonly isQuiet: boolean
  answersOn(link: string, address: Ip): boolean
  /** Returns the MAC of the absent node, if this node stands in for it and answers for the address with that MAC. */
  standInOf(address: Ip, link: string): Mac | undefined
}

export interface LinkSocketOptions {
  readonly etherType: number
  readonly open: OpenPacketSocket
  readonly clock: Clock
  /** Returns the kernel filter for the link's present addresses. */
  readonly match: (link: string) => FrameMatch
  readonly onFrame: (socket: LinkSocket, bytes: Uint8Array, ageMs: number) => void
  readonly onDrop: (why: FrameDrop, count: number) => void
  /** Called when the socket has failed, or could not be opened. */
  readonly onFault: (link: string, why: string) => void
  readonly onGroupRefused: (link: string, why: string) => void
  /** Called for each new socket, whose multicast groups must be joined again. */
  readonly onOpened?: () => void
}

export function createLinkSocket(first: Link, options: LinkSocketOptions): LinkSocket {
  let link = first
  let socket: PacketSocket | undefined
  /** Whether `widen` has removed the kernel filter until the next `applyFilter`. */
  let passesAll = false
  let cancelFilterTimer: (() => void) | undefined

  const applyFilter = (): void => {
    cancelFilterTimer = undefined
    passesAll = false
    socket?.match(options.match(link.name))
  }
  const applyFilterSoon = (): void => {
    cancelFilterTimer ??= options.clock.after(FILTER_DELAY_MS, applyFilter)
  }
  const onLost = (why: string): void => {
    socket = undefined
    cancelFilterTimer?.()
    cancelFilterTimer = undefined
    options.onFault(link.name, why)
  }
  const close = (): void => {
    cancelFilterTimer?.()
    cancelFilterTimer = undefined
    socket?.close()
    socket = undefined
  }
  const open = (): void => {
    try {
      socket = options.open(link, {
        etherType: options.etherType,
        onFrame: (frame) => options.onFrame(self, frame.bytes, frame.ageMicros / 1_000),
        onDrop: options.onDrop,
        onClosed: onLost,
        onJoined: (_, fault) => fault && options.onGroupRefused(link.name, fault.message),
      })
    } catch (error) {
      onLost(textOf(error))
      return
    }
    applyFilter()
    options.onOpened?.()
  }
  const self: LinkSocket = {
    get link() {
      return link
    },
    isOpen: () => socket !== undefined,
    update(next) {
      const hasIpv6Again = link.mtu < IPV6_MTU && next.mtu >= IPV6_MTU
      if (next.mac !== link.mac || hasIpv6Again) close() // A socket recognizes its own frames by the MAC that it was opened with.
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
      applyFilterSoon()
    },
    narrow() {
      if (socket !== undefined) applyFilterSoon()
    },
    join: (group) => socket?.join(group),
    leave: (group) => socket?.leave(group),
    kernelDrops: () => socket?.kernelDrops() ?? 0,
    close,
  }
  return self
}

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))
