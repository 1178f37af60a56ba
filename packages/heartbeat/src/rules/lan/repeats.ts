/**
 * Sends the repeated announcements that other rules ask for, unless they would fight a machine outside the cluster. While such a host is
 * known to have the address, we announce it again only if its pool has the policy `defend`.
 *
 * To "correct" is to announce against another node of this cluster. To "defend" is to announce against a machine that sends no heartbeats.
 */
import type { Ip } from '@clarion/inet'
import type { ConflictPolicy, Emit } from './facts.ts'

/** An address is defended against a foreign host at most this often. Otherwise the two could flood the LAN (RFC 5227 §2.4). */
const DEFEND_EVERY_MS = 10_000

interface Defence {
  /** The address is not defended again before this time. */
  readonly until: number
  /** The other machine has announced the address again meanwhile, so another defence follows at `until`. */
  isDueAgain: boolean
}

export class Repeats {
  readonly #policyAgainstHost: (address: Ip) => ConflictPolicy | undefined
  readonly #emit: Emit
  /** The last defence of each address. All last equally long, so the order of insertion is that of expiry, on which `tick` relies. */
  readonly #defences = new Map<Ip, Defence>()

  /** `policyAgainstHost` returns undefined unless a machine outside the cluster has the address. */
  constructor(policyAgainstHost: (address: Ip) => ConflictPolicy | undefined, emit: Emit) {
    this.#policyAgainstHost = policyAgainstHost
    this.#emit = emit
  }

  /** Announces the address again because clients may be sending to another node, unless a foreign host has the address. */
  correct(address: Ip, link: number | undefined, rounds: 'all' | 'one'): void {
    if (this.#policyAgainstHost(address) === undefined) this.#emit({ do: 'repeat', address, link, rounds })
  }

  /**
   * Announces the address once against a machine that sends no heartbeats. That machine may defend it too, so the rate is limited as RFC
   * 5227 requires.
   */
  defend(address: Ip, now: number): void {
    if ((this.#policyAgainstHost(address) ?? 'defend') !== 'defend') return
    const last = this.#defences.get(address)
    if (last !== undefined) last.isDueAgain = true
    else {
      this.#defences.set(address, { until: now + DEFEND_EVERY_MS, isDueAgain: false })
      this.#emit({ do: 'repeat', address, link: undefined, rounds: 'one' })
    }
  }

  tick(now: number): void {
    for (const [address, { until, isDueAgain }] of this.#defences) {
      if (until > now) return
      this.#defences.delete(address)
      if (isDueAgain) this.defend(address, now)
    }
  }
}
