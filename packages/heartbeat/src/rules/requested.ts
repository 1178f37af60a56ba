import type { Ip } from '@clarion/inet'

const MAX_REQUESTED = 1_000

/** The addresses that clients have recently asked for, here or at another owner whose heartbeats say so. A failover moves them first. */
export class Requested {
  /** The addresses in the order of their last request, the latest last. */
  readonly #addresses = new Set<Ip>()
  #latest: Ip | undefined

  add(address: Ip): void {
    if (address === this.#latest) return // One client may send a flood of requests.
    this.#latest = address
    this.#addresses.delete(address)
    this.#addresses.add(address)
    if (this.#addresses.size > MAX_REQUESTED) for (const oldest of this.#addresses.keys().take(1)) this.#addresses.delete(oldest)
  }

  get isEmpty(): boolean {
    return this.#addresses.size === 0
  }

  has = (address: Ip): boolean => this.#addresses.has(address)

  /** Returns the given addresses with the requested ones first, beginning with the most recent request. */
  first(addresses: Iterable<Ip>): Iterable<Ip> {
    const all = new Set(addresses)
    return new Set([...[...this.#addresses].reverse().filter((address) => all.has(address)), ...all])
  }
}
