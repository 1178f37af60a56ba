import { BROADCAST_MAC, type Mac, macAt, macBytes, u8, u16, u32 } from '@clarion/inet'
import { type FrameFacts, frameDrop } from '../rules/frame-drop.ts'
import { type FrameMatch, frameMatches } from '../rules/frame-match.ts'
import type { Link } from '../rules/link.ts'
import type { GroupFilter } from '../wire/bpf.ts'
import { ETHERTYPE_IPV6 } from '../wire/ethernet.ts'
import { longestFrame, MAX_AGE_MS, MAX_REPEATED_AGE_MS, type PacketSocket, type PacketSocketOptions } from './packet-socket.ts'

/** The side of the port. */
export interface MemorySocket extends PacketSocket {
  /** Keeps a frame as the kernel would, until `receive`; other EtherTypes are ignored. */
  arrive(frame: Omit<FrameFacts, 'ageMicros'>): void
  /** A frame waits that may change answers. */
  isDeciding(): boolean
  /** The link went away. */
  lose(why: string): void
}

export interface MemorySocketPort {
  /** Milliseconds. */
  now(): number
  /** Sends a frame, and returns whether the link accepted it. */
  transmit(frame: Uint8Array): boolean
  /** No frame waits on this host that may change answers. */
  isDecided(): boolean
  forget(socket: MemorySocket): void
}

const ALL_IPV6_NODES = '33:33:00:00:00:01' as Mac // each link with IPv6 is in it

/** The IPv6 frames that the kernel's filter accepts. */
const isNeighbor = (b: Uint8Array): boolean => u8(b, 20) === 58 && (u8(b, 54) === 135 || u8(b, 54) === 136)

/** Frames with the same key get the same answer. */
const keyOf = ({ linkIndex, packetType, vlan, truncated, bytes }: FrameFacts): string =>
  [linkIndex, packetType, vlan, truncated, bytes].join()

/** Checks frames as the real socket does. */
export function memorySocket(link: Link, options: PacketSocketOptions, port: MemorySocketPort): MemorySocket {
  const terms = { linkIndex: link.index, mac: macBytes(link.mac), maxAgeMicros: (options.maxAgeMs ?? MAX_AGE_MS) * 1000 }
  const limitAge = (maxAgeMs: number) => {
    terms.maxAgeMicros = maxAgeMs * 1000
  }
  const groups = new Set<Mac>([BROADCAST_MAC, ALL_IPV6_NODES])
  let filter: GroupFilter | undefined
  /** Like a NIC and the kernel's filter; a NIC may receive more than it should. */
  const hears = ({ bytes }: Pick<FrameFacts, 'bytes'>) => {
    const toGroup = (u8(bytes, 0) & 1) === 1 // IEEE 802 §8.2: the I/G bit
    if (!toGroup) return true
    return groups.has(macAt(bytes, 0)) && (filter === undefined || filter.words.includes(u32(bytes, filter.offset)))
  }
  let match: FrameMatch | undefined
  let open = true
  const waiting: { readonly frame: Omit<FrameFacts, 'ageMicros'>; readonly at: number }[] = []
  let isReading = false
  /** Answers that were given, by the frames that got them. */
  const answers = new Map<string, Uint8Array>()
  /** The frame that onFrame has. */
  let present: FrameFacts | undefined
  /** The present frame was answered before onFrame, and so were all before it that waited with it. */
  let isAnswered = true
  const answerAtOnce = (frame: FrameFacts): boolean => {
    const known = answers.size === 0 ? undefined : answers.get(keyOf(frame))
    return known !== undefined && frame.ageMicros <= MAX_REPEATED_AGE_MS * 1000 && port.isDecided() && port.transmit(known)
  }
  const take = (frame: FrameFacts) => {
    const bytes = frame.bytes.subarray(0, longestFrame(link))
    const read = { ...frame, bytes, truncated: bytes.length < frame.bytes.length }
    const isMatched = match === undefined || frameMatches(match, bytes)
    if (isMatched) isAnswered &&= answerAtOnce(read)
    const why = isMatched ? frameDrop(read, terms) : 'frame-not-matched'
    if (why !== undefined) return options.onDrop(why, 1)
    present = read
    options.onFrame(read)
    present = undefined
  }
  const socket: MemorySocket = {
    arrive(frame) {
      const isHeard =
        u16(frame.bytes, 12) === options.etherType && (options.etherType !== ETHERTYPE_IPV6 || isNeighbor(frame.bytes))
      if (isHeard && hears(frame)) waiting.push({ frame, at: port.now() })
    },
    receive() {
      if (isReading) return
      isReading = true
      isAnswered = true
      try {
        for (let next = waiting.shift(); next !== undefined && open; next = waiting.shift())
          take({ ...next.frame, ageMicros: Math.round((port.now() - next.at) * 1000) })
        if (open) options.onRead?.()
      } finally {
        isReading = false
      }
    },
    isDeciding: () => options.decides === true && waiting.length > 0,
    lose(why) {
      if (!open) return
      socket.close()
      options.onClosed(why)
    },
    send: (frame) => open && port.transmit(frame),
    answer(encode) {
      if (!open || present === undefined) return false
      if (isAnswered) return true
      const frame = encode()
      const isSent = port.transmit(frame)
      if (isSent) answers.set(keyOf(present), frame.slice())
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
      open = false
      port.forget(socket)
    },
  }
  return socket
}
