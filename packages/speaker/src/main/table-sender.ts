import type { Clock } from '@clarion/program'

/** Entries in one message. 10,000 of them would block the worker for a third of a second, and others would count this node as dead. */
export const PIECE = 50
const PAUSE_MS = 2

/**
 * The table on its way to the worker: in pieces, so that the worker answers and sends heartbeats in between, and with pauses, because
 * Node reads all waiting messages at once, which takes the worker 50 ms with 10,000 entries.
 */
export class TableSender<Delta> {
  readonly #send: (deltas: readonly Delta[], isLast: boolean) => void
  readonly #clock: Clock
  readonly #pieceSize: number
  #unsent: readonly Delta[] = []
  #isPausing = false
  #waiting: readonly (() => void)[] = []

  constructor(send: (deltas: readonly Delta[], isLast: boolean) => void, clock: Clock, pieceSize = PIECE) {
    this.#send = send
    this.#clock = clock
    this.#pieceSize = pieceSize
  }

  add(deltas: readonly Delta[]): void {
    this.#unsent = [...this.#unsent, ...deltas]
    if (!this.#isPausing) this.#next()
  }

  /** Runs it when everything that was added is sent. */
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
