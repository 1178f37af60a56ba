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
import { createRests } from './rests.ts'
import { packetAddress, packetAddressLink } from './sockaddr.ts'

/** The wanted size; the kernel gives at most net.core.rmem_max. */
const RECEIVE_BUFFER = 1 << 20
/** How often a link that went down is checked for its existence. */
const LOOK_AGAIN_MS = 200

/**
 * AF_PACKET on this thread's loop, in this thread's network namespace. No call waits for the RTNL lock or a grace period.
 * Frames are dated only from a moment after the first socket of the machine requested it: until then all seem new.
 * Throws LinkFault: ADDON_MISSING, ADDON_UNUSABLE, SOCKET_REFUSED, LINK_GONE.
 */
export const openPacketSocket: OpenPacketSocket = (link, options) => openOn(backgroundClock, link, options)

function openOn(clock: Clock, link: Link, options: PacketSocketOptions): PacketSocket {
  const { etherType } = options
  const native = bound(link, etherType, RECEIVE_BUFFER)
  const matched = new KernelMatch(native, etherType, () => bound(link, etherType, 0))
  const terms = { linkIndex: link.index, mac: macBytes(link.mac), maxAgeMicros: (options.maxAgeMs ?? MAX_AGE_MS) * 1000 }
  const limitAge = (maxAgeMs: number) => {
    terms.maxAgeMicros = maxAgeMs * 1000
  }
  let stopLooking: (() => void) | undefined
  let open = true
  /** The frame that onFrame has. */
  let present: Message | undefined
  if (options.decides === true) native.decides()
  const rest =
    options.restMs === undefined ? undefined : createRests(clock, options.restMs, (rests) => open && native.rest(rests))

  const stop = readMessages(native, longestFrame(link), {
    onMessage(message) {
      stopLooking?.()
      present = message
      const why = frameDrop(message, terms)
      if (why === undefined) options.onFrame(message)
      else options.onDrop(why, 1)
    },
    onUnmatched: (count) => options.onDrop('frame-not-matched', count),
    onError(errno) {
      if (errno === 'ENETDOWN') lookAtLink()
      else fail(`reading from ${link.name} failed: ${errno}`)
    },
    onRead(frames) {
      rest?.(frames)
      options.onRead?.()
    },
  })

  const memberships = new Memberships({
    linkIndex: link.index,
    clock,
    packetSocket: native,
    openIpv6Socket: () => new (loadNative().Socket)(AF_INET6, SOCK_DGRAM, 0),
    onJoined: (group, errno) =>
      options.onJoined?.(group, errno === undefined ? undefined : refusal(link, errno, 'multicast group')),
  })

  const close = () => {
    open = false
    stopLooking?.()
    stop()
    matched.close()
    memberships.close()
  }
  const fail = (why: string) => {
    close()
    options.onClosed(why)
  }
  /**
   * A link that is only switched off keeps its socket for its return. A removed one reports the same ENETDOWN, and disappears a little
   * later without another event.
   */
  const lookAtLink = () => {
    if (!open) return
    stopLooking?.()
    if (packetAddressLink(native.address()) !== link.index) fail(`${link.name} is gone`)
    else stopLooking = clock.after(LOOK_AGAIN_MS, lookAtLink)
  }

  return {
    send(frame) {
      try {
        return open && native.send(frame)
      } catch {
        return false
      }
    },
    answer(encode) {
      if (!open || present === undefined) return false
      try {
        return present.answered || native.answer(present.number, encode(), MAX_REPEATED_AGE_MS * 1000)
      } catch {
        return false
      }
    },
    forgetAnswers() {
      if (open) native.forget()
    },
    match(match) {
      if (!open) return
      try {
        matched.set(match)
      } catch (error) {
        fail(`the filter of ${link.name} was refused: ${errnoOf(error)}`)
      }
    },
    join(group) {
      if (open) memberships.join(group)
    },
    leave(group) {
      if (open) memberships.leave(group)
    },
    filterGroups(filter) {
      if (open) native.attachFilter(filter === undefined ? frameFilter(etherType) : groupFilter(etherType, filter))
    },
    receive() {
      if (open) native.receive()
    },
    limitAge,
    kernelDrops() {
      if (!open) return 0
      const { dropped, unmatched } = matched.counts()
      if (unmatched > 0) options.onDrop('frame-not-matched', unmatched)
      return dropped
    },
    close,
  }
}

/**
 * In this order: a socket of protocol 0 receives nothing, so no foreign frame comes in before the filter exists, and none without its date
 * and tag. Binding such a socket does not wait for a grace period either.
 */
function bound(link: Link, etherType: number, buffer: number): NativeSocket {
  const { Socket } = loadNative()
  let native: NativeSocket | undefined
  try {
    native = new Socket(AF_PACKET, SOCK_RAW, 0)
    native.attachFilter(frameFilter(etherType))
    native.setOption(SOL_SOCKET, SO_RCVBUF, buffer)
    native.setOption(SOL_SOCKET, SO_PRIORITY, TC_PRIO_INTERACTIVE)
    native.setOption(SOL_SOCKET, SO_TIMESTAMPNS, 1)
    native.setOption(SOL_PACKET, PACKET_AUXDATA, 1)
    native.bind(packetAddress(link.index, etherType))
    return native
  } catch (error) {
    native?.close()
    throw refusal(link, errnoOf(error))
  }
}

function refusal(link: Link, errno: string | undefined, what = 'packet socket'): LinkFault {
  if (errno === 'ENODEV') return new LinkFault('LINK_GONE', `There is no ${link.name} (index ${link.index}) any more.`, errno)
  const hint = errno === 'EPERM' ? 'packet sockets need CAP_NET_RAW' : `the kernel said ${errno}`
  return new LinkFault('SOCKET_REFUSED', `No ${what} on ${link.name}: ${hint}.`, errno)
}
