import type { Ip } from '@clarion/inet'

const MAX_REQUESTED = 1_000

/** Addresses that clients have requested lately: from this node, or from a holder whose heartbeats name them. */
export class Requested {
  /** The latest at the end. */
  readonly #addresses = new Set<Ip>()
  #latest: Ip | undefined

  add(address: Ip): void {
    if (address === this.#latest) return // One client may send a flood of requests.
    this.#latest = address
    this.#addresses.delete(address)
    this.#addresses.add(address)
    if (this.#addresses.size > MAX_REQUESTED) for (const oldest of this.#addresses.keys().take(1)) this.#addresses.delete(oldest)
  }

  has = (address: Ip): boolean => this.#addresses.has(address)

  /** The same addresses in another order: the latest requested one first. */
  first(addresses: Iterable<Ip>): Iterable<Ip> {
    const all = new Set(addresses)
    return new Set([...[...this.#addresses].reverse().filter((address) => all.has(address)), ...all])
  }
}
