/**
 * The number of parallel writes: the greatest allowed, until the server refuses one (429 of its priority and fairness, or 503); then half
 * of it, and one more after each successful round (RFC 5681's rule for losses). A smaller number would shorten the wait of others, and cost
 * more: on two cores shared with the server, a write among four costs it a fifth more than one among sixteen
 * (docs/design/speed-and-memory.md).
 */
export interface Window {
  readonly size: number
  /** Successful answers of this round. A round has as many answers as writes are allowed in parallel. */
  readonly heard: number
}

export interface Answered {
  /** Parallel writes when it came, this one included. */
  readonly underWay: number
  /** Too many requests, or no capacity (429, 503). */
  readonly pushedBack: boolean
}

const FEWEST = 2
export const MAX_IN_FLIGHT = 24
/** Fewer than the conditions that are written at a time, so that events do not take half of a busy server from them. */
const FEW = 3

export const FIRST_WINDOW: Window = { size: MAX_IN_FLIGHT, heard: 0 }

export function afterAnswer({ size, heard }: Window, { underWay, pushedBack }: Answered): Window {
  if (pushedBack) return { size: Math.max(FEWEST, size >> 1), heard: 0 }
  if (underWay < size) return { size, heard } // there was room left: the answer does not show that more would work
  return heard + 1 < size ? { size, heard: heard + 1 } : { size: Math.min(MAX_IN_FLIGHT, size + 1), heard: 0 }
}

/**
 * A task of `high` priority is the next to begin. One of `low` priority begins only while fewer than three tasks run, half of the places
 * are free and no other task waits.
 */
export type Priority = 'high' | 'normal' | 'low'

/** Runs so many tasks at a time; the limit is read whenever a task may begin. The others wait in the order of arrival. */
export class Slots {
  readonly #count: () => number
  readonly #waiting: (() => void)[] = []
  readonly #waitingLow: (() => void)[] = []
  #busy = 0

  constructor(count: () => number) {
    this.#count = count
  }

  /** The number of running tasks. */
  get busy(): number {
    return this.#busy
  }

  async run<T>(task: () => Promise<T>, priority: Priority = 'normal'): Promise<T> {
    await new Promise<void>((begin) => {
      const line = priority === 'low' ? this.#waitingLow : this.#waiting
      if (priority === 'high') line.unshift(begin)
      else line.push(begin)
      this.#beginWhatMay()
    })
    try {
      return await task()
    } finally {
      this.#busy--
      this.#beginWhatMay()
    }
  }

  #beginWhatMay(): void {
    for (let begin = this.#next(); begin !== undefined; begin = this.#next()) {
      this.#busy++
      begin()
    }
  }

  #next(): (() => void) | undefined {
    const count = this.#count()
    if (this.#waiting.length > 0) return this.#busy < count ? this.#waiting.shift() : undefined
    return this.#busy < Math.min(FEW, count / 2) ? this.#waitingLow.shift() : undefined
  }
}
