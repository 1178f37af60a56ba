/** The addresses that a speaker has answered for since their Service has them. A Service without endpoints for a while keeps its address. */
import type { Ip } from '@clarion/inet'
import { CORRECT_WITHIN_MS, LONG_AGO } from '../timing.ts'

/** The limit of remembered addresses without an entry in the table. */
const MAX_GONE = 10_000

export class AnsweredBefore {
  readonly #services = new Map<Ip, string>()
  /** The time of each address's first holder. */
  readonly #answered = new Map<Ip, number>()
  readonly #gone = new Set<Ip>()

  /** A better candidate may take a new address before its first holder has checked the LAN, so the address stays new for that long. */
  has = (address: Ip, now: number): boolean => now - (this.#answered.get(address) ?? now) >= CORRECT_WITHIN_MS

  answered(address: Ip, now: number): void {
    if (this.#services.has(address) && !this.#answered.has(address)) this.#answered.set(address, now)
  }

  /** The Service has it, and a node can answer for it. */
  there(address: Ip, service: string, isAnswered: boolean): void {
    if (this.#gone.delete(address) && this.#services.get(address) !== service) this.#answered.delete(address)
    this.#services.set(address, service)
    if (isAnswered) this.#answered.set(address, LONG_AGO)
  }

  gone(address: Ip): void {
    this.#gone.add(address)
    const [oldest] = this.#gone
    if (this.#gone.size <= MAX_GONE || oldest === undefined) return
    this.#gone.delete(oldest)
    this.#services.delete(oldest)
    this.#answered.delete(oldest)
  }
}
