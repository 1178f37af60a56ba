/**
 * The reasons why this node withholds its answers for an address, although the election has made it the owner. Each expires unless new
 * evidence renews it, so that no address stays unanswered for a machine that has gone.
 *
 * rivals.ts and conflicts.ts set them, and lan.ts turns each change into a `review` effect, on which the speaker stops or starts answering.
 */
import type { Ip, Mac } from '@clarion/inet'
import { LONG_AGO } from '../timing.ts'
import type { Scope } from './arp-budget.ts'

/**
 * Addresses whose withholding has begun or ended are reconciled in batches, with this pause between them. Each may cause an announcement, and
 * heartbeats must go out in between.
 */
const BETWEEN_CHANGES_MS = 2
/** Expired withholdings are searched for at most this often. Thousands may expire at different times, and each search takes a millisecond. */
const BETWEEN_SEARCHES_MS = 50

/** One call of `takeChanges` returns at most this many addresses. */
const CHANGES_AT_ONCE = 20

/**
 * `until` is when the withholding expires. The reasons are:
 * - BeingChecked: a probe must first show that nobody else answers.
 * - AddressConflict: a machine outside the cluster has the address, and we yield to it.
 * - OtherSpeakerAnswers: another speaker, or a better NIC of this node, answers with `mac`.
 */
export type Withholding = { readonly until: number } & (
  | { readonly why: 'BeingChecked' }
  | { readonly why: 'AddressConflict'; readonly mac: Mac }
  | { readonly why: 'OtherSpeakerAnswers'; readonly mac: Mac; readonly node: string | undefined }
)

const NONE: ReadonlyMap<Ip, Withholding> = new Map()

/** Stores the withholdings by scope. An address has at most one per link (from rivals.ts), and one for all links (from conflicts.ts). */
export class Withholdings {
  readonly #scopes = new Map<Scope, Map<Ip, Withholding>>()
  readonly #changed = new Set<Ip>()
  /** The earliest time for the next batch of changes. */
  #changesAt = LONG_AGO
  /** When to look for expired withholdings next. */
  #searchAt = Number.POSITIVE_INFINITY;

  /** Returns the withholdings of exactly this scope. Those of a link do not include those for all links. */
  in(scope: Scope): ReadonlyMap<Ip, Withholding> {
    return this.#scopes.get(scope) ?? NONE
  }

  /** Returns all withholdings that apply to the address on the link. */
  of = (address: Ip, link: number): readonly Withholding[] =>
    [this.in(link).get(address), this.in('all').get(address)].filter((withholding) => withholding !== undefined)

  /** Whether a withholding of the address has changed, and `takeChanges` has not returned it yet. */
  isPending = (address: Ip): boolean => this.#changed.has(address)

  /** Starts a withholding, or replaces the one that the address has in this scope. */
  renew(address: Ip, scope: Scope, withholding: Withholding): void {
    this.#scopes.set(scope, (this.#scopes.get(scope) ?? new Map()).set(address, withholding))
    this.#changed.add(address)
    this.#searchAt = Math.min(this.#searchAt, withholding.until)
  }

  end(address: Ip, scope: Scope): void {
    const withholdings = this.#scopes.get(scope)
    if (withholdings?.delete(address)) this.#changed.add(address)
    if (withholdings?.size === 0) this.#scopes.delete(scope)
  }

  /**
   * Extends the withholdings by the length of a pause of this speaker, in which no probe could renew them. Pending ones are skipped,
   * because as a rule they were made after the pause.
   */
  postpone(ms: number): void {
    for (const withholdings of this.#scopes.values())
      for (const [address, withholding] of withholdings)
        if (!this.isPending(address)) withholdings.set(address, { ...withholding, until: withholding.until + ms })
  }

  /** Ends the expired withholdings, and returns the next batch of addresses whose withholding has begun, been renewed or ended. */
  takeChanges(now: number): readonly Ip[] {
    if (now >= this.#searchAt) this.#endExpired(now)
    if (this.#changed.size === 0 || now < this.#changesAt) return []
    const addresses = [...this.#changed.values().take(CHANGES_AT_ONCE)]
    for (const address of addresses) this.#changed.delete(address)
    if (this.#changed.size > 0) this.#changesAt = now + BETWEEN_CHANGES_MS
    return addresses
  }

  get wakeAt(): number {
    return this.#changed.size > 0 ? this.#changesAt : this.#searchAt
  }

  #endExpired(now: number): void {
    let next = Number.POSITIVE_INFINITY
    for (const [scope, withholdings] of this.#scopes) {
      for (const [address, { until }] of withholdings) {
        if (until <= now) this.end(address, scope)
        else next = Math.min(next, until)
      }
    }
    this.#searchAt = Math.max(next, now + BETWEEN_SEARCHES_MS)
  }
}
