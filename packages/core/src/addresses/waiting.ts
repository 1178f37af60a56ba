/** Tracks which Services wait for something, according to their last decision, and the last refusal that was reported for each. */
import type { ServiceKey } from '../facts.ts'

/**
 * What must change before a Service can get a better decision, and so when it is planned again: when an `Address` is freed or the pools are
 * edited, only when the `Pools` are edited, or for `Nothing`. A Service is also planned when it or one of its claims changes.
 */
export type WaitsFor = 'Nothing' | 'Address' | 'Pools'

export class WaitingServices {
  /** For each Service, the text of the last events about a lasting state, such as a refusal. */
  readonly #reported = new Map<ServiceKey, string>()
  /** The sharing group of each Service that waits for an address. */
  readonly #groupOf = new Map<ServiceKey, string | undefined>()
  readonly #forAddress = new Set<ServiceKey>()
  /** How many Services of each sharing group (same sharing key and backends) wait for an address. */
  readonly #countByGroup = new Map<string, number>()
  /** The Services that wait for an address or for pools. */
  readonly all = new Set<ServiceKey>()

  get forAddress(): ReadonlySet<ServiceKey> {
    return this.#forAddress
  }

  /** Whether a Service of this sharing group waits for an address. */
  hasGroup(sharingGroup: string): boolean {
    return this.#countByGroup.has(sharingGroup)
  }

  /** Records a decision. Returns true if the refusal differs from the last one, and so must be reported. */
  note(key: ServiceKey, refusal: string | undefined, waitsFor: WaitsFor, sharingGroup: string | undefined): boolean {
    const before = this.#reported.get(key)
    if (refusal === undefined) this.#reported.delete(key)
    else this.#reported.set(key, refusal)
    if (waitsFor === 'Nothing') this.all.delete(key)
    else this.all.add(key)
    this.#count(this.#groupOf.get(key), -1)
    this.#forAddress.delete(key)
    this.#groupOf.delete(key)
    if (waitsFor === 'Address') {
      this.#forAddress.add(key)
      this.#groupOf.set(key, sharingGroup)
      this.#count(sharingGroup, 1)
    }
    return before !== refusal
  }

  /** Forgets the last report, so that the next `note` with a refusal returns true. */
  reportAgain(key: ServiceKey): void {
    this.#reported.delete(key)
  }

  #count(group: string | undefined, by: number): void {
    if (group === undefined) return
    const count = (this.#countByGroup.get(group) ?? 0) + by
    if (count > 0) this.#countByGroup.set(group, count)
    else this.#countByGroup.delete(group)
  }
}
