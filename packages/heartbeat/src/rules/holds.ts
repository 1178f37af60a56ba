/**
 * The addresses that a speaker holds on a link, and how others learn of them. Up to NAMED of them stand in each heartbeat. With more, a
 * heartbeat names the changes; count and digest of all addresses show whether a listener has missed one, and it requests the list then.
 *
 * A holder declines an address to ask the others to take it. It does so if it is no candidate any more, if it hears a candidate that
 * the operator prefers, or if its card lacks the route and does not hear the card that has it.
 */
import type { Ip } from '@clarion/inet'
import type { Heartbeat, Hold } from '../wire/heartbeat.ts'

/** Addresses in one heartbeat. */
export const NAMED = 40
/** The number of heartbeats that name a change. */
const TIMES = 3

export type Kept = Pick<Hold, 'term' | 'declined' | 'standsInFor'>

/** Addresses with their terms, and a digest that does not depend on their order. */
export class HoldSet {
  readonly #holds = new Map<Ip, Kept>()
  #digest = 0

  get size(): number {
    return this.#holds.size
  }
  get digest(): number {
    return this.#digest >>> 0
  }
  get(address: Ip): Kept | undefined {
    return this.#holds.get(address)
  }
  has(address: Ip): boolean {
    return this.#holds.has(address)
  }
  addresses(): IterableIterator<Ip> {
    return this.#holds.keys()
  }

  /** False: nothing changed. */
  set(address: Ip, { term, declined, standsInFor }: Kept): boolean {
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

/** FNV-1a, 32 bits. */
function hash(address: Ip, { term, declined }: Kept): number {
  const text = `${address} ${term} ${declined}`
  let h = 0x811c9dc5
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  return h
}

/** The addresses that this speaker holds on one link, and the part of them for its next heartbeats. */
export class OwnHolds extends HoldSet {
  /** Former holds, and the time until which heartbeats name them. */
  readonly #stopped = new Map<Ip, { readonly held: Kept; readonly until: number }>()
  /** The number of further heartbeats that name a change. */
  readonly #changes = new Map<Ip, number>()
  #unsent = 0

  override set(address: Ip, kept: Kept): boolean {
    if (!super.set(address, kept)) return false
    this.#stopped.delete(address)
    this.#change(address)
    return true
  }

  stop(address: Ip, until: number): void {
    const held = this.get(address)
    if (held === undefined) return
    this.delete(address)
    this.#stopped.set(address, { held, until })
    this.#change(address)
  }

  /** Changes that no heartbeat has named: the next one is due at once. */
  get hasChanges(): boolean {
    return this.#unsent > 0
  }

  isUnsent = (address: Ip): boolean => this.#changes.get(address) === TIMES

  /** For the next heartbeat to all; each change is named a few times. */
  named(now: number): readonly Hold[] {
    for (const [address, { until }] of this.#stopped) if (now >= until) this.#stopped.delete(address)
    if (this.size + this.#stopped.size > NAMED) return this.#changed()
    if (this.#changes.size > 0) this.#changes.clear() // V8 allocates a new table even for an empty map.
    this.#unsent = 0
    return this.#list([...this.#stopped.keys(), ...this.addresses()])
  }

  #list(addresses: Iterable<Ip>): readonly Hold[] {
    const holds: Hold[] = []
    for (const address of addresses) {
      const stopped = !this.has(address)
      const kept = stopped ? this.#stopped.get(address)?.held : this.get(address)
      if (kept !== undefined)
        holds.push({ address, term: kept.term, declined: kept.declined && !stopped, stopped, standsInFor: kept.standsInFor })
    }
    return holds
  }

  #change(address: Ip): void {
    if (this.#changes.get(address) !== TIMES) this.#unsent++
    this.#changes.delete(address) // to the end: the one that has waited longest goes first
    this.#changes.set(address, TIMES)
  }

  #changed(): readonly Hold[] {
    const addresses = [...this.#changes.keys().take(NAMED)]
    for (const address of addresses) {
      const left = this.#changes.get(address) ?? 0
      this.#changes.delete(address)
      if (left === TIMES) this.#unsent--
      if (left > 1) this.#changes.set(address, left - 1)
    }
    return this.#list(addresses)
  }
}

/** The addresses that another speaker holds on a link, as far as its heartbeats have shown them. */
export class HeardHolds extends HoldSet {
  /** Since when its heartbeats have another digest than the known addresses. */
  differsSince: number | undefined
  /** The addresses that it has just stopped answering for. */
  #stopped: ReadonlySet<Ip> = new Set()
  #listing: HoldSet | undefined

  /** Takes the holds of a heartbeat. `changed`: they differ from the known ones. `stopped`: it names them for the first time. */
  take(heartbeat: Heartbeat, at: number): { readonly changed: Iterable<Ip>; readonly stopped: readonly Hold[] } {
    const stopped = heartbeat.holds.filter((hold) => hold.stopped)
    const before = this.#stopped
    if (stopped.length > 0 || before.size > 0) this.#stopped = new Set(stopped.map(({ address }) => address))
    const changed = new Set<Ip>()
    if (stopped.length === 0 && this.matches(heartbeat)) {
      this.differsSince = undefined
      return { changed, stopped: [] }
    }
    for (const { address } of stopped) if (this.delete(address)) changed.add(address)
    if (heartbeat.holds.length - stopped.length === heartbeat.holdCount) this.#become(heartbeat.holds, changed)
    else for (const hold of heartbeat.holds) if (!hold.stopped && this.set(hold.address, hold)) changed.add(hold.address)
    this.differsSince = this.matches(heartbeat) ? undefined : (this.differsSince ?? at)
    return { changed, stopped: stopped.filter(({ address }) => !before.has(address)) }
  }

  /** Takes a piece of the list; addresses that are missing in all pieces are gone. */
  takePiece(heartbeat: Heartbeat): Iterable<Ip> {
    const listing = this.#listing ?? new HoldSet()
    this.#listing = listing
    const changed = new Set<Ip>()
    for (const hold of heartbeat.holds) {
      if (hold.stopped) continue
      listing.set(hold.address, hold)
      if (this.set(hold.address, hold)) changed.add(hold.address)
    }
    if (listing.matches(heartbeat)) {
      for (const address of [...this.addresses()]) if (!listing.has(address) && this.delete(address)) changed.add(address)
      this.differsSince = undefined
    }
    if (listing.size >= heartbeat.holdCount) this.#listing = undefined
    return changed
  }

  #become(holds: readonly Hold[], changed: Set<Ip>): void {
    const named = new Set(holds.map(({ address }) => address))
    for (const address of [...this.addresses()]) if (!named.has(address) && this.delete(address)) changed.add(address)
    for (const hold of holds) if (!hold.stopped && this.set(hold.address, hold)) changed.add(hold.address)
  }
}
