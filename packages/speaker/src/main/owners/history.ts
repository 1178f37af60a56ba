/** The latest moves of addresses and the lost nodes, from the reports of the worker. A restart forgets them. */
import type { Ip } from '@clarion/inet'
import type { Because, FromWorker, OwnerChange } from '../../protocol.ts'

export const MAX_MOVES = 5_000
const MAX_LOST = 1_000
/** An address that was without an owner for longer has not moved: it is announced anew. */
const LONGEST_VACANCY_MS = 30_000
/** The best candidate has 3 s to take a new address from a quicker node, and may hear of it a little earlier. Such a correction is no move. */
const PLACED_WITHIN_MS = 5_000
/** To a speaker that has just started, every address looks new. */
const LEARNS_ADDRESSES_WITHIN_MS = 10_000
/** With these reasons, the member of a change is the former holder. */
const NAMES_LINK_OWNER: ReadonlySet<Because> = new Set([
  'MemberLost',
  'MemberLeft',
  'HolderUnfit',
  'HolderUnhealthy',
  'PodsTerminating',
  'BetterCandidate',
])

/** Times are milliseconds since the epoch. */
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
  readonly #moves: KeptMove[] = []
  readonly #lost = new Map<string, number>()
  /** The last owners of addresses that have none now, the oldest first. */
  readonly #vacated = new Map<Ip, Pick<KeptMove, 'service' | 'from' | 'at'>>()
  /** The nodes that keep the traffic of addresses while a neighbour stands in. */
  readonly #stoodInFor = new Map<Ip, string>()
  /** Takeovers by this node that wait for their first announcement. */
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
  /** All later moves are kept. */
  since = (): number => this.#since
  /** The nodes that fell silent without leaving, with the time of the verdict. */
  lost = (): ReadonlyMap<string, number> => this.#lost

  /** Returns the moves that are new, or have got their outage. */
  take(message: FromWorker): readonly KeptMove[] {
    if (message.type === 'owners') return this.#addMoves(message.changes)
    if (message.type === 'outages') return [...message.outagesMs].flatMap(([address, ms]) => this.#addOutage(address, ms) ?? [])
    if (message.type === 'member') {
      this.#members = message.members
      this.#setLost(message.name, message.change === 'lost')
    } else if (message.type === 'verdict') {
      const { node, verdict, heardNodes } = message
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
    this.#since = this.#moves.splice(0, this.#moves.length - MAX_MOVES).at(-1)?.at ?? this.#since
    return moves
  }

  #noteChange(change: OwnerChange, at: number): KeptMove | undefined {
    const { address, service, owner, standsInFor } = change
    const from = this.#stoodInFor.get(address) ?? this.#findFormerOwner(change)
    const to = standsInFor ?? owner
    if (standsInFor === undefined) this.#stoodInFor.delete(address)
    else this.#stoodInFor.set(address, standsInFor)
    const isUnknown = change.before === undefined && this.#vacated.get(address)?.service !== service
    if (isUnknown && at - this.#startedAt >= LEARNS_ADDRESSES_WITHIN_MS) this.#appeared.set(address, at)
    this.#vacated.delete(address)
    if (change.because === 'BetterCandidate' && this.#appeared.has(address)) return undefined
    if (from === undefined || from === to || change.because === 'SpeakerBack') return undefined
    this.#unmeasured.delete(address)
    if (to === undefined) return void this.#vacated.set(address, { service, from, at })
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
