/**
 * The work queue of one link: which addresses to decide again next. A tick decides only a few, so that heartbeats still leave on time while
 * thousands of addresses move. The order is:
 *
 * 1. the queued addresses that clients have lately asked for,
 * 2. the other queued addresses, whose facts have changed,
 * 3. the addresses whose postponed step is due.
 *
 * All addresses are also resynced in turn, because a decision can change with time alone, as when a failback becomes due.
 */
import type { Ip } from '@clarion/inet'
import type { Step } from './contest.ts'

/** One call of `takeDue` or `takeResync` yields at most this many addresses. */
const MAX_PER_TICK = 50
/** The resync aims to visit all addresses within this time. With thousands of them, MAX_PER_TICK makes it longer. */
const RESYNC_MS = 2_000

/** A step, to take an address or to stop answering for it, that is decided but not due before `until`. */
interface Wait {
  readonly why: Step['why']
  readonly decidedAt: number
  readonly until: number
}

export class Agenda {
  readonly #queue = new Set<Ip>()
  /** The queued addresses that go first. */
  readonly #urgent = new Set<Ip>()
  readonly #waits = new Map<Ip, Wait>()
  /** All announced addresses. Only the keys are used. */
  readonly #table: ReadonlyMap<Ip, unknown>
  /** The position of the resync in `#table`. */
  #resync: Iterator<Ip> = [].values()

  constructor(table: ReadonlyMap<Ip, unknown>) {
    this.#table = table
  }

  // The queue

  get hasQueued(): boolean {
    return this.#queue.size > 0
  }

  enqueue(address: Ip): void {
    this.#queue.add(address)
  }

  dequeue(address: Ip): void {
    this.#queue.delete(address)
  }

  /** Moves a queued address ahead of the others, which can take seconds to work off. */
  hurry(address: Ip): void {
    if (this.#queue.has(address)) this.#urgent.add(address)
  }

  // Postponed steps

  get hasWaits(): boolean {
    return this.#waits.size > 0
  }

  /** Returns when the postponed step with this cause was first decided. A step with another cause starts a new wait. */
  decidedAt(address: Ip, why: Step['why']): number | undefined {
    const wait = this.#waits.get(address)
    return wait?.why === why ? wait.decidedAt : undefined
  }

  postpone(address: Ip, wait: Wait): void {
    this.#waits.set(address, wait)
  }

  cancelWait(address: Ip): void {
    this.#waits.delete(address)
  }

  cancelAllWaits(): void {
    this.#waits.clear()
  }

  // Taking work

  /** Removes and yields the next addresses. The caller may queue further ones meanwhile. */
  *takeDue(now: number): Iterable<Ip> {
    if (!this.hasQueued) for (const [address, { until }] of this.#waits) if (until <= now) this.#queue.add(address)
    for (const address of this.#urgentFirst().take(MAX_PER_TICK)) {
      this.#queue.delete(address)
      yield address
    }
  }

  /** Yields the next addresses of the resync. Their number is in proportion to the time since the last call. */
  *takeResync(elapsedMs: number): Iterable<Ip> {
    const share = Math.min(1, elapsedMs / RESYNC_MS)
    for (let left = Math.min(MAX_PER_TICK, Math.ceil(this.#table.size * share)); left > 0; left--) {
      const next = this.#resync.next()
      if (!next.done) yield next.value
      else this.#resync = this.#table.keys()
    }
  }

  *#urgentFirst(): Generator<Ip> {
    for (const address of this.#urgent) {
      this.#urgent.delete(address)
      if (this.#queue.has(address)) yield address
    }
    yield* this.#queue
  }
}
