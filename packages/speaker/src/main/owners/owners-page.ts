/**
 * Serves `/owners`, a stream of JSON lines about the owners of addresses (the format is in core's announce/owners-stream.ts). Lines are
 * never queued for a slow client: the page only notes which addresses and moves the client has not been told, and builds the next line
 * from the present state when the socket has room. Without clients no timer runs.
 */
import { Readable } from 'node:stream'
import { OWNERS_PING_MS, type OwnersLine, type SpeakerSummary, STATE_VERSION } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Clock, PageAnswer } from '@clarion/program'
import type { FromWorker } from '../../protocol.ts'
import { describeAddress, describeLinks, listLost, type StateOptions, stamp } from '../state.ts'
import { History, type HistoryOptions, MAX_MOVES } from './history.ts'
import type { KeptMove } from './kept-move.ts'

/** Streams are limited, so that the health port keeps connections free for the kubelet's probes. */
export const MAX_CLIENTS = 16
/** A line has at most this many addresses, and this many moves. */
const MAX_IN_LINE = 250
/** Changes are collected for this long before a line is sent. */
const GATHER_MS = 50
/** A new speaker may need this long to meet all gossip members, so it reports no list of members before. */
const MEETING_MS = 10_000

export interface OwnersPageOptions
  extends Pick<StateOptions, 'node' | 'version' | 'gossip' | 'observed' | 'missing' | 'wallNow'>,
    Pick<HistoryOptions, 'speakerNodes'> {
  readonly clock: Clock
}

interface Client {
  readonly lines: Readable
  /** Whether the client wants the addresses of this owner: of any node with `?all`, and otherwise of this node. */
  readonly wantsNode: (node: string | undefined) => boolean
  /** The addresses, and below them the moves, that the client has yet to be told about. */
  readonly addresses: Set<Ip>
  readonly moves: Set<KeptMove>
  /** The last summary of the speaker that the client was sent, as JSON. */
  summary: string
  /** True from the stream's request for more data until the next line is pushed. */
  hasRoom: boolean
  /** True if nothing was sent for OWNERS_PING_MS. A line then goes out even without changes, to show that the speaker lives. */
  isPingDue: boolean
  cancelPing: () => void
}

export class OwnersPage {
  readonly #options: OwnersPageOptions
  readonly #history: History
  readonly #clients = new Set<Client>()
  readonly #startedAt: number
  #isGathering = false

  constructor(options: OwnersPageOptions) {
    this.#options = options
    this.#history = new History({ ...options, isStarting: this.#isStarting })
    this.#startedAt = options.clock.now()
  }

  take = (message: FromWorker): void => {
    const moves = this.#history.take(message)
    for (const client of this.#clients) noteChanges(client, message, moves)
    if (this.#clients.size === 0 || this.#isGathering) return
    this.#isGathering = true
    this.#options.clock.after(GATHER_MS, () => {
      this.#isGathering = false
      for (const client of this.#clients) this.#sendLine(client)
    })
  }

  open = (query: URLSearchParams): PageAnswer => {
    if (this.#clients.size >= MAX_CLIENTS)
      return { status: 503, body: { error: `${MAX_CLIENTS} clients follow this speaker already` } }
    const { node, observed } = this.#options
    const wantsAll = query.has('all')
    const wantsNode = (name: string | undefined): boolean => wantsAll || name === node
    const read = (): void => {
      client.hasRoom = true
      this.#sendLine(client)
    }
    const client: Client = {
      lines: new Readable({ read }),
      wantsNode,
      addresses: new Set([...observed.owners()].filter(({ owner }) => wantsNode(owner)).map(({ address }) => address)),
      moves: new Set(this.#history.moves().filter(({ to }) => wantsNode(to))),
      summary: '',
      hasRoom: false,
      isPingDue: false,
      cancelPing() {},
    }
    this.#clients.add(client)
    client.lines.on('close', () => {
      client.cancelPing()
      this.#clients.delete(client)
    })
    return { status: 200, body: client.lines }
  }

  #sendLine(client: Client): void {
    if (!client.hasRoom) return
    const changes = this.#takeChanges(client)
    if (Object.keys(changes).length === 0 && !client.isPingDue) return
    const { clock, wallNow } = this.#options
    client.hasRoom = false
    client.isPingDue = false
    client.cancelPing()
    client.cancelPing = clock.after(OWNERS_PING_MS, () => {
      client.isPingDue = true
      this.#sendLine(client)
    })
    client.lines.push(`${JSON.stringify({ apiVersion: STATE_VERSION, at: stamp(wallNow()), ...changes })}\n`)
  }

  /**
   * Builds the next line, and records its contents as told. `dropped` lists addresses that no longer have an owner that the client wants.
   */
  #takeChanges(client: Client): Partial<OwnersLine> {
    const { node, observed } = this.#options
    const speaker = this.#summarize()
    const before = client.summary
    client.summary = JSON.stringify(speaker)
    const dropped: Ip[] = []
    const addresses = takeSome(client.addresses).flatMap((address) => {
      const owned = observed.owner(address)
      if (owned?.owner !== undefined && client.wantsNode(owned.owner)) return describeAddress(owned, node, observed)
      dropped.push(address)
      return []
    })
    const moves = takeSome(client.moves).map((move) => ({ ...move, at: stamp(move.at) }))
    return {
      ...(client.summary !== before && { speaker }),
      ...(addresses.length > 0 && { addresses }),
      ...(dropped.length > 0 && { dropped }),
      ...(moves.length > 0 && { moves }),
      ...(client.addresses.size + client.moves.size > 0 && { more: true }),
    }
  }

  #isStarting = (): boolean => this.#options.clock.now() - this.#startedAt < MEETING_MS

  #summarize(): SpeakerSummary {
    const { node, version, gossip, observed, missing } = this.#options
    const members = gossip && !this.#isStarting() ? observed.members() : undefined
    return {
      node,
      version,
      missing: missing(),
      links: describeLinks(observed).items,
      members: members === undefined ? null : [...new Set([...members, ...(observed.heardNodes() ?? [])])],
      lost: listLost(node, observed),
      health: observed.health(),
      losses: observed.losses(),
      movesSince: stamp(this.#history.since()),
    }
  }
}

function noteChanges(client: Client, message: FromWorker, moves: readonly KeptMove[]): void {
  const { wantsNode, addresses } = client
  if (message.type === 'answering') for (const address of message.addresses.keys()) addresses.add(address)
  if (message.type === 'owners') {
    for (const { address, owner, before } of message.changes) if (wantsNode(owner) || wantsNode(before)) addresses.add(address)
  }
  for (const move of moves) if (wantsNode(move.to) && client.moves.size < MAX_MOVES) client.moves.add(move)
}

function takeSome<T>(waiting: Set<T>): readonly T[] {
  const taken = [...waiting.values().take(MAX_IN_LINE)]
  for (const item of taken) waiting.delete(item)
  return taken
}
