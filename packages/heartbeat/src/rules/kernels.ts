/**
 * A node's kernel forwards without its speaker, so a silent speaker is no reason to move connections. This file probes the own address of
 * such a node on one link. "Speaker absent, kernel answers" is one state with two limits: a speaker that is silent without notice keeps its
 * addresses for GRACE_MS, and one that has declared a restart has a stand-in for STAND_IN_MS.
 *
 *     0               150    190    230    270    310    350 ms
 *     last heartbeat  probe  probe  probe  probe  probe  gone      An answer starts this line again.
 */
import type { Ip, Mac } from '@clarion/inet'
import type { NodeId } from '../wire/heartbeat.ts'
import type { Common } from './common.ts'
import { aliveAt, hasGrace, isOverdue, kernelSilentAt, type LinkMember, type OwnLink } from './member.ts'
import type { Members } from './members.ts'
import { PROBE_KERNEL_AFTER_INTERVALS, PROBE_KERNEL_AGAIN_INTERVALS, unhurried } from './timing.ts'

/** This many members probe a silent one. Their heartbeats vouch for it, so the others need not ask. */
const PROBERS = 3
/** Probes are counted, not only timed: a pause of this speaker, or a full budget, says nothing about the other node. */
const LEAST_UNANSWERED = 2
const MOST_UNANSWERED = 5

interface ProbingLink {
  readonly index: number
  readonly members: Members
  readonly reception: OwnLink
}

export class Kernels {
  /** The time of the next probe or conclusion. */
  wakeAt = Number.POSITIVE_INFINITY
  readonly #common: Common
  readonly #link: ProbingLink
  readonly #hasStandIn: (member: LinkMember) => boolean

  constructor(common: Common, link: ProbingLink, hasStandIn: (member: LinkMember) => boolean) {
    this.#common = common
    this.#link = link
    this.#hasStandIn = hasStandIn
  }

  /** `source` is the Ethernet source, because a switch may answer for a dead host. False: it is no member's. */
  hearAnswer(ip: Ip, source: Mac, at: number): boolean {
    const member = [...this.#link.members.all()].find(({ mac, kernel }) => mac === source && kernel.address === ip)
    if (member !== undefined) [member.kernel.answeredAt, member.kernel.unanswered] = [at, 0]
    return member !== undefined
  }

  /** Updates the state of each kernel, and sends the due probes. True: this speaker vouches for other members than before. */
  tick(now: number): boolean {
    const watched: LinkMember[] = []
    let isNews = false
    for (const member of this.#link.members.all()) {
      const { kernel } = member
      const state = this.#isWatched(member, now) ? this.#conclude(member, now) : undefined
      isNews ||= (state === 'answers') !== (kernel.state === 'answers') && member.verdict !== 'Lost'
      kernel.state = state
      if (state !== undefined) watched.push(member)
    }
    this.wakeAt = Number.POSITIVE_INFINITY
    for (const member of watched.sort((a, b) => a.kernel.probedAt - b.kernel.probedAt)) this.#probeIfDue(member, now)
    return isNews
  }

  #isWatched(member: LinkMember, now: number): boolean {
    const { node, kernel } = member
    if (kernel.address === undefined || node === this.#common.self.node || !isOverdue(member, now)) return false
    return this.#hasStandIn(member) || (hasGrace(member, now) && this.#isProber(node, now))
  }

  /** The probers are the living nodes that follow the silent one in the order of their ids. Speakers that name no address do not probe. */
  #isProber(silent: NodeId, now: number): boolean {
    const { node: self } = this.#common.self
    const isBetween = (node: NodeId): boolean => (silent < self ? silent < node && node < self : silent < node || node < self)
    const before = new Set<NodeId>()
    for (const member of this.#link.members.all())
      if (isBetween(member.node) && member.beat.address !== undefined && !isOverdue(member, now)) before.add(member.node)
    return before.size < PROBERS
  }

  #conclude(member: LinkMember, now: number): 'probed' | 'answers' | 'gone' {
    const { kernel } = member
    if (kernel.probedAt < Math.max(aliveAt(member), this.#link.reception.listeningSince)) kernel.unanswered = 0 // Those probes were of another silence.
    if (now >= goneAt(member)) return 'gone'
    return kernel.answeredAt > aliveAt(member) ? 'answers' : 'probed'
  }

  #probeIfDue(member: LinkMember, now: number): void {
    const { probes, emit } = this.#common
    const { index: link } = this.#link
    const { kernel, mac } = member
    if (kernel.address !== undefined && now >= probeAt(member) && probes.take('kernel', link, now)) {
      kernel.probedAt = now
      kernel.unanswered++
      emit({ do: 'probe-kernel', link, ip: kernel.address, mac })
    }
    const nextProbeAt = Math.max(probeAt(member), probes.roomAt('kernel', link))
    this.wakeAt = Math.min(this.wakeAt, nextProbeAt, goneAt(member) > now ? goneAt(member) : Number.POSITIVE_INFINITY)
  }
}

/** A kernel that has answered is watched at a pace that the budget permits for a long time. */
const againMs = (member: LinkMember): number =>
  PROBE_KERNEL_AGAIN_INTERVALS * (member.kernel.answeredAt > aliveAt(member) ? unhurried(member.intervalMs) : member.intervalMs)

function probeAt(member: LinkMember): number {
  const { kernel, intervalMs } = member
  if (kernel.unanswered >= MOST_UNANSWERED) return Number.POSITIVE_INFINITY
  if (kernel.unanswered > 0) return kernel.probedAt + againMs(member)
  const afterAnswer = kernel.answeredAt + PROBE_KERNEL_AFTER_INTERVALS * unhurried(intervalMs)
  return Math.max(aliveAt(member) + PROBE_KERNEL_AFTER_INTERVALS * intervalMs, afterAnswer)
}

/** The last of the needed probes gets its time for an answer too. */
function goneAt(member: LinkMember): number {
  const { kernel } = member
  if (kernel.unanswered < LEAST_UNANSWERED) return Number.POSITIVE_INFINITY
  const unansweredAt = kernel.probedAt + (kernel.unanswered === LEAST_UNANSWERED ? againMs(member) : 0)
  return Math.max(unansweredAt, kernelSilentAt(member))
}
