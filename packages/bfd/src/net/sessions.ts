/**
 * Runs the BFD sessions of a node. It binds BFD's UDP ports only on the local addresses that wanted sessions use. If another
 * daemon has these ports, the session does not start, because its packets would disturb that daemon's session.
 */
import { type Ip, isDrop } from '@clarion/inet'
import { HIGHEST_TTL } from '@clarion/link'
import type { BfdStatus } from '../rules/status.ts'
import { decodeControl } from '../wire/control.ts'
import { type Ends, MULTIHOP_PORT, Neighbor, type NeighborPorts, SINGLE_HOP_PORT, type WantedSession } from './neighbor.ts'
import type { LocalEnd, OpenUdp, UdpSocket } from './udp.ts'

const BIND_RETRY_MS = 1_000
const FIRST_SOURCE_PORT = 49_152 // RFC 5881 §4
const SOURCE_PORTS = 16_384
const NOT_RUNNING = {
  state: 'Down',
  multihop: false,
  detectionMs: 0,
  packetsSent: 0,
  packetsReceived: 0,
  upEvents: 0,
  downEvents: 0,
} as const

/** The dependencies and callbacks of `BfdSessions`. A callback must not call `setWanted` synchronously. */
export interface BfdPorts extends NeighborPorts {
  readonly openUdp: OpenUdp
  /** Called at each failed try, unless `statusOf` shows the cause as `BfdPortTaken`. `code` is the system's, such as EMFILE. */
  readonly onOpenFailed?: (local: Ip, code: string) => void
}

type Listeners = readonly [singleHop: UdpSocket, multihop: UdpSocket]

const localKey = ({ local, device = '', deviceIndex = 0 }: LocalEnd) => `${local}%${device}#${deviceIndex}`
export const sessionKey = (ends: Ends): string => `${localKey(ends)} ${ends.remote}`

export class BfdSessions {
  readonly #deps: BfdPorts
  readonly #listeners = new Map<string, Listeners>()
  readonly #neighbors = new Map<string, Neighbor>()
  /** The local ends, by `localKey`, at which another program had a BFD port at the last try. */
  readonly #takenEnds = new Set<string>()
  #wanted: ReadonlyMap<string, WantedSession> = new Map()
  #cancelRetry = () => {}

  constructor(deps: BfdPorts) {
    this.#deps = deps
  }

  /**
   * Starts, updates and ends sessions to match the list. Of several entries with the same addresses, the last one counts. A
   * session that is no longer wanted ends with AdminDown.
   */
  setWanted(sessions: readonly WantedSession[]): void {
    this.#wanted = new Map(sessions.map((session) => [sessionKey(session), session]))
    for (const [key, neighbor] of this.#neighbors) {
      if (this.#wanted.has(key)) continue
      neighbor.shutDown()
      this.#neighbors.delete(key)
    }
    this.#updateListeners() // The sockets of a deleted device may block the ports on its replacement, so they are closed first.
    this.#takenEnds.clear()
    for (const session of this.#wanted.values()) this.#runSession(session)
    this.#updateListeners()
    this.#cancelRetry()
    if (this.#neighbors.size < this.#wanted.size)
      this.#cancelRetry = this.#deps.clock.after(BIND_RETRY_MS, () => this.setWanted(sessions))
  }

  statusOf(ends: Ends | undefined): BfdStatus {
    if (ends === undefined) return { ...NOT_RUNNING, reason: 'BfdNoAnswer' }
    const reason = this.#takenEnds.has(localKey(ends)) ? 'BfdPortTaken' : 'BfdNoAnswer'
    return this.#neighbors.get(sessionKey(ends))?.status ?? { ...NOT_RUNNING, reason }
  }

  hasHeardOldSession(ends: Ends): boolean {
    return this.#neighbors.get(sessionKey(ends))?.hasHeardOldSession ?? false
  }

  /** Ends all sessions silently. An AdminDown would make FRR drop the routes that it keeps for a graceful restart. */
  close(): void {
    for (const neighbor of this.#neighbors.values()) neighbor.close()
    this.#neighbors.clear()
    this.setWanted([])
  }

  /** Updates or starts the session. If a port cannot be bound, it starts nothing, and `setWanted` retries. */
  #runSession(session: WantedSession): void {
    const running = this.#neighbors.get(sessionKey(session))
    if (running !== undefined) return void running.configure(session)
    const listeners = this.#listeners.get(localKey(session)) ?? this.#listen(session)
    if (listeners === undefined) return
    // Each session sends from a random port of its own, on which it expects no packets.
    const sender = this.#bind(session, FIRST_SOURCE_PORT + Math.floor(this.#deps.random() * SOURCE_PORTS), () => {})
    const drain = () => listeners.forEach((listener) => void listener.drain())
    if (sender !== undefined) this.#neighbors.set(sessionKey(session), new Neighbor(session, sender, drain, this.#deps))
  }

  #listen({ local, device, deviceIndex }: LocalEnd): Listeners | undefined {
    const end = { local, device, deviceIndex }
    const [singleHop, multihop] = [SINGLE_HOP_PORT, MULTIHOP_PORT].map((port) =>
      this.#bind(end, port, (bytes, remote) => this.#receive(bytes, { ...end, remote }, port)),
    )
    if (singleHop === undefined || multihop === undefined) {
      singleHop?.close()
      multihop?.close()
      return undefined
    }
    singleHop.requireTtl(HIGHEST_TTL)
    this.#listeners.set(localKey(end), [singleHop, multihop])
    return [singleHop, multihop]
  }

  /** Updates the minimum TTLs of the multihop sockets, and closes the listeners that no session needs. */
  #updateListeners(): void {
    for (const [key, [singleHop, multihop]] of this.#listeners) {
      const sessions = [...this.#wanted.values()].filter((session) => localKey(session) === key)
      multihop.requireTtl(HIGHEST_TTL, new Map(sessions.map(({ remote, profile }) => [remote, profile.minimumTtl ?? 1])))
      if (sessions.length > 0) continue
      singleHop.close()
      multihop.close()
      this.#listeners.delete(key)
    }
  }

  #bind(end: LocalEnd, port: number, onPacket: (bytes: Uint8Array, from: Ip) => void): UdpSocket | undefined {
    try {
      return this.#deps.openUdp(end, port, onPacket)
    } catch (error) {
      const { code = String(error) } = error as NodeJS.ErrnoException
      // Other failures, such as a missing address or a busy source port, are no sign of another BFD daemon.
      if (code === 'EADDRINUSE' && port < FIRST_SOURCE_PORT) this.#takenEnds.add(localKey(end))
      else this.#deps.onOpenFailed?.(end.local, code)
      return undefined // `setWanted` tries again.
    }
  }

  /**
   * Passes a packet to the session with its Your Discriminator (RFC 5880 §6.8.6). The addresses select the session only while
   * that field is 0, because a router that peers on its second address may send from its first.
   */
  #receive(bytes: Uint8Array, ends: Ends, port: number): void {
    const packet = decodeControl(bytes)
    if (isDrop(packet)) return void this.#deps.onDrop(packet.drop)
    const { yourDiscriminator } = packet
    const byAddress = this.#neighbors.get(sessionKey(ends))
    const neighbor =
      yourDiscriminator === 0
        ? byAddress
        : [...this.#neighbors.values()].find(({ discriminator }) => discriminator === yourDiscriminator)
    if (neighbor !== undefined) return void neighbor.receive(packet, port === MULTIHOP_PORT)
    if (byAddress === undefined) return void this.#deps.onDrop('bfd-unknown-sender')
    byAddress.hasHeardOldSession = true
    this.#deps.onDrop('bfd-unknown-discriminator')
  }
}
