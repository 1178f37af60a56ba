/**
 * The members that are heard on a link, and the lost ones. A member is a link of another node, or another link of this one: two cards on
 * one LAN hear each other like two nodes.
 */

import type { Ip, Mac } from '@clarion/inet'
import type { BootId, Heartbeat, MemberReport, NodeId } from '../wire/heartbeat.ts'
import { HeardHolds } from './holds.ts'
import { standingOf } from './standing.ts'
import {
  ARRIVAL_PROVES_AFTER_INTERVALS,
  DELAYS_ANSWERS_FOR_MS,
  doubtMs,
  GRACE_MS,
  LEFT_OUT_INTERVALS,
  LONG_AGO,
  LONGEST_MUTE_MS,
  OVERDUE_AFTER_INTERVALS,
  outnumberedMs,
  REQUEST_EVERY_INTERVALS,
  SILENT_AFTER_INTERVALS,
  unhurried,
  VERDICT_EXPECTED_INTERVALS,
  WITNESS_FRESH_INTERVALS,
} from './timing.ts'

/** Reports in one heartbeat; with so many, a missing member may have had no room. */
export const REPORTED = 32

/** Probes are counted, not only timed: a pause of this speaker, or a full budget, says nothing about the other node. */
export const LEAST_UNANSWERED = 2

/** The probes of a member's kernel (kernels.ts). */
export interface Kernel {
  /** The member's heartbeats have named this address of its own. */
  address: Ip | undefined
  /** undefined: it gets no probes. probed: they have not shown yet whether it answers. */
  state: 'probed' | 'answers' | 'gone' | undefined
  probedAt: number
  answeredAt: number
  /** Another speaker has got that answer, and has reported it. */
  isReported: boolean
  unanswered: number
}

/** docs/design/failover.md has the conditions. `Lost` lasts until `Heard`, unless it is only presumed. */
export type Verdict =
  | 'Heard'
  | 'MissesUs'
  | 'Unjudged'
  | 'Vouched'
  | 'InGrace'
  | 'AwaitsKernel'
  | 'AwaitsWitness'
  | 'AwaitsProof'
  | 'AwaitsGateway'
  | 'AwaitsAnswer'
  | 'Lost'

/** The last report of a witness about a silent member. */
type Testimony = 'HearsIt' | 'KernelAnswers' | 'Denies' | 'Pending'

export interface LinkMember {
  readonly node: NodeId
  readonly linkIndex: number
  mac: Mac
  boot: BootId
  intervalMs: number
  /** Its last heartbeat. */
  beat: Heartbeat
  /** The last sign of life, which is a heartbeat to the group; never, if only a witness knows it. */
  frameAt: number
  /** Since when its heartbeats arrive without a gap. */
  arrivesSince: number
  /** Since when its heartbeats do not report this speaker as heard. */
  leftOutSince: number | undefined
  /** Since when the two have heard each other without a gap. */
  heardSince: number
  /** When the two last heard each other, if it was lost afterwards and has not been heard again. */
  lostSince: number | undefined
  /** It is lost only because the deadline has passed, so it is judged again when frames arrive. */
  isPresumedLost: boolean
  /** An interruption of this speaker's listening or sending lasted until this time. It counts only until the two hear each other again. */
  awaitedSince: number
  verdict: Verdict
  /** It is out of reach, but another member hears it and reports its holds; until then. */
  relayedUntil: number
  /** Requests for a sign of life, and for the list of its holds. */
  askedAt: number
  listAskedAt: number
  readonly holds: HeardHolds
  readonly kernel: Kernel
}

/** The name of a member on a link. */
export const memberKey = (node: NodeId, linkIndex: number): string => `${node}/${linkIndex}`

/** Its frames arrive, and its heartbeats report ours. */
export const isHeard = (member: LinkMember, now: number): boolean => arrives(member, now) && now < leftOutAt(member)

export const arrives = ({ frameAt, intervalMs }: LinkMember, now: number): boolean =>
  now - frameAt < SILENT_AFTER_INTERVALS * intervalMs

/** A member that has just started or returned needs some heartbeats until it reports us. */
const leftOutAt = ({ leftOutSince = Number.POSITIVE_INFINITY, arrivesSince, intervalMs }: LinkMember): number =>
  Math.max(leftOutSince + LEFT_OUT_INTERVALS * intervalMs, arrivesSince + SILENT_AFTER_INTERVALS * intervalMs)

/** The time at which the two last heard each other. */
export const aliveAt = ({ leftOutSince, frameAt }: LinkMember): number => leftOutSince ?? frameAt

export const isOverdue = (member: LinkMember, now: number): boolean =>
  now >= aliveAt(member) + OVERDUE_AFTER_INTERVALS * member.intervalMs

export const isAskDue = ({ askedAt, intervalMs }: LinkMember, now: number): boolean =>
  now - askedAt >= REQUEST_EVERY_INTERVALS * intervalMs

/** The time of the next check if nothing arrives: for a request, or for a verdict. `asksFrom`: there are no requests before. */
export function nextLook(member: LinkMember, now: number, asksFrom: number): number {
  const { verdict, frameAt, intervalMs, askedAt } = member
  if (verdict === 'Lost') return Number.POSITIVE_INFINITY
  const isImminent = verdict === 'AwaitsAnswer' || now - frameAt < VERDICT_EXPECTED_INTERVALS * intervalMs
  if (verdict !== 'Heard') return now + intervalMs / (isImminent ? 20 : 4)
  const asked = Math.max(frameAt + OVERDUE_AFTER_INTERVALS * intervalMs, askedAt + REQUEST_EVERY_INTERVALS * intervalMs, asksFrom)
  return Math.min(asked, frameAt + SILENT_AFTER_INTERVALS * intervalMs, leftOutAt(member))
}

/** What this speaker knows of itself and the nodes that it hears (side.ts). */
export interface OwnSide {
  /** Most nodes are silent, and no gateway answers steadily. */
  readonly isOutnumbered: boolean
  /** Nodes are missing, and the clients seem to be with them. */
  readonly isApart: boolean
}

/** What this speaker knows of its own link. */
export interface OwnLink {
  /** The time of the last frame of any type. */
  readonly arrivedAt: number
  /** This speaker may have missed everything before this time. */
  readonly listeningSince: number
  readonly side: OwnSide
  /** The last time at which frames arrived, while ours seemed to reach nobody. */
  readonly muteAt: number
}

/** A member's deadlines count from its last heartbeat, or from the end of this speaker's first interruption after it. */
export const silentSince = (member: LinkMember): number => Math.max(aliveAt(member), member.awaitedSince)

/** A speaker that is silent without notice keeps its addresses meanwhile, if its kernel answers. */
export const hasGrace = (member: LinkMember, now: number): boolean =>
  member.verdict !== 'Lost' && !member.beat.leaving && now < silentSince(member) + GRACE_MS

/** Returns the first verdict that fits a silent member. `witnesses` are the heard members of other nodes. */
export function judgeMember(member: LinkMember, witnesses: readonly LinkMember[], link: OwnLink, now: number): Verdict {
  if (missesUs(member, link, now)) return 'MissesUs'
  const verdict = weighEvidence(member, witnesses, link, now)
  const { isOutnumbered, isApart } = link.side
  const isAccused = verdict === 'Lost' || verdict === 'AwaitsAnswer'
  if (!isAccused || !(isOutnumbered || isApart) || member.beat.leaving || hasLivingKernel(member)) return verdict
  const deadline =
    aliveAt(member) + (isOutnumbered ? outnumberedMs(member.intervalMs) : SILENT_AFTER_INTERVALS * member.intervalMs)
  if (now < deadline) return 'AwaitsGateway'
  return member.askedAt < deadline ? 'AwaitsAnswer' : verdict
}

/**
 * This node hears the member, while nobody hears or answers this node. Its own NIC has probably stopped sending, and an announcement would
 * wait in the queue and mislead clients later. The member could also be deaf beside a dead gateway, but then it doubts its own holds
 * after the grace. An earlier doubt proves nothing, because a hold that was just taken has one too.
 */
function missesUs(member: LinkMember, { muteAt }: OwnLink, now: number): boolean {
  const { beat, holds, intervalMs } = member
  const wasMute = now - muteAt < SILENT_AFTER_INTERVALS * intervalMs // After the stall, the member needs a moment to report us again.
  if (!wasMute || !arrives(member, now) || now >= aliveAt(member) + LONGEST_MUTE_MS) return false
  if (now < aliveAt(member) + GRACE_MS) return true
  const isConfirmed = (address: Ip): boolean => standingOf(holds.get(address)?.term ?? 0) === 'Confirmed'
  return holds.size === 0 || beat.reports.some(({ heard }) => heard) || Iterator.from(holds.addresses()).some(isConfirmed)
}

/** The member was lost a moment ago, only because a deadline had passed, and no sure verdict has followed. */
export const isInDoubt = ({ verdict, isPresumedLost, lostSince = LONG_AGO }: LinkMember, now: number): boolean =>
  (verdict !== 'Lost' || isPresumedLost) && now - lostSince < DELAYS_ANSWERS_FOR_MS

function weighEvidence(member: LinkMember, witnesses: readonly LinkMember[], link: OwnLink, now: number): Verdict {
  const verdictMs = SILENT_AFTER_INTERVALS * member.intervalMs
  if (now - link.listeningSince < verdictMs) return 'Unjudged'
  const said = new Set(witnesses.map((witness) => testimonyOf(witness, member, now)))
  if (said.has('HearsIt')) return 'Vouched'
  const kernel = hasGrace(member, now) ? member.kernel.state : undefined
  if (kernel === 'answers' || said.has('KernelAnswers')) return 'InGrace'
  if (kernel === 'probed') return 'AwaitsKernel'
  if (said.has('Denies')) return 'Lost'
  if (said.has('Pending')) return 'AwaitsWitness'
  // A kernel that has stopped answering may be behind a cut of our own link, so the proof must be newer than its last answer.
  // The same holds for heartbeats that arrived while we were mute, and have stopped since.
  const believedAt = arrives(member, now) ? LONG_AGO : Math.min(member.frameAt, link.muteAt)
  const lastSignAt = Math.max(aliveAt(member), believedAt, now < kernelSilentAt(member) ? LONG_AGO : member.kernel.answeredAt)
  const provenFrom = Math.max(lastSignAt + ARRIVAL_PROVES_AFTER_INTERVALS * member.intervalMs, link.listeningSince)
  if (link.arrivedAt >= provenFrom) return 'Lost'
  const deadline = Math.max(lastSignAt, silentSince(member)) + doubtMs(member.intervalMs)
  if (now < deadline) return 'AwaitsProof'
  return member.askedAt < deadline ? 'AwaitsAnswer' : 'Lost'
}

/** Its kernel has got probes since its last heartbeat, and has answered none. */
export const hasDeadKernel = (member: LinkMember): boolean =>
  member.kernel.probedAt > aliveAt(member) && member.kernel.answeredAt <= aliveAt(member)

/** Its kernel has answered since its last heartbeat, and for as long as it got probes. */
export const hasLivingKernel = (member: LinkMember): boolean =>
  member.kernel.answeredAt > aliveAt(member) && member.kernel.unanswered < LEAST_UNANSWERED

export const kernelSilentAt = ({ kernel, intervalMs }: LinkMember): number =>
  kernel.answeredAt + SILENT_AFTER_INTERVALS * unhurried(intervalMs)

function testimonyOf(witness: LinkMember, member: LinkMember, now: number): Testimony {
  const verdictMs = SILENT_AFTER_INTERVALS * member.intervalMs
  const isFresh = now - witness.frameAt <= WITNESS_FRESH_INTERVALS * witness.intervalMs
  const report = reportOf(witness.beat, member)
  if (isFresh && report?.heard && now - (witness.frameAt - report.ageMs) < verdictMs)
    return report.suspect && report.ageMs === 0 ? 'KernelAnswers' : 'HearsIt'
  return isFresh && (report !== undefined || !isFull(witness.beat)) ? 'Denies' : 'Pending'
}

export function reportOf(
  { reports }: Heartbeat,
  { node, linkIndex }: Pick<LinkMember, 'node' | 'linkIndex'>,
): MemberReport | undefined {
  return reports.find((report) => report.node === node && report.linkIndex === linkIndex)
}

export const isFull = ({ reports }: Heartbeat): boolean => reports.length >= REPORTED

/** Takes a heartbeat of a member, known or new. `isHeard` shows afterwards whether it is heard. */
export function hear(
  known: LinkMember | undefined,
  beat: Heartbeat,
  from: Mac,
  at: number,
  self: Pick<LinkMember, 'node' | 'linkIndex'>,
): LinkMember {
  const member = known ?? newMember(beat, from)
  const report = reportOf(beat, self)
  const isGap = !arrives(member, at) || member.boot !== beat.boot
  const isUnknown = report === undefined && isFull(beat)
  if (isGap) [member.heardSince, member.arrivesSince] = [at, at]
  member.kernel.address = beat.address ?? beat.restart ?? member.kernel.address
  if (!isUnknown) {
    if (report?.arrives === true) member.leftOutSince = undefined
    else member.leftOutSince = isGap ? at : (member.leftOutSince ?? at)
  }
  if (member.leftOutSince !== undefined) member.heardSince = at
  return Object.assign(member, { mac: from, boot: beat.boot, intervalMs: beat.intervalMs, beat, frameAt: at })
}

/** `frameAt` is never until it is heard itself. */
export function newMember(beat: Heartbeat, mac: Mac): LinkMember {
  return {
    node: beat.node,
    linkIndex: beat.linkIndex,
    mac,
    boot: beat.boot,
    intervalMs: beat.intervalMs,
    beat,
    frameAt: LONG_AGO,
    arrivesSince: LONG_AGO,
    leftOutSince: undefined,
    heardSince: Number.POSITIVE_INFINITY,
    lostSince: undefined,
    isPresumedLost: false,
    awaitedSince: LONG_AGO,
    verdict: 'Unjudged',
    relayedUntil: LONG_AGO,
    askedAt: LONG_AGO,
    listAskedAt: LONG_AGO,
    holds: new HeardHolds(),
    kernel: { address: undefined, state: undefined, probedAt: LONG_AGO, answeredAt: LONG_AGO, isReported: false, unanswered: 0 },
  }
}

/** These reports have no flag set. Each follows the member's usual report, so speakers before 0.6 read nothing new from them. */
export function* reportKernels(members: Iterable<LinkMember>, now: number): Iterable<MemberReport> {
  for (const { node, linkIndex, kernel } of members)
    if (kernel.state === 'answers' && !kernel.isReported)
      yield { node, linkIndex, ageMs: now - kernel.answeredAt, arrives: false, heard: false, suspect: false }
}
