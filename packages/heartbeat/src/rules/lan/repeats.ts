/**
 * The one place that decides to announce an address again. The election, rivals, verification and gossip only say that clients may have a
 * wrong entry. While another machine is known to have the address, only the policy `defend` of its pool permits a repetition.
 *
 * A node announces its addresses again when a carrier, a member, the gateway or any frame is back, when its MAC changes, when a deaf
 * member has announced them, and when gossip loses an unheard one. With thousands of addresses, those that clients have just requested
 * go first (`requested.ts`).
 */
import type { Ip } from '@clarion/inet'
import { DEFEND_EVERY_MS } from '../timing.ts'
import type { ConflictPolicy, Emit } from './facts.ts'

interface Defence {
  readonly until: number
  /** The other machine has claimed the address again meanwhile. */
  isAwaited: boolean
}

export class Repeats {
  readonly #policyAgainstHost: (address: Ip) => ConflictPolicy | undefined
  readonly #emit: Emit
  /** The last defence of each address, the oldest first. */
  readonly #defences = new Map<Ip, Defence>()

  /** `policyAgainstHost` returns undefined unless a machine outside the cluster has the address. */
  constructor(policyAgainstHost: (address: Ip) => ConflictPolicy | undefined, emit: Emit) {
    this.#policyAgainstHost = policyAgainstHost
    this.#emit = emit
  }

  /** Clients may send to another node. */
  correct(address: Ip, link: number | undefined, rounds: 'all' | 'one'): void {
    if (this.#policyAgainstHost(address) === undefined) this.#emit({ do: 'repeat', address, link, rounds })
  }

  /** Clients may send to a machine that is no member. It may defend the address too, so RFC 5227 limits the announcements. */
  defend(address: Ip, now: number): void {
    if ((this.#policyAgainstHost(address) ?? 'defend') !== 'defend') return
    const last = this.#defences.get(address)
    if (last !== undefined) last.isAwaited = true
    else {
      this.#defences.set(address, { until: now + DEFEND_EVERY_MS, isAwaited: false })
      this.#emit({ do: 'repeat', address, link: undefined, rounds: 'one' })
    }
  }

  tick(now: number): void {
    for (const [address, { until, isAwaited }] of this.#defences) {
      if (until > now) return
      this.#defences.delete(address)
      if (isAwaited) this.defend(address, now)
    }
  }
}
