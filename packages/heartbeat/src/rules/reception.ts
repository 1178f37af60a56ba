/**
 * What this speaker knows of its own link. It doubts itself first: after a start, a new carrier, a pause of its own or a silence it may have
 * missed anything. Then it listens for 3.5 intervals, judges nobody and takes nothing.
 *
 * Take a node that is cut off for a second. The first frame after the cut would prove that its link works, while no member has been heard
 * for a second. Without the wait it would take all of their addresses, a moment before their next heartbeats.
 *
 * While members are overdue, the gateway and the link's counter show whether frames arrive.
 *
 * A takeover is always announced once. Its repetitions go out only while the link is `Open` and frames arrive. Otherwise a blind node
 * would mislead the clients at the moment when its cut ends.
 */
import type { Announcements } from './announcements.ts'
import type { Common, FailoverLink } from './common.ts'
import { Gateway } from './gateway.ts'
import { arrives, isHeard, isOverdue, type LinkMember } from './member.ts'
import type { Members } from './members.ts'
import { Side } from './side.ts'
import {
  AWAIT_BETTER_HOLDS_MS,
  CHECK_GATEWAY_EVERY_MS,
  CHECK_GATEWAY_TURN_MS,
  CONFIRMED_AFTER_INTERVALS,
  doubtMs,
  GRACE_MS,
  LONG_AGO,
  PROBE_GATEWAY_EVERY_INTERVALS,
  SILENCE_INTERVALS,
  SILENT_AFTER_INTERVALS,
  unhurried,
} from './timing.ts'
import type { OwnLink } from './verdict.ts'

const UNANSWERED_INTERVALS = PROBE_GATEWAY_EVERY_INTERVALS + SILENT_AFTER_INTERVALS

export interface LinkState {
  /** A listening speaker judges nobody and takes nothing. */
  readonly hearing: 'Down' | 'Listening' | 'Open'
  /** Away: cut off for so long that the others may have taken our addresses. Recovering: a better hold may not have been heard yet. */
  readonly reach: 'Away' | 'CutOff' | 'Recovering' | 'Confirmed'
}

interface ReceivingLink {
  readonly index: number
  readonly facts: FailoverLink
  readonly intervalMs: number
  readonly members: Members
  readonly announcements: Announcements
}

export class Reception implements OwnLink {
  arrivedAt = LONG_AGO
  carrierSince = LONG_AGO
  muteAt = LONG_AGO
  readonly side: Side
  readonly #gateway: Gateway
  readonly #common: Common
  readonly #link: ReceivingLink
  /** No frame has arrived since the carrier came at this time. Spanning tree blocks a new port. */
  #blockedSince: number | undefined
  /** Interruptions that come before the listening has ended belong to one doubt. */
  #doubt = { since: LONG_AGO, resumedAt: LONG_AGO, listenedMs: 0 }
  #carrierLostAt = LONG_AGO
  /** The last heartbeat before the last gap in the frames. */
  #heardBeforeGapAt = LONG_AGO
  #kernelAt = LONG_AGO
  #countedAt = LONG_AGO
  /** The last time at which the link counted as working without a new proof. */
  #trustedAt = LONG_AGO
  /** The last times at which the link was cut off, and at which it was not. */
  #cutOffAt = LONG_AGO
  #workedAt = LONG_AGO
  /** The shortest interval among the members that were heard last. Frames should arrive that often. */
  #paceMs: number | undefined
  #wakeAt = Number.POSITIVE_INFINITY

  constructor(common: Common, link: ReceivingLink) {
    this.#common = common
    this.#link = link
    this.#gateway = new Gateway(common, link)
    this.side = new Side(this.#gateway)
  }

  // Results

  /** The listening begins again after each interruption. From the deadline on, its earlier parts count too. */
  get listeningSince(): number {
    const { since, resumedAt, listenedMs } = this.#doubt
    return Math.min(resumedAt, Math.max(since + this.#doubtMs - this.#listeningMs, resumedAt - listenedMs))
  }

  get listeningUntil(): number {
    return Math.max(
      this.listeningSince + this.#listeningMs,
      this.#blockedSince === undefined ? LONG_AGO : this.#doubt.since + Math.min(this.#unansweredMs, this.#doubtMs),
    )
  }

  /** The first condition that fits counts, for each field. */
  stateAt(now: number): LinkState {
    const hearing = !this.#link.facts.carrier ? 'Down' : now < this.listeningUntil ? 'Listening' : 'Open'
    if (now - this.#workedAt >= GRACE_MS) return { hearing, reach: 'Away' }
    if (this.isCutOff(now)) return { hearing, reach: 'CutOff' }
    const isSteady = now - this.#cutOffAt >= CONFIRMED_AFTER_INTERVALS * unhurried(this.#link.intervalMs)
    return { hearing, reach: isSteady ? 'Confirmed' : 'Recovering' }
  }

  /** Nothing arrives, although the gateway gets probes. */
  isQuiet = (now: number): boolean => now - Math.max(this.arrivedAt, this.#trustedAt) >= this.#unansweredMs

  /** This speaker would have heard of a better holder, so it may repeat its announcements. */
  mayRepeat = (now: number): boolean =>
    !this.isQuiet(now) && now >= Math.max(this.listeningUntil, this.side.apartAt + this.#listeningMs) && !this.mayBeStale(now)

  /** This speaker is just back, and lacks the list of a member that may have taken its addresses. */
  mayBeStale = (now: number): boolean =>
    now - Math.max(this.#cutOffAt, this.listeningSince) < AWAIT_BETTER_HOLDS_MS && this.#link.members.lacksList(now)

  /** Neither another node nor the gateway is heard. */
  isIsland = (now: number): boolean =>
    !this.#link.members.hearsOthers(now) && now - Math.max(this.#gateway.answeredAt, this.#trustedAt) >= this.#unansweredMs

  /** The link is an island by the best evidence that it has. Without a gateway, only a lack of all frames shows that. */
  isCutOff(now: number): boolean {
    const hasNoEcho = this.#link.facts.hasGateway === true ? now - this.#kernelAt >= this.#unansweredMs : this.isQuiet(now)
    return this.side.isApart || (hasNoEcho && this.isIsland(now))
  }

  /** A link that was cut off a moment ago, and misses most nodes again, has probably failed again. */
  mayBeCutOff(now: number): boolean {
    return this.isCutOff(now) || (this.side.isOutnumbered && this.stateAt(now).reach !== 'Confirmed')
  }

  /**
   * Clients are known to reach this link. Without another node or the gateway, arriving frames show that only if one node at most is missing.
   * They show nothing on a link that was never shared, such as a device of the pod network, unless it `isNodeLink`. Nor do they while
   * this node `lacksNetwork`: the missing node may serve the clients there.
   */
  reachesClients({ isNodeLink, lacksNetwork }: Readonly<Record<'isNodeLink' | 'lacksNetwork', boolean>>, now: number): boolean {
    const { members } = this.#link
    const { hearing, reach } = this.stateAt(now)
    if (hearing !== 'Open' || reach !== 'Confirmed') return false
    const missesGateway = this.#link.facts.hasGateway === true && !this.#gateway.isReliable
    if (missesGateway) return false // Nothing else shows a group of nodes that it is cut off.
    if (!this.isIsland(now)) return true
    const [missing = [], ...further] = members.byOtherNode()
    const mayBeMute = missing.some((member) => arrives(member, now))
    return !mayBeMute && !lacksNetwork && further.length === 0 && (isNodeLink || members.heardAt !== LONG_AGO)
  }

  // Events

  /** After a long loss the whole switch may be just back, so nothing that was heard before counts. */
  noteCarrier(now: number): void {
    this.#listenAgain(now - this.#carrierLostAt < this.#doubtMs ? this.#carrierLostAt : Infinity, now)
    this.carrierSince = now
    this.#blockedSince = now
    this.#workedAt = now
  }

  noteCarrierLost(now: number): void {
    this.#carrierLostAt = now
  }

  notePause(pausedMs: number, now: number): void {
    this.#listenAgain(now - pausedMs, now)
    if (pausedMs >= GRACE_MS) this.#cutOffAt = now
  }

  /** A frame of any kind came in at `at`, or later. */
  arrived(at: number, now: number): void {
    if (at <= this.arrivedAt && this.#blockedSince === undefined) return
    const isResuming = this.#endsSilence(at)
    if (this.isQuiet(at)) this.#link.announcements.afterSilence(now)
    if (isResuming) this.#listenAgain(this.arrivedAt, now)
    this.arrivedAt = Math.max(this.arrivedAt, isResuming ? now : at)
    if (!isResuming) return
    this.#blockedSince = undefined
    this.#heardBeforeGapAt = this.#link.members.heardAt
  }

  gatewayAnswered(at: number, now: number): void {
    if (this.isIsland(at)) this.#link.announcements.afterSilence(now)
    this.#gateway.hearAnswer(at)
    this.arrived(at, now)
  }

  kernelAnswered(at: number, now: number): void {
    this.#kernelAt = Math.max(this.#kernelAt, at)
    this.arrived(at, now)
  }

  // Time

  /** The verdicts of this tick read the result. */
  countNodes(now: number): void {
    const { members, facts, intervalMs } = this.#link
    this.side.update(members.byOtherNode(), facts.hasGateway === true, intervalMs, now)
    if (this.#isMute(now)) this.muteAt = now
  }

  /**
   * All nodes that we receive leave us out, and no probe has had an answer since. They may all be deaf, so one of them must hear another, or a
   * gateway must have answered lately.
   */
  #isMute(now: number): boolean {
    const answeredAt = Math.max(this.#gateway.answeredAt, this.#kernelAt)
    const missing: LinkMember[] = []
    for (const member of this.#link.members.all()) {
      if (member.node === this.#common.self.node || !arrives(member, now)) continue
      if (member.leftOutSince === undefined || answeredAt > member.leftOutSince) return false
      missing.push(member)
    }
    const hadGateway = now - this.#gateway.answeredAt < 2 * CHECK_GATEWAY_EVERY_MS
    const haveProbesHadTime = missing.some((member) => !isHeard(member, now)) // Otherwise the takeover from a deaf holder would wait.
    return haveProbesHadTime && (hadGateway || hearEachOther(missing))
  }

  /** `isAwaited`: a decision about an address waits for news of the link. */
  tick(isAwaited: boolean, now: number): void {
    const hasGateway = this.#link.facts.hasGateway === true
    const isTrusted = this.#isTrusted(now)
    if (isTrusted) this.#trustedAt = now
    const lagMs = hasGateway ? 0 : PROBE_GATEWAY_EVERY_INTERVALS * unhurried(this.#link.intervalMs) // The counter shows frames late.
    if (this.isCutOff(now - lagMs)) this.#cutOffAt = now
    if (!this.isCutOff(now)) this.#workedAt = now
    const { members } = this.#link
    const expected = [...members.all()].filter(({ verdict }) => verdict !== 'Lost')
    const regular = expected.filter((member) => !isOverdue(member, this.arrivedAt)).map(({ intervalMs }) => intervalMs)
    if (regular.length > 0 || expected.length === 0) this.#paceMs = regular.length > 0 ? Math.min(...regular) : undefined
    const others = expected.filter(({ node }) => node !== this.#common.self.node)
    this.#wakeAt = Number.POSITIVE_INFINITY
    if (isTrusted) return
    const hearsNobody = others.every((member) => isOverdue(member, now))
    const isUnanswered = ({ kernel }: LinkMember) => kernel.state !== 'answers' || kernel.unanswered > 1
    const isMeetingAgain = now < this.listeningUntil && now - members.heardAt < this.#link.intervalMs // They will report us soon.
    if (hearsNobody && !isMeetingAgain) this.#examineLink(others.length === 0 ? isAwaited : others.some(isUnanswered), now)
    if (!hearsNobody && this.side.isCalm) this.#gateway.rest(now)
    if (!hasGateway || !this.#common.needsProbes('verdict')) return
    const getsLastRequest = ({ verdict, askedAt }: LinkMember) => verdict === 'AwaitsAnswer' && askedAt === now
    if (hearsNobody && others.some(getsLastRequest)) this.#gateway.probeBeforeVerdict(now)
    if (this.side.needsGateway) this.#wakeAt = Math.min(this.#wakeAt, this.#gateway.probe(this.#link.intervalMs, now))
    else if (!hearsNobody && this.side.isCalm)
      this.#gateway.check(() => CHECK_GATEWAY_TURN_MS * others.filter(({ node }) => node < this.#common.self.node).length, now)
  }

  get wakeAt(): number {
    return this.#wakeAt
  }

  /** Nobody could take the addresses of a cluster's only speaker, so each answer of the gateway proves its link for a minute. */
  #isTrusted(now: number): boolean {
    const { answeredAt } = this.#gateway
    const isProven = answeredAt >= this.carrierSince && now - answeredAt < CHECK_GATEWAY_EVERY_MS
    return isProven && this.#link.members.size === 0 && this.#common.options.isOnlySpeaker?.() === true
  }

  /** A speaker that has run too briefly for two ticks has still read its frames, so each part counts for an interval at least. */
  #listenAgain(interruptedAt: number, now: number): void {
    const { since, resumedAt, listenedMs } = this.#doubt
    const partMs = Math.max(interruptedAt - resumedAt, this.#link.intervalMs)
    const isSameDoubt = interruptedAt < this.listeningUntil
    this.#doubt = isSameDoubt
      ? { since, resumedAt: now, listenedMs: listenedMs + partMs }
      : { since: now, resumedAt: now, listenedMs: 0 }
    this.#link.members.awaitAll(now)
  }

  #examineLink(isUrgent: boolean, now: number): void {
    const { index: link, intervalMs, facts } = this.#link
    const { needsProbes, emit } = this.#common
    const urgentMs = this.#paceMs ?? unhurried(intervalMs)
    const everyMs = isUrgent ? urgentMs : PROBE_GATEWAY_EVERY_INTERVALS * unhurried(intervalMs)
    if (now >= this.#countedAt + everyMs) {
      this.#countedAt = now
      emit({ do: 'count-frames', link })
    }
    if (isUrgent) this.#wakeAt = this.#countedAt + urgentMs
    if (facts.hasGateway === true && needsProbes('isolation')) this.#gateway.probe(everyMs, now)
  }

  /**
   * A short silence counts once, until a member is heard again. On a LAN with few frames each of them would end one, and this speaker would
   * never judge its dead neighbour.
   */
  #endsSilence(at: number): boolean {
    const { members, intervalMs } = this.#link
    if (this.#blockedSince !== undefined) return at >= this.#blockedSince
    if (members.size === 0) return false
    const isShort = at - this.arrivedAt >= SILENCE_INTERVALS * (this.#paceMs ?? intervalMs)
    return this.isQuiet(at) || (isShort && members.heardAt > this.#heardBeforeGapAt)
  }

  get #doubtMs(): number {
    return doubtMs(this.#link.intervalMs)
  }

  get #listeningMs(): number {
    return SILENT_AFTER_INTERVALS * this.#link.intervalMs
  }

  get #unansweredMs(): number {
    return UNANSWERED_INTERVALS * unhurried(Math.max(this.#link.intervalMs, this.#paceMs ?? 0))
  }
}

function hearEachOther(members: readonly LinkMember[]): boolean {
  const nodes = new Set(members.map(({ node }) => node))
  return members.some(({ node, beat }) =>
    beat.reports.some((other) => other.arrives && other.node !== node && nodes.has(other.node)),
  )
}
