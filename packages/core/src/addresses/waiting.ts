/** Tracks which Services wait for something, according to their last decision, and the last refusal that was reported for each. */
import type { ServiceKey } from '../facts.ts'

/**
 * What must change before a Service can get a better decision: an `Address` is freed, or the `Pools` are edited. `Nothing` means that it
 * has all its addresses, or belongs to another allocator.
 */
export type WaitsFor = 'Nothing' | 'Address' | 'Pools'

export class WaitingServices {
  readonly #reported = new Map<ServiceKey, string>()
  /** The sharing group of each Service that waits for an address. */
  readonly #groupOf = new Map<ServiceKey, string | undefined>()
  readonly #forAddress = new Set<ServiceKey>()
  readonly #countByGroup = new Map<string, number>()
  /** The Services that wait for an address or for pools. */
  readonly all = new Set<ServiceKey>()

  get forAddress(): ReadonlySet<ServiceKey> {
    return this.#forAddress
  }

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
