/**
 * Records what arrives on our link, and says what is missing. hearing.ts and reach.ts draw the conclusions.
 *
 * A working link always receives something within `expectedMs`, which is 850 ms by default: the heartbeats of other speakers, or else the
 * gateway's answer to a probe. So each fact here says that one kind of frame has been missing for that long.
 */
import type { Gateway } from './gateway.ts'
import type { LinkMember } from './member.ts'
import type { Members } from './members.ts'
import { LONG_AGO, PROBE_GATEWAY_EVERY_INTERVALS, SILENT_AFTER_INTERVALS, unhurried } from './timing.ts'

/** The gateway's next probe may be this far away, and its answer gets as long as a heartbeat. */
const EXPECTED_INTERVALS = PROBE_GATEWAY_EVERY_INTERVALS + SILENT_AFTER_INTERVALS

interface TrafficLink {
  readonly intervalMs: number
  /** The other speakers on the link. */
  readonly members: Members
}

export class Traffic {
  /** When the last frame of any kind arrived. */
  lastFrameAt = LONG_AGO
  /** The shortest heartbeat interval among the members, which may have other profiles than we. It is undefined without members. */
  paceMs: number | undefined
  readonly #link: TrafficLink
  readonly #gateway: Gateway
  #kernelAnsweredAt = LONG_AGO
  #excusedAt = LONG_AGO

  constructor(link: TrafficLink, gateway: Gateway) {
    this.#link = link
    this.#gateway = gateway
  }

  // Queries

  get expectedMs(): number {
    return EXPECTED_INTERVALS * unhurried(Math.max(this.#link.intervalMs, this.paceMs ?? 0))
  }

  /** When the gateway or another node's kernel last answered a probe, which proves that our frames leave. */
  get lastAnswerAt(): number {
    return Math.max(this.#gateway.answeredAt, this.#kernelAnsweredAt)
  }

  lacksFrames(now: number): boolean {
    return now - Math.max(this.lastFrameAt, this.#excusedAt) >= this.expectedMs
  }

  /** Whether we hear neither another speaker nor the gateway. Other frames may still arrive, such as those of our own switch. */
  lacksPeers(now: number): boolean {
    return !this.#link.members.hearsOthers(now) && now - Math.max(this.#gateway.answeredAt, this.#excusedAt) >= this.expectedMs
  }

  lacksKernelAnswers(now: number): boolean {
    return now - this.#kernelAnsweredAt >= this.expectedMs
  }

  // Events

  noteFrame(at: number): void {
    this.lastFrameAt = Math.max(this.lastFrameAt, at)
  }

  noteKernelAnswer(at: number): void {
    this.#kernelAnsweredAt = Math.max(this.#kernelAnsweredAt, at)
  }

  /** Records that nothing was expected until now, because we have sent no probes (link-checks.ts). */
  excuseQuiet(now: number): void {
    this.#excusedAt = now
  }

  /** Takes the pace from those `living` members that were on time at the last frame. It keeps its value while all of them are overdue. */
  updatePace(living: readonly LinkMember[]): void {
    const intervals = living.filter((member) => !member.isOverdue(this.lastFrameAt)).map(({ intervalMs }) => intervalMs)
    if (intervals.length > 0) this.paceMs = Math.min(...intervals)
    else if (living.length === 0) this.paceMs = undefined
  }
}
