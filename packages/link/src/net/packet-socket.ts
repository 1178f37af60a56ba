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
 * Older frames are dropped. Linux sends three requests for a neighbour, a second apart, and accepts an answer to any of them: a speaker
 * that had no CPU is still in time for the first. Gossip moves its addresses after five seconds at the earliest.
 */
export const MAX_AGE_MS = 3_000

/** The program decides about older frames, even if an equal one got an answer: it may drop them. */
export const MAX_REPEATED_AGE_MS = 100

/** Bytes that are read of a frame, with its Ethernet header: some more than the MTU, for a tag, and for an MTU that grows. */
export const longestFrame = (link: Link): number => Math.min(link.mtu + 64, 65_536)

export interface PacketSocketOptions {
  /** Only neighbour solicitations and advertisements of IPv6 (0x86dd) are received. */
  readonly etherType: number
  readonly onFrame: (frame: ReceivedFrame) => void
  readonly onDrop: (why: FrameDrop, count: number) => void
  /** No more frames are waiting, or none of the present batch. */
  readonly onRead?: (() => void) | undefined
  /** The link went away or the kernel refused: the socket is closed already. */
  readonly onClosed: (why: string) => void
  /** The kernel has joined a group, or refused it. The socket tries a refused group again every few seconds. */
  readonly onJoined?: ((group: Mac, fault: LinkFault | undefined) => void) | undefined
  /** The first limit of age; default: MOST_AGE_MS. */
  readonly maxAgeMs?: number | undefined
  /** Its frames may change answers: while one waits, no socket of this thread answers before onFrame. */
  readonly decides?: boolean
  /** While many frames come, they wait for up to so long, or for `receive`. undefined: each is passed on at once. */
  readonly restMs?: number
}

/** One AF_PACKET socket on one link. Its callers interpret the frames. */
export interface PacketSocket {
  /** Returns false if the kernel refused it (link down, queue full). */
  send(frame: Uint8Array): boolean
  /**
   * Sends the answer to a frame, from inside its onFrame. Frames with the same bytes get the same answer at once, before onFrame, until
   * `forgetAnswers`: this takes half the time. For such a frame `encode` is not called.
   */
  answer(encode: () => Uint8Array): boolean
  /** Something has changed on which answers depend. */
  forgetAnswers(): void
  /** undefined: everything of the EtherType passes. */
  match(match: FrameMatch | undefined): void
  /**
   * Makes the NIC accept frames to this group too: by default it accepts those to its own MAC and to all. A solicited-node group of IPv6
   * is joined like by other programs, so that the kernel reports it to switches (MLD), which forward only reported groups to this port.
   * It returns at once, and onJoined gets the outcome.
   */
  join(group: Mac): void
  leave(group: Mac): void
  /** The kernel drops other frames to groups before they wake the program, uncounted. undefined: all are received. */
  filterGroups(filter: GroupFilter | undefined): void
  /** Passes on the waiting frames now: for an answer that must not be older than the last frame. From inside onFrame it does nothing. */
  receive(): void
  /** From now on frames older than this are dropped. */
  limitAge(maxAgeMs: number): void
  /**
   * Frames that the kernel dropped because of a full queue since the last call (PACKET_STATISTICS). Those that did not match, and never woke
   * the program, are reported to onDrop before it returns.
   */
  kernelDrops(): number
  close(): void
}

/** Real sockets and the memory twin both have this type. Throws a fault if the socket is not available. */
export type OpenPacketSocket = (link: Link, options: PacketSocketOptions) => PacketSocket
