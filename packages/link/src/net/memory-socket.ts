import { BROADCAST_MAC, type Mac, macAt, macBytes, u8, u16, u32 } from '@clarion/inet'
import { type FrameFacts, frameDrop } from '../rules/frame-drop.ts'
import { type FrameMatch, frameMatches } from '../rules/frame-match.ts'
import type { Link } from '../rules/link.ts'
import type { GroupFilter } from '../wire/bpf.ts'
import { ETHERTYPE_IPV6 } from '../wire/ethernet.ts'
import { longestFrame, MAX_AGE_MS, MAX_REPEATED_AGE_MS, type PacketSocket, type PacketSocketOptions } from './packet-socket.ts'

/** A simulated packet socket, with the methods that its `MemoryPort` calls. */
export interface MemorySocket extends PacketSocket {
  /** Keeps a frame as the kernel would, until `receive`; other EtherTypes are ignored. */
  arrive(frame: Omit<FrameFacts, 'ageMicros'>): void
  /** Whether a frame waits that may change answers. See `PacketSocketOptions.decides`. */
  hasDecidingFrame(): boolean
  /** Closes the socket because its link is gone, and calls `onClosed`. */
  lose(why: string): void
}

export interface MemorySocketPort {
  /** Returns the time in milliseconds. */
  now(): number
  /** Sends a frame, and returns whether the link accepted it. */
  transmit(frame: Uint8Array): boolean
  /** It is false while a frame that may change answers waits on any socket of this host. */
  mayAnswerFromCache(): boolean
  forget(socket: MemorySocket): void
}

const ALL_IPV6_NODES = '33:33:00:00:00:01' as Mac // each link with IPv6 is in it

/**
 * Whether an IPv6 frame is ICMPv6 (58) with a neighbour solicitation (135) or advertisement (136), as the BPF filter requires.
 */
const isNeighborDiscovery = (b: Uint8Array): boolean => u8(b, 20) === 58 && (u8(b, 54) === 135 || u8(b, 54) === 136)

/** Frames with the same key get the same answer. */
const keyOf = ({ linkIndex, packetType, vlan, truncated, bytes }: FrameFacts): string =>
  [linkIndex, packetType, vlan, truncated, bytes].join()

/** Creates a socket that filters frames and caches answers as the real one does (open-packet-socket.ts, native/answers.c). */
export function memorySocket(link: Link, options: PacketSocketOptions, port: MemorySocketPort): MemorySocket {
  const terms = { linkIndex: link.index, mac: macBytes(link.mac), maxAgeMicros: (options.maxAgeMs ?? MAX_AGE_MS) * 1000 }
  const limitAge = (maxAgeMs: number) => {
    terms.maxAgeMicros = maxAgeMs * 1000
  }
  const groups = new Set<Mac>([BROADCAST_MAC, ALL_IPV6_NODES])
  let filter: GroupFilter | undefined
  /** Filters multicast frames as the NIC and the kernel's filter do. A real NIC may let more through. */
  const passesGroupFilter = ({ bytes }: Pick<FrameFacts, 'bytes'>) => {
    const toGroup = (u8(bytes, 0) & 1) === 1 // IEEE 802 §8.2: the I/G bit
    if (!toGroup) return true
    return groups.has(macAt(bytes, 0)) && (filter === undefined || filter.words.includes(u32(bytes, filter.offset)))
  }
  let match: FrameMatch | undefined
  let isOpen = true
  const waiting: { readonly frame: Omit<FrameFacts, 'ageMicros'>; readonly at: number }[] = []
  let isReading = false
  /** The cached answers, by `keyOf` of their request. */
  const answers = new Map<string, Uint8Array>()
  /** The frame that `onFrame` is handling. */
  let currentFrame: FrameFacts | undefined
  /** The cache has answered all frames of this `receive` so far. After its first miss it answers no more of them. */
  let isAnswered = true
  const answerFromCache = (frame: FrameFacts): boolean => {
    const cached = answers.size === 0 ? undefined : answers.get(keyOf(frame))
    return (
      cached !== undefined && frame.ageMicros <= MAX_REPEATED_AGE_MS * 1000 && port.mayAnswerFromCache() && port.transmit(cached)
    )
  }
  const deliverFrame = (frame: FrameFacts) => {
    const bytes = frame.bytes.subarray(0, longestFrame(link))
    const received = { ...frame, bytes, truncated: bytes.length < frame.bytes.length }
    const isMatched = match === undefined || frameMatches(match, bytes)
    if (isMatched) isAnswered &&= answerFromCache(received)
    const why = isMatched ? frameDrop(received, terms) : 'frame-not-matched'
    if (why !== undefined) return options.onDrop(why, 1)
    currentFrame = received
    options.onFrame(received)
    currentFrame = undefined
  }
  const socket: MemorySocket = {
    arrive(frame) {
      const isWantedType =
        u16(frame.bytes, 12) === options.etherType && (options.etherType !== ETHERTYPE_IPV6 || isNeighborDiscovery(frame.bytes))
      if (isWantedType && passesGroupFilter(frame)) waiting.push({ frame, at: port.now() })
    },
    receive() {
      if (isReading) return
      isReading = true
      isAnswered = true
      try {
        for (let next = waiting.shift(); next !== undefined && isOpen; next = waiting.shift())
          deliverFrame({ ...next.frame, ageMicros: Math.round((port.now() - next.at) * 1000) })
        if (isOpen) options.onRead?.()
      } finally {
        isReading = false
      }
    },
    hasDecidingFrame: () => options.decides === true && waiting.length > 0,
    lose(why) {
      if (!isOpen) return
      socket.close()
      options.onClosed(why)
    },
    send: (frame) => isOpen && port.transmit(frame),
    answer(encode) {
      if (!isOpen || currentFrame === undefined) return false
      if (isAnswered) return true
      const frame = encode()
      const isSent = port.transmit(frame)
      if (isSent) answers.set(keyOf(currentFrame), frame.slice())
      return isSent
    },
    forgetAnswers: () => answers.clear(),
    match(next) {
      match = next
    },
    join(group) {
      groups.add(group)
      options.onJoined?.(group, undefined)
    },
    leave: (group) => void groups.delete(group),
    filterGroups(next) {
      filter = next
    },
    limitAge,
    kernelDrops: () => 0,
    close() {
      isOpen = false
      port.forget(socket)
    },
  }
  return socket
}
