/**
 * The members that are heard on a link, and the lost ones. A member is a link of another node, or another link of this one: two cards on
 * one LAN hear each other like two nodes. These are the times of a member that comes, turns deaf, and dies:
 *
 *     arrivesSince        heardSince         leftOutSince = aliveAt      frameAt           the verdict `Lost`
 *     first heartbeat     it reports ours    it stops reporting ours     last heartbeat    lostSince = aliveAt
 */

import type { Ip, Mac } from '@clarion/inet'
import type { BootId, Heartbeat, MemberReport, NodeId } from '../wire/heartbeat.ts'
import { HeardHolds } from './holds.ts'
import {
  DELAYS_ANSWERS_FOR_MS,
  GRACE_MS,
  LEFT_OUT_INTERVALS,
  LONG_AGO,
  OVERDUE_AFTER_INTERVALS,
  REQUEST_EVERY_INTERVALS,
  SILENT_AFTER_INTERVALS,
  unhurried,
  VERDICT_EXPECTED_INTERVALS,
} from './timing.ts'

/** Reports in one heartbeat; with so many, a missing member may have had no room. */
export const REPORTED = 32

/** Probes are counted, not only timed: a pause of this speaker, or a full budget, says nothing about the other node. */
export const MIN_UNANSWERED = 2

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

/** This speaker's verdict on a member (verdict.ts). `Lost` lasts until `Heard`, unless it is only presumed. */
export type Verdict =
  | 'Heard' // Its heartbeats arrive, and report ours.
  | 'MissesUs' // Its heartbeats arrive, but ours reach nobody.
  | 'Unjudged' // We have not listened for long enough.
  | 'Vouched' // A witness hears it.
  | 'InGrace' // Its kernel answers, so its speaker may only be paused.
  | 'AwaitsKernel' // The probes of its kernel have no result yet.
  | 'AwaitsWitness' // A witness has not reported yet.
  | 'AwaitsProof' // No frame has shown yet that our own link works.
  | 'AwaitsGateway' // Most nodes are silent, so we may be the one that is cut off.
  | 'AwaitsAnswer' // It gets a last request.
  | 'Lost' // Its addresses are vacant.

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
  /** Until this time, a witness's report keeps this unreachable member alive. */
  relayedUntil: number
  /** Requests for a sign of life, and for the list of its holds. */
  askedAt: number
  listAskedAt: number
  readonly holds: HeardHolds
  readonly kernel: Kernel
}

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

/** A member's deadlines count from its last heartbeat, or from the end of this speaker's first interruption after it. */
export const silentSince = (member: LinkMember): number => Math.max(aliveAt(member), member.awaitedSince)

/** A speaker that is silent without notice keeps its addresses meanwhile, if its kernel answers. */
export const hasGrace = (member: LinkMember, now: number): boolean =>
  member.verdict !== 'Lost' && !member.beat.leaving && now < silentSince(member) + GRACE_MS

/** The member was lost a moment ago, only because a deadline had passed, and no sure verdict has followed. */
export const isInDoubt = ({ verdict, isPresumedLost, lostSince = LONG_AGO }: LinkMember, now: number): boolean =>
  (verdict !== 'Lost' || isPresumedLost) && now - lostSince < DELAYS_ANSWERS_FOR_MS

/** Its kernel has got probes since its last heartbeat, and has answered none. */
export const hasDeadKernel = (member: LinkMember): boolean =>
  member.kernel.probedAt > aliveAt(member) && member.kernel.answeredAt <= aliveAt(member)

/** Its kernel has answered since its last heartbeat, and for as long as it got probes. */
export const hasLivingKernel = (member: LinkMember): boolean =>
  member.kernel.answeredAt > aliveAt(member) && member.kernel.unanswered < MIN_UNANSWERED

export const kernelSilentAt = ({ kernel, intervalMs }: LinkMember): number =>
  kernel.answeredAt + SILENT_AFTER_INTERVALS * unhurried(intervalMs)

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

/** Creates a member. `frameAt` stays LONG_AGO until we receive its own heartbeat. */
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
