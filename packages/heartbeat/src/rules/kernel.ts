/**
 * Tracks the kernel of a node whose speaker has fallen silent. A kernel answers ARP and NDP for the node's own address, and
 * forwards traffic, without the speaker. So while it answers our probes, there is no reason to move connections.
 *
 *     not watched ──► probed ──an answer──► answers
 *                       │                    │   ▲
 *                       └──► gone ◄──────────┘   │      gone: two probes are unanswered, and no answer is recent
 *                             └────an answer─────┘
 *
 * Only answers after the speaker's last contact count, so each silence begins at `probed`. kernels.ts decides when to probe.
 */
import type { Ip } from '@clarion/inet'
import { LONG_AGO, SILENT_AFTER_INTERVALS, unhurried } from './timing.ts'

export type KernelState = 'probed' | 'answers' | 'gone'

/** A kernel must miss this many probes to be gone. Time alone proves nothing, because we may have been paused, or had no room to probe. */
export const MIN_UNANSWERED = 2
/** An unanswered probe is repeated this soon, so that five probes fit in before the verdict on the speaker. */
const RETRY_INTERVALS = 0.4
/** If a kernel answers the probes of two speakers within this time, the answers count as simultaneous. */
const SAME_ANSWER_MS = 30

/** The kernel's speaker. */
interface Speaker {
  /** The time between two of its heartbeats. */
  readonly intervalMs: number
  /** The last moment at which heartbeats passed between it and us in both directions. */
  readonly lastContactAt: number
}

export class Kernel {
  /** The node's own address, from its heartbeats. Without one, the kernel cannot be probed. */
  address: Ip | undefined
  /** The state at the last tick, or undefined while we do not watch the kernel. */
  state: KernelState | undefined
  probedAt = LONG_AGO
  answeredAt = LONG_AGO
  /** The number of our probes since the last answer. */
  unanswered = 0
  /** The speaker that got the last answer. It reports it in a heartbeat, and sends the next probe. */
  prober: 'We' | 'Another' = 'We'
  readonly #speaker: Speaker

  constructor(speaker: Speaker) {
    this.#speaker = speaker
  }

  // Queries

  /** Whether the kernel has answered at least once during the speaker's present silence. */
  get hasAnswered(): boolean {
    return this.answeredAt > this.#speaker.lastContactAt
  }

  get stillAnswers(): boolean {
    return this.hasAnswered && this.unanswered < MIN_UNANSWERED
  }

  get wasProbedInVain(): boolean {
    return this.probedAt > this.#speaker.lastContactAt && !this.hasAnswered
  }

  /** When the last answer is too old to count as a sign of life. */
  get answerExpiresAt(): number {
    return this.answeredAt + SILENT_AFTER_INTERVALS * unhurried(this.#speaker.intervalMs)
  }

  /** When the last probe counts as unanswered. A kernel that has answered may be probed for long, so a fast profile does not hurry it. */
  get retryAt(): number {
    const { intervalMs } = this.#speaker
    return this.probedAt + RETRY_INTERVALS * (this.hasAnswered ? unhurried(intervalMs) : intervalMs)
  }

  /** When the kernel counts as gone, unless it answers. Only the deciding probe gets time for its answer, so later ones postpone nothing. */
  get goneAt(): number {
    if (this.unanswered < MIN_UNANSWERED) return Number.POSITIVE_INFINITY
    const unansweredAt = this.unanswered === MIN_UNANSWERED ? this.retryAt : this.probedAt
    return Math.max(unansweredAt, this.answerExpiresAt)
  }

  // Events

  noteProbe(now: number): void {
    this.probedAt = now
    this.unanswered++
  }

  /** Records an answer that we have received. It may also answer a request of our own kernel, which does not make us the prober. */
  noteAnswer(at: number): void {
    if (this.unanswered > 0) this.prober = 'We'
    this.answeredAt = Math.max(this.answeredAt, at)
    this.unanswered = 0
  }

  /** Records an answer that another speaker has reported. If we got one at the same time, `winsTie` says that it probes from now on. */
  noteReportedAnswer(answeredAt: number, winsTie: boolean): void {
    const isNewer = answeredAt > this.answeredAt + SAME_ANSWER_MS
    const isOlder = answeredAt <= this.answeredAt - SAME_ANSWER_MS
    if (isNewer || (winsTie && !isOlder)) this.prober = 'Another'
    if (!isNewer) return
    this.answeredAt = answeredAt
    this.unanswered = 0
  }

  /** Updates `state`. Probes from an earlier silence, or from before our own last interruption (`listeningSince`), prove nothing. */
  watch(listeningSince: number, now: number): void {
    if (this.probedAt < Math.max(this.#speaker.lastContactAt, listeningSince)) this.unanswered = 0
    if (now >= this.goneAt) this.state = 'gone'
    else this.state = this.hasAnswered ? 'answers' : 'probed'
  }

  stopWatching(): void {
    this.state = undefined
  }
}
