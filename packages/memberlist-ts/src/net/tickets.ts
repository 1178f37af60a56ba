import type { Clock } from './clock.ts'

/**
 * Lets callers await a broadcast. The pure state machine has no promises, so it carries a number, the ticket. It reports the
 * ticket when the broadcast ends: after the last retransmission, or because it is replaced, refused or has no receivers.
 */
export class Tickets {
  readonly #clock: Clock
  readonly #waiting = new Map<number, (isFinished: boolean) => void>()
  #last = 0

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Passes a new ticket to `start`. Resolves to true if `finish` is called with it in time, and otherwise to false. */
  wait(timeoutMs: number, start: (ticket: number) => void): Promise<boolean> {
    return new Promise((resolve) => {
      const ticket = ++this.#last
      const stop = this.#clock.after(timeoutMs, () => this.#end(ticket, false))
      this.#waiting.set(ticket, (isFinished) => {
        stop()
        resolve(isFinished)
      })
      start(ticket)
    })
  }

  finish(ticket: number): void {
    this.#end(ticket, true)
  }

  cancelAll(): void {
    for (const ticket of [...this.#waiting.keys()]) this.#end(ticket, false)
  }

  #end(ticket: number, isFinished: boolean): void {
    const waiting = this.#waiting.get(ticket)
    this.#waiting.delete(ticket)
    waiting?.(isFinished)
  }
}
