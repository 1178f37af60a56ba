import type { Config } from '../rules/config.ts'
import type { Clock } from './clock.ts'
import type { Member } from './member.ts'
import type { TransportFactory } from './transport.ts'

/** The application's additions to the protocol. Called synchronously; their exceptions are logged and otherwise ignored. */
export interface Hooks {
  /** A user message, by packet or stream. May come more than once. */
  userMessage?(payload: Uint8Array): void
  /** Messages to piggyback: each costs its length and `overhead`, together at most `room`. */
  broadcasts?(overhead: number, room: number): readonly Uint8Array[]
  /** Returns the application's state for a push/pull. The peer gets it in `mergeRemoteState`. */
  localState?(join: boolean): Uint8Array
  mergeRemoteState?(state: Uint8Array, join: boolean): void
  /** Return true to ignore an alive message about this member. A member that is in the table already is not removed. */
  vetoAlive?(member: Member): boolean
  /** True refuses a join, or refuses to be joined. */
  vetoMerge?(members: readonly Member[]): boolean
  /**
   * A member knows our name at this other address. Return true if that was this node, and no other node has the name: the name then moves
   * here. Without this hook the name stays there until its node has left, is forgotten, or has been dead for `deadNodeReclaimTime`.
   */
  isFormerSelf?(there: Member): boolean
  /** Returns bytes to attach to the ack for a UDP ping. A direct prober gets them in `pingComplete`. */
  ackPayload?(): Uint8Array
  pingComplete?(member: Member, roundTripMs: number, payload: Uint8Array | null): void
  /** The member has answered a probe of this node neither directly nor through others. */
  probeFailed?(name: string): void
  /** An ack or a nack has arrived, however late or indirect, so packets pass in both directions. */
  answered?(): void
}

export interface DelegateVersions {
  readonly min: number
  readonly max: number
  readonly current: number
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'
export type Log = (level: LogLevel, message: string, fields: Readonly<Record<string, string | number>>) => void

export interface MemberlistOptions {
  readonly name: string
  readonly bindAddress: string
  /** 0: any free port. */
  readonly bindPort: number
  /**
   * The address that peers connect to. It defaults to `bindAddress`. If that is a wildcard, it defaults to this host's address on
   * its default route, or else to its first private address.
   */
  readonly advertiseAddress?: string
  readonly advertisePort?: number
  /** AES keys of 16, 24 or 32 bytes. The first encrypts, and all decrypt. Without a key, gossip is plaintext. */
  readonly secretKeys?: readonly Uint8Array[]
  readonly label?: string
  /** Default: `lanConfig()`. */
  readonly config?: Config
  /** Versions of the application protocol on top. Default 0/0/0, as MetalLB. */
  readonly delegateVersions?: DelegateVersions
  /** This node's metadata, which all members see. It may have 512 bytes. */
  readonly meta?: Uint8Array
  readonly hooks?: Hooks
  readonly clock?: Clock
  /** Replaces Math.random for the choice of peers and for jitter. Keys and nonces never come from it. */
  readonly random?: () => number
  readonly transport?: TransportFactory
  readonly log?: Log
  /** Called with the reason whenever input is dropped. */
  readonly onDrop?: (word: string, count: number) => void
}
