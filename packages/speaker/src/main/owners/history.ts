/**
 * Remembers the latest moves of addresses and the lost nodes, for `/owners`. It is built from the worker's reports, and lost in a restart.
 *
 * A link owner is the node that answers for an address on one LAN. A stand-in answers with the MAC of a node whose speaker is absent.
 */
import type { Ip } from '@clarion/inet'
import type { Because, FromWorker, OwnerChange } from '../../protocol.ts'

export const MAX_MOVES = 5_000
const MAX_LOST = 1_000
/** If an address had no owner for longer than this, its next owner counts as a new announcement, and not as a move. */
const LONGEST_VACANCY_MS = 30_000
/**
 * For this long after an address appears, a change to a better candidate is not recorded as a move. The best candidate has 3 s to take a
 * new address from a quicker node, and this speaker may learn of the address a little earlier.
 */
const PLACED_WITHIN_MS = 5_000
/**
 * For this long after the start, no address counts as newly created, because every address looks new to a speaker that has just started.
 */
const LEARNS_ADDRESSES_WITHIN_MS = 10_000
/** With these reasons, the field `member` of an OwnerChange names the former link owner. */
const NAMES_LINK_OWNER: ReadonlySet<Because> = new Set([
  'MemberLost',
  'MemberLeft',
  'HolderUnfit',
  'HolderUnhealthy',
  'PodsTerminating',
  'BetterCandidate',
])

/**
 * One move of an address between nodes. `at` is in milliseconds since the epoch, and `outageMs` is null unless this node has measured it.
 */
export interface KeptMove {
  readonly address: Ip
  readonly service: string
  readonly from: string
  readonly to: string
  readonly at: number
  readonly because: Because
  outageMs: number | null
}

export class History {
  readonly #node: string
  readonly #wallNow: () => number
  /** The oldest move comes first. */
  readonly #moves: KeptMove[] = []
  readonly #lost = new Map<string, number>()
  /**
   * The last owners of addresses that have none now, the oldest first. `#forgetVacated` relies on that order, so an address is deleted
   * before it is set again.
   */
  readonly #vacated = new Map<Ip, Pick<KeptMove, 'service' | 'from' | 'at'>>()
  /**
   * For each address with a stand-in, the node whose speaker is absent. That node still gets the traffic, so it counts as the owner here.
   */
  readonly #stoodInFor = new Map<Ip, string>()
  /** Takeovers by this node whose outage is not known yet. The worker reports it after the first gratuitous announcement. */
  readonly #unmeasured = new Map<Ip, KeptMove>()
  /** When each new address was first seen. */
  readonly #appeared = new Map<Ip, number>()
  readonly #startedAt: number
  #members: readonly string[] | undefined
  #since: number

  constructor(node: string, wallNow: () => number) {
    this.#node = node
    this.#wallNow = wallNow
    this.#startedAt = wallNow()
    this.#since = this.#startedAt
  }

  moves = (): readonly KeptMove[] => this.#moves
  /** Returns the time since which the list of moves is complete. */
  since = (): number => this.#since
  /** Returns the nodes that fell silent without a graceful leave, each with the time at which it was declared lost. */
  lost = (): ReadonlyMap<string, number> => this.#lost

  /** Records a message of the worker. Returns the moves that it has added, or whose `outageMs` it has filled in. */
  take(message: FromWorker): readonly KeptMove[] {
    if (message.type === 'owners') return this.#addMoves(message.changes)
    if (message.type === 'outages') return [...message.outagesMs].flatMap(([address, ms]) => this.#addOutage(address, ms) ?? [])
    if (message.type === 'member') {
      this.#members = message.members
      this.#setLost(message.name, message.change === 'lost')
    } else if (message.type === 'verdict') {
      const { node, verdict, heardNodes } = message
      // Once gossip no longer has the node, its message has settled whether the node left or was lost.
      const hasLeft = this.#members?.includes(node) === false
      if (!hasLeft) this.#setLost(node, verdict === 'lost' && !heardNodes?.includes(node))
    } else if (message.type === 'counters') {
      for (const node of message.counters.heardNodes ?? []) this.#lost.delete(node)
      this.#forgetVacated()
    }
    return []
  }

  #setLost(node: string, isLost: boolean): void {
    if (!isLost) this.#lost.delete(node)
    else if (node !== this.#node && !this.#lost.has(node)) this.#lost.set(node, this.#wallNow())
    const [oldest = ''] = this.#lost.keys()
    if (this.#lost.size > MAX_LOST) this.#lost.delete(oldest)
  }

  #addMoves(changes: readonly OwnerChange[]): readonly KeptMove[] {
    const at = this.#wallNow()
    for (const [address, seenAt] of this.#appeared) if (at - seenAt >= PLACED_WITHIN_MS) this.#appeared.delete(address)
    const moves = changes.flatMap((change) => this.#noteChange(change, at) ?? [])
    for (const move of moves) this.#moves.push(move)
    // Below the limit the count is negative, and nothing is removed.
    const dropped = this.#moves.splice(0, this.#moves.length - MAX_MOVES)
    this.#since = dropped.at(-1)?.at ?? this.#since
    return moves
  }

  /** Updates what is known about the address, and returns a move if another node takes it over. Correcting a first placement is no move. */
  #noteChange(change: OwnerChange, at: number): KeptMove | undefined {
    const { address, service, owner, standsInFor } = change
    const from = this.#stoodInFor.get(address) ?? this.#findFormerOwner(change)
    const to = standsInFor ?? owner
    if (standsInFor === undefined) this.#stoodInFor.delete(address)
    else this.#stoodInFor.set(address, standsInFor)

    const isUnknown = change.before === undefined && this.#vacated.get(address)?.service !== service
    const hasJustStarted = at - this.#startedAt < LEARNS_ADDRESSES_WITHIN_MS
    if (isUnknown && !hasJustStarted) this.#appeared.set(address, at)
    this.#vacated.delete(address)

    const correctsFirstPlacement = change.because === 'BetterCandidate' && this.#appeared.has(address)
    if (correctsFirstPlacement) return undefined
    // With `SpeakerBack`, a speaker takes the address from its stand-in, and the traffic has never left its node.
    if (from === undefined || from === to || change.because === 'SpeakerBack') return undefined

    this.#unmeasured.delete(address)
    if (to === undefined) {
      this.#vacated.set(address, { service, from, at })
      return undefined
    }
    // A node that did not take part sees only that another node has the address. If the former owner is lost, that is the reason.
    const because = change.because === 'AnotherHolds' && this.#lost.has(from) ? 'MemberLost' : change.because
    const move: KeptMove = { address, service, from, to, at, because, outageMs: null }
    if (change.silentMs !== undefined) this.#unmeasured.set(address, move)
    return move
  }

  #findFormerOwner({ address, service, before, because, member }: OwnerChange): string | undefined {
    if (before !== undefined) return before
    const vacated = this.#vacated.get(address)
    if (vacated?.service === service) return vacated.from
    return NAMES_LINK_OWNER.has(because) ? member : undefined
  }

  #addOutage(address: Ip, ms: number): KeptMove | undefined {
    const move = this.#unmeasured.get(address)
    this.#unmeasured.delete(address)
    if (move !== undefined) move.outageMs = Math.ceil(ms)
    return move
  }

  #forgetVacated(): void {
    for (const [address, { at }] of this.#vacated) {
      if (this.#wallNow() - at < LONGEST_VACANCY_MS) return
      this.#vacated.delete(address)
    }
  }
}
