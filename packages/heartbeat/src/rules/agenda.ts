/**
 * The work queue of one link: which addresses to settle (decide again) next. These are the addresses whose facts have changed, and those
 * whose wait is over. All others are also resynced in turn, because a decision can change with time alone.
 */
import type { Ip } from '@clarion/inet'
import type { Step } from './contest.ts'
import { SETTLE_ROUND_MS } from './timing.ts'

/** One call of `takeDue` or `takeTurn` yields at most this many addresses. */
const MAX_PER_TICK = 50

/** A postponed step. `since` is when it was first decided, and `until` is when it is due. */
interface Wait {
  readonly why: Step['why']
  readonly since: number
  readonly until: number
}

export class Agenda {
  /** The addresses to settle as soon as this speaker is allowed to take addresses on the link. */
  readonly due = new Set<Ip>()
  /** The addresses for which a step (take or stop) is decided, but must still wait. waits.ts says how long. */
  readonly waits = new Map<Ip, Wait>()
  /** The due addresses that clients have recently requested. They are settled first. */
  readonly #urgent = new Set<Ip>()
  /** All announced addresses. Only the keys are used. */
  readonly #table: ReadonlyMap<Ip, unknown>
  /** The position of the periodic resync in `#table`. */
  #round: Iterator<Ip> = [].values()

  constructor(table: ReadonlyMap<Ip, unknown>) {
    this.#table = table
  }

  get isEmpty(): boolean {
    return this.due.size === 0 && this.waits.size === 0
  }

  /** Returns since when the address has been waiting for a step with this cause. A step with another cause starts a new wait. */
  waitsSince(address: Ip, why: Step['why']): number | undefined {
    const wait = this.waits.get(address)
    return wait?.why === why ? wait.since : undefined
  }

  /** Moves a due address ahead of the backlog, which can take seconds to work off. */
  hurry(address: Ip): void {
    if (this.due.has(address)) this.#urgent.add(address)
  }

  /** Removes and yields the next due addresses. Those whose wait is over become due only once the backlog is empty. */
  *takeDue(now: number): Iterable<Ip> {
    if (this.due.size === 0) for (const [address, { until }] of this.waits) if (until <= now) this.due.add(address)
    for (const address of this.#listDue().take(MAX_PER_TICK)) {
      this.due.delete(address)
      yield address
    }
  }

  /** Yields the next addresses of the periodic resync. Their number is in proportion to the time since the last call. */
  *takeTurn(elapsedMs: number): Iterable<Ip> {
    const share = Math.min(1, elapsedMs / SETTLE_ROUND_MS)
    for (let left = Math.min(MAX_PER_TICK, Math.ceil(this.#table.size * share)); left > 0; left--) {
      const next = this.#round.next()
      if (!next.done) yield next.value
      else this.#round = this.#table.keys()
    }
  }

  *#listDue(): Generator<Ip> {
    for (const address of this.#urgent) {
      this.#urgent.delete(address)
      if (this.due.has(address)) yield address
    }
    yield* this.due
  }
}
