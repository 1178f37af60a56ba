/**
 * Remembers which addresses some speaker has answered for since their Service got them. As a rule, only a new address is checked for
 * conflicts before it is announced. An address does not become new again just because its Service had no endpoints for a while.
 */
import type { Ip } from '@clarion/inet'
import { CORRECT_WITHIN_MS, LONG_AGO } from '../timing.ts'

/** At most this many addresses are remembered after they have left the table of announced addresses. */
const MAX_GONE = 10_000

export class AnsweredBefore {
  /** The Service for which each address was last announced. */
  readonly #services = new Map<Ip, string>()
  /** When each address got its first owner. */
  readonly #answered = new Map<Ip, number>()
  /** The addresses that are no longer announced. The order of insertion puts the oldest first, for eviction. */
  readonly #gone = new Set<Ip>()

  /**
   * Whether the address is no longer new. It stays new for CORRECT_WITHIN_MS after its first owner, because a better candidate may take it
   * before that owner has checked the LAN.
   */
  has = (address: Ip, now: number): boolean => now - (this.#answered.get(address) ?? now) >= CORRECT_WITHIN_MS

  noteAnswered(address: Ip, now: number): void {
    if (this.#services.has(address) && !this.#answered.has(address)) this.#answered.set(address, now)
  }

  /**
   * Records that the address is announced for this Service. It becomes new if it returns with another Service. With `isAnswered`, it counts
   * as answered for long ago.
   */
  noteAnnounced(address: Ip, service: string, isAnswered: boolean): void {
    if (this.#gone.delete(address) && this.#services.get(address) !== service) this.#answered.delete(address)
    this.#services.set(address, service)
    if (isAnswered) this.#answered.set(address, LONG_AGO)
  }

  /** Records that the address is no longer announced. It is remembered, because it may come back. */
  noteGone(address: Ip): void {
    this.#gone.add(address)
    const [oldest] = this.#gone
    if (this.#gone.size <= MAX_GONE || oldest === undefined) return
    this.#gone.delete(oldest)
    this.#services.delete(oldest)
    this.#answered.delete(oldest)
  }
}
