/**
 * The BFD control packet, RFC 5880 §4.1. Intervals are in microseconds.
 *
 *     0                     1                    2            3        4         8           12       16       20            24
 *     | version, diagnostic | state, P F C A D M | multiplier | length | my disc | your disc | min tx | min rx | min echo rx |
 */
import { type Drop, drop, putU32, u8, u32 } from '@clarion/inet'

const STATES = ['AdminDown', 'Down', 'Init', 'Up'] as const
export type State = (typeof STATES)[number]

export const DIAGNOSTICS = { none: 0, timeExpired: 1, neighborDown: 3, adminDown: 7 } as const

export interface Control {
  readonly diagnostic: number
  readonly state: State
  readonly poll: boolean
  readonly final: boolean
  readonly demand: boolean
  readonly detectMultiplier: number
  readonly myDiscriminator: number
  readonly yourDiscriminator: number
  readonly desiredMinTx: number
  readonly requiredMinRx: number
  readonly requiredMinEchoRx: number
}

export type ControlDrop =
  'bfd-truncated' | 'bfd-other-version' | 'bfd-authenticated' | 'bfd-multipoint' | 'bfd-no-multiplier' | 'bfd-no-discriminator'

const VERSION = 1
const LENGTH = 24
const POLL = 0x20
const FINAL = 0x10
const AUTHENTICATED = 0x04
const DEMAND = 0x02
const MULTIPOINT = 0x01

/** The checks are those of RFC 5880 §6.8.6. */
export function decodeControl(b: Uint8Array): Control | Drop<ControlDrop> {
  const flags = u8(b, 1)
  const state = STATES[flags >> 6] ?? 'Down'
  if (u8(b, 3) < LENGTH || u8(b, 3) > b.length) return drop('bfd-truncated')
  if (u8(b, 0) >> 5 !== VERSION) return drop('bfd-other-version')
  if (flags & AUTHENTICATED) return drop('bfd-authenticated')
  if (flags & MULTIPOINT) return drop('bfd-multipoint')
  if (u8(b, 2) === 0) return drop('bfd-no-multiplier')
  if (u32(b, 4) === 0 || (u32(b, 8) === 0 && (state === 'Init' || state === 'Up'))) return drop('bfd-no-discriminator')
  return {
    diagnostic: u8(b, 0) & 0x1f,
    state,
    poll: (flags & POLL) !== 0,
    final: (flags & FINAL) !== 0,
    demand: (flags & DEMAND) !== 0,
    detectMultiplier: u8(b, 2),
    myDiscriminator: u32(b, 4),
    yourDiscriminator: u32(b, 8),
    desiredMinTx: u32(b, 12),
    requiredMinRx: u32(b, 16),
    requiredMinEchoRx: u32(b, 20),
  }
}

/** The C bit (Control Plane Independent) stays 0, because BFD runs in the speaker's process and ends with it. */
export function encodeControl(p: Control): Uint8Array {
  const b = new Uint8Array(LENGTH)
  b[0] = (VERSION << 5) | p.diagnostic
  b[1] = (STATES.indexOf(p.state) << 6) | (p.poll ? POLL : 0) | (p.final ? FINAL : 0) | (p.demand ? DEMAND : 0)
  b[2] = p.detectMultiplier
  b[3] = LENGTH
  putU32(b, 4, p.myDiscriminator)
  putU32(b, 8, p.yourDiscriminator)
  putU32(b, 12, p.desiredMinTx)
  putU32(b, 16, p.requiredMinRx)
  putU32(b, 20, p.requiredMinEchoRx)
  return b
}
