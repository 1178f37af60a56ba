/**
 * A silence is a reason why this node does not answer for an address that it holds. Each one expires unless new evidence renews it.
 *
 * To "hold" an address is to be its owner. So a silence is deliberate, and has nothing to do with missing heartbeats. rivals.ts and
 * conflicts.ts set silences, and lan.ts turns each change into a `review` effect, on which the speaker stops or starts answering.
 */
import type { Ip, Mac } from '@clarion/inet'
import { BETWEEN_CHANGES_MS, BETWEEN_SEARCHES_MS, LONG_AGO } from '../timing.ts'
import type { Scope } from './probes.ts'

/** One call of `takeChanges` returns at most this many addresses. */
const CHANGES_AT_ONCE = 20

/**
 * `until` is when the silence expires. The reasons are:
 * - BeingChecked: a probe must first show that nobody else answers.
 * - AddressConflict: a machine outside the cluster has the address, and we yield to it.
 * - OtherSpeakerAnswers: another speaker, or a better NIC of this node, answers with `mac`.
 */
export type Silence = { readonly until: number } & (
  | { readonly why: 'BeingChecked' }
  | { readonly why: 'AddressConflict'; readonly mac: Mac }
  | { readonly why: 'OtherSpeakerAnswers'; readonly mac: Mac; readonly node: string | undefined }
)

const NONE: ReadonlyMap<Ip, Silence> = new Map()

/** Stores the silences by scope. An address has at most one per link (from rivals.ts), and one for all links (from conflicts.ts). */
export class Silences {
  readonly #scopes = new Map<Scope, Map<Ip, Silence>>()
  readonly #changed = new Set<Ip>()
  /** The earliest time for the next batch of changes. */
  #changesAt = LONG_AGO
  /** When to look for expired silences next. */
  #searchAt = Number.POSITIVE_INFINITY;

  /** Returns the silences of exactly this scope. Those of a link do not include those for all links. */
  in(scope: Scope): ReadonlyMap<Ip, Silence> {
    return this.#scopes.get(scope) ?? NONE
  }

  /** Returns all silences that apply to the address on the link. */
  of = (address: Ip, link: number): readonly Silence[] =>
    [this.in(link).get(address), this.in('all').get(address)].filter((silence) => silence !== undefined)

  /** Whether a silence of the address has changed, and `takeChanges` has not returned it yet. */
  isPending = (address: Ip): boolean => this.#changed.has(address)

  /** Starts a silence, or replaces the one that the address has in this scope. */
  renew(address: Ip, scope: Scope, silence: Silence): void {
    this.#scopes.set(scope, (this.#scopes.get(scope) ?? new Map()).set(address, silence))
    this.#changed.add(address)
    this.#searchAt = Math.min(this.#searchAt, silence.until)
  }

  end(address: Ip, scope: Scope): void {
    const silences = this.#scopes.get(scope)
    if (silences?.delete(address)) this.#changed.add(address)
    if (silences?.size === 0) this.#scopes.delete(scope)
  }

  /**
   * Extends the silences by the length of a pause of this speaker, in which no probe could renew them. Pending silences are skipped,
   * because they were made after the pause.
   */
  postpone(ms: number): void {
    for (const silences of this.#scopes.values())
      for (const [address, silence] of silences)
        if (!this.isPending(address)) silences.set(address, { ...silence, until: silence.until + ms })
  }

  /** Ends the expired silences, and returns the next batch of addresses whose silence has begun, been renewed or ended. */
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
    for (const [scope, silences] of this.#scopes) {
      for (const [address, { until }] of silences) {
        if (until <= now) this.end(address, scope)
        else next = Math.min(next, until)
      }
    }
    this.#searchAt = Math.max(next, now + BETWEEN_SEARCHES_MS)
  }
}
