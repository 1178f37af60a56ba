/**
 * One link of this node: the members that are heard there, and the addresses that this node answers for. An event costs time only for the
 * addresses of its member.
 */

import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import { Agenda } from './agenda.ts'
import { Announcements } from './announcements.ts'
import type { ByGossip, Common, FailoverLink } from './common.ts'
import {
  type AddressCandidates,
  type Contest,
  isSameState,
  type LinkView,
  type Step,
  type StopCause,
  type TakeCause,
  type WaitReason,
} from './contest.ts'
import { HoldReader } from './hold-reader.ts'
import { type HoldSet, type Kept, OwnHolds } from './holds.ts'
import type { Interval } from './intervals.ts'
import { Kernels } from './kernels.ts'
import { LinkOwners } from './link-owners.ts'
import { hasDeadKernel, isInDoubt, type LinkMember } from './member.ts'
import { type MemberChange, Members } from './members.ts'
import { Outbox } from './outbox.ts'
import { type LinkState, Reception } from './reception.ts'
import { Requested } from './requested.ts'
import { declines, mayStandIn, settle, winnerOf } from './settle.ts'
import type { StandInEnd, StandIns } from './stand-ins.ts'
import { type HoldEvent, standingOf } from './standing.ts'
import { SwitchCache } from './switch-cache.ts'
import {
  AFTER_CUT_CHECK_MS,
  EARLY_ANNOUNCEMENT_MS,
  GRACE_MS,
  HAND_OVER_MS,
  LONG_AGO,
  LOOK_MS_PER_MEMBER,
  PAUSED_AFTER_INTERVALS,
  SILENT_AFTER_INTERVALS,
  unhurried,
} from './timing.ts'
import { Waits } from './waits.ts'

export class LinkRules implements LinkView {
  readonly index: number
  readonly holds = new OwnHolds()
  readonly requested = new Requested()
  readonly members: Members
  readonly announcements: Announcements
  readonly reception: Reception
  readonly switchCache: SwitchCache
  facts: FailoverLink
  interval: Interval
  readonly #common: Common
  readonly #standIns: StandIns
  readonly #kernels: Kernels
  readonly #outbox: Outbox
  readonly #linkOwners: LinkOwners
  readonly #reader: HoldReader
  readonly #agenda: Agenda
  readonly #waits: Waits
  /** The state at the last tick. */
  #state: LinkState | undefined
  #isJustBack = false
  /** The time at which a lost carrier has cut a check for rivals short. */
  #checkCutAt = LONG_AGO
  #readySince: number | undefined
  #tickAt = LONG_AGO
  #now = 0

  constructor(index: number, interval: Interval, common: Common, standIns: StandIns) {
    this.index = index
    this.facts = { index, carrier: false }
    this.interval = interval
    this.#common = common
    this.#linkOwners = new LinkOwners(common.table)
    this.#agenda = new Agenda(common.table)
    this.members = new Members({ node: common.self.node, linkIndex: index })
    this.announcements = new Announcements(common, this)
    this.reception = new Reception(common, this)
    this.switchCache = new SwitchCache(common, this)
    this.#waits = new Waits(this, common.failbacks)
    this.#standIns = standIns
    this.#outbox = new Outbox(common, this)
    this.#reader = new HoldReader(this, {
      common,
      standIns,
      linkOwners: this.#linkOwners,
      waits: this.#waits,
      outbox: this.#outbox,
    })
    this.#kernels = new Kernels(common, this, (member) => standIns.watches(index, member))
  }

  heardOf = (node: NodeId): readonly LinkMember[] => this.members.of(node).filter(this.lives)
  linkOwnersOf = (address: Ip): Iterable<LinkMember> => this.#linkOwners.of(address)
  lives = ({ verdict, relayedUntil }: LinkMember): boolean =>
    verdict === 'Heard' || verdict === 'MissesUs' || relayedUntil > this.#now
  mayStandInFor = (member: LinkMember): boolean => this.#standIns.mayBegin(this.index, member)
  standInEndOf = (address: Ip): StandInEnd | undefined => this.#standIns.endOf(this.index, address)

  /** The node that answers here, as far as this one knows. */
  linkOwnerOf(address: Ip): { readonly node: NodeId; readonly holds: HoldSet } | undefined {
    const entry = this.#common.table.get(address)
    if (this.holds.has(address)) return { node: this.#common.self.node, holds: this.holds }
    return entry && winnerOf(this.#contestOf(entry))
  }

  /** The node for which that holder stands in. */
  standsInFor = (address: Ip): NodeId | undefined => this.linkOwnerOf(address)?.holds.get(address)?.standsInFor
  /** Whether another node was ever heard here. */
  isShared = (): boolean => this.members.heardAt !== LONG_AGO

  get hasCarrier(): boolean {
    return this.facts.carrier
  }

  get intervalMs(): number {
    return this.interval.ms
  }

  // Events

  setFacts(facts: FailoverLink, now: number): void {
    this.#noticePause(now)
    const before = this.facts
    this.facts = facts
    if (facts.lacksIpv6 !== before.lacksIpv6) this.beatNow()
    if (facts.carrier === before.carrier) return
    this.beatNow()
    this.#agenda.waits.clear()
    if (facts.carrier) {
      this.reception.noteCarrier(now)
      this.markAllDirty()
    } else {
      this.reception.noteCarrierLost(now)
      this.#waits.noteCarrierLost(this.#common.table.keys(), this.#usedLinkOwnerOf, this.holds.size > 0, now)
      for (const address of [...this.holds.addresses()]) {
        if (this.#common.options.silenceOn?.(this.index, address)?.why === 'BeingChecked') this.#checkCutAt = now
        this.#stop(address, 'CarrierLost', undefined)
      }
    }
  }

  /** The members learn of a longer interval before they miss a heartbeat. */
  setInterval(interval: Interval): void {
    if (interval.ms > this.intervalMs) this.beatNow()
    this.interval = interval
  }

  heartbeat(beat: Heartbeat, from: Mac, at: number, now: number): void {
    if (beat.node === this.#common.self.node && beat.linkIndex === this.index) return // sent back by the network
    this.#noticePause(now)
    this.reception.arrived(at, now)
    const before = this.members.of(beat.node).find(({ linkIndex }) => linkIndex === beat.linkIndex)?.beat
    const heard = this.members.heard(beat, from, at)
    if (heard === undefined) return
    if (beat.boot !== before?.boot) this.switchCache.noteNewMember()
    if (beat.kind === 'ask') this.#outbox.isAsked = true
    else if (beat.kind === 'list') this.#reader.readPiece(heard.member, beat, at)
    else if (beat.kind === 'beat') this.#reader.readBeat(heard.member, beat, at, now)
    if (beat.kind === 'beat') this.#kernels.hearReports(beat, at)
    this.#waits.noteHeard(heard.member, at)
    for (const address of beat.requested ?? []) this.requested.add(address)
    if (heard.change !== undefined) this.#followVerdict(heard.change)
    else if (before !== undefined && !isSameState(before, heard.member.beat)) this.#markHoldsDirty(heard.member)
    if (this.hasCarrier && this.#common.electsByHeartbeat) this.#outbox.beatIfLate(now)
  }

  /**
   * An unknown speaker has claimed addresses during a long pause of this one. Its proof would come after our answers to waiting requests, so
   * we believe it. If the frame was a recording, the addresses are vacant when the link is open again.
   */
  unproven({ node, holds }: Heartbeat, at: number, now: number): void {
    if (now - at < GRACE_MS) return
    this.#noticePause(now)
    for (const { address, stopped, standsInFor } of holds)
      if (!stopped && standsInFor === undefined && this.holds.has(address)) this.#stop(address, 'AnotherHolds', node)
  }

  /** Another MAC claims the address. */
  announced(address: Ip, by: Mac, at: number, now: number): void {
    if (!this.#common.table.has(address)) return
    this.#noticePause(now)
    this.announcements.heard(address, by, at)
    this.#standIns.hearLanClaim(this.index, address, by)
    if (this.#common.self.leaving && this.holds.has(address)) this.#stop(address, 'SuccessorHeard', undefined)
    else if (this.#common.byGossip.has(address)) this.markDirty(address)
  }

  /**
   * Returns how long the answer to a request must wait. The request may be the first frame after a cut, in which this node took the address
   * blindly. The real holder is then heard within an interval. The price is that the true last survivor on a quiet LAN answers that one
   * request 0.35 s late.
   */
  delayAnswer(address: Ip, now: number): number {
    const hold = this.holds.get(address)
    if (hold === undefined || standingOf(hold.term) !== 'Unused' || hold.standsInFor !== undefined) return 0
    if (![...this.#linkOwners.of(address)].some((member) => isInDoubt(member, now))) return 0
    this.reception.arrived(now, now)
    return Math.max(0, this.reception.listeningUntil - now)
  }

  /** Records that a client uses this node. Requests that were queued during a pause do not count. */
  noteAnswered(address: Ip, now: number): void {
    this.#noticePause(now)
    if (now >= this.reception.listeningUntil) this.#updateHold('ClientAnswered', address)
  }

  /** A spare NIC cannot ask, and would take a paused node for dead. It uses the answers on other links, which prove nothing about its own. */
  hearKernel(onLink: number, ip: Ip, source: Mac, at: number, now: number): void {
    const isHere = onLink === this.index
    if (!isHere && this.facts.canAsk?.(ip) === true) return
    if (this.#kernels.hearAnswer(ip, source, at) && isHere) this.reception.kernelAnswered(at, now)
  }

  /** Another link of this node is gone, or has no carrier. */
  lost(linkIndex: number): void {
    const member = this.members.lose(linkIndex)
    if (member !== undefined) this.#markHoldsDirty(member)
  }

  /** The facts about the address changed. A held one is decided at once: two nodes must not answer the next request. */
  markDirty(address: Ip): void {
    const { table, byGossip, electsByHeartbeat } = this.#common
    if (this.holds.has(address) || byGossip.has(address) || !electsByHeartbeat || !table.has(address))
      this.#settle(address, false)
    else this.#agenda.due.add(address)
  }

  markDirtySoon(addresses: Iterable<Ip>): void {
    for (const address of addresses) this.#agenda.due.add(address)
  }

  /** Only older facts may have kept this speaker from correcting a new address. */
  markNewDirty = (): void => this.markDirtySoon(this.#waits.listNew())

  /** This speaker has become ready, or the link has its carrier. What MetalLB's rule gives it now may have a holder that it has not heard of. */
  markAllDirty(): void {
    this.#isJustBack = true
    for (const address of this.#common.table.keys()) this.markDirty(address)
    this.#isJustBack = false
  }

  /** The facts about this speaker changed: the others are informed at once. */
  beatNow(): void {
    this.#outbox.isAsked = true
  }

  // Time

  /**
   * Each phase reads the results of the one before: kernels get their probes, members their verdicts, and addresses their holders. Then come
   * announcements and the link's own state. The heartbeat goes last, so that it tells all of this.
   */
  tick(now: number): void {
    this.#noticePause(now)
    const elapsedMs = now - this.#tickAt
    this.#tickAt = now
    this.#readySince = this.#common.self.ready ? (this.#readySince ?? now) : undefined
    if (!this.hasCarrier || !this.#common.electsByHeartbeat) return
    const { reception, members } = this
    this.#waits.tick(now)
    if (this.#kernels.tick(now)) this.beatNow()
    reception.countNodes(now)
    const ask = (member: LinkMember) => this.#outbox.ask(member, now)
    for (const change of members.look(reception, now, ask, this.#linkOwners.forget)) this.#followVerdict(change)
    const isOpen = this.#isOpen()
    if (isOpen) for (const address of this.#agenda.takeDue(now)) this.#settle(address, true)
    for (const address of this.#agenda.takeTurn(elapsedMs)) this.#settle(address, isOpen)
    this.announcements.tick(now)
    reception.tick(!this.#agenda.isEmpty, now)
    if (isOpen && reception.side.isCalm && this.#common.needsProbes('verdict')) this.switchCache.tick(now)
    this.#enterState(reception.stateAt(now))
    this.#outbox.tick(now)
  }

  /** The time of the next tick if nothing arrives. */
  wakeAt(now: number): number {
    if (!this.hasCarrier || !this.#common.electsByHeartbeat) return Number.POSITIVE_INFINITY
    if (this.#agenda.due.size > 0 && this.#isOpen()) return now
    const waiting = this.#agenda.waits.size > 0 ? now + this.intervalMs / 4 : Number.POSITIVE_INFINITY
    const asking = Math.min(this.members.nextLook(now), this.#kernels.wakeAt, this.reception.wakeAt)
    const look = Math.max(asking, this.#tickAt + LOOK_MS_PER_MEMBER * this.members.size)
    return Math.min(waiting, look, this.announcements.wakeAt(now), this.#outbox.wakeAt(now))
  }

  /** Notices a pause of this speaker, before it reads the heartbeats that have waited. Each heartbeat of its own would have woken it. */
  #noticePause(now: number): void {
    const pausedMs = now - this.#now
    this.#now = now
    const isLate = pausedMs > this.interval.sendsEveryMs + PAUSED_AFTER_INTERVALS * unhurried(this.intervalMs)
    if (!isLate || !this.hasCarrier || !this.#common.electsByHeartbeat) return
    this.reception.notePause(pausedMs, now)
    if (pausedMs >= GRACE_MS) for (const address of this.holds.addresses()) this.#updateHold('LongPause', address)
  }

  #enterState(state: LinkState): void {
    const [{ hearing, reach }, before] = [state, this.#state]
    this.#state = state
    if (hearing === before?.hearing && reach === before.reach) return
    if (this.members.size > 0) this.#common.emit({ do: 'state', link: this.index, node: undefined, state: `${hearing} ${reach}` })
    if (reach === 'Away' && before?.reach !== 'Away')
      for (const address of this.holds.addresses()) this.#updateHold('LinkAway', address)
    // A switch that has lost its uplink still sends frames of its own. Only the gateway shows that the clients are back.
    if (reach === 'Recovering' && before?.reach === 'Away') this.announcements.announceAll(this.#now)
  }

  /** Applies an event to our hold of the address. Nothing else writes terms. */
  #updateHold(event: HoldEvent | undefined, address: Ip, change?: Omit<Kept, 'term'>): void {
    const held = this.holds.get(address)
    const term = event === undefined ? held?.term : this.#linkOwners.terms.after(event, address, held?.term)
    if (term !== undefined) this.holds.set(address, { declined: false, ...held, ...change, term })
  }

  /** The node that clients use, as far as this one knows. They have not followed a blind takeover, and they have left a node that is surely lost. */
  #usedLinkOwnerOf = (address: Ip): NodeId | undefined => {
    const linkOwner = this.linkOwnerOf(address)
    if (linkOwner !== undefined && standingOf(linkOwner.holds.get(address)?.term ?? 0) !== 'Unused') return linkOwner.node
    if (!this.#linkOwners.has(address)) return linkOwner?.node ?? this.#waits.formerLinkOwnerOf(address)
    const other = [...this.#linkOwners.of(address)].find(({ verdict, isPresumedLost }) => verdict !== 'Lost' || isPresumedLost)
    return (other ?? linkOwner)?.node
  }

  #isServing = (): boolean => this.hasCarrier && this.#common.self.ready && !this.#common.self.leaving

  /** Whether enough was heard to take addresses from others. */
  #isOpen(): boolean {
    if (this.#readySince === undefined || !this.#isServing()) return false
    if (this.#now - this.#readySince < this.intervalMs) return false // better candidates may have become ready at the same moment
    return this.#now >= this.reception.listeningUntil && this.members.areKnown(this.#now)
  }

  #contestOf = (entry: AddressCandidates): Contest => ({
    me: this.facts.lacksIpv6 === true ? { ...this.#common.self, lacksIpv6: true } : this.#common.self,
    entry,
    link: this,
    options: this.#common.options,
  })

  #settle(address: Ip, isOpen: boolean): void {
    const { table, byGossip, electsByHeartbeat } = this.#common
    const entry = table.get(address)
    const gossip = byGossip.get(address)
    const held = this.holds.get(address)
    if (entry?.links.has(this.index) !== true || this.members.isOwnAddress(address)) {
      this.#agenda.waits.delete(address)
      this.#waits.noteSettled(address)
      if (held !== undefined) this.#stop(address, 'NotAnnounced', undefined)
      if (entry === undefined) this.#agenda.due.delete(address)
    } else if (gossip !== undefined || !electsByHeartbeat) {
      this.#agenda.waits.delete(address)
      this.#followGossip(entry, gossip)
    } else if (isOpen || held !== undefined) {
      const contest = this.#contestOf(entry)
      const step = settle(contest)
      if (held !== undefined)
        this.#updateHold(step === undefined ? this.#findEvent(address, held) : undefined, address, {
          declined: declines(contest),
        })
      if (step === undefined) this.#agenda.waits.delete(address)
      else this.#stepWhenDue(contest, step)
    }
  }

  /** A hold that was just taken, or is being checked, keeps its term. So does a stand-in, which must lose against the speaker that returns. */
  #findEvent(address: Ip, { term, standsInFor }: Kept): HoldEvent | undefined {
    const silence = this.#common.options.silenceOn?.(this.index, address)
    if (silence !== undefined) return silence.why === 'OtherSpeakerAnswers' ? 'RivalAnswers' : undefined
    if (standsInFor !== undefined || this.holds.isUnsent(address)) return undefined
    if (standingOf(term) === 'Confirmed') return this.#isSettledAway(address) ? 'LinkAway' : undefined
    return this.reception.stateAt(this.#now).reach === 'Confirmed' && !this.members.mayHideHolds(this.#now)
      ? 'LinkConfirmed'
      : undefined
  }

  /** A move between nodes that are cut off together needs a term. Once the former holder has stopped, that term must not beat the clients' side. */
  #isSettledAway(address: Ip): boolean {
    return this.#state?.reach === 'Away' && ![...this.#linkOwners.of(address)].some(this.lives)
  }

  #stepWhenDue(contest: Contest, step: Step): void {
    const { address } = contest.entry
    const since = this.#agenda.waitsSince(address, step.why) ?? this.#now
    const { at, because } = this.#waits.earliestStep(contest, step, since, this.#now)
    if (at === Infinity) this.#agenda.waits.delete(address)
    else if (this.#now < at) this.#agenda.waits.set(address, { why: step.why, since, until: at })
    else if (step.do === 'take') this.#take(contest, step.why, step.other, because)
    else this.#stop(address, step.why, step.other?.node)
  }

  /** MetalLB's rule, beside speakers without heartbeats. `gossip`: the owner, if any candidate is alive. */
  #followGossip(entry: AddressCandidates, gossip: ByGossip | undefined): void {
    const { self, electsByHeartbeat } = this.#common
    const { address } = entry
    const isHeld = this.holds.has(address)
    if (gossip?.owner === self.node) {
      if (!isHeld && this.#isServing()) this.#take(this.#contestOf(entry), 'FirstByGossip', undefined, undefined)
    } else if (isHeld && !self.leaving) {
      const since = gossip?.since ?? this.#now
      const isHeard = this.announcements.heardAt(address) >= since - EARLY_ANNOUNCEMENT_MS
      if (isHeard || !electsByHeartbeat || this.#now - since > HAND_OVER_MS) this.#stop(address, 'FirstByGossip', gossip?.owner)
    }
  }

  #take(contest: Contest, cause: TakeCause, last: LinkMember | undefined, waitedFor: WaitReason | undefined): void {
    const { address } = contest.entry
    const [link, now] = [this.index, this.#now]
    const from = last?.node ?? this.holds.get(address)?.standsInFor
    const heardAt = last?.lostSince ?? this.#standIns.answeredAt(link, address)
    const silentMs = cause === 'HolderLost' && heardAt !== undefined ? now - heardAt : undefined
    this.#agenda.waits.delete(address)
    this.#waits.noteSettled(address)
    this.#standIns.release(link, address)
    const standsIn = last !== undefined && mayStandIn(contest, last)
    if (standsIn) this.#standIns.begin(link, address, last, now)
    const needsCheck = this.#needsRivalCheck(address, cause, last, silentMs)
    const change = { declined: declines(contest), standsInFor: standsIn ? from : undefined }
    this.#updateHold(this.#nameTake(address, last, needsCheck), address, change)
    if (this.reception.isQuiet(now)) this.announcements.takenInSilence()
    this.#common.emit({ do: 'take', link, address, why: standsIn ? 'StandsIn' : cause, from, silentMs, waitedFor, needsCheck })
    this.#common.markDirty(address)
  }

  /** Whether another speaker may still answer. A holder whose kernel answered to the end may live behind a filter of heartbeats. */
  #needsRivalCheck(address: Ip, cause: TakeCause, last: LinkMember | undefined, silentMs = 0): boolean {
    if (this.#now - this.#checkCutAt < AFTER_CUT_CHECK_MS) return false
    const mayLive = cause === 'StandsIn' || (last !== undefined && silentMs >= GRACE_MS && !hasDeadKernel(last))
    const mayHaveMissed = cause === 'Vacant' || (cause === 'FirstByGossip' && this.#isJustBack)
    return mayLive || this.#common.options.needsCheck?.(this.index, address, mayHaveMissed) === true
  }

  /** A take is blind if this speaker does not know that clients can follow it. */
  #nameTake(address: Ip, last: LinkMember | undefined, needsCheck: boolean): HoldEvent {
    const { self, options } = this.#common
    const isFromLiving = last !== undefined && this.lives(last)
    const isSilent = needsCheck || options.silenceOn?.(this.index, address) !== undefined
    if (isFromLiving || !(isSilent || this.reception.mayBeCutOff(this.#now))) return 'Taken'
    return this.#waits.formerLinkOwnerOf(address) === self.node ? 'RetakenBlind' : 'TakenBlind'
  }

  #stop(address: Ip, why: StopCause, to: NodeId | undefined): void {
    this.holds.stop(address, this.#now + SILENT_AFTER_INTERVALS * this.intervalMs)
    this.#agenda.waits.delete(address)
    this.#standIns.release(this.index, address)
    if (why === 'AnotherHolds') this.#waits.noteLost(address, this.#now)
    this.#common.emit({ do: 'stop', link: this.index, address, why, to })
    this.#common.markDirty(address)
    this.#agenda.due.add(address)
  }

  /** Acts on a member's new verdict, and reports it unless only a witness has ever heard that member. */
  #followVerdict({ member, verdict: seen, silentMs }: MemberChange): void {
    const { node, beat } = member
    if (member.verdict === 'InGrace' || member.verdict === 'MissesUs' || member.verdict === 'Lost' || seen !== undefined)
      this.#markHoldsDirty(member)
    this.#common.emit({ do: 'state', link: this.index, node, state: member.verdict })
    if (seen === undefined) return
    const verdict = seen === 'paused' && this.reception.listeningSince > this.#now - silentMs ? 'back' : seen // The silence was on this side.
    const isFailure = verdict === 'lost' && !beat.leaving && !this.reception.isCutOff(this.#now)
    if (Number.isFinite(silentMs)) this.#common.emit({ do: 'verdict', link: this.index, node, verdict, silentMs, isFailure })
    if (verdict !== 'lost') this.announcements.announceAll(this.#now) // its clients may have another entry
  }

  #markHoldsDirty(member: LinkMember): void {
    for (const address of this.requested.first(member.holds.addresses())) {
      this.markDirty(address)
      if (this.requested.has(address)) this.#agenda.hurry(address)
    }
  }
}
