import type { State } from '../wire/control.ts'

export interface BfdStatus {
  readonly state: State
  /** Why the state is not Up. */
  readonly reason: 'BfdPortTaken' | 'BfdNoAnswer' | 'BfdTimeExpired' | 'BfdDownAtPeer' | undefined
  readonly multihop: boolean
  /** How long the peer may be silent before the session goes Down. It is 0 while the peer is not heard. */
  readonly detectionMs: number
  readonly packetsSent: number
  readonly packetsReceived: number
  readonly upEvents: number
  readonly downEvents: number
}
