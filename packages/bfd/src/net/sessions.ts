/**
 * All BFD sessions of a node. The caller says which are wanted. BFD's ports are bound only on the local addresses of those, and a session
 * sends nothing while another daemon has the ports, because its packets would disturb that daemon's session.
 */
import { type Ip, isDrop } from '@clarion/inet'
import { HIGHEST_TTL } from '@clarion/link'
import type { BfdStatus } from '../rules/status.ts'
import { decodeControl } from '../wire/control.ts'
import { type Ends, MULTIHOP_PORT, Neighbor, type NeighborPorts, SINGLE_HOP_PORT, type WantedSession } from './neighbor.ts'
import type { LocalEnd, OpenUdp, UdpSocket } from './udp.ts'

const BIND_AGAIN_MS = 1_000
const [FIRST_SOURCE_PORT, SOURCE_PORTS] = [49_152, 16_384] // RFC 5881 §4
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
}

type Listeners = readonly [singleHop: UdpSocket, multihop: UdpSocket]

const localKey = ({ local, device = '', deviceIndex = 0 }: LocalEnd) => `${local}%${device}#${deviceIndex}`
export const sessionKey = (ends: Ends): string => `${localKey(ends)} ${ends.remote}`

export class BfdSessions {
  readonly #ports: BfdPorts
  readonly #listeners = new Map<string, Listeners>()
  readonly #neighbors = new Map<string, Neighbor>()
  #wanted: ReadonlyMap<string, WantedSession> = new Map()
  #cancelRetry = () => {}

  constructor(ports: BfdPorts) {
    this.#ports = ports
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
    for (const session of this.#wanted.values()) this.#runSession(session)
    this.#updateListeners()
    this.#cancelRetry()
    if (this.#neighbors.size < this.#wanted.size)
      this.#cancelRetry = this.#ports.clock.after(BIND_AGAIN_MS, () => this.setWanted(sessions))
  }

  statusOf(ends: Ends | undefined): BfdStatus {
    const key = ends === undefined ? '' : sessionKey(ends)
    return this.#neighbors.get(key)?.status ?? { ...NOT_RUNNING, reason: this.#wanted.has(key) ? 'BfdPortTaken' : 'BfdNoAnswer' }
  }

  hasHeardOldSession(ends: Ends): boolean {
    return this.#neighbors.get(sessionKey(ends))?.hasHeardOldSession ?? false
  }

  /** Ends all sessions without an AdminDown, after which FRR would drop the routes that it keeps for a graceful restart. */
  close(): void {
    for (const neighbor of this.#neighbors.values()) neighbor.close()
    this.#neighbors.clear()
    this.setWanted([])
  }

  #runSession(session: WantedSession): void {
    const running = this.#neighbors.get(sessionKey(session))
    if (running !== undefined) return void running.configure(session)
    const listeners = this.#listeners.get(localKey(session)) ?? this.#listen(session)
    if (listeners === undefined) return
    const sender = this.#bind(session, FIRST_SOURCE_PORT + Math.floor(this.#ports.random() * SOURCE_PORTS), () => {})
    const drain = () => listeners.forEach((listener) => void listener.drain())
    if (sender !== undefined) this.#neighbors.set(sessionKey(session), new Neighbor(session, sender, drain, this.#ports))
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
      return this.#ports.openUdp(end, port, onPacket)
    } catch {
      return undefined // `statusOf` shows it, and `setWanted` tries again.
    }
  }

  /**
   * Passes a packet to its session. The discriminator selects that (RFC 5880 §6.8.6), and the addresses only while it is 0: a
   * router that peers on its second address may send from its first.
   */
  #receive(bytes: Uint8Array, ends: Ends, port: number): void {
    const packet = decodeControl(bytes)
    if (isDrop(packet)) return void this.#ports.onDrop(packet.drop)
    const { yourDiscriminator } = packet
    const byAddress = this.#neighbors.get(sessionKey(ends))
    const neighbor =
      yourDiscriminator === 0
        ? byAddress
        : [...this.#neighbors.values()].find(({ discriminator }) => discriminator === yourDiscriminator)
    if (neighbor !== undefined) return void neighbor.receive(packet, port === MULTIHOP_PORT)
    if (byAddress === undefined) return void this.#ports.onDrop('bfd-unknown-sender')
    byAddress.hasHeardOldSession = true
    this.#ports.onDrop('bfd-unknown-discriminator')
  }
}
