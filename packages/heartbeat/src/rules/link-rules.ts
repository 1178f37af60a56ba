/**
 * One link of this node: the members that are heard there, and the addresses that this node answers for. An event costs time only for the
 * addresses of its member. All addresses are also checked in turn, a few with each tick, because time alone changes the result too.
 */

import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, NodeId } from '../wire/heartbeat.ts'
import { Announcements } from './announcements.ts'
import { type ByGossip, type Common, NEVER } from './common.ts'
import { HighestTerms } from './highest-terms.ts'
import { type HoldSet, OwnHolds } from './holds.ts'
import { LastHolders } from './last-holders.ts'
import type { LinkMember } from './member.ts'
import { type MemberChange, Members } from './members.ts'
import { Outbox } from './outbox.ts'
import { Reception } from './reception.ts'
import { Requested } from './requested.ts'
import { Returns } from './returns.ts'
import {
  type AddressCandidates,
  type Contest,
  declines,
  isSameState,
  type LinkView,
  mayStandIn,
  type Step,
  type StopCause,
  settle,
  type TakeCause,
  winnerOf,
} from './settle.ts'
import type { StandInEnd, StandIns } from './stand-ins.ts'
import {
  EARLY_ANNOUNCEMENT_MS,
  HAND_OVER_MS,
  PAUSED_AFTER_INTERVALS,
  QUIET_LAN_AFTER_MS,
  RELAY_LASTS_INTERVALS,
  SETTLE_ROUND_MS,
  SILENT_AFTER_INTERVALS,
} from './timing.ts'

/** The limit of addresses that one tick settles. */
const AT_ONCE = 50
/** Between two looks at the members, for each of them: among a hundred one is always late, and each look costs the more. */
const LOOK_MS = 0.25

interface Wait {
  readonly why: Step['why']
  readonly since: number
  readonly until: number
}

export class LinkRules implements LinkView {
  readonly index: number
  readonly holds = new OwnHolds()
  readonly members: Members
  readonly announcements: Announcements
  readonly reception: Reception
  readonly #common: Common
  readonly #standIns: StandIns
  readonly #outbox: Outbox
  /** Members that hold an address, in any state. */
  readonly #holders = new Map<Ip, Set<LinkMember>>()
  readonly #highest = new HighestTerms((address) => this.#common.table.has(address) || this.#holders.has(address))
  readonly #waits = new Map<Ip, Wait>()
  readonly #lastHolders = new LastHolders()
  readonly #requested = new Requested()
  readonly #returns: Returns
  /** Addresses to check as soon as something may be taken. */
  readonly #due = new Set<Ip>()
  #round: Iterator<Ip> = [].values()
  #carrierSince: number | undefined
  #readySince: number | undefined
  #tickAt = NEVER
  #now = 0

  constructor(index: number, common: Common, standIns: StandIns) {
    this.index = index
    this.#common = common
    this.members = new Members({ node: common.self.node, linkIndex: index })
    this.announcements = new Announcements(common, this)
    this.reception = new Reception(common, this)
    this.#standIns = standIns
    this.#outbox = new Outbox(common, this)
    this.#returns = new Returns(common.options.returnAfterMs)
  }

  heardOf = (node: NodeId): readonly LinkMember[] => this.members.of(node).filter(this.lives)
  holdersOf = (address: Ip): Iterable<LinkMember> => this.#holders.get(address) ?? []
  lives = ({ state, relayedUntil }: LinkMember): boolean => state === 'heard' || relayedUntil > this.#now
  standInEndOf = (address: Ip): StandInEnd | undefined => this.#standIns.endOf(this.index, address)

  /** The node that answers here, as far as this one knows. */
  holderOf(address: Ip): { readonly node: NodeId; readonly holds: HoldSet } | undefined {
    const entry = this.#common.table.get(address)
    if (this.holds.has(address)) return { node: this.#common.self.node, holds: this.holds }
    return entry && winnerOf(this.#contestOf(entry))
  }

  get hasCarrier(): boolean {
    return this.#carrierSince !== undefined
  }

  get #intervalMs(): number {
    return this.#common.heartbeat.intervalMs
  }

  // Events

  carrier(is: boolean, now: number): void {
    this.#now = now
    if (is === this.hasCarrier) return
    if (is) this.#lastHolders.restored(now)
    else this.#lastHolders.cut(this.#common.table.keys(), (address) => this.holderOf(address)?.node)
    this.#carrierSince = is ? now : undefined
    this.beatNow()
    this.#waits.clear()
    if (is) this.touchAll()
    else for (const address of [...this.holds.addresses()]) this.#stop(address, 'CarrierLost', undefined)
  }

  heartbeat(beat: Heartbeat, from: Mac, at: number, now: number): void {
    if (beat.node === this.#common.self.node && beat.linkIndex === this.index) return // sent back by the network
    this.#now = now
    this.reception.arrived(at)
    const before = this.members.of(beat.node).find(({ linkIndex }) => linkIndex === beat.linkIndex)?.beat
    const heard = this.members.heard(beat, from, at)
    if (heard === undefined) return
    if (beat.kind === 'ask') this.#outbox.isAsked = true
    if (beat.kind === 'list') this.#takePiece(heard.member, beat, at)
    else if (beat.kind !== 'echo') this.#takeHolds(heard.member, beat, at)
    this.#lastHolders.heard(beat.node, at)
    this.#requested.heard(beat.requested ?? [])
    if (heard.change !== undefined) this.#changed(heard.change)
    else if (before !== undefined && !isSameState(before, heard.member.beat)) this.#touchHoldsOf(heard.member)
    if (this.hasCarrier && this.#common.electsByHeartbeat) this.#outbox.beatIfLate(now)
  }

  /** Another MAC claims the address. */
  announced(address: Ip, by: Mac, at: number, now: number): void {
    if (!this.#common.table.has(address)) return
    this.#now = now
    this.announcements.heard(address, by, at)
    this.#standIns.hearClaim(this.index, address, by)
    if (this.#common.self.leaving && this.holds.has(address)) this.#stop(address, 'SuccessorHeard', undefined)
    else if (this.#common.byGossip.has(address)) this.touch(address)
  }

  /** Another link of this node is gone, or has no carrier. */
  lost(linkIndex: number): void {
    const member = this.members.lose(linkIndex)
    if (member !== undefined) this.#touchHoldsOf(member)
  }

  /** The address has another entry in the table, or none. */
  entryChanged(address: Ip): void {
    this.#returns.entryChanged(address)
    this.touch(address)
  }

  /** The facts about the address changed. A held one is decided at once: two nodes must not answer the next request. */
  touch(address: Ip): void {
    const { table, byGossip, electsByHeartbeat } = this.#common
    if (this.holds.has(address) || byGossip.has(address) || !electsByHeartbeat || !table.has(address))
      this.#settle(address, false)
    else this.#due.add(address)
  }

  touchSoon(addresses: Iterable<Ip>): void {
    for (const address of addresses) this.#due.add(address)
  }

  touchAll(): void {
    for (const address of this.#common.table.keys()) this.touch(address)
  }

  /** The facts about this speaker changed: the others are informed at once. */
  beatNow(): void {
    this.#outbox.isAsked = true
  }

  // Time

  tick(now: number): void {
    if (now - this.#tickAt > PAUSED_AFTER_INTERVALS * this.#intervalMs) this.members.awakeSince = now
    const elapsedMs = Math.min(now - this.#tickAt, SETTLE_ROUND_MS)
    this.#tickAt = now
    this.#now = now
    this.#readySince = this.#common.self.ready ? (this.#readySince ?? now) : undefined
    if (!this.hasCarrier || !this.#common.electsByHeartbeat) return
    this.#lastHolders.tick(this.#intervalMs, now)
    const ask = (member: LinkMember) => this.#outbox.ask(member, now)
    for (const change of this.members.look(now, ask, (member) => this.#forget(member))) this.#changed(change)
    this.#settleDue()
    this.#takeTurn(elapsedMs)
    this.announcements.tick(now)
    this.reception.probe(this.#due.size > 0 || this.#waits.size > 0, now)
    this.#outbox.tick(now)
  }

  /** The time of the next tick if nothing arrives. */
  wakeAt(now: number): number {
    if (!this.hasCarrier || !this.#common.electsByHeartbeat) return Number.POSITIVE_INFINITY
    if (this.#due.size > 0 && this.#isOpen()) return now
    const waiting = this.#waits.size > 0 ? now + this.#intervalMs / 4 : Number.POSITIVE_INFINITY
    const look = Math.max(this.members.nextLook(now), this.#tickAt + LOOK_MS * this.members.size)
    return Math.min(waiting, look, this.announcements.wakeAt(now), this.#outbox.wakeAt(now))
  }

  /** Whether this speaker takes part in the election here. */
  #isServing = (): boolean => this.hasCarrier && this.#common.self.ready && !this.#common.self.leaving

  /** Whether enough was heard to take addresses from others. */
  #isOpen(): boolean {
    if (this.#carrierSince === undefined || this.#readySince === undefined || !this.#isServing()) return false
    if (this.#now - this.#readySince < this.#intervalMs) return false // better candidates may have become ready at the same moment
    const listenedMs = this.#now - this.#carrierSince
    if (listenedMs < SILENT_AFTER_INTERVALS * this.#intervalMs) return false
    const mayBeBlocked = this.members.arrivedAt < this.#carrierSince // spanning tree blocks a new port
    if (mayBeBlocked && listenedMs < QUIET_LAN_AFTER_MS) return false
    return this.members.areKnown(this.#now)
  }

  #settleDue(): void {
    if (!this.#isOpen()) return
    let left = AT_ONCE
    for (const address of this.#due) {
      if (left-- === 0) return
      this.#due.delete(address)
      this.#settle(address, true)
    }
    for (const [address, { until }] of this.#waits) {
      if (until > this.#now) continue
      if (left-- <= 0) return
      this.#settle(address, true)
    }
  }

  #takeTurn(elapsedMs: number): void {
    const { table } = this.#common
    const isOpen = this.#isOpen()
    for (let left = Math.min(AT_ONCE, Math.ceil((table.size * elapsedMs) / SETTLE_ROUND_MS)); left > 0; left--) {
      const next = this.#round.next()
      if (!next.done) this.#settle(next.value, isOpen)
      else this.#round = table.keys()
    }
  }

  #contestOf = (entry: AddressCandidates): Contest => ({
    me: this.#common.self,
    entry,
    link: this,
    options: this.#common.options,
  })

  #settle(address: Ip, isOpen: boolean): void {
    const { table, byGossip, electsByHeartbeat } = this.#common
    const entry = table.get(address)
    const gossip = byGossip.get(address)
    const held = this.holds.get(address)
    if (entry?.links.has(this.index) !== true) {
      this.#waits.delete(address)
      this.#lastHolders.settled(address)
      if (held !== undefined) this.#stop(address, 'NotAnnounced', undefined)
      if (entry === undefined) this.#due.delete(address)
    } else if (gossip !== undefined || !electsByHeartbeat) {
      this.#waits.delete(address)
      this.#follow(entry, gossip)
    } else {
      const contest = this.#contestOf(entry)
      const step = settle(contest, isOpen, this.#now)
      const isConfirmed = held?.term === 0 && step === undefined && this.members.confirmHolds(this.#now)
      if (held !== undefined) this.holds.set(address, { ...held, term: isConfirmed ? 1 : held.term, declined: declines(contest) })
      if (step === undefined) this.#waits.delete(address)
      else this.#stepWhenDue(entry, step)
    }
  }

  /** The reason of the step must stay the same, or its wait begins again. */
  #stepWhenDue(entry: AddressCandidates, step: Step): void {
    const { address } = entry
    const { why, other, afterMs } = step
    const known = this.#waits.get(address)
    const since = known?.why === why ? known.since : this.#now
    if (why === 'BetterCandidate' && !this.#returns.take(address, this.#intervalMs, this.#now)) return // checked again in the next round
    const isVacant = (why === 'Vacant' || why === 'HolderLost') && !this.holds.has(address)
    const waited = since + afterMs
    const until = isVacant
      ? this.#lastHolders.vacantAt(address, this.#common.self.node, { since, waited }, this.#intervalMs)
      : waited
    if (this.#now < until) this.#waits.set(address, { why, since, until })
    else if (step.do === 'take') this.#take(entry, step.why, other)
    else this.#stop(address, step.why, other?.node)
  }

  /** MetalLB's rule, beside speakers without heartbeats. `gossip`: the owner, if any candidate is alive. */
  #follow(entry: AddressCandidates, gossip: ByGossip | undefined): void {
    const { self, electsByHeartbeat } = this.#common
    const { address } = entry
    const isHeld = this.holds.has(address)
    if (gossip?.owner === self.node) {
      if (!isHeld && this.#isServing()) this.#take(entry, 'FirstByGossip', undefined)
    } else if (isHeld && !self.leaving) {
      const since = gossip?.since ?? this.#now
      const isHeard = this.announcements.heardAt(address) >= since - EARLY_ANNOUNCEMENT_MS
      if (isHeard || !electsByHeartbeat || this.#now - since > HAND_OVER_MS) this.#stop(address, 'FirstByGossip', gossip?.owner)
    }
  }

  #take(entry: AddressCandidates, why: TakeCause, last: LinkMember | undefined): void {
    const { address } = entry
    this.#waits.delete(address)
    this.#lastHolders.settled(address)
    const contest = this.#contestOf(entry)
    const from = last?.node ?? this.holds.get(address)?.standsInFor
    const heardAt = last?.lastHeardAt ?? this.#standIns.answeredAt(this.index, address)
    this.#standIns.release(this.index, address)
    const isFromLiving = last !== undefined && this.lives(last)
    const standsIn = isFromLiving && mayStandIn(contest, last) && this.#standIns.begin(this.index, address, last, this.#now)
    const isIsland = !isFromLiving && this.reception.isIsland(this.#now)
    const term = isIsland ? 0 : this.#highest.of(address) + 1
    this.#highest.raise(address, term)
    this.holds.set(address, { term, declined: declines(contest), standsInFor: standsIn ? from : undefined })
    if (this.reception.isQuiet(this.#now)) this.announcements.takenInSilence()
    const silentMs = why === 'HolderLost' && heardAt !== undefined ? this.#now - heardAt : undefined
    this.#common.emit({ do: 'take', link: this.index, address, why: standsIn ? 'StandsIn' : why, from, silentMs })
    this.#common.touched(address)
  }

  #stop(address: Ip, why: StopCause, to: NodeId | undefined): void {
    this.holds.stop(address, this.#now + SILENT_AFTER_INTERVALS * this.#intervalMs)
    this.#waits.delete(address)
    this.#standIns.release(this.index, address)
    if (why === 'AnotherHolds') this.#returns.lost(address, this.#now)
    this.#common.emit({ do: 'stop', link: this.index, address, why, to })
    this.#common.touched(address)
    this.#due.add(address)
  }

  // Holds of others

  #takeHolds(member: LinkMember, beat: Heartbeat, at: number): void {
    const { changed, stopped } = member.holds.take(beat, at)
    for (const address of beat.leaving ? stopped : [])
      if (this.#common.table.has(address)) this.#lastHolders.handsOver(address, beat, at)
    this.#learn(member, changed)
    // Two holders: the winner announces once more when the other has stopped.
    for (const address of stopped) if (this.holds.has(address)) this.announcements.announce(address)
    for (const hold of beat.holds)
      if (hold.stopped && hold.standsInFor === undefined) this.#standIns.hearClaim(this.index, hold.address, member.mac)
  }

  /** A piece of a member's list, or of the holds of a member that is out of reach here. An empty piece requests the list of this speaker. */
  #takePiece(member: LinkMember, beat: Heartbeat, at: number): void {
    const [about] = beat.reports
    if (about !== undefined) {
      const absent = this.members.relayed(beat, about, at + RELAY_LASTS_INTERVALS * beat.intervalMs)
      if (absent !== undefined) this.#learn(absent, absent.holds.takePiece(beat))
    } else if (beat.holds.length > 0) this.#learn(member, member.holds.takePiece(beat))
    else this.#outbox.queueList(member.mac)
  }

  #learn(member: LinkMember, changed: Iterable<Ip>): void {
    for (const address of changed) {
      const hold = member.holds.get(address)
      if (hold === undefined) this.#unlist(member, address)
      else {
        const holders = this.#holders.get(address) ?? new Set()
        this.#holders.set(address, holders.add(member))
        this.#highest.raise(address, hold.term)
      }
      this.touch(address)
      this.#common.touched(address)
    }
  }

  #unlist(member: LinkMember, address: Ip): void {
    const holders = this.#holders.get(address)
    if (holders?.delete(member) && holders.size === 0) this.#holders.delete(address)
  }

  #forget(member: LinkMember): void {
    for (const address of member.holds.addresses()) this.#unlist(member, address)
  }

  /** A member that only a witness has reported gets no verdict. */
  #changed({ member, verdict, silentMs }: MemberChange): void {
    if (member.lastHeardAt !== NEVER) this.#common.emit({ do: 'verdict', link: this.index, node: member.node, verdict, silentMs })
    if (verdict !== 'lost') this.announcements.announceAll(this.#now) // its clients may have another entry
    this.#touchHoldsOf(member)
  }

  #touchHoldsOf(member: LinkMember): void {
    for (const address of this.#requested.first(member.holds.addresses())) this.touch(address)
  }
}
