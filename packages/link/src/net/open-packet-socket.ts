import { macBytes } from '@clarion/inet'
import { backgroundClock, type Clock } from '@clarion/program/clock'
import { frameDrop } from '../rules/frame-drop.ts'
import type { Link } from '../rules/link.ts'
import { frameFilter, groupFilter } from '../wire/bpf.ts'
import { type Message, readMessages } from './batch.ts'
import { KernelMatch } from './kernel-match.ts'
import { errnoOf, LinkFault } from './link-fault.ts'
import {
  AF_INET6,
  AF_PACKET,
  PACKET_AUXDATA,
  SO_PRIORITY,
  SO_RCVBUF,
  SO_TIMESTAMPNS,
  SOCK_DGRAM,
  SOCK_RAW,
  SOL_PACKET,
  SOL_SOCKET,
  TC_PRIO_INTERACTIVE,
} from './linux.ts'
import { Memberships } from './memberships.ts'
import { loadNative, type NativeSocket } from './native.ts'
import {
  longestFrame,
  MAX_AGE_MS,
  MAX_REPEATED_AGE_MS,
  type OpenPacketSocket,
  type PacketSocket,
  type PacketSocketOptions,
} from './packet-socket.ts'
import { createReadPauses } from './read-pauses.ts'
import { packetAddress, packetAddressLink } from './sockaddr.ts'

/** The kernel caps this size at net.core.rmem_max. */
const RECEIVE_BUFFER_BYTES = 1 << 20
/** How often a link that went down is checked for its existence. */
const LINK_CHECK_INTERVAL_MS = 200

/**
 * Opens an AF_PACKET socket on this thread's event loop, in its network namespace. Waits for the RTNL lock or an RCU grace period
 * are left to other threads. The kernel starts timestamping a moment after the machine's first socket has asked for it, and until
 * then all frames seem new. Throws LinkFault: ADDON_MISSING, ADDON_UNUSABLE, SOCKET_REFUSED, LINK_GONE.
 */
export const openPacketSocket: OpenPacketSocket = (link, options) => openOn(backgroundClock, link, options)

function openOn(clock: Clock, link: Link, options: PacketSocketOptions): PacketSocket {
  const { etherType } = options
  const native = openBoundSocket(link, etherType, RECEIVE_BUFFER_BYTES)
  // The second socket only counts frames, so it gets the smallest buffer.
  const kernelMatch = new KernelMatch(native, etherType, () => openBoundSocket(link, etherType, 0))
  const terms = { linkIndex: link.index, mac: macBytes(link.mac), maxAgeMicros: (options.maxAgeMs ?? MAX_AGE_MS) * 1000 }
  const limitAge = (maxAgeMs: number) => {
    terms.maxAgeMicros = maxAgeMs * 1000
  }
  let cancelLinkCheck: (() => void) | undefined
  let isOpen = true
  /** The frame that `onFrame` is handling, to which `answer` replies. */
  let currentFrame: Message | undefined
  if (options.decides === true) native.decides()
  const pauseIfBusy =
    options.readPauseMs === undefined
      ? undefined
      : createReadPauses(clock, options.readPauseMs, (isPaused) => isOpen && native.rest(isPaused))

  const stopReading = readMessages(native, longestFrame(link), {
    onMessage(message) {
      cancelLinkCheck?.()
      currentFrame = message
      const why = frameDrop(message, terms)
      if (why === undefined) options.onFrame(message)
      else options.onDrop(why, 1)
    },
    onUnmatched: (count) => options.onDrop('frame-not-matched', count),
    onError(errno) {
      if (errno === 'ENETDOWN') checkLinkExists()
      else fail(`reading from ${link.name} failed: ${errno}`)
    },
    onRead(frames) {
      pauseIfBusy?.(frames)
      options.onRead?.()
    },
  })

  const memberships = new Memberships({
    linkIndex: link.index,
    clock,
    packetSocket: native,
    openIpv6Socket: () => new (loadNative().Socket)(AF_INET6, SOCK_DGRAM, 0),
    onJoined: (group, errno) =>
      options.onJoined?.(group, errno === undefined ? undefined : toLinkFault(link, errno, 'multicast group')),
  })

  const close = () => {
    isOpen = false
    cancelLinkCheck?.()
    stopReading()
    kernelMatch.close()
    memberships.close()
  }
  const fail = (why: string) => {
    close()
    options.onClosed(why)
  }
  /**
   * Polls after ENETDOWN whether the link still exists. A link that is only down keeps its socket. A deleted one reports the same
   * errno, and disappears a little later without another event.
   */
  const checkLinkExists = () => {
    if (!isOpen) return
    cancelLinkCheck?.()
    if (packetAddressLink(native.address()) !== link.index) fail(`${link.name} is gone`)
    else cancelLinkCheck = clock.after(LINK_CHECK_INTERVAL_MS, checkLinkExists)
  }

  return {
    send(frame) {
      try {
        return isOpen && native.send(frame)
      } catch {
        return false
      }
    },
    answer(encode) {
      if (!isOpen || currentFrame === undefined) return false
      try {
        return currentFrame.answered || native.answer(currentFrame.number, encode(), MAX_REPEATED_AGE_MS * 1000)
      } catch {
        return false
      }
    },
    forgetAnswers() {
      if (isOpen) native.forget()
    },
    match(match) {
      if (!isOpen) return
      try {
        kernelMatch.set(match)
      } catch (error) {
        fail(`the filter of ${link.name} was refused: ${errnoOf(error)}`)
      }
    },
    join(group) {
      if (isOpen) memberships.join(group)
    },
    leave(group) {
      if (isOpen) memberships.leave(group)
    },
    filterGroups(filter) {
      if (isOpen) native.attachFilter(filter === undefined ? frameFilter(etherType) : groupFilter(etherType, filter))
    },
    receive() {
      if (isOpen) native.receive()
    },
    limitAge,
    kernelDrops() {
      if (!isOpen) return 0
      const { dropped, unmatched } = kernelMatch.counts()
      if (unmatched > 0) options.onDrop('frame-not-matched', unmatched)
      return dropped
    },
    close,
  }
}

/**
 * Opens a socket, sets its options, and binds it last. Until then it has protocol 0 and receives nothing, so no frame arrives
 * unfiltered, or without its timestamp and VLAN tag. Binding such a socket does not wait for an RCU grace period either.
 */
function openBoundSocket(link: Link, etherType: number, bufferBytes: number): NativeSocket {
  const { Socket } = loadNative()
  let native: NativeSocket | undefined
  try {
    native = new Socket(AF_PACKET, SOCK_RAW, 0)
    native.attachFilter(frameFilter(etherType))
    native.setOption(SOL_SOCKET, SO_RCVBUF, bufferBytes)
    native.setOption(SOL_SOCKET, SO_PRIORITY, TC_PRIO_INTERACTIVE)
    native.setOption(SOL_SOCKET, SO_TIMESTAMPNS, 1)
    native.setOption(SOL_PACKET, PACKET_AUXDATA, 1)
    native.bind(packetAddress(link.index, etherType))
    return native
  } catch (error) {
    native?.close()
    throw toLinkFault(link, errnoOf(error))
  }
}

function toLinkFault(link: Link, errno: string | undefined, what = 'packet socket'): LinkFault {
  if (errno === 'ENODEV') return new LinkFault('LINK_GONE', `There is no ${link.name} (index ${link.index}) any more.`, errno)
  const hint = errno === 'EPERM' ? 'packet sockets need CAP_NET_RAW' : `the kernel said ${errno}`
  return new LinkFault('SOCKET_REFUSED', `No ${what} on ${link.name}: ${hint}.`, errno)
}
