/**
 * Says for how long a link keeps its addresses after it has lost its carrier.
 *
 * No other speaker can declare us lost before it has missed three heartbeats, so a shorter loss of the carrier, a *blink*, is only a loss of
 * frames, and need not move an address. But a loose cable blinks again and again, and would keep its addresses while it serves hardly
 * anybody. So only the first loss after 10 s with a steady carrier is forgiven.
 */
import { LONG_AGO, SILENT_AFTER_INTERVALS } from './timing.ts'

/**
 * Our last heartbeat may be one interval old when the carrier goes. After a longer loss another node may have the addresses, and the
 * announcements that follow the carrier's return would take their clients away from it.
 */
const LONGEST_BLINK_INTERVALS = SILENT_AFTER_INTERVALS - 1
const STEADY_AFTER_MS = 10_000
const NEVER = Number.POSITIVE_INFINITY

export class Blinks {
  /** When the link must give up its addresses. The time never comes while it has a carrier, or once it has given them up. */
  releaseAt = NEVER
  #hasLostCarrier = false
  /** When the carrier last returned after a loss. */
  #returnedAt = LONG_AGO

  /** `intervalMs` is that of our heartbeats, or 0 without any. Gossip then decides, and gives the addresses back after a blink anyway. */
  noteCarrierLost(intervalMs: number, now: number): void {
    const isFlapping = now - this.#returnedAt < STEADY_AFTER_MS
    this.releaseAt = isFlapping ? now : now + LONGEST_BLINK_INTERVALS * intervalMs
    this.#hasLostCarrier = true
  }

  noteCarrier(now: number): void {
    if (this.#hasLostCarrier) this.#returnedAt = now
    this.releaseAt = NEVER
  }

  noteReleased(): void {
    this.releaseAt = NEVER
  }
}
