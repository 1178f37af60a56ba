/**
 * A hold says that a speaker answers for an address on a link. This file keeps our own holds and those heard from other speakers.
 *
 * Up to MAX_LISTED_HOLDS holds are all listed in each heartbeat. With more, a heartbeat lists only the changes. It always carries the
 * count and a digest of all holds, so a receiver notices a missed change, and then requests the full list.
 *
 * Each hold has a term: a number that decides between two owners of one address. The higher one wins (standing.ts).
 */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, Hold } from '../wire/heartbeat.ts'

/** One heartbeat lists at most this many holds. It must not exceed MAX_HOLDS of wire/codec.ts. */
export const MAX_LISTED_HOLDS = 40
/** If not all holds fit into a heartbeat, each change is listed in this many. */
const SENDS_PER_CHANGE = 3

/** What a `HoldSet` stores for each address. */
export type HoldState = Pick<Hold, 'term' | 'declined' | 'standsInFor'>

/** Addresses with their terms, and a digest that does not depend on their order. */
export class HoldSet {
  readonly #holds = new Map<Ip, HoldState>()
  /** The XOR of the hashes of all holds. XOR with the same hash again takes a hold out. */
  #digest = 0

  get size(): number {
    return this.#holds.size
  }
  get digest(): number {
    return this.#digest >>> 0
  }
  get(address: Ip): HoldState | undefined {
    return this.#holds.get(address)
  }
  has(address: Ip): boolean {
    return this.#holds.has(address)
  }
  addresses(): IterableIterator<Ip> {
    return this.#holds.keys()
  }

  /** Adds or updates the hold of the address, and returns whether anything has changed. */
  set(address: Ip, { term, declined, standsInFor }: HoldState): boolean {
    const before = this.#holds.get(address)
    if (before?.term === term && before.declined === declined && before.standsInFor === standsInFor) return false
    if (before !== undefined) this.#digest ^= hash(address, before)
    this.#digest ^= hash(address, { term, declined })
    this.#holds.set(address, standsInFor === undefined ? { term, declined } : { term, declined, standsInFor })
    return true
  }

  delete(address: Ip): boolean {
    const before = this.#holds.get(address)
    if (before === undefined) return false
    this.#digest ^= hash(address, before)
    return this.#holds.delete(address)
  }

  matches({ holdCount, holdDigest }: Pick<Heartbeat, 'holdCount' | 'holdDigest'>): boolean {
    return this.size === holdCount && this.digest === holdDigest
  }
}

/** Hashes one hold for the digest, with 32-bit FNV-1a. All releases must compute the same value, because speakers compare their digests. */
function hash(address: Ip, { term, declined }: HoldState): number {
  const text = `${address} ${term} ${declined}`
  let h = 0x811c9dc5
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  return h
}

/** The holds of this speaker on one link. It also chooses which of them the next heartbeat lists. */
export class OwnHolds extends HoldSet {
  /** The holds that have just ended. Heartbeats list them as `stopped` until the time `until`. */
  readonly #stopped = new Map<Ip, { readonly held: HoldState; readonly until: number }>()
  /** For each changed address, how many more heartbeats must list it. */
  readonly #changes = new Map<Ip, number>()
  /** The number of changes that no heartbeat has listed yet. */
  #unsent = 0

  override set(address: Ip, hold: HoldState): boolean {
    if (!super.set(address, hold)) return false
    this.#stopped.delete(address)
    this.#noteChange(address)
    return true
  }

  /** Ends the hold. Heartbeats may list it as `stopped` until the time `until`. */
  stop(address: Ip, until: number): void {
    const held = this.get(address)
    if (held === undefined) return
    this.delete(address)
    this.#stopped.set(address, { held, until })
    this.#noteChange(address)
  }

  /** Whether some change has not been in any heartbeat yet. The next heartbeat is then due at once. */
  get hasChanges(): boolean {
    return this.#unsent > 0
  }

  /** Whether the last change of the address has not been in any heartbeat yet. */
  isUnsent = (address: Ip): boolean => this.#changes.get(address) === SENDS_PER_CHANGE

  /** Returns the holds for the next multicast heartbeat, and counts them as sent: all holds if they fit, and otherwise the changes. */
  takeForHeartbeat(now: number): readonly Hold[] {
    for (const [address, { until }] of this.#stopped) if (now >= until) this.#stopped.delete(address)
    if (this.size + this.#stopped.size > MAX_LISTED_HOLDS) return this.#takeChanges()
    if (this.#changes.size > 0) this.#changes.clear() // V8 allocates a new table even for an empty map.
    this.#unsent = 0
    return this.#list([...this.#stopped.keys(), ...this.addresses()])
  }

  #list(addresses: Iterable<Ip>): readonly Hold[] {
    const holds: Hold[] = []
    for (const address of addresses) {
      const stopped = !this.has(address)
      const hold = stopped ? this.#stopped.get(address)?.held : this.get(address)
      if (hold !== undefined)
        holds.push({ address, term: hold.term, declined: hold.declined && !stopped, stopped, standsInFor: hold.standsInFor })
    }
    return holds
  }

  #noteChange(address: Ip): void {
    if (this.#changes.get(address) !== SENDS_PER_CHANGE) this.#unsent++
    this.#changes.delete(address) // Inserting it again puts it last, so that older changes go first.
    this.#changes.set(address, SENDS_PER_CHANGE)
  }

  /** Returns the changes at the front of the queue. Each moves to its end, until it was sent SENDS_PER_CHANGE times. */
  #takeChanges(): readonly Hold[] {
    const addresses = [...this.#changes.keys().take(MAX_LISTED_HOLDS)]
    for (const address of addresses) {
      const left = this.#changes.get(address) ?? 0
      this.#changes.delete(address)
      if (left === SENDS_PER_CHANGE) this.#unsent--
      if (left > 1) this.#changes.set(address, left - 1)
    }
    return this.#list(addresses)
  }
}

/** The addresses that another speaker holds on a link, as far as its heartbeats have shown them. */
export class HeardHolds extends HoldSet {
  /** Since when the member's count or digest has differed from the holds known here. It is undefined while they match. */
  differsSince: number | undefined
  /** The addresses that the member's last heartbeat listed as stopped. */
  #stopped: ReadonlySet<Ip> = new Set()
  /** The pieces of the member's full list that have arrived so far. */
  #listing: HoldSet | undefined

  /** Applies a heartbeat. Returns the addresses whose hold has changed, and the holds that it newly lists as stopped. */
  applyHeartbeat(heartbeat: Heartbeat, at: number): { readonly changed: Iterable<Ip>; readonly stopped: readonly Hold[] } {
    const stopped = heartbeat.holds.filter((hold) => hold.stopped)
    const knownAsStopped = this.#stopped
    if (stopped.length > 0 || knownAsStopped.size > 0) this.#stopped = new Set(stopped.map(({ address }) => address))
    const changed = new Set<Ip>()
    // The digest leaves `standsInFor` out, so the listed holds must show a change of it.
    const isKnown = ({ address, standsInFor }: Hold): boolean => this.get(address)?.standsInFor === standsInFor
    if (stopped.length === 0 && this.matches(heartbeat) && heartbeat.holds.every(isKnown)) {
      this.differsSince = undefined
      return { changed, stopped: [] }
    }
    for (const { address } of stopped) if (this.delete(address)) changed.add(address)
    const listsAllHolds = heartbeat.holds.length - stopped.length === heartbeat.holdCount
    if (listsAllHolds) this.#removeUnlisted(heartbeat.holds, changed)
    for (const hold of heartbeat.holds) if (!hold.stopped && this.set(hold.address, hold)) changed.add(hold.address)
    this.differsSince = this.matches(heartbeat) ? undefined : (this.differsSince ?? at)
    return { changed, stopped: stopped.filter(({ address }) => !knownAsStopped.has(address)) }
  }

  /**
   * Applies a piece of the member's full list, and returns the changed addresses. Once the list is complete, holds not in it are removed.
   */
  applyListPiece(heartbeat: Heartbeat): Iterable<Ip> {
    const listing = this.#listing ?? new HoldSet()
    this.#listing = listing
    const changed = new Set<Ip>()
    for (const hold of heartbeat.holds) {
      if (hold.stopped) continue
      listing.set(hold.address, hold)
      if (this.set(hold.address, hold)) changed.add(hold.address)
    }
    // No frame marks the start or the end of a list. Pieces add up until they match the digest, or are too many to match.
    if (listing.matches(heartbeat)) {
      for (const address of [...this.addresses()]) if (!listing.has(address) && this.delete(address)) changed.add(address)
      this.differsSince = undefined
    }
    if (listing.size >= heartbeat.holdCount) this.#listing = undefined
    return changed
  }

  #removeUnlisted(holds: readonly Hold[], changed: Set<Ip>): void {
    const listed = new Set(holds.map(({ address }) => address))
    for (const address of [...this.addresses()]) if (!listed.has(address) && this.delete(address)) changed.add(address)
  }
}
