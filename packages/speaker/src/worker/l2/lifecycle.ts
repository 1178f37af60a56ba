/**
 * Tracks this speaker's phase in the gossip cluster, with one method for each transition.
 *
 *     waiting ── the table is complete ──▶ joining ── a member knows us, or a deadline ──▶ serving ── SIGTERM ──▶ leaving ──▶ closed
 *
 * A node without any carrier releases all addresses, unless it only blinks. When a carrier returns and some members send no heartbeats, the link answers
 * nothing until gossip has rejoined. After SIGTERM the speaker announces its leave, and answers until it hears the successor of each
 * address, for at most a second.
 *
 * The table lists the candidate nodes of each address, and comes from the main thread. A speaker takes addresses only while it is serving.
 * Members are the speakers that gossip counts as alive, and peers are the addresses at which speakers may be found. A link is an interface.
 */
import { type Clock, pause } from '@clarion/program/clock'
import type { MemberEvent, Memberlist } from 'memberlist-ts'
import type { FromWorker } from '../../protocol.ts'
import type { Gossip } from '../gossip/gossip.ts'
import { createRejoin, type Rejoin } from '../gossip/rejoin.ts'
import type { Speakers } from '../gossip/speakers.ts'
import type { Cause } from './causes.ts'
import type { LinkChange, Links } from './links.ts'
import {
  ANNOUNCE_AGAIN_MS,
  AWAIT_PAUSED_PEER_MS,
  JOIN_MS,
  LEAVE_MS,
  MEET_HEARD_AFTER_MS,
  REJOIN_MS,
  SERVE_AFTER_MS,
} from './timing.ts'

/** Limits the set of lost members, because their names come from the network. */
const MAX_LOST = 1_000

type Phase = 'waiting' | 'joining' | 'serving' | 'leaving' | 'closed'

/** A link whose carrier has returned. It does not answer while `isWithheld`. `wasCut` means that no link of the node had a carrier before. */
interface RejoinWait {
  isWithheld: boolean
  readonly wasCut: boolean
}

export interface LifecycleOptions {
  readonly node: string
  readonly clock: Clock
  readonly random: () => number
  readonly links: Pick<Links, 'hasCarrier'>
  readonly speakers: Speakers
  readonly sendsHeartbeats: boolean
  readonly gossip: Pick<Gossip, 'open' | 'contact'> | undefined
  readonly report: (message: FromWorker) => void
  /** Called when the members have changed, and when this speaker starts serving. */
  readonly onMembers: (cause: Cause) => void
  /** Called when a link whose carrier has returned may answer again. */
  readonly onRejoined: (link: number) => void
  /**
   * Called when another speaker had counted this one as dead, and may have announced our addresses. They must be announced again, because
   * clients may have cached that speaker's MAC.
   */
  readonly onMissed: () => void
}

export class Lifecycle {
  readonly rejoin: Rejoin
  phase: Phase = 'waiting'
  /**
   * True if all members, this speaker included, send heartbeats, so that no address depends on gossip. The value is updated only while this
   * speaker serves and its node has a carrier.
   */
  isHeartbeatsOnly = false
  readonly #options: LifecycleOptions
  #memberlist: Memberlist | undefined
  /**
   * The links whose carrier has returned, by index, until gossip has rejoined. Until then the list of members is out of date, and other
   * nodes may have taken our addresses.
   */
  readonly #returned = new Map<number, RejoinWait>()
  /** Members that were lost without a leave. */
  readonly #lost = new Set<string>()
  /** When the scheduled `onMissed` runs. A time in the past means that none is scheduled. */
  #onMissedDueAt = 0
  #isDialScheduled = false

  constructor(options: LifecycleOptions) {
    this.#options = options
    this.rejoin = createRejoin({
      ...options,
      memberlist: () => this.#memberlist,
      peers: () => options.speakers.listed.addresses,
      onOtherKey: (addresses) => options.report({ type: 'other-key', addresses }),
      onGrace: (addresses) =>
        options.report({ type: 'log', level: 'info', msg: 'waiting for slow peers', fields: { addresses } }),
    })
  }

  get isServing(): boolean {
    return this.phase === 'serving'
  }

  get gossipAddress(): string | undefined {
    return this.#memberlist?.members().find(({ name }) => name === this.#options.node)?.address
  }

  /** Whether the link must withhold its answers until gossip has reached the members again. The wait ends after REJOIN_MS at the latest. */
  isRejoining = (link: number): boolean => this.#returned.get(link)?.isWithheld === true
  isLost = (node: string): boolean => this.#lost.has(node)

  /** Opens gossip, dials the peers, and then starts serving. `onBound` is called as soon as gossip has bound its address. */
  async becomeJoining(secretKey: Uint8Array | undefined, onBound: () => void): Promise<void> {
    this.phase = 'joining'
    this.#memberlist = await this.#options.gossip?.open(secretKey)
    this.#memberlist?.on((event) => this.#hearMember(event))
    onBound()
    this.rejoin.start()
    const graceMs = this.#options.sendsHeartbeats ? AWAIT_PAUSED_PEER_MS : undefined
    const contacted = await this.rejoin.now(JOIN_MS, SERVE_AFTER_MS, graceMs)
    if (this.phase === 'joining') this.#becomeServing(contacted, 'Started')
  }

  /** `contacted` is the number of peers that have answered. This runs again when a node without any carrier has rejoined. */
  #becomeServing(contacted: number, because: Cause['because']): void {
    this.phase = 'serving'
    this.#options.report({ type: 'joined', members: this.#memberNames(), contacted })
    this.#applyMembers({ because })
  }

  /** Announces the leave by gossip, and waits for that and for `handedOver`, at most LEAVE_MS. */
  async becomeLeaving(handedOver: Promise<void>): Promise<void> {
    this.phase = 'leaving'
    this.rejoin.stop()
    const limit = pause(LEAVE_MS, this.#options.clock)
    await Promise.all([Promise.race([handedOver, limit]), this.#memberlist?.leave(LEAVE_MS)])
  }

  becomeClosed(): void {
    this.phase = 'closed'
    this.rejoin.stop()
  }

  async shutDownGossip(): Promise<void> {
    await this.#memberlist?.shutdown()
  }

  /**
   * Called when another node's heartbeats are heard. If gossip has no other member, it schedules a dial of the peers, because gossip has
   * given that node up, and the next regular dial may be ten seconds away.
   */
  dialIfAlone(): void {
    const { speakers, clock } = this.#options
    if (this.#isDialScheduled || !this.isServing || !speakers.isAlone) return
    this.#isDialScheduled = true
    clock.after(MEET_HEARD_AFTER_MS, () => {
      this.#isDialScheduled = false
      if (speakers.isAlone) this.rejoin.soon()
    })
  }

  /** Dials the gossip members again after carriers have returned, and withholds their answers meanwhile if gossip decides any address. */
  rejoinOn({ returned, wasCut, isPortBack }: LinkChange): void {
    if (!this.#isMember) return
    if (isPortBack) this.rejoin.soon()
    const isRoundRunning = this.#returned.size > 0
    for (const link of returned) {
      const wait = { isWithheld: !this.isHeartbeatsOnly, wasCut }
      this.#returned.set(link, wait)
      // This link waits for the next round of dials, which could end too late, so it gets a deadline of its own.
      if (isRoundRunning) this.#options.clock.after(REJOIN_MS, () => this.#endRejoinWait(link, wait))
    }
    if (!isRoundRunning) void this.#rejoinUntilNoLinkWaits()
  }

  get #isMember(): boolean {
    return this.phase === 'joining' || this.phase === 'serving'
  }

  /** Dials the members until no returned link is waiting. A link that returns during one round waits for the next round. */
  async #rejoinUntilNoLinkWaits(): Promise<void> {
    while (this.#returned.size > 0) {
      const waiting = [...this.#returned]
      const contacted = await this.rejoin.now(REJOIN_MS, REJOIN_MS)
      if (!this.#isMember) return
      if (this.isServing && waiting.some(([, { wasCut }]) => wasCut)) this.#becomeServing(contacted, 'LinksBack')
      for (const [link, wait] of waiting) {
        this.#endRejoinWait(link, wait)
        if (this.#returned.get(link) === wait) this.#returned.delete(link)
      }
    }
  }

  /** Lets the link answer again. If its carrier has returned once more meanwhile, `wait` is no longer in the map, and nothing happens. */
  #endRejoinWait(link: number, wait: RejoinWait): void {
    if (this.#returned.get(link) !== wait || !wait.isWithheld || !this.#isMember) return
    wait.isWithheld = false
    this.#options.onRejoined(link)
  }

  /** Whether gossip reaches no other node: it has no other member, or no member answers (contact.ts). */
  get isAlone(): boolean {
    return this.#options.speakers.isAlone || this.#options.gossip?.contact() === 'OutOfTouch'
  }

  /**
   * Whether gossip is not known to reach any third node, besides this node and `other`. Nodes declare members dead at different times, so
   * suspected members do not count as reached, and no member does while this node is not InTouch (contact.ts).
   */
  isAloneWith(other: string): boolean {
    const isThird = (name: string): boolean => name !== other && name !== this.#options.node
    return (
      this.#memberlist !== undefined && (this.#options.gossip?.contact() !== 'InTouch' || !this.#memberlist.isAnyAlive(isThird))
    )
  }

  #memberNames = (): readonly string[] => this.#memberlist?.members().map(({ name }) => name) ?? []

  #applyMembers(cause: Cause): void {
    if (!this.#isMember) return
    const { speakers, links, sendsHeartbeats, onMembers } = this.#options
    speakers.setMembers(this.#memberlist?.members() ?? [])
    if (this.isServing && links.hasCarrier) this.isHeartbeatsOnly = sendsHeartbeats && speakers.allSendHeartbeats
    onMembers(cause)
  }

  #hearMember(event: MemberEvent): void {
    const { report, speakers } = this.#options
    const { name, state } = event.member
    // Another member has counted this speaker as dead, and may still do so.
    if (event.type === 'accused') {
      const isFirstAccusation = this.#scheduleOnMissed()
      if (isFirstAccusation)
        report({ type: 'log', level: 'warn', msg: 'peers declared this node dead', fields: { op: 'memberDiscovery' } })
      return
    }
    if (event.type === 'conflict') {
      report({ type: 'fault', fault: 'MemberNameTwice', fields: { member: name, address: event.other.address } })
      return
    }

    const change = event.type === 'leave' && state !== 'left' ? 'lost' : event.type
    if (change === 'leave') speakers.noteLeave(name)
    if (change === 'lost') this.#lost.add(name)
    if (this.#lost.size > MAX_LOST) for (const oldest of this.#lost.values().take(1)) this.#lost.delete(oldest)
    // A lost member that returns may have been behind a partition, where it counted this node as dead too.
    const isBack = change === 'join' && this.#lost.delete(name)
    if (isBack) this.#scheduleOnMissed()
    this.#applyMembers({ because: BECAUSE[change], member: name })
    report({ type: 'member', change, name, members: this.#memberNames() })
  }

  /** Schedules `onMissed`. Returns false, and does nothing, if it is already scheduled. */
  #scheduleOnMissed(): boolean {
    const { clock, onMissed } = this.#options
    if (clock.now() < this.#onMissedDueAt) return false
    this.#onMissedDueAt = clock.now() + ANNOUNCE_AGAIN_MS
    clock.after(ANNOUNCE_AGAIN_MS, onMissed)
    return true
  }
}

const BECAUSE = { join: 'MemberJoined', update: 'MemberJoined', leave: 'MemberLeft', lost: 'MemberLost' } as const
