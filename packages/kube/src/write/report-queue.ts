import { isRefusal, type Refusals, refuse, type WantedWrite } from '@clarion/cluster'
import type { EffectRefusal, Outcome } from '@clarion/core'
import type { Backoff } from '@clarion/program/backoff'
import { type Clock, pause } from '@clarion/program/clock'
import { RetryQueue } from '@clarion/program/retry-queue'
import { MAX_IN_FLIGHT, Slots } from '../client/window.ts'

/**
 * This backoff's limit equals that of FAST_BACKOFF, which watches use, so that statuses catch up as soon after an outage as the
 * cache does.
 */
const OUTAGE_BACKOFF: Backoff = { first: 1_000, longest: 10_000 }
const PAUSE_AFTER_FAILURE_MS = 1_000

type Attempt = () => Promise<Outcome>

/** Describes a write of desired state, such as a status, which is retried until it succeeds or a newer one replaces it. */
export interface Report extends WantedWrite {
  /** The failures that end the retries, because they show that the write is not needed. */
  readonly endsWith?: readonly EffectRefusal[]
  /** Called before each retry. If it returns false, the write is dropped. */
  readonly isWanted?: () => boolean
}

interface Entry {
  report: Report
  running: boolean
  /** The newest write that has not begun yet. */
  next: { readonly attempt: Attempt; readonly result: PromiseWithResolvers<Outcome> } | undefined
}

/**
 * A work queue that keeps only the newest write of each object, and retries it until it succeeds or its `Report` ends it. The
 * caller gets the outcome of the first try. Retries during an outage have their own backoff. Once a write has failed otherwise,
 * `Refusals` schedules them.
 */
export class ReportQueue {
  readonly #clock: Clock
  readonly #outageRetries: RetryQueue<string>
  readonly #refusals: Refusals
  readonly #entries = new Map<string, Entry>()
  readonly #slots = new Slots(() => MAX_IN_FLIGHT)
  #isClosed = false

  constructor(clock: Clock, random: () => number, refusals: Refusals) {
    this.#refusals = refusals
    this.#clock = clock
    this.#outageRetries = new RetryQueue(clock, random, OUTAGE_BACKOFF)
  }

  /** Attempts of one object never run in parallel. One that is replaced before it begins gets the outcome of its replacement. */
  run(report: Report, attempt: Attempt): Promise<Outcome> {
    const entry = this.#entries.get(report.object) ?? { report, running: false, next: undefined }
    this.#entries.set(report.object, entry)
    entry.report = report
    this.#outageRetries.cancel(report.object)
    const result = entry.next?.result ?? Promise.withResolvers<Outcome>()
    entry.next = { attempt, result }
    if (!entry.running) void this.#tryNewest(entry)
    return result.promise
  }

  /** Queues an earlier write again, unless a write of the same object is pending, which would be newer. */
  repeat(report: Report, attempt: Attempt): void {
    if (!this.#entries.has(report.object)) void this.run(report, attempt)
  }

  /**
   * Limits the concurrency of writes that come in thousands. They wait here, before their requests are built. One that finds the
   * server unavailable keeps its slot for a second, so that the rate of tries during an outage does not grow with the number of
   * Services.
   */
  pace(attempt: Attempt): Promise<Outcome> {
    return new Promise((resolve, reject) => {
      const runAndPause = async (): Promise<void> => {
        const outcome = await attempt()
        resolve(outcome)
        if (isServerAway(outcome) && !this.#isClosed) await pause(PAUSE_AFTER_FAILURE_MS, this.#clock)
      }
      this.#slots.run(runAndPause).catch(reject)
    })
  }

  close(): void {
    this.#isClosed = true
    this.#outageRetries.stop()
  }

  async #tryNewest(entry: Entry): Promise<void> {
    entry.running = true
    while (entry.next !== undefined) {
      const { attempt, result } = entry.next
      entry.next = undefined
      const outcome = this.#isClosed ? refuse('Unavailable', 'closed') : await attempt()
      result.resolve(outcome)
      if (entry.next === undefined) this.#noteOutcome(entry, attempt, outcome)
    }
    entry.running = false
  }

  #noteOutcome(entry: Entry, attempt: Attempt, outcome: Outcome): void {
    const { report } = entry
    const retry = () => {
      if (entry.running) return // A newer write is under way, and its outcome counts.
      if (report.isWanted?.() === false) this.#end(report)
      else void this.run(report, attempt)
    }
    const isFinished = this.#isClosed || outcome.done || report.endsWith?.includes(outcome.why)
    if (isFinished) {
      this.#end(report)
    } else if (isServerAway(outcome)) {
      // A write that was refused before the outage stays with `Refusals`.
      const isScheduled = this.#refusals.note(report, outcome, retry)
      if (!isScheduled) this.#outageRetries.failed(report.object, retry)
    } else {
      this.#refusals.add(report, outcome, retry)
    }
  }

  #end({ object }: Report): void {
    this.#entries.delete(object)
    this.#outageRetries.forget(object)
    this.#refusals.end(object)
  }
}

function isServerAway(outcome: Outcome): boolean {
  return !outcome.done && outcome.why === 'Unavailable' && !isRefusal(outcome)
}
