/**
 * Decides when to test our own link, by a probe of the gateway or by reading the NIC's receive counter. Switches count ARP frames, so the
 * gateway is probed only as often as a decision needs it. A member is another speaker's interface on the link.
 *
 *     situation                                                  the counter         the gateway
 *     all is well                                                                    once a minute, to learn whether it answers
 *     no member is on time                                       every 5 intervals   every 5 intervals
 *     the same, and a verdict or a takeover waits                every interval      every interval
 *     the same, and a member is about to be presumed lost                            once more
 *     many nodes are silent, so the LAN may be split (side.ts)                       every interval
 *     this is the cluster's only speaker                                             a minute after its last answer
 *
 * gateway.ts slows down probes that stay unanswered.
 */
import type { Common, FailoverLink } from './common.ts'
import type { Gateway } from './gateway.ts'
import type { Hearing } from './hearing.ts'
import type { LinkMember } from './member.ts'
import type { Members } from './members.ts'
import type { Side } from './side.ts'
import { CHECK_GATEWAY_EVERY_MS, LONG_AGO, PROBE_GATEWAY_EVERY_INTERVALS, unhurried } from './timing.ts'
import type { Traffic } from './traffic.ts'

/** The nodes of a link send their first routine probes this far apart, in the order of their ids. */
const CHECK_TURN_MS = 200

interface CheckedLink {
  readonly index: number
  readonly facts: FailoverLink
  readonly intervalMs: number
  readonly members: Members
}

/** What is known about the link so far. */
interface Knowledge {
  readonly gateway: Gateway
  readonly traffic: Traffic
  readonly hearing: Hearing
  readonly side: Side
}

export class LinkChecks {
  /** When the next urgent test is due. The others need no exact time, and run with the tick of each heartbeat. */
  wakeAt = Number.POSITIVE_INFINITY
  readonly #common: Common
  readonly #link: CheckedLink
  readonly #known: Knowledge
  #counterReadAt = LONG_AGO

  constructor(common: Common, link: CheckedLink, known: Knowledge) {
    this.#common = common
    this.#link = link
    this.#known = known
  }

  /** Whether the link needs no test now. Nobody could take the addresses of a cluster's only speaker, so a cut changes nothing for it. */
  needsNoTest(now: number): boolean {
    const { gateway, hearing } = this.#known
    const hasRecentAnswer = gateway.answeredAt >= hearing.carrierSince && now - gateway.answeredAt < CHECK_GATEWAY_EVERY_MS
    return hasRecentAnswer && this.#link.members.size === 0 && this.#common.options.isOnlySpeaker?.() === true
  }

  /** `others` are the members of other nodes that are not lost. `isStepWaiting` says that some address waits for a decision. */
  tick(others: readonly LinkMember[], isStepWaiting: boolean, now: number): void {
    const { gateway, side } = this.#known
    this.wakeAt = Number.POSITIVE_INFINITY
    if (this.needsNoTest(now)) return

    const isNobodyOnTime = others.every((member) => member.isOverdue(now))
    const isAllWell = !isNobodyOnTime && side.isCalm
    if (isNobodyOnTime && !this.#isMeetingAgain(now)) {
      const isUrgent = others.length === 0 ? isStepWaiting : others.some(lacksKernelAnswer)
      this.#testForFrames(isUrgent, now)
    }
    if (isAllWell) gateway.forgetHistory(now)

    if (!this.#link.facts.hasGateway || !this.#common.needsProbes('verdict')) return
    // The requests of this tick have just been sent (link-rules.ts).
    const hasGotLastRequest = ({ verdict, askedAt }: LinkMember): boolean => verdict === 'AwaitsAnswer' && askedAt === now
    if (isNobodyOnTime && others.some(hasGotLastRequest)) gateway.probeBeforeVerdict(now)
    if (side.needsGateway) this.wakeAt = Math.min(this.wakeAt, gateway.probe(this.#link.intervalMs, now))
    if (isAllWell) gateway.check(() => this.#countEarlierNodes(others) * CHECK_TURN_MS, now)
  }

  /** Whether heartbeats are arriving again after an interruption of ours. Their senders are overdue only until they list us. */
  #isMeetingAgain(now: number): boolean {
    const { members, intervalMs } = this.#link
    return now < this.#known.hearing.listeningUntil && now - members.heardAt < intervalMs
  }

  /** Finds out whether any frames arrive. */
  #testForFrames(isUrgent: boolean, now: number): void {
    const { index: link, intervalMs, facts } = this.#link
    const { gateway, traffic } = this.#known
    const urgentMs = traffic.paceMs ?? unhurried(intervalMs)
    const everyMs = isUrgent ? urgentMs : PROBE_GATEWAY_EVERY_INTERVALS * unhurried(intervalMs)
    if (now >= this.#counterReadAt + everyMs) {
      this.#counterReadAt = now
      this.#common.emit({ do: 'count-frames', link })
    }
    if (isUrgent) this.wakeAt = this.#counterReadAt + urgentMs
    // Even a speaker without addresses needs this probe if it has two links, to learn whether it is isolated.
    if (facts.hasGateway && this.#common.needsProbes('isolation')) gateway.probe(everyMs, now)
  }

  #countEarlierNodes(others: readonly LinkMember[]): number {
    return others.filter(({ node }) => node < this.#common.self.node).length
  }
}

/** A kernel that answers tests our link too. One open probe is normal, because its answer may be on the way. */
const lacksKernelAnswer = ({ kernel }: LinkMember): boolean => kernel.state !== 'answers' || kernel.unanswered > 1
