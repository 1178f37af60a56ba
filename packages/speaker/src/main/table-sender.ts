import type { Clock } from '@clarion/program'

/**
 * The default number of entries in one message. A message with 10,000 would block the worker for a third of a second, in which it sends no
 * heartbeat.
 */
export const PIECE = 50
const PAUSE_MS = 2

/**
 * Sends changes of a table to the worker in pieces, so that the worker can answer ARP and send heartbeats in between. It pauses between
 * the pieces, because Node reads all waiting messages at once, which takes the worker 50 ms for 10,000 entries.
 */
export class TableSender<Delta> {
  readonly #send: (deltas: readonly Delta[], isLast: boolean) => void
  readonly #clock: Clock
  readonly #pieceSize: number
  #unsent: readonly Delta[] = []
  #isPausing = false
  /** The callbacks of `whenSent`. */
  #waiting: readonly (() => void)[] = []

  constructor(send: (deltas: readonly Delta[], isLast: boolean) => void, clock: Clock, pieceSize = PIECE) {
    this.#send = send
    this.#clock = clock
    this.#pieceSize = pieceSize
  }

  /** Queues deltas. Unless earlier ones are still waiting, it sends the first piece at once, even if the list is empty. */
  add(deltas: readonly Delta[]): void {
    this.#unsent = [...this.#unsent, ...deltas]
    if (!this.#isPausing) this.#next()
  }

  /** Calls `run` as soon as all added deltas have been sent, which may be at once. */
  whenSent(run: () => void): void {
    if (this.#isPausing) this.#waiting = [...this.#waiting, run]
    else run()
  }

  #next(): void {
    const piece = this.#unsent.slice(0, this.#pieceSize)
    this.#unsent = this.#unsent.slice(this.#pieceSize)
    this.#isPausing = this.#unsent.length > 0
    this.#send(piece, !this.#isPausing)
    if (this.#isPausing) return void this.#clock.after(PAUSE_MS, () => this.#next())
    const waiting = this.#waiting
    this.#waiting = []
    for (const run of waiting) run()
  }
}
