/** The result of a meter, which sends numbered packets to an echo. Points in time are milliseconds since the epoch. */
export interface MeterResult {
  readonly sent: number
  /** Packets that were answered, however late. */
  readonly answered: number
  readonly lost: number
  /** Answers beyond the first to the same packet. */
  readonly duplicates: number
  /** Answers to packets that were never sent. */
  readonly foreign: number
  /** The longest time without an answer while packets were being sent. */
  readonly longestGap: TimeSpan
  /** The longest series of lost packets; none without a loss. */
  readonly outage?: Outage
  /** The answering nodes, one entry for each change. */
  readonly answerers: readonly Answerer[]
}

/** Packets lost one after another. */
export interface Outage {
  /** When the first lost packet was sent. */
  readonly from: number
  /**
   * Milliseconds between sending the first lost packet and its predecessor. A long pause means that the meter was late, so `from`
   * is imprecise.
   */
  readonly pause: number
  /** When the packet after the last lost one was answered, or undefined if there is no such answer. */
  readonly until: number | undefined
  readonly lost: number
}

export interface TimeSpan {
  readonly from: number
  readonly ms: number
}

export interface Answerer {
  readonly node: string
  readonly from: number
  readonly until: number
  readonly answers: number
}

/** Matches answers with what was sent, by sequence number. */
export class MeterCount {
  /** The unanswered packets by sequence number: when each was sent, and how long after its predecessor. */
  readonly #waiting = new Map<number, { readonly at: number; readonly pause: number }>()
  /** The answer times of packets whose predecessor is unanswered, by sequence number. Each marks the end of an outage. */
  readonly #resumed = new Map<number, number>()
  readonly #answerers: Answerer[] = []
  #sent = 0
  #answered = 0
  #duplicates = 0
  #foreign = 0
  #begun: number | undefined
  #lastAnswer: number | undefined
  #lastSent: number | undefined
  #longest: TimeSpan = { from: 0, ms: 0 }

  /** Records a sent packet, and returns its sequence number, counted from 0. */
  sent(at: number): number {
    this.#begun ??= at
    this.#waiting.set(this.#sent, { at, pause: at - (this.#lastSent ?? at) })
    this.#lastSent = at
    return this.#sent++
  }

  /** Records an answer. Returns true if it is the first, or comes from another node than the last one. */
  answered(seq: number, node: string, at: number): boolean {
    if (!this.#waiting.delete(seq)) {
      if (Number.isInteger(seq) && seq >= 0 && seq < this.#sent) this.#duplicates++
      else this.#foreign++
      return false
    }
    this.#answered++
    if (this.#waiting.has(seq - 1)) this.#resumed.set(seq, at)
    this.#resumed.delete(seq + 1) // this packet was only late, so its successor's answer has ended no outage
    this.#longest = this.#longestGapUntil(at)
    this.#lastAnswer = at
    const last = this.#answerers.at(-1)
    if (last?.node === node) {
      this.#answerers[this.#answerers.length - 1] = { ...last, until: at, answers: last.answers + 1 }
      return false
    }
    this.#answerers.push({ node, from: at, until: at, answers: 1 })
    return true
  }

  result(): MeterResult {
    return {
      sent: this.#sent,
      answered: this.#answered,
      lost: this.#waiting.size,
      duplicates: this.#duplicates,
      foreign: this.#foreign,
      longestGap: this.#longestGapUntil(this.#lastSent ?? 0),
      ...this.#longestOutage(),
      answerers: this.#answerers,
    }
  }

  #longestOutage(): { readonly outage?: Outage } {
    const outages: Outage[] = []
    let next = Number.NaN
    for (const [seq, { at, pause }] of this.#waiting) {
      // A packet that directly follows a lost one extends that outage, and any other begins a new one.
      const before = (seq === next ? outages.pop() : undefined) ?? { from: at, pause, lost: 0 }
      next = seq + 1
      outages.push({ ...before, until: this.#resumed.get(next), lost: before.lost + 1 })
    }
    const [outage] = outages.toSorted((a, b) => b.lost - a.lost)
    return outage === undefined ? {} : { outage }
  }

  #longestGapUntil(at: number): TimeSpan {
    const from = this.#lastAnswer ?? this.#begun ?? at
    const ms = at - from
    return ms > this.#longest.ms ? { from, ms } : this.#longest
  }
}
