/**
 * The members on one link: the contents of their heartbeats, requests for signs of life, verdicts, and the reports of ours.
 *
 * A speaker without layer 2 addresses and without `--report-lost-nodes` probes no kernel, and gives its verdicts after 2 s.
 *
 * The grace and the wait for a proof begin again only once for each member, however often we are interrupted. A speaker reads all
 * waiting heartbeats before each verdict and each answer to a client, and frames count from the time at which the kernel received
 * them.
 *
 * A new speaker counts only after it has returned a nonce (net/lives.ts). There is one exception: if its heartbeat has waited in our
 * socket for 2 s, we were paused, and its holds end ours at once.
 */

import type { Ip, Mac } from '@clarion/inet'
import type { Heartbeat, MemberReport, NodeId } from '../wire/heartbeat.ts'
import {
  aliveAt,
  arrives,
  hasGrace,
  hear,
  isAskDue,
  isFull,
  isHeard,
  type LinkMember,
  newMember,
  nextLook,
  REPORTED,
  reportKernels,
  reportOf,
  type Verdict,
} from './member.ts'
import {
  AWAIT_BETTER_HOLDS_MS,
  AWAIT_LIST_INTERVALS,
  FORGET_MEMBER_AFTER_MS,
  GIVE_UP_AFTER_INTERVALS,
  LONGEST_PAUSE_MS,
  OVERDUE_AFTER_INTERVALS,
  RELAY_LASTS_INTERVALS,
  REQUEST_NEXT_AFTER_MS,
} from './timing.ts'
import { evaluateMember, type OwnLink } from './verdict.ts'

/** Only authentic speakers are members: the limit is never reached, unless the key is lost. */
const MAX_MEMBERS = 1_000
/** Requests in a quarter of an interval: each is answered to all, and when many members are late at once, more traffic makes them later. */
const MAX_ASKED = 3

export interface MemberChange {
  readonly member: LinkMember
  /** undefined: the change is no news for the operator. */
  readonly verdict: 'lost' | 'back' | 'paused' | undefined
  readonly silentMs: number
}

export class Members {
  readonly #self: { readonly node: NodeId; readonly linkIndex: number }
  readonly #members = new Set<LinkMember>()
  readonly #byNode = new Map<NodeId, LinkMember[]>()
  readonly #byAddress = new Map<Ip, LinkMember>()
  /** The time of the last heartbeat of another node. */
  heardAt = Number.NEGATIVE_INFINITY
  #reported = 0
  /** More members were silent than may get requests: the next ones follow then. */
  #asksFrom = Number.NEGATIVE_INFINITY

  constructor(self: { readonly node: NodeId; readonly linkIndex: number }) {
    this.#self = self
  }

  get size(): number {
    return this.#members.size
  }
  all(): Iterable<LinkMember> {
    return this.#members.values()
  }
  of(node: NodeId): readonly LinkMember[] {
    return this.#byNode.get(node) ?? []
  }
  /** The members of each other node. */
  *byOtherNode(): Iterable<readonly LinkMember[]> {
    for (const [node, members] of this.#byNode) if (node !== this.#self.node) yield members
  }
  withMac(mac: Mac): LinkMember | undefined {
    return this.#members.values().find((member) => member.mac === mac)
  }
  hearsOthers(now: number): boolean {
    return this.#members.values().some((member) => member.node !== this.#self.node && isHeard(member, now))
  }

  /** Whether the heartbeats of another node name the address as its own. */
  isOwnAddress(address: Ip): boolean {
    return this.#byAddress.has(address)
  }

  /** Whether the holds of all living members are known, or were awaited for long enough. */
  areKnown(now: number): boolean {
    for (const { verdict, holds, intervalMs } of this.#members.values())
      if (verdict === 'Heard' && holds.differsSince !== undefined && now - holds.differsSince < AWAIT_LIST_INTERVALS * intervalMs)
        return false
    return true
  }

  /**
   * Only a heartbeat to the group shows life. Requests still pass a filter of multicast, and their answers do not, so members would be lost
   * and back in turn. undefined: there are too many members.
   */
  heard(
    beat: Heartbeat,
    from: Mac,
    at: number,
  ): { readonly member: LinkMember; readonly change: MemberChange | undefined } | undefined {
    const known = this.#find(beat.node, beat.linkIndex)
    if (known === undefined && this.#members.size >= MAX_MEMBERS) return undefined
    const member = known ?? this.#add(newMember(beat, from))
    if (beat.kind !== 'beat') return { member, change: undefined }
    if (beat.node !== this.#self.node) this.#noteOtherNode(member, beat, at)
    this.#followVouching(beat, at)
    const { lostSince, boot } = member
    hear(member, beat, from, at, this.#self)
    if (member.verdict === 'Heard' || !isHeard(member, at)) return { member, change: undefined }
    Object.assign(member, { verdict: 'Heard', lostSince: undefined, isPresumedLost: false })
    if (lostSince === undefined) return { member, change: undefined }
    const silentMs = at - lostSince
    return {
      member,
      change: { member, verdict: boot === beat.boot && silentMs < LONGEST_PAUSE_MS ? 'paused' : 'back', silentMs },
    }
  }

  /** The unreachable member that a witness reports as alive. */
  relayed(beat: Heartbeat, report: MemberReport, at: number): LinkMember | undefined {
    const { node, linkIndex } = report
    const known = this.#find(node, linkIndex)
    if (known === undefined && this.#members.size >= MAX_MEMBERS) return undefined
    const said = { ...beat, node, linkIndex, reports: [] }
    const member = known ?? this.#add(newMember(said, '' as Mac))
    if (member.verdict !== 'Heard') member.beat = said
    member.relayedUntil = at + RELAY_LASTS_INTERVALS * beat.intervalMs
    return member
  }

  /** The link is known to be gone: another one of this node. */
  lose(linkIndex: number): LinkMember | undefined {
    const member = this.#find(this.#self.node, linkIndex)
    if (member === undefined || member.verdict === 'Lost') return undefined
    member.lostSince = member.frameAt
    member.frameAt = Number.NEGATIVE_INFINITY
    member.verdict = 'Lost'
    return member
  }

  /** This speaker listens again after an interruption, which may have been the reason for the silence of others. */
  awaitAll(now: number): void {
    for (const member of this.#members.values()) {
      if (member.isPresumedLost || member.awaitedSince <= aliveAt(member)) member.awaitedSince = now
      if (member.isPresumedLost) Object.assign(member, { verdict: 'Unjudged', isPresumedLost: false })
    }
  }

  /** Whether a member may have better holds than ours: it was presumed lost and is being judged again, or its list is missing. */
  mayHideHolds(now: number): boolean {
    const needsNewVerdict = ({ verdict, lostSince }: LinkMember) =>
      lostSince !== undefined && verdict !== 'Lost' && verdict !== 'Vouched'
    return this.#members.values().some(needsNewVerdict) || this.lacksList(now)
  }

  lacksList(now: number): boolean {
    const isAwaited = ({ verdict, arrivesSince, holds: { differsSince } }: LinkMember) =>
      verdict !== 'Lost' && differsSince !== undefined && now - Math.max(differsSince, arrivesSince) < AWAIT_BETTER_HOLDS_MS
    return this.#members.values().some(isAwaited)
  }

  /** Judges silent members. `ask`: the member is due for a request. `forget`: it has been lost for long. */
  look(
    link: OwnLink,
    now: number,
    ask: (member: LinkMember) => void,
    forget: (member: LinkMember) => void,
  ): readonly MemberChange[] {
    const changes: MemberChange[] = []
    const due: LinkMember[] = []
    let witnesses: readonly LinkMember[] | undefined // when a hundred are silent at once, each is judged by the few others
    for (const member of this.#members) {
      const silentMs = now - member.frameAt
      if (member.verdict === 'Lost') {
        if (silentMs > FORGET_MEMBER_AFTER_MS && member.relayedUntil < now) {
          this.#forget(member)
          forget(member)
        }
        continue
      }
      if (!isHeard(member, now)) {
        witnesses ??= [...this.#members.values()].filter((other) => other.node !== this.#self.node && isHeard(other, now))
        const change = this.#applyVerdict(member, evaluateMember(member, witnesses, link, now), now)
        if (change !== undefined) changes.push(change)
      }
      if (isAskDue(member, now) && needsAsk(member, link, now)) due.push(member)
    }
    for (const member of this.#mayAsk(due, now)) {
      member.askedAt = now
      ask(member)
    }
    return changes
  }

  /** The time at which `look` may have another result, if nothing arrives. */
  nextLook(now: number): number {
    let next = Number.POSITIVE_INFINITY
    for (const member of this.#members.values()) next = Math.min(next, nextLook(member, now, this.#asksFrom))
    return next
  }

  /** For the next heartbeat: silent ones first, then the others in turn. This speaker vouches for one whose kernel answers its probes. */
  reports(now: number): readonly MemberReport[] {
    const silent: MemberReport[] = []
    const others: MemberReport[] = []
    for (const member of this.#members.values()) {
      const { node, linkIndex, frameAt, intervalMs } = member
      const isVouched = member.kernel.state === 'answers' && hasGrace(member, now)
      const ageMs = isVouched ? 0 : now - frameAt
      if (ageMs > GIVE_UP_AFTER_INTERVALS * intervalMs) continue
      const suspect = isVouched || ageMs >= OVERDUE_AFTER_INTERVALS * intervalMs
      const report = { node, linkIndex, ageMs, arrives: arrives(member, now), heard: isVouched || isHeard(member, now), suspect }
      if (suspect) silent.push(report)
      else others.push(report)
    }
    for (const report of reportKernels(this.#members.values(), now))
      if (!others.some(({ node }) => node === report.node)) silent.push(report) // It would hide that a speaker is back.
    const room = REPORTED - silent.length
    if (room <= 0) return silent.slice(0, REPORTED)
    if (others.length <= room) return [...silent, ...others]
    this.#reported = (this.#reported + room) % others.length
    return [...silent, ...others.slice(this.#reported), ...others.slice(0, this.#reported)].slice(0, REPORTED)
  }

  /**
   * Pairs of members that are heard here and do not hear each other, if this speaker must inform them: `to` must learn the holds of `of`,
   * or both would answer for an address.
   */
  *apart(now: number): Iterable<{ readonly to: LinkMember; readonly of: LinkMember }> {
    const heard = [...this.#members.values()].filter((member) => isHeard(member, now))
    for (const to of heard) {
      const arriving = to.beat.reports.filter((report) => report.arrives).length
      if (arriving >= Math.min(heard.length, REPORTED)) continue // this speaker, and all members that are heard here except for itself
      for (const of of heard) {
        const isFresh = now - of.frameAt < OVERDUE_AFTER_INTERVALS * of.intervalMs
        if (of === to || of.node === to.node || !isFresh || !leavesOut(to.beat, of)) continue
        if (this.#isFirstWitness(to, of, heard)) yield { to, of }
      }
    }
  }

  #find(node: NodeId, linkIndex: number): LinkMember | undefined {
    return this.of(node).find((member) => member.linkIndex === linkIndex)
  }

  #applyVerdict(member: LinkMember, verdict: Verdict, now: number): MemberChange | undefined {
    if (verdict === 'MissesUs') member.awaitedSince = Math.max(member.awaitedSince, member.frameAt) // Our stall must not use up its grace.
    if (verdict === member.verdict) return undefined
    member.isPresumedLost = verdict === 'Lost' && member.verdict === 'AwaitsAnswer'
    member.verdict = verdict
    const isNew = verdict === 'Lost' && member.lostSince === undefined
    if (isNew) member.lostSince = aliveAt(member)
    return { member, verdict: isNew ? 'lost' : undefined, silentMs: now - aliveAt(member) }
  }

  #isFirstWitness(a: LinkMember, b: LinkMember, heard: readonly LinkMember[]): boolean {
    const { node } = this.#self
    return !heard.some((c) => c.node < node && reportOf(a.beat, c)?.heard && reportOf(b.beat, c)?.heard)
  }

  /** Those whose last request is the oldest. */
  #mayAsk(due: readonly LinkMember[], now: number): readonly LinkMember[] {
    if (due.length === 0) return due
    const recently = this.#members.values().reduce((count, member) => count + (isAskDue(member, now) ? 0 : 1), 0)
    const room = Math.max(0, MAX_ASKED - recently)
    if (due.length > room) this.#asksFrom = now + REQUEST_NEXT_AFTER_MS
    return due.toSorted((a, b) => a.askedAt - b.askedAt).slice(0, room)
  }

  /** A witness passes on no holds of a paused member, but it vouches for that one's kernel. */
  #followVouching({ reports, intervalMs }: Heartbeat, at: number): void {
    for (const { node, linkIndex, suspect, ageMs } of reports) {
      const member = suspect && ageMs === 0 ? this.#find(node, linkIndex) : undefined
      if (member !== undefined && member.relayedUntil > at) member.relayedUntil = at + RELAY_LASTS_INTERVALS * intervalMs
    }
  }

  #noteOtherNode(member: LinkMember, { address }: Heartbeat, at: number): void {
    this.heardAt = Math.max(this.heardAt, at)
    if (address !== member.beat.address) this.#forgetAddress(member)
    if (address !== undefined) this.#byAddress.set(address, member)
  }

  #forgetAddress(member: LinkMember): void {
    const { address } = member.beat
    if (address !== undefined && this.#byAddress.get(address) === member) this.#byAddress.delete(address)
  }

  #add(member: LinkMember): LinkMember {
    this.#members.add(member)
    this.#byNode.set(member.node, [...this.of(member.node), member])
    return member
  }

  #forget(member: LinkMember): void {
    this.#members.delete(member)
    this.#forgetAddress(member)
    const others = this.of(member.node).filter((other) => other !== member)
    if (others.length > 0) this.#byNode.set(member.node, others)
    else this.#byNode.delete(member.node)
  }
}

/** A cut that has just ended looks like a quiet LAN until the next heartbeat, so a last request comes right before the verdict. */
function needsAsk({ verdict, frameAt, intervalMs }: LinkMember, { side }: OwnLink, now: number): boolean {
  const silent = (now - frameAt) / intervalMs
  const isGivenUp = verdict === 'Lost' || (silent >= GIVE_UP_AFTER_INTERVALS && !side.isOutnumbered)
  return verdict === 'AwaitsAnswer' || (silent >= OVERDUE_AFTER_INTERVALS && !isGivenUp)
}

/** It has not heard the other for as long as a verdict takes. */
function leavesOut(beat: Heartbeat, other: LinkMember): boolean {
  const report = reportOf(beat, other)
  return report === undefined ? !isFull(beat) : !report.arrives
}
