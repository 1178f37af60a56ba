/**
 * Sends the worker the changes of the table, each with its revision. The revision is the newest resourceVersion seen, by which speakers tell
 * whose facts are newer. It is also polled, because watch bookmarks advance it even when no object changes.
 */
import type { TableDelta } from '@clarion/core'
import type { AnnouncerOptions } from '../announcer.ts'
import { TableSender } from '../table-sender.ts'

const POLL_MS = 5_000
/**
 * After a change of the table, the revision is polled more often. The best candidate has 3 s to take a new address from a quicker node,
 * but may do so only if its revision is not behind that of the link owner.
 */
const FAST_POLLS = { everyMs: 500, forMs: 2_000 }

interface TableFeedOptions extends Pick<AnnouncerOptions, 'cluster' | 'clock' | 'send'> {
  /** Returns the number of addresses that the table has once all changes have arrived. */
  readonly finalSize: () => number
}

export class TableFeed {
  readonly #options: TableFeedOptions
  readonly #sender: TableSender<TableDelta>
  #sentRevision: bigint | undefined
  #fastPollsUntil = Number.NEGATIVE_INFINITY
  #cancelPoll = (): void => {}

  constructor(options: TableFeedOptions) {
    const { cluster, clock, send, finalSize } = options
    this.#options = options
    this.#sender = new TableSender<TableDelta>((deltas, isLast) => {
      // Only the last piece of a change has a revision, because the table is incomplete before.
      const revision = isLast ? cluster.revision?.() : undefined
      if (isLast) this.#sentRevision = revision
      send({ type: 'table', deltas, finalSize: finalSize(), revision })
    }, clock)
  }

  add(deltas: readonly TableDelta[]): void {
    this.#sender.add(deltas)
  }

  /** Calls `run` as soon as all added deltas have been sent, which may be at once. */
  whenSent(run: () => void): void {
    this.#sender.whenSent(run)
  }

  /** Sends the revision if it has changed, now and then periodically until `stop`. */
  pollRevision = (): void => {
    const { cluster, clock } = this.#options
    if (cluster.revision === undefined) return
    if (cluster.revision() !== this.#sentRevision) this.add([]) // An empty change carries the new revision to the worker.
    this.#cancelPoll = clock.after(clock.now() < this.#fastPollsUntil ? FAST_POLLS.everyMs : POLL_MS, this.pollRevision)
  }

  pollFasterForAWhile(): void {
    const { clock } = this.#options
    const isFastAlready = clock.now() < this.#fastPollsUntil
    this.#fastPollsUntil = clock.now() + FAST_POLLS.forMs
    if (isFastAlready) return
    this.#cancelPoll()
    this.#cancelPoll = clock.after(FAST_POLLS.everyMs, this.pollRevision)
  }

  stop(): void {
    this.#cancelPoll()
  }
}
