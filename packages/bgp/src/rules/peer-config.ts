import { type Family, familyOf, type Ip } from '@clarion/inet'
import { FAMILIES } from '../wire/fields.ts'
import { DEFAULT_HOLD_MS, DEFAULT_RESTART_SECONDS, PATIENT_HOLD_MS } from './timing.ts'

export interface PeerConfig {
  readonly myASN: number
  /** The AS number that the peer sees instead of `myASN`. */
  readonly localASN: number | undefined
  readonly peerASN: number | 'internal' | 'external'
  /** The peer's address, or the interface of an unnumbered peer. A link-local address needs its interface's name as `zone`. */
  readonly at: { readonly address: Ip; readonly zone?: string } | { readonly interface: string }
  readonly port: number
  /** The default VRF has the empty name. */
  readonly vrf: string
  readonly sourceAddress: Ip | undefined
  readonly routerId: Ip | undefined
  /** The timers in milliseconds. timing.ts has the defaults. */
  readonly timers: Readonly<Record<'hold' | 'keepalive' | 'connect', number | undefined>>
  /** The router is known to refuse the default hold time, so that is not offered. */
  readonly refusesDefaultHold?: boolean | undefined
  readonly password: string | undefined
  readonly gracefulRestart: boolean
  readonly restartSeconds?: number | undefined
  /** The session offers IPv4 and IPv6, and not only its address's family. An unnumbered peer is offered both in any case. */
  readonly bothFamilies: boolean
  /** The speaker dials as soon as another daemon's session with this peer has ended. */
  readonly takeOver: boolean
}

export const ownAs = (config: PeerConfig): number => config.localASN ?? config.myASN

export const holdSeconds = ({ timers }: PeerConfig): number =>
  Math.min(0xffff, Math.floor((timers.hold ?? DEFAULT_HOLD_MS) / 1_000))

/** Returns for how long the router may be silent, given the hold time of its own OPEN. With 0 there is no limit. */
export function allowedSilenceMs(config: PeerConfig, theirHoldSeconds: number): number {
  const oursMs = config.timers.hold === undefined ? PATIENT_HOLD_MS : 1_000 * holdSeconds(config)
  return Math.min(oursMs, 1_000 * theirHoldSeconds)
}

/** Returns the settings for a router that has refused the default hold time. */
export const withPatientHold = (config: PeerConfig): PeerConfig => ({
  ...config,
  timers: { ...config.timers, hold: PATIENT_HOLD_MS },
})

/** Returns the restart time to offer in the OPEN, or 0 without graceful restart. */
export const restartSeconds = (config: PeerConfig): number =>
  config.gracefulRestart ? (config.restartSeconds ?? DEFAULT_RESTART_SECONDS) : 0

export const familiesOf = ({ at, bothFamilies }: PeerConfig): readonly Family[] =>
  'address' in at && !bothFamilies ? [familyOf(at.address)] : FAMILIES

const addressKey = (c: PeerConfig) => JSON.stringify([c.at, c.port, c.vrf, c.sourceAddress])

/** The settings that only a new session can change, by the fields of a BGPPeer that give them. */
const SESSION_SETTINGS: Readonly<Record<string, (config: PeerConfig) => unknown>> = {
  'address of the router': ({ at, port, vrf }) => [at, port, vrf],
  sourceAddress: ({ sourceAddress }) => sourceAddress,
  myASN: ownAs,
  peerASN: ({ peerASN }) => peerASN,
  routerID: ({ routerId }) => routerId,
  holdTime: holdSeconds,
  password: ({ password }) => password,
  'restart time': restartSeconds,
  dualStackAddressFamily: familiesOf,
}

/** Whether both describe a connection between the same addresses. */
export const haveSameEnds = (a: PeerConfig, b: PeerConfig): boolean => addressKey(a) === addressKey(b)

/** Names the differences that need a new session. */
export function listSessionChanges(a: PeerConfig, b: PeerConfig): readonly string[] {
  return Object.entries(SESSION_SETTINGS).flatMap(([name, read]) =>
    JSON.stringify(read(a)) === JSON.stringify(read(b)) ? [] : name,
  )
}

/**
 * Whether the old session may end silently, so that a router which has agreed on graceful restart keeps the routes for the new one.
 * Removing a family needs a NOTIFICATION: if one ends during a graceful restart, BIRD 2.0 hangs when the next session closes.
 */
export function mayKeepRoutes(before: PeerConfig, after: PeerConfig): boolean {
  const losesFamily = familiesOf(after).length < familiesOf(before).length
  return haveSameEnds(before, after) && !losesFamily && before.gracefulRestart && after.gracefulRestart
}
