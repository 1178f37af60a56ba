import type { Ip } from '@clarion/inet'
import type { Target } from '../rules/addresses.ts'

/** No event comes during `dial`, or after `close`. */
export interface ConnectionEvents {
  onConnect(local: Ip): void
  /** Delivers received bytes, in a buffer that the next call overwrites. */
  onData(bytes: Uint8Array): void
  onDrain(): void
  /** An orderly close by the peer counts as ECONNRESET. */
  onError(errno: string): void
}

export interface Connection {
  /** Queues the bytes, even if it returns false. The caller should then wait for `onDrain` before it writes more. */
  write(bytes: Uint8Array): boolean
  /** Closes the connection. The peer gets a moment to read the bytes that are still queued. */
  close(): void
}

/** The ICMPv6 socket on the interface of an unnumbered peer. */
export interface DiscoverySocket {
  send(bytes: Uint8Array, group: Ip): void
  close(): void
}

export interface ForeignSession {
  /** The interface or VRF that its socket is bound to. It is 0 for none, and undefined if the kernel does not tell. */
  readonly deviceIndex: number | undefined
}

/** BGP reaches the kernel through this interface. testing/memory-router.ts simulates it. */
export interface Transport {
  dial(target: Target, events: ConnectionEvents): Connection
  /** The address from which `dial` would connect: `target.source`, or else the kernel's choice, which needs a route. */
  findSource(target: Target): Promise<Ip | undefined>
  /** Other processes' established connections with the target, on any device. Without a source, any local address counts. */
  findForeignSessions(target: Target): Promise<readonly ForeignSession[]>
  /** Throws if the interface has gone. */
  openDiscovery(device: string, onAdvertisement: (bytes: Uint8Array, from: Ip) => void): DiscoverySocket
}

export const MAX_PASSWORD_BYTES = 80 // TCP_MD5SIG_MAXKEYLEN
