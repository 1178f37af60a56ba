import type { KeyObject } from 'node:crypto'
import type { Mac } from '@clarion/inet'
import type { FrameDrop, Link } from '@clarion/link/rules'
import type { Heartbeat, HeartbeatWireDrop } from '../wire/heartbeat.ts'

/**
 * Why a received frame was dropped. The replay check (lives.ts) adds three reasons:
 * - replayed: the sequence number was received before, or is older than the replay window.
 * - unproven: the sender's boot id has not echoed a nonce yet. This is normal for the first frame of each speaker.
 * - crowded: the table of boot ids is full.
 */
export type HeartbeatDrop = HeartbeatWireDrop | FrameDrop | 'heartbeat-replayed' | 'heartbeat-unproven' | 'heartbeat-crowded'

/** Sends and receives the heartbeats of one link. The port takes care of sequence numbers, signatures and nonces. */
export interface HeartbeatPort {
  /** Signs the heartbeat, and sends it to the MAC `to` or else to the multicast group. Returns false if the kernel refused the frame. */
  send(heartbeat: Heartbeat, to?: Mac): boolean
  /**
   * Delivers all frames that wait in the socket. The speaker calls this before it decides whether other speakers are lost, and before it
   * answers a client.
   */
  drain(): void
  /** Counts the frames that the kernel has dropped since the last call, because they were not read fast enough. */
  kernelDrops(): number
  close(): void
}

export interface HeartbeatPortOptions {
  /** Returns the accepted cluster ids. There can be several, because the id changes when Service default/kubernetes is recreated. */
  readonly clusters: () => readonly string[]
  /** Returns the accepted keys, at most three. A frame is signed with each of them, so that keys can be rotated while speakers run. */
  readonly keys: () => readonly KeyObject[]
  /**
   * Receives each authentic, fresh frame of this cluster, except for challenges and echoes. `at` is the kernel's time of arrival, converted
   * to the caller's clock.
   */
  readonly onHeartbeat: (heartbeat: Heartbeat, from: Mac, at: number) => void
  /** Receives an authentic heartbeat of this cluster that may be a replay, because its boot id has not echoed a nonce yet. */
  readonly onUnproven?: ((heartbeat: Heartbeat, at: number) => void) | undefined
  /** Called after each batch of heartbeats that were read together. */
  readonly onRead?: (() => void) | undefined
  readonly onDrop: (why: HeartbeatDrop, count: number) => void
  /** Called when the port has closed itself, because the link is gone or the kernel has reported an error. */
  readonly onClosed: (why: string) => void
}

export type OpenHeartbeatPort = (link: Link, options: HeartbeatPortOptions) => HeartbeatPort
