/** A router on a virtual clock, with the memory twin of the transport. It accepts every node, has a hold timer, and helps with restarts. */
import { type Ip, isDrop } from '@clarion/inet'
import type { Clock } from '@clarion/link'
import type { ConnectionEvents, ForeignSession, Transport } from '../net/transport.ts'
import { encodeMessage, type Message, MessageReader } from '../wire/message.ts'
import type { Open } from '../wire/open.ts'
import { prefixFamily, type Update } from '../wire/update.ts'
import { type Route, readUpdate } from './read-update.ts'

export const ROUTER_OPEN: Open = {
  type: 'open',
  as: 64_500,
  holdSeconds: 9,
  identifier: '192.0.2.1' as Ip,
  families: ['ipv4', 'ipv6'],
  routeRefresh: true,
  fourOctetAs: true,
  extendedNextHop: true,
  gracefulRestart: { restarted: false, seconds: 120 },
}

const RETRANSMIT_MS = 200

export class MemoryRouter {
  /** The router's answer to an OPEN. */
  open: Uint8Array = encodeMessage(ROUTER_OPEN)
  readonly #clock: Clock
  readonly #neighbors = new Map<Ip, MemoryNeighbor>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  neighbor(address: Ip): MemoryNeighbor {
    const neighbor = this.#neighbors.get(address) ?? new MemoryNeighbor(address, this, this.#clock)
    this.#neighbors.set(address, neighbor)
    return neighbor
  }

  /** The paths of each prefix, by the address of the node. */
  routes(): ReadonlyMap<string, ReadonlyMap<Ip, Route>> {
    const all = new Map<string, Map<Ip, Route>>()
    for (const [address, { routes }] of this.#neighbors)
      for (const [prefix, route] of routes) all.set(prefix, (all.get(prefix) ?? new Map()).set(address, route))
    return all
  }
}

interface Call {
  readonly reader: MessageReader
  readonly toNode: (deliver: (events: ConnectionEvents) => void) => void
  open?: Open
}

/** The router's view of one node, and that node's transport. Every address that the node dials leads to this router. */
export class MemoryNeighbor implements Transport {
  readonly routes = new Map<string, Route>()
  /** All messages but KEEPALIVEs. */
  readonly received: Message[] = []
  readonly dialledAt: number[] = []
  /** While it returns false, bytes wait in both directions, as with TCP. */
  isReachable = () => true
  /** Dials fail with this errno. */
  refusal: string | undefined
  foreignSessions: readonly ForeignSession[] = []
  readonly #address: Ip
  readonly #router: MemoryRouter
  readonly #clock: Clock
  #call: Call | undefined
  #isFull = false
  #stale = new Set<string>()
  #cancelExpiry = () => {}

  constructor(address: Ip, router: MemoryRouter, clock: Clock) {
    this.#address = address
    this.#router = router
    this.#clock = clock
  }

  dial: Transport['dial'] = (_, events) => this.accept(events)

  accept(events: ConnectionEvents): ReturnType<Transport['dial']> {
    const carry = this.#openPipe()
    let isOpen = true
    const call: Call = { reader: new MessageReader(), toNode: (deliver) => carry(() => isOpen && deliver(events)) }
    this.dialledAt.push(this.#clock.now())
    call.toNode(() => {
      if (this.refusal !== undefined) return events.onError(this.refusal)
      this.hangUp()
      this.#call = call
      events.onConnect(this.#address)
    })
    return {
      write: (bytes) => {
        carry(() => this.#call === call && this.#read(call, bytes))
        return !this.#isFull
      },
      close: () => {
        isOpen = false
        carry(() => this.#call === call && this.hangUp())
      },
    }
  }

  /** Whether the node has a connection, on which it has sent its OPEN. */
  get hasSession(): boolean {
    return this.#call?.open !== undefined
  }

  findSource = async () => this.#address
  findForeignSessions = async () => this.foreignSessions
  openDiscovery: Transport['openDiscovery'] = () => ({ send() {}, close() {} })

  send(bytes: Uint8Array): void {
    this.#call?.toNode((events) => events.onData(bytes))
  }

  /** The node's socket asks it to stop writing, or to go on. */
  setFull(isFull: boolean): void {
    this.#isFull = isFull
    if (!isFull) this.#call?.toNode((events) => events.onDrain())
  }

  /** TCP ends, as when the node's speaker is killed. The routes stay for the node's restart time. */
  hangUp(): void {
    const open = this.#call?.open
    this.#call?.toNode((events) => events.onError('ECONNRESET'))
    this.#call = undefined
    this.#stale = new Set(this.routes.keys())
    if (open?.gracefulRestart !== undefined) this.#expireAfter(open.gracefulRestart.seconds)
    else if (open !== undefined) this.#expireAfter(0)
  }

  #openPipe(): (arrive: () => void) => void {
    const waiting: (() => void)[] = []
    const deliver = () => {
      if (this.isReachable()) for (const arrive of waiting.splice(0)) arrive()
      else this.#clock.after(RETRANSMIT_MS, deliver)
    }
    return (arrive) => waiting.push(arrive) === 1 && this.#clock.after(1, deliver)
  }

  #read(call: Call, bytes: Uint8Array): void {
    for (const message of call.reader.read(bytes)) {
      if (isDrop(message)) throw new Error(`${this.#address} sent a faulty message`)
      if (message.type === 'open') call.open = message
      this.#expireAfter(Math.min(ROUTER_OPEN.holdSeconds, call.open?.holdSeconds ?? 0) || Number.POSITIVE_INFINITY)
      if (message.type === 'keepalive') this.send(encodeMessage(message))
      else this.received.push(message)
      if (message.type === 'open') this.send(this.#router.open)
      if (message.type === 'update') this.#applyUpdate(message)
      if (message.type === 'notification') this.#dropSession()
    }
  }

  #applyUpdate(update: Update): void {
    const { withdrawn, announced, route } = readUpdate(update)
    for (const prefix of withdrawn) this.routes.delete(prefix)
    for (const prefix of announced) {
      this.routes.set(prefix, route)
      this.#stale.delete(prefix)
    }
    if (withdrawn.length + announced.length > 0) return
    const endOfRib = update.attributes.length === 0 ? 'ipv4' : 'ipv6'
    for (const prefix of this.#stale) if (prefixFamily(prefix) === endOfRib) this.routes.delete(prefix)
  }

  #expireAfter(seconds: number): void {
    this.#cancelExpiry()
    if (seconds === 0) this.routes.clear()
    else this.#cancelExpiry = this.#clock.after(1_000 * seconds, () => this.#dropSession())
  }

  #dropSession(): void {
    this.hangUp()
    this.#expireAfter(0)
  }
}
