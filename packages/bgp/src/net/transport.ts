import type { Ip } from '@clarion/inet'
import type { Target } from '../rules/addresses.ts'

/** No event comes during `dial`, or after `close`. */
export interface ConnectionEvents {
  onConnect(local: Ip): void
  /** The next call overwrites the bytes. */
  onData(bytes: Uint8Array): void
  onDrain(): void
  /** An orderly close by the peer counts as ECONNRESET. */
  onError(errno: string): void
}

export interface Connection {
  /** Takes the bytes in any case. After false the caller waits for `onDrain`. */
  write(bytes: Uint8Array): boolean
  /** Sends what was written, as far as the peer reads it soon. */
  close(): void
}

/** The ICMPv6 socket on the interface of an unnumbered peer. */
export interface DiscoveryPort {
  send(bytes: Uint8Array, group: Ip): void
  close(): void
}

export interface ForeignSession {
  /** The interface or VRF that its socket is bound to. It is 0 for none, and undefined if the kernel does not tell. */
  readonly deviceIndex: number | undefined
}

/** BGP reaches the kernel through this interface. Its memory twin is testing/memory-router.ts. */
export interface Transport {
  dial(target: Target, events: ConnectionEvents): Connection
  /** The address from which `dial` would connect. It is undefined if there is no route. */
  findSource(target: Target): Promise<Ip | undefined>
  /** The BGP connections of other processes between the same addresses, on any device. Without a source, any local address counts. */
  findForeignSessions(target: Target): Promise<readonly ForeignSession[]>
  /** Throws if the interface has gone. */
  openDiscovery(device: string, onAdvertisement: (bytes: Uint8Array, from: Ip) => void): DiscoveryPort
}

export const MAX_PASSWORD_BYTES = 80 // TCP_MD5SIG_MAXKEYLEN
