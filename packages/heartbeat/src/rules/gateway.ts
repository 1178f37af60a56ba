/** The probes of one link's gateway. Its answers show that this node is on the side of the clients. */
import type { Common } from './common.ts'
import { CHECK_GATEWAY_EVERY_MS, LONG_AGO, PROBE_GATEWAY_EVERY_INTERVALS, unhurried } from './timing.ts'

/** A link that loses nine of ten frames gets so many answers in a row once in a thousand tries. */
const STEADY_ANSWERS = 3
/** After so many probes without an answer the next ones are not urgent. */
const MAX_URGENT = 3

interface GatewayLink {
  readonly index: number
  readonly intervalMs: number
}

export class Gateway {
  answeredAt = LONG_AGO
  /** It has answered since its last check. Some gateways ignore probes, and their silence means nothing. */
  isReliable = false
  /** The time of the oldest probe without an answer. */
  unansweredSince = Number.POSITIVE_INFINITY
  /** Probes were lost, and at this time the gateway or a member was heard again. A dead gateway never looks like that. */
  lossEndedAt = LONG_AGO
  readonly #common: Common
  readonly #link: GatewayLink
  #probedAt = LONG_AGO
  #checkAt: number | undefined
  #unanswered = 0
  #answersInRow = 0

  constructor(common: Common, link: GatewayLink) {
    this.#common = common
    this.#link = link
  }

  get isSteady(): boolean {
    return this.#answersInRow >= STEADY_ANSWERS
  }

  hearAnswer(at: number): void {
    if (this.#unanswered > 0) this.#answersInRow++
    this.answeredAt = Math.max(this.answeredAt, at)
    this.isReliable = true
    this.#forgetProbes(at)
  }

  /** Sends a probe if one is due, and returns the time of the next. */
  probe(everyMs: number, now: number): number {
    const { probes } = this.#common
    const slowMs = PROBE_GATEWAY_EVERY_INTERVALS * unhurried(this.#link.intervalMs)
    const dueAt = (): number => this.#probedAt + (this.#unanswered < MAX_URGENT ? everyMs : slowMs)
    if (now >= dueAt() && this.#send(now)) {
      if (this.#unanswered++ > 0) this.#answersInRow = 0
      this.unansweredSince = Math.min(this.unansweredSince, now)
      this.#probedAt = now
    }
    return Math.max(dueAt(), probes.roomAt('gateway', this.#link.index))
  }

  /**
   * A member is about to be presumed lost. Our port may have opened since the last probe, while the member's is still blocked. Then only the
   * gateway can show that clients would hear a blind takeover.
   */
  probeBeforeVerdict(now: number): void {
    if (this.isReliable && now > this.#probedAt && this.#send(now)) this.#probedAt = now
  }

  /** No decision needs the gateway, so earlier probes say nothing about the next silence. */
  rest(now: number): void {
    this.#answersInRow = 0
    this.#forgetProbes(now)
  }

  /** Finds out now and then whether the gateway answers while all is well. The nodes of a link take turns. */
  check(turnMs: () => number, now: number): void {
    this.#checkAt ??= now + turnMs()
    if (now < this.#checkAt || !this.#send(now)) return
    this.#checkAt = now + CHECK_GATEWAY_EVERY_MS
    this.isReliable = false
  }

  #forgetProbes(now: number): void {
    if (this.#unanswered > 1) this.lossEndedAt = now
    this.#unanswered = 0
    this.unansweredSince = Number.POSITIVE_INFINITY
  }

  #send(now: number): boolean {
    const { index: link } = this.#link
    const hasRoom = this.#common.probes.take('gateway', link, now)
    if (hasRoom) this.#common.emit({ do: 'probe-gateway', link })
    return hasRoom
  }
}
