import type { Mac } from '@clarion/inet'
import type { FrameDrop } from '../rules/frame-drop.ts'
import type { FrameMatch } from '../rules/frame-match.ts'
import type { Link } from '../rules/link.ts'
import type { GroupFilter } from '../wire/bpf.ts'
import type { LinkFault } from './link-fault.ts'

export type { FrameDrop, FrameMatch, GroupFilter }

/** A received frame. `bytes` is a view into a buffer that is used again: it must be read before the handler returns, or copied. */
export interface ReceivedFrame {
  readonly bytes: Uint8Array
  /** Time since the kernel received it, by the kernel's own timestamp. */
  readonly ageMicros: number
}

/**
 * By default, frames that have waited longer are dropped. Linux sends three ARP requests a second apart, and accepts an answer to
 * any of them, so a stalled speaker's answer still helps. With its default settings, gossip moves that speaker's IPs after five
 * seconds at the earliest.
 */
export const MAX_AGE_MS = 3_000

/** A request that has waited longer is not answered from the cache, because the program may want to drop it. */
export const MAX_REPEATED_AGE_MS = 100

/** Returns how many bytes of a frame are read. It adds room to the MTU for the header, a VLAN tag, and a slightly raised MTU. */
export const longestFrame = (link: Link): number => Math.min(link.mtu + 64, 65_536)

export interface PacketSocketOptions {
  /** The EtherType to receive. With IPv6 (0x86dd), only neighbour solicitations and advertisements are received. */
  readonly etherType: number
  readonly onFrame: (frame: ReceivedFrame) => void
  readonly onDrop: (why: FrameDrop, count: number) => void
  /** Called after each batch of frames. */
  readonly onRead?: (() => void) | undefined
  /** The link went away or the kernel refused: the socket is closed already. */
  readonly onClosed: (why: string) => void
  /** The kernel has joined a group, or refused it. The socket tries a refused group again every few seconds. */
  readonly onJoined?: ((group: Mac, fault: LinkFault | undefined) => void) | undefined
  /** Older frames are dropped, until `limitAge` changes the limit. The default is MAX_AGE_MS. */
  readonly maxAgeMs?: number | undefined
  /**
   * Whether this socket's frames can change which node must answer, as heartbeats do. While such a frame is unread, the addon
   * sends no cached ARP or NDP answer on any socket of this thread.
   */
  readonly decides?: boolean
  /** Under load, frames wait up to this long, or until `receive`, which saves wake-ups. By default each is passed on at once. */
  readonly readPauseMs?: number
}

/** One AF_PACKET socket on one link. Its callers interpret the frames. */
export interface PacketSocket {
  /** Returns false if the kernel refused it (link down, queue full). */
  send(frame: Uint8Array): boolean
  /**
   * Sends the answer to a frame. Call it from inside `onFrame`. Later frames with the same bytes may be answered from a cache
   * before `onFrame` (native/answers.c), which takes half the time. For such a frame `encode` is not called.
   */
  answer(encode: () => Uint8Array): boolean
  /** Clears the cache of answers. Call it whenever an answer may have changed. */
  forgetAnswers(): void
  /** Drops the frames that do not match. With undefined, all frames of the EtherType pass. */
  match(match: FrameMatch | undefined): void
  /**
   * Makes the NIC accept frames to a multicast group. A solicited-node group is joined at the IPv6 level, so that the kernel
   * reports it by MLD: a snooping switch forwards only reported groups. It returns at once, and `onJoined` gets the outcome.
   */
  join(group: Mac): void
  leave(group: Mac): void
  /**
   * Makes the kernel drop the multicast frames that fail the filter, without counting them. With undefined, all pass. Do not
   * combine it with `match`: each replaces the socket's one BPF program.
   */
  filterGroups(filter: GroupFilter | undefined): void
  /** Delivers the waiting frames now, for a decision that must not miss any of them. From inside `onFrame` it does nothing. */
  receive(): void
  /** From now on frames older than this are dropped. */
  limitAge(maxAgeMs: number): void
  /**
   * Returns how many frames the kernel has dropped for a full queue since the last call (PACKET_STATISTICS). It also reports to
   * `onDrop` how many the kernel's filter has dropped because of `match`.
   */
  kernelDrops(): number
  close(): void
}

/** Opens a real or a simulated socket. Throws a LinkFault if it is not available. */
export type OpenPacketSocket = (link: Link, options: PacketSocketOptions) => PacketSocket
