/** Runs one BFD session: it connects the state machine of rules/session.ts to a socket and a timer, and counts its packets. */
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/link'
import { type Profile, Session } from '../rules/session.ts'
import type { BfdStatus } from '../rules/status.ts'
import { type Control, encodeControl } from '../wire/control.ts'
import type { LocalEnd, UdpSocket } from './udp.ts'

export const SINGLE_HOP_PORT = 3784 // RFC 5881 §4
export const MULTIHOP_PORT = 4784 // RFC 5883 §5
/** AdminDown is sent this many times, because the peer would take the end of the session for a failure if it were lost. */
const ADMIN_DOWN_PACKETS = 3

/** The two addresses that identify a session. */
export interface Ends extends LocalEnd {
  readonly remote: Ip
}

export interface WantedSession extends Ends {
  /**
   * Whether to start on the multihop port. Routers differ in what they take for multihop, so a session that is Down switches to
   * the port on which it hears the peer.
   */
  readonly multihop: boolean
  readonly profile: Profile
}

/** The dependencies and callbacks of a session. These "ports" are not UDP ports. */
export interface NeighborPorts {
  readonly clock: Clock
  readonly random: () => number
  /** The state has changed. */
  onChange(): void
  onUp?(ends: Ends): void
  /** A session that was Up has failed. An AdminDown of the peer is no failure (RFC 5882 §3.2). */
  onFailure(ends: Ends, reason: 'BfdTimeExpired' | 'BfdDownAtPeer'): void
  onDrop(reason: string): void
}

export class Neighbor {
  /** The peer has sent a packet for an unknown discriminator, so it had a session with an earlier process on this node. */
  hasHeardOldSession = false
  readonly #deps: NeighborPorts
  readonly #socket: UdpSocket
  readonly #drain: () => void
  readonly #session: Session
  readonly #counts = { packetsSent: 0, packetsReceived: 0, upEvents: 0, downEvents: 0 }
  #wanted: WantedSession
  #cancelTimer = () => {}

  /** `drain` delivers the packets that wait in the kernel. */
  constructor(wanted: WantedSession, socket: UdpSocket, drain: () => void, deps: NeighborPorts) {
    this.#wanted = wanted
    this.#socket = socket
    this.#drain = drain
    this.#deps = deps
    this.#session = new Session(wanted.profile, deps.random)
    this.#session.multihop = wanted.multihop
    this.#advance()
  }

  get discriminator(): number {
    return this.#session.discriminator
  }

  get status(): BfdStatus {
    const { state, remoteState, multihop, detectionMs } = this.#session
    const whySilent = this.#counts.upEvents > 0 ? 'BfdTimeExpired' : 'BfdNoAnswer'
    const reason = remoteState === undefined ? whySilent : 'BfdDownAtPeer'
    return { state, reason: state === 'Up' ? undefined : reason, multihop, detectionMs, ...this.#counts }
  }

  configure(wanted: WantedSession): void {
    if (wanted.multihop !== this.#wanted.multihop && this.#session.state === 'Down') this.#session.multihop = wanted.multihop
    this.#wanted = wanted
    this.#session.configure(wanted.profile)
    this.#schedule()
  }

  receive(packet: Control, multihop: boolean): void {
    const { state } = this.#session
    if (multihop !== this.#session.multihop && state !== 'Down') return void this.#deps.onDrop('bfd-on-other-port')
    this.#session.multihop = multihop
    this.#counts.packetsReceived++
    this.#advance(packet)
  }

  /** Closes the session. A peer that is heard first gets AdminDown, so that it does not take the end for a failure. */
  shutDown(): void {
    const isHeard = this.#session.remoteState !== undefined
    for (let i = 0; isHeard && i < ADMIN_DOWN_PACKETS; i++) this.#send(this.#session.shutDown())
    this.close()
  }

  close(): void {
    this.#cancelTimer()
    this.#socket.close()
  }

  /** Runs the state machine, sends the packets that are due, and reports a change of state. */
  #advance(received?: Control): void {
    const now = this.#deps.clock.now()
    const before = this.#session.state
    this.#send(received && this.#session.receive(received, now))
    this.#send(this.#session.tick(now))
    this.#schedule()
    const { state, remoteState } = this.#session
    if (state === before) return
    if (state === 'Up') {
      this.#counts.upEvents++
      this.#deps.onUp?.(this.#wanted)
    }
    if (before === 'Up') this.#counts.downEvents++
    if (before === 'Up' && remoteState !== 'AdminDown')
      this.#deps.onFailure(this.#wanted, remoteState === undefined ? 'BfdTimeExpired' : 'BfdDownAtPeer')
    this.#deps.onChange()
  }

  #schedule(): void {
    const { clock } = this.#deps
    const { dueAt } = this.#session
    this.#cancelTimer()
    if (dueAt === Number.POSITIVE_INFINITY) return
    this.#cancelTimer = clock.after(Math.max(1, Math.ceil(dueAt - clock.now())), () => {
      // Packets that wait in the kernel are read first, or a stall of this process would look like a dead peer.
      this.#drain()
      this.#session.excusePause(clock.now() - dueAt, clock.now())
      this.#advance()
    })
  }

  #send(packet: Control | undefined): void {
    if (packet === undefined) return
    const port = this.#session.multihop ? MULTIHOP_PORT : SINGLE_HOP_PORT
    if (this.#socket.send(encodeControl(packet), this.#wanted.remote, port)) this.#counts.packetsSent++
    else this.#deps.onDrop('bfd-not-sent')
  }
}
