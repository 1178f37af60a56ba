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
  localState?(join: boolean): Uint8Array
  mergeRemoteState?(state: Uint8Array, join: boolean): void
  /** True excludes this node from the table. */
  vetoAlive?(member: Member): boolean
  /** True refuses a join, or refuses to be joined. */
  vetoMerge?(members: readonly Member[]): boolean
  /**
   * A member knows our name at this other address. Return true if that was this node, and no other node has the name: the name then moves
   * here. Without this hook the name stays there until its node has left or is forgotten.
   */
  isFormerSelf?(there: Member): boolean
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
  /** The address for peers; default: the bound one; for the wildcard, this host's address on its default route, else its first private one. */
  readonly advertiseAddress?: string
  readonly advertisePort?: number
  /** 16, 24 or 32 bytes each, the first one seals. None: plaintext. */
  readonly secretKeys?: readonly Uint8Array[]
  readonly label?: string
  /** Default: `lanConfig()`. */
  readonly config?: Config
  /** Versions of the application protocol on top. Default 0/0/0, as MetalLB. */
  readonly delegateVersions?: DelegateVersions
  /** At most 512 bytes. */
  readonly meta?: Uint8Array
  readonly hooks?: Hooks
  readonly clock?: Clock
  /** In [0, 1), for picks and delays; keys and nonces never come from it. */
  readonly random?: () => number
  readonly transport?: TransportFactory
  readonly log?: Log
  /** Every dropped input, with its reason. */
  readonly onDrop?: (word: string, count: number) => void
}
