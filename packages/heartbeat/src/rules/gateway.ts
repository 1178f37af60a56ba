/**
 * Probes the default gateway of one link by ARP or NDP. An answer shows that this node is on the clients' side of any network split.
 *
 * link-checks.ts decides when to probe, and side.ts draws the conclusions. Every probe needs room in the link's ARP budget (lan/arp-budget.ts).
 */
import type { Common } from './common.ts'
import { CHECK_GATEWAY_EVERY_MS, LONG_AGO, PROBE_GATEWAY_EVERY_INTERVALS, unhurried } from './timing.ts'

/** The gateway is steady after this many answers in a row. A link that loses nine of ten frames gets there once in a thousand tries. */
const STEADY_ANSWERS = 3
/** After this many unanswered probes, further probes are sent only every PROBE_GATEWAY_EVERY_INTERVALS. */
const MAX_URGENT = 3

interface GatewayLink {
  readonly index: number
  readonly intervalMs: number
}

export class Gateway {
  answeredAt = LONG_AGO
  /** Whether the gateway has answered since the last routine `check`. Some gateways ignore probes, and their silence means nothing. */
  isReliable = false
  /** When the oldest unanswered probe was sent. */
  unansweredSince = Number.POSITIVE_INFINITY
  /** When a series of lost probes last ended, by an answer or by `forgetHistory`. That indicates a lossy link, and not a dead gateway. */
  lossEndedAt = LONG_AGO
  readonly #common: Common
  readonly #link: GatewayLink
  #probedAt = LONG_AGO
  /** When the next routine `check` is due. It is undefined before the first call. */
  #checkAt: number | undefined
  /** How many calls of `probe` have sent a frame since the last answer. Routine checks and extra probes do not count. */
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

  /** Sends a probe if one is due, and returns when the next one is due. */
  probe(everyMs: number, now: number): number {
    const { budget } = this.#common
    const slowMs = PROBE_GATEWAY_EVERY_INTERVALS * unhurried(this.#link.intervalMs)
    const dueAt = (): number => this.#probedAt + (this.#unanswered < MAX_URGENT ? everyMs : slowMs)
    if (now >= dueAt() && this.#send(now)) {
      if (this.#unanswered > 0) this.#answersInRow = 0
      this.#unanswered++
      this.unansweredSince = Math.min(this.unansweredSince, now)
      this.#probedAt = now
    }
    return Math.max(dueAt(), budget.roomAt('gateway', this.#link.index))
  }

  /**
   * Sends an extra probe just before another speaker (a member) is declared lost only because its deadline has passed. Our switch port may
   * have opened since the last probe, while the member's port is still blocked. Only the gateway can then show that clients would hear our
   * takeover.
   */
  probeBeforeVerdict(now: number): void {
    if (this.isReliable && now > this.#probedAt && this.#send(now)) this.#probedAt = now
  }

  /** Forgets the recent probes and answers. It is called while no decision needs the gateway: they say nothing about the next fault. */
  forgetHistory(now: number): void {
    this.#answersInRow = 0
    this.#forgetProbes(now)
  }

  /** Sends a routine probe once a minute, to learn whether the gateway answers at all. `turnMs` staggers the nodes' first probes. */
  check(turnMs: () => number, now: number): void {
    this.#checkAt ??= now + turnMs()
    if (now < this.#checkAt || !this.#send(now)) return
    this.#checkAt = now + CHECK_GATEWAY_EVERY_MS
    this.isReliable = false
  }

  #forgetProbes(now: number): void {
    // One open probe is normal, because its answer is just arriving or still on its way.
    if (this.#unanswered > 1) this.lossEndedAt = now
    this.#unanswered = 0
    this.unansweredSince = Number.POSITIVE_INFINITY
  }

  #send(now: number): boolean {
    const { index: link } = this.#link
    const hasRoom = this.#common.budget.take('gateway', link, now)
    if (hasRoom) this.#common.emit({ do: 'probe-gateway', link })
    return hasRoom
  }
}
