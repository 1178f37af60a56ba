import { isRefusal, type Refusals, refuse, type WantedWrite } from '@clarion/cluster'
import type { EffectRefusal, Outcome } from '@clarion/core'
import type { Clock } from '@clarion/program/clock'
import { type Spacing, waitAfter } from '../client/backoff.ts'
import { MAX_IN_FLIGHT, Slots } from '../client/window.ts'

const AGAIN: Spacing = { first: 1_000, longest: 10_000 } // ms: reports catch up as soon as the watches do
const PAUSE_AFTER_FAILURE_MS = 1_000

type Attempt = () => Promise<Outcome>

export interface Report extends WantedWrite {
  /** The failures which show that the write is not needed. */
  readonly endsWith?: readonly EffectRefusal[]
  /** Asked before each repetition. */
  readonly isWanted?: () => boolean
}

interface Entry {
  report: Report
  outages: number
  running: boolean
  next: { readonly attempt: Attempt; readonly result: PromiseWithResolvers<Outcome> } | undefined
  cancelRetry: () => void
}

/**
 * Writes of a state: only the last one of each object counts, and it is repeated until it is done. The caller gets the result of the first
 * try; after an outage the write is repeated within seconds, and after any other failure at its turn among the `Refusals`.
 */
export class Latest {
  readonly #clock: Clock
  readonly #random: () => number
  readonly #refusals: Refusals
  readonly #entries = new Map<string, Entry>()
  readonly #slots = new Slots(() => MAX_IN_FLIGHT)
  #closed = false

  constructor(clock: Clock, random: () => number, refusals: Refusals) {
    this.#refusals = refusals
    this.#clock = clock
    this.#random = random
  }

  /** Attempts of one object never run in parallel. One that is replaced before it begins gets the outcome of its replacement. */
  run(report: Report, attempt: Attempt): Promise<Outcome> {
    const entry = this.#entries.get(report.object) ?? {
      report,
      outages: 0,
      running: false,
      next: undefined,
      cancelRetry: () => {},
    }
    this.#entries.set(report.object, entry)
    entry.report = report
    entry.cancelRetry()
    const result = entry.next?.result ?? Promise.withResolvers<Outcome>()
    entry.next = { attempt, result }
    if (!entry.running) void this.#tryNewest(entry)
    return result.promise
  }

  /** Repeats a former write, unless a write of the object is under way: that one is newer. */
  repeat(report: Report, attempt: Attempt): void {
    if (!this.#entries.has(report.object)) void this.run(report, attempt)
  }

  /**
   * Runs an attempt of which there may be thousands. They wait here, before their requests are built. A failed one keeps its slot for a
   * second, so that the tries at a server that is away do not grow with the number of Services.
   */
  pace(attempt: Attempt): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const runAndPause = async (): Promise<void> => {
        const outcome = await attempt()
        resolve(outcome)
        if (isServerAway(outcome) && !this.#closed)
          await new Promise<void>((end) => this.#clock.after(PAUSE_AFTER_FAILURE_MS, end))
      }
      this.#slots.run(runAndPause).catch(reject)
    })
  }

  close(): void {
    this.#closed = true
    for (const { cancelRetry } of this.#entries.values()) cancelRetry()
  }

  async #tryNewest(entry: Entry): Promise<void> {
    entry.running = true
    while (entry.next !== undefined) {
      const { attempt, result } = entry.next
      entry.next = undefined
      const outcome = this.#closed ? refuse('Unavailable', 'closed') : await attempt()
      result.resolve(outcome)
      if (entry.next === undefined) this.#noteOutcome(entry, attempt, outcome)
    }
    entry.running = false
  }

  #noteOutcome(entry: Entry, attempt: Attempt, outcome: Outcome): void {
    const { report } = entry
    const again = () => {
      if (entry.running) return // A newer write is under way, and its outcome counts.
      if (report.isWanted?.() === false) this.#end(report)
      else void this.run(report, attempt)
    }
    if (this.#closed || outcome.done || report.endsWith?.includes(outcome.why)) this.#end(report)
    else if (!isServerAway(outcome)) this.#refusals.add(report, outcome, again)
    else if (!this.#refusals.note(report, outcome, again))
      entry.cancelRetry = this.#clock.after(waitAfter(++entry.outages, AGAIN, this.#random), again)
  }

  #end({ object }: Report): void {
    this.#entries.delete(object)
    this.#refusals.end(object)
  }
}

function isServerAway(outcome: Outcome): boolean {
  return !outcome.done && outcome.why === 'Unavailable' && !isRefusal(outcome)
}
