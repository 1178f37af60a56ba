/** The state machine of one BFD session, RFC 5880 §6.8. The caller brings packets and the time, and calls `tick` at `dueAt`. */
import { type Control, DIAGNOSTICS, type State } from '../wire/control.ts'

/** Intervals are in milliseconds. The defaults are FRR's. */
export interface Profile {
  readonly receiveInterval?: number | undefined
  readonly transmitInterval?: number | undefined
  readonly detectMultiplier?: number | undefined
  /**
   * `echoMode` or `echoInterval` invites the peer to send echoes. The kernel returns them only if the firewall lets it forward
   * them.
   */
  readonly echoMode?: boolean
  readonly echoInterval?: number | undefined
  /** The session sends nothing until it hears the peer. */
  readonly passiveMode?: boolean
  /** Multihop packets with a lower TTL are dropped. */
  readonly minimumTtl?: number | undefined
}

interface Intervals {
  readonly txMs: number
  readonly rxMs: number
}

const DEFAULT_INTERVAL_MS = 300
const DEFAULT_ECHO_MS = 50
const DEFAULT_MULTIPLIER = 3
/** The shortest transmit interval of a session that is not Up (§6.8.3). */
const SLOW_MS = 1_000
const NOT_DUE = Number.POSITIVE_INFINITY
const LONG_AGO = Number.NEGATIVE_INFINITY

/** §6.2: the next state, by the own state and the received one. */
const TRANSITIONS: Readonly<Record<State, Partial<Record<State, State>>>> = {
  AdminDown: {},
  Down: { Down: 'Init', Init: 'Up' },
  Init: { AdminDown: 'Down', Init: 'Up', Up: 'Up' },
  Up: { AdminDown: 'Down', Down: 'Down' },
}

export class Session {
  /** A multihop session invites no echoes, because they must not be used over several hops (RFC 5883 §3). */
  multihop = false
  readonly discriminator: number
  readonly #random: () => number
  #profile: Profile
  #state: State = 'Down'
  #diagnostic: number = DIAGNOSTICS.none
  /** The peer's last packet. It is forgotten after the detection time. */
  #remote: Control | undefined
  #heardAt = LONG_AGO
  /** The session does not expire before this time. See `excusePause`. */
  #graceUntil: number | undefined
  #sentAt = LONG_AGO
  #jitter = 1
  /**
   * The intervals in our packets, and those that the peer has confirmed. They differ during a poll sequence (§6.5), and the safer
   * value of each applies until it ends.
   */
  #offered: Intervals
  #confirmed: Intervals

  constructor(profile: Profile, random: () => number) {
    this.discriminator = 1 + Math.floor(random() * 0xffff_ffff)
    this.#random = random
    this.#profile = profile
    this.#offered = this.#wantedIntervals()
    this.#confirmed = this.#offered
  }

  get state(): State {
    return this.#state
  }

  get remoteState(): State | undefined {
    return this.#remote?.state
  }

  /** How long the peer may be silent before the session goes Down (§6.8.4). */
  get detectionMs(): number {
    return (this.#remote?.detectMultiplier ?? 0) * this.#receiveIntervalMs()
  }

  get dueAt(): number {
    return Math.min(this.#expiresAt(), this.#nextPacketAt())
  }

  configure(profile: Profile): void {
    this.#profile = profile
    this.#offerIntervals()
  }

  /** Processes a packet. If it is a poll, this returns the reply, which the caller must send at once. */
  receive(packet: Control, now: number): Control | undefined {
    this.#remote = packet
    if (packet.final) this.#confirmed = this.#offered
    const next = TRANSITIONS[this.#state][packet.state]
    if (next !== undefined) this.#become(next, next === 'Down' ? DIAGNOSTICS.neighborDown : DIAGNOSTICS.none)
    this.#offerIntervals()
    this.#heardAt = now
    this.#graceUntil = undefined
    return packet.poll ? { ...this.#packet(), poll: false, final: true } : undefined
  }

  /**
   * Extends the detection time by one interval, once, if our timer fired late. The whole machine may have stalled, so that the
   * peer's packets have not reached the socket yet.
   */
  excusePause(lateMs: number, now: number): void {
    if (lateMs > this.#receiveIntervalMs()) this.#graceUntil ??= now + this.#receiveIntervalMs()
  }

  /** Returns the packet that is due. */
  tick(now: number): Control | undefined {
    if (now >= this.#expiresAt()) {
      this.#remote = undefined
      if (this.#state === 'Init' || this.#state === 'Up') this.#become('Down', DIAGNOSTICS.timeExpired)
    }
    if (now < this.#nextPacketAt()) return undefined
    this.#sentAt = now
    this.#jitter = 0.75 + 0.15 * this.#random() // §6.8.7 allows up to 1, but timers come late and never early.
    return this.#packet()
  }

  /** Returns the packet that tells the peer that the end is no failure (§6.8.16). */
  shutDown(): Control {
    this.#become('AdminDown', DIAGNOSTICS.adminDown)
    return this.#packet()
  }

  /**
   * Changes the state, and makes a packet due at once: with Up, the peer's detection time shrinks from seconds to milliseconds.
   */
  #become(state: State, diagnostic: number): void {
    this.#state = state
    this.#diagnostic = diagnostic
    this.#sentAt = LONG_AGO
    this.#offerIntervals()
  }

  #wantedIntervals(): Intervals {
    const { transmitInterval: txMs = DEFAULT_INTERVAL_MS, receiveInterval: rxMs = DEFAULT_INTERVAL_MS } = this.#profile
    return { txMs: this.#state === 'Up' ? txMs : Math.max(SLOW_MS, txMs), rxMs }
  }

  /** Puts the wanted intervals into our packets. While Up, a change starts a poll sequence, and must wait for a running one. */
  #offerIntervals(): void {
    if (this.#state === 'Up' && this.#isPolling()) return
    this.#offered = this.#wantedIntervals()
    if (this.#state !== 'Up') this.#confirmed = this.#offered
  }

  #isPolling(): boolean {
    return this.#offered.txMs !== this.#confirmed.txMs || this.#offered.rxMs !== this.#confirmed.rxMs
  }

  #receiveIntervalMs(): number {
    return Math.max(this.#offered.rxMs, this.#confirmed.rxMs, (this.#remote?.desiredMinTx ?? 0) / 1_000)
  }

  #expiresAt(): number {
    return this.#remote === undefined ? NOT_DUE : Math.max(this.#heardAt + this.detectionMs, this.#graceUntil ?? LONG_AGO)
  }

  /** Returns when to send next (§6.8.7). It is recomputed each time, because a peer lowers its receive interval on its way Up. */
  #nextPacketAt(): number {
    const remote = this.#remote
    // A passive session waits until it hears the peer. A peer stops our packets with an interval of 0, or with demand mode.
    if (remote === undefined ? this.#profile.passiveMode : remote.requiredMinRx === 0) return NOT_DUE
    if (remote?.demand && remote.state === 'Up' && this.#state === 'Up' && !this.#isPolling()) return NOT_DUE
    const ownMs = Math.min(this.#offered.txMs, this.#confirmed.txMs)
    return this.#sentAt + this.#jitter * Math.max(ownMs, (remote?.requiredMinRx ?? 0) / 1_000)
  }

  #packet(): Control {
    const { detectMultiplier = DEFAULT_MULTIPLIER, echoMode, echoInterval = echoMode ? DEFAULT_ECHO_MS : 0 } = this.#profile
    return {
      diagnostic: this.#diagnostic,
      state: this.#state,
      poll: this.#isPolling(),
      final: false,
      demand: false,
      detectMultiplier,
      myDiscriminator: this.discriminator,
      yourDiscriminator: this.#remote?.myDiscriminator ?? 0,
      desiredMinTx: 1_000 * this.#offered.txMs,
      requiredMinRx: 1_000 * this.#offered.rxMs,
      requiredMinEchoRx: this.multihop ? 0 : 1_000 * echoInterval,
    }
  }
}
