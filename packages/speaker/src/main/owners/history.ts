/**
 * Remembers the latest moves of addresses, for `/owners`. It is built from the worker's reports, and lost in a restart.
 *
 * A move means that the traffic of clients goes to another node. So these changes of the owner are no moves:
 * - A stand-in begins or ends. It answers with the MAC of a node whose speaker is absent, and the traffic stays there.
 * - The owner changes only on a link without clients (client-links.ts).
 * - This node takes the address while it is cut off, and gives it up when the cut ends (doubtful-takeovers.ts).
 */
import type { Ip } from '@clarion/inet'
import type { Because, ClientLink, FromWorker, OwnerChange } from '../../protocol.ts'
import { findAnsweredLink } from './client-links.ts'
import { DoubtfulTakeovers, type MoveNews, type Surroundings } from './doubtful-takeovers.ts'
import type { KeptMove } from './kept-move.ts'

export const MAX_MOVES = 5_000
/** If an address had no owner for longer than this, its next owner counts as a new announcement, and not as a move. */
const LONGEST_VACANCY_MS = 30_000
/**
 * For this long after an address appears, a change to a better candidate is not recorded as a move. The best candidate has 3 s to take a
 * new address from a quicker node, and this speaker may learn of the address a little earlier.
 */
const PLACED_WITHIN_MS = 5_000
/**
 * For this long after the start, or the return of a carrier, every address looks new to this speaker, and a failback must not pass for a
 * placement. Only a change within a second does then: a node that was alone on the LAN is elected when it hears us, and yields at once.
 */
const LEARNS_ADDRESSES_WITHIN_MS = 10_000
const PLACED_WHILE_LEARNING_WITHIN_MS = 1_000
/** With these reasons, the field `member` of an OwnerChange names the former link owner. */
const NAMES_LINK_OWNER: ReadonlySet<Because> = new Set([
  'MemberLost',
  'MemberLeft',
  'HolderUnfit',
  'HolderUnhealthy',
  'PodsTerminating',
  'BetterCandidate',
])

/** The node that answers the clients of an address, and the node to which that sends them. */
interface Traffic {
  readonly answering: string | undefined
  readonly node: string | undefined
}

/** `observed` must have got each message before the history does. */
export interface HistoryOptions extends Surroundings {
  readonly wallNow: () => number
}

export class History {
  readonly #options: HistoryOptions
  /** The oldest move comes first. */
  #moves: KeptMove[] = []
  /**
   * The last owners of addresses that have none now, the oldest first. `#forgetVacated` relies on that order, so an address is deleted
   * before it is set again.
   */
  readonly #vacated = new Map<Ip, Pick<KeptMove, 'service' | 'from' | 'at'>>()
  /** It has only the addresses whose traffic does not go to the reported owner: with a stand-in or a lost owner, or on several LANs. */
  readonly #traffic = new Map<Ip, Traffic>()
  /** Takeovers by this node whose outage is not known yet. The worker reports it after the first gratuitous announcement. */
  readonly #unmeasured = new Map<Ip, KeptMove>()
  readonly #doubtful: DoubtfulTakeovers
  /** The new addresses, each with the time by which it has found its best candidate. */
  readonly #placedBy = new Map<Ip, number>()
  #listensSince: number
  #carriers = 0
  #since: number

  constructor(options: HistoryOptions) {
    this.#options = options
    this.#doubtful = new DoubtfulTakeovers(options)
    this.#since = options.wallNow()
    this.#listensSince = this.#since
  }

  moves = (): readonly KeptMove[] => this.#moves
  /** Returns the time since which the list of moves is complete. */
  since = (): number => this.#since

  /** Records a message of the worker. Returns the moves that it has added or changed. */
  take(message: FromWorker): readonly KeptMove[] {
    if (message.type === 'owners') return this.#record(this.#noteChanges(message.changes))
    if (message.type === 'outages') return [...message.outagesMs].flatMap(([address, ms]) => this.#addOutage(address, ms) ?? [])
    if (message.type === 'links') this.#noteCarriers(message.counting.filter(({ carrier }) => carrier).length)
    if (message.type !== 'counters') return []
    this.#noteReturnedOwners()
    this.#forgetVacated()
    return this.#record(this.#doubtful.review(this.#options.wallNow()))
  }

  #noteCarriers(count: number): void {
    if (count > this.#carriers) this.#listensSince = this.#options.wallNow()
    this.#carriers = count
  }

  #noteChanges(changes: readonly OwnerChange[]): MoveNews {
    const at = this.#options.wallNow()
    for (const [address, placedBy] of this.#placedBy) if (at >= placedBy) this.#placedBy.delete(address)
    const news = changes.map((change) => this.#noteChange(change, at))
    return { added: news.flatMap(({ added }) => added), withdrawn: news.flatMap(({ withdrawn }) => withdrawn) }
  }

  #record({ added, withdrawn }: MoveNews): readonly KeptMove[] {
    if (withdrawn.length > 0) this.#moves = this.#moves.filter(({ doubt }) => doubt !== 'Withdrawn')
    for (const move of added) this.#moves.push(move)
    // Below the limit the count is negative, and nothing is removed.
    const dropped = this.#moves.splice(0, this.#moves.length - MAX_MOVES)
    this.#since = dropped.at(-1)?.at ?? this.#since
    return [...withdrawn, ...added]
  }

  /** Updates what is known about the address. Returns the move that the change withdraws, and the one that it makes. */
  #noteChange(change: OwnerChange, at: number): MoveNews {
    const { address, service } = change
    const { node } = this.#options
    const former = this.#findFormerOwner(change, at)
    const link = findAnsweredLink(change)
    const to = this.#followTraffic(change, link)
    const withdrawn = to === node ? undefined : this.#doubtful.withdraw(address)
    // The clients have never left the node from which a withdrawn move took the address.
    const from = withdrawn?.from ?? former

    const isUnknown = change.before === undefined && this.#vacated.get(address)?.service !== service
    const isLearning = at - this.#listensSince < LEARNS_ADDRESSES_WITHIN_MS
    if (isUnknown) this.#placedBy.set(address, at + (isLearning ? PLACED_WHILE_LEARNING_WITHIN_MS : PLACED_WITHIN_MS))
    this.#vacated.delete(address)
    if (from !== to) this.#unmeasured.delete(address)
    if (from !== undefined && to === undefined) this.#vacated.set(address, { service, from, at })

    const correctsFirstPlacement = change.because === 'BetterCandidate' && this.#placedBy.has(address)
    // With `SpeakerBack`, a speaker takes the address from its stand-in, and the traffic has never left its node.
    const hasMoved = from !== undefined && to !== undefined && from !== to && change.because !== 'SpeakerBack'
    const move = hasMoved && !correctsFirstPlacement ? this.#startMove(change, from, to, at) : undefined
    const isCertain = move !== undefined && !(to === node && this.#doubtful.keepIfDoubtful(move, link?.name ?? ''))
    return { added: isCertain ? [move] : [], withdrawn: withdrawn?.doubt === undefined ? [] : [withdrawn] }
  }

  #startMove(change: OwnerChange, from: string, to: string, at: number): KeptMove {
    const { address, service } = change
    // A node that did not take part sees only that another node has the address. If the former owner is lost, that is the reason.
    const because = change.because === 'AnotherHolds' && this.#isLost(from) ? 'MemberLost' : change.because
    const move: KeptMove = { address, service, from, to, at, because, outageMs: null }
    if (change.silentMs !== undefined) this.#unmeasured.set(address, move)
    return move
  }

  /** Records and returns the node to which the traffic of clients goes after the change. */
  #followTraffic({ address, owner }: OwnerChange, link: ClientLink | undefined): string | undefined {
    const answering = link?.owner
    // When our carrier returns, the rules give a lost node another chance, and so name it as the owner for a moment.
    const isLost = answering !== undefined && this.#isLost(answering)
    const node = isLost ? undefined : (link?.standsInFor ?? answering)
    if (owner === undefined || node === owner) this.#traffic.delete(address)
    else this.#traffic.set(address, { answering, node })
    return node
  }

  #findFormerOwner({ address, service, before, because, member }: OwnerChange, at: number): string | undefined {
    const { node, answering } = this.#traffic.get(address) ?? { node: before, answering: undefined }
    const vacated = this.#vacated.get(address)?.service === service ? this.#vacated.get(address) : undefined
    // After a vacancy, the worker names a lost node as the former owner. That is wrong if the node was lost before the vacancy began.
    const lostAt = node === undefined ? undefined : this.#options.observed.silent.lost().get(node)
    if (lostAt !== undefined && lostAt < (vacated?.at ?? at - LONGEST_VACANCY_MS)) return vacated?.from
    if (node !== undefined) return node
    // The news that a node is back can come a second after it has become the owner.
    if (answering !== undefined && !this.#isLost(answering)) return answering
    if (vacated !== undefined) return vacated.from
    return NAMES_LINK_OWNER.has(because) ? member : undefined
  }

  #isLost(node: string): boolean {
    return node !== this.#options.node && this.#options.observed.silent.lost().has(node)
  }

  #addOutage(address: Ip, ms: number): KeptMove | undefined {
    const move = this.#unmeasured.get(address)
    this.#unmeasured.delete(address)
    if (move === undefined) return undefined
    move.outageMs = Math.ceil(ms)
    return this.#doubtful.isHeldBack(move) ? undefined : move
  }

  /** An owner that still counted as lost when it took an address has the traffic from now on, even if it is lost again. */
  #noteReturnedOwners(): void {
    for (const [address, { node, answering }] of this.#traffic) {
      if (node !== undefined || answering === undefined || this.#isLost(answering)) continue
      this.#traffic.set(address, { node: answering, answering })
      this.#vacated.delete(address)
    }
  }

  #forgetVacated(): void {
    for (const [address, { at }] of this.#vacated) {
      if (this.#options.wallNow() - at < LONGEST_VACANCY_MS) return
      this.#vacated.delete(address)
    }
  }
}
