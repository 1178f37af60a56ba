/** Whether frames arrive on a link. Without other members only the gateway, or the link's counter, shows that. */
import type { Announcements } from './announcements.ts'
import { type Common, NEVER } from './common.ts'
import type { Members } from './members.ts'
import { PROBE_GATEWAY_EVERY_INTERVALS, SILENT_AFTER_INTERVALS } from './timing.ts'

const UNANSWERED_INTERVALS = PROBE_GATEWAY_EVERY_INTERVALS + SILENT_AFTER_INTERVALS

interface ReceivingLink {
  readonly index: number
  readonly members: Members
  readonly announcements: Announcements
}

export class Reception {
  readonly #common: Common
  readonly #link: ReceivingLink
  #gatewayAt = NEVER
  #probedAt = NEVER

  constructor(common: Common, link: ReceivingLink) {
    this.#common = common
    this.#link = link
  }

  /** Nothing arrives, although the gateway gets requests. */
  isQuiet = (now: number): boolean => now - this.#link.members.arrivedAt >= UNANSWERED_INTERVALS * this.#intervalMs
  /** Neither another node nor the gateway is heard. */
  isIsland = (now: number): boolean => !this.#link.members.hearsOthers() && !this.#gatewayAnswers(now)

  /** A frame of any kind came in. */
  arrived(at: number): void {
    const { members, announcements } = this.#link
    const wasQuiet = this.isQuiet(at)
    members.arrivedAt = Math.max(members.arrivedAt, at)
    if (wasQuiet) announcements.afterSilence(at)
  }

  gatewayAnswered(at: number): void {
    if (!this.#gatewayAnswers(at)) this.#link.announcements.afterSilence(at)
    this.#gatewayAt = Math.max(this.#gatewayAt, at)
    this.arrived(at)
  }

  /** `isAwaited`: a decision about an address waits for the result. */
  probe(isAwaited: boolean, now: number): void {
    const { members, index } = this.#link
    if (members.hearsOthers()) return
    const isUrgent = isAwaited || [...members.all()].some(({ state }) => state === 'silent')
    if (now - this.#probedAt < (isUrgent ? 1 : PROBE_GATEWAY_EVERY_INTERVALS) * this.#intervalMs) return
    this.#probedAt = now
    this.#common.emit({ do: 'probe', link: index })
  }

  #gatewayAnswers = (now: number): boolean => now - this.#gatewayAt < UNANSWERED_INTERVALS * this.#intervalMs

  get #intervalMs(): number {
    return this.#common.heartbeat.intervalMs
  }
}
