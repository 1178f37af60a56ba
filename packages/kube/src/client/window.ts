/**
 * A congestion window for concurrent writes, like TCP's (RFC 5681). It starts at its maximum, halves when the API server pushes
 * back with a 429 or 503, and grows by one after each successful round in which it was full.
 *
 * A smaller maximum would delay other clients less, but cost the server more: on two shared cores, a write costs it a fifth more
 * with four in flight than with sixteen (docs/design/speed-and-memory.md).
 */
export interface Window {
  readonly size: number
  /** Successful answers of this round. A round has as many answers as writes are allowed in parallel. */
  readonly successes: number
}

export interface Answered {
  /** How many writes were in flight when the response came, including its own. */
  readonly inFlight: number
  /** The response was a 429 or a 503. */
  readonly pushedBack: boolean
}

const MIN_WINDOW_SIZE = 2
export const MAX_IN_FLIGHT = 24
/**
 * Events have low priority. They get fewer slots than the writes of conditions use, so that they cannot take half of a busy
 * server.
 */
const LOW_PRIORITY_SLOTS = 3

export const FIRST_WINDOW: Window = { size: MAX_IN_FLIGHT, successes: 0 }

export function resizeWindow({ size, successes }: Window, { inFlight, pushedBack }: Answered): Window {
  if (pushedBack) return { size: Math.max(MIN_WINDOW_SIZE, size >> 1), successes: 0 }
  if (inFlight < size) return { size, successes } // there was room left: the answer does not show that more would work
  return successes + 1 < size ? { size, successes: successes + 1 } : { size: Math.min(MAX_IN_FLIGHT, size + 1), successes: 0 }
}

/**
 * A task of `high` priority is the next to begin. One of `low` priority begins only while fewer than LOW_PRIORITY_SLOTS tasks
 * run, more than half of the slots are free, and no task of a higher priority waits.
 */
export type Priority = 'high' | 'normal' | 'low'

/** A semaphore with priorities, whose limit may change at any time. Tasks of normal or low priority start in the order of arrival. */
export class Slots {
  readonly #limit: () => number
  readonly #waiting: (() => void)[] = []
  readonly #waitingLow: (() => void)[] = []
  #busy = 0

  constructor(limit: () => number) {
    this.#limit = limit
  }

  /** The number of running tasks. */
  get busy(): number {
    return this.#busy
  }

  async run<T>(task: () => Promise<T>, priority: Priority = 'normal'): Promise<T> {
    await new Promise<void>((begin) => {
      const queue = priority === 'low' ? this.#waitingLow : this.#waiting
      if (priority === 'high') queue.unshift(begin)
      else queue.push(begin)
      this.#fillSlots()
    })
    try {
      return await task()
    } finally {
      this.#busy--
      this.#fillSlots()
    }
  }

  #fillSlots(): void {
    for (let begin = this.#dequeue(); begin !== undefined; begin = this.#dequeue()) {
      this.#busy++
      begin()
    }
  }

  #dequeue(): (() => void) | undefined {
    const limit = this.#limit()
    if (this.#waiting.length > 0) return this.#busy < limit ? this.#waiting.shift() : undefined
    return this.#busy < Math.min(LOW_PRIORITY_SLOTS, limit / 2) ? this.#waitingLow.shift() : undefined
  }
}
