import type { KeyObject } from 'node:crypto'
import type { Mac } from '@clarion/inet'
import type { FrameDrop, Link } from '@clarion/link/rules'
import type { Heartbeat, HeartbeatWireDrop } from '../wire/heartbeat.ts'

/**
 * Why a frame did not count. replayed: its sequence was received before, or is older than all remembered ones. unproven: its boot id has
 * not returned a nonce yet: the first frame of each speaker. crowded: too many boot ids.
 */
export type HeartbeatDrop = HeartbeatWireDrop | FrameDrop | 'heartbeat-replayed' | 'heartbeat-unproven' | 'heartbeat-crowded'

/** The heartbeats of one link. The port handles sequence, signature and nonces. */
export interface HeartbeatPort {
  /** Signs and sends: to the group, or to one member. False: the kernel refused it. */
  send(heartbeat: Heartbeat, to?: Mac): boolean
  /** Passes on all waiting frames: before a verdict, and before an answer. */
  drain(): void
  /** Frames that the kernel dropped since the last call, because they were not read fast enough. */
  kernelDrops(): number
  close(): void
}

export interface HeartbeatPortOptions {
  /** The ids of this cluster: it gets another one when Service default/kubernetes is recreated. */
  readonly clusters: () => readonly string[]
  /** The accepted keys, at most three. A frame has a code for each, so that keys can be changed while speakers run. */
  readonly keys: () => readonly KeyObject[]
  /** Authentic, of this cluster, not replayed. `at`: the kernel's time of arrival, on the clock's scale. */
  readonly onHeartbeat: (heartbeat: Heartbeat, from: Mac, at: number) => void
  /** Authentic and of this cluster, but its boot id has not returned a nonce yet, so it may be a recording. */
  readonly onUnproven?: ((heartbeat: Heartbeat, at: number) => void) | undefined
  /** After the heartbeats that were read together. */
  readonly onRead?: (() => void) | undefined
  readonly onDrop: (why: HeartbeatDrop, count: number) => void
  /** The link is gone or the kernel refused: the port is closed already. */
  readonly onClosed: (why: string) => void
}

export type OpenHeartbeatPort = (link: Link, options: HeartbeatPortOptions) => HeartbeatPort
