/** Lets many writes wait for one read of the API server, and repeats the read while it fails. */
import type { ReadFailure } from '@clarion/cluster'
import { backoffMs, type Clock, FAST_BACKOFF } from '@clarion/program'

/** A caller that comes during a read needs a later one. Some reads may overlap, so that it seldom waits for two in a row. */
const MAX_READS_IN_FLIGHT = 4
/** Callers sit out a short run of failures. A run that has lasted this long and has this many is an outage, which they must report. */
const OUTAGE = { ms: 5_000, failures: 2 }

export interface SharedReadOptions {
  readonly clock: Clock
  readonly random: () => number
  readonly read: () => Promise<ReadFailure | undefined>
  /** Is called when an outage begins, and with undefined when it ends. */
  readonly onOutage: (failure: ReadFailure | undefined) => void
}

type Caller = (isRead: boolean) => void

export class SharedRead {
  readonly #options: SharedReadOptions
  readonly #waiting = new Set<Caller>()
  /** Whether a caller or an outage needs a read that has not begun yet. */
  #isDue = false
  #readsInFlight = 0
  /** The present run of failures, and when its first read began. */
  #failures: { readonly count: number; readonly since: number } | undefined
  #isOutage = false
  #cancelBackoff: (() => void) | undefined
  #isStopped = false

  constructor(options: SharedReadOptions) {
    this.#options = options
  }

  /** Resolves with true when a read has succeeded that began after this call, and with false during an outage. */
  wait(): Promise<boolean> {
    if (this.#isOutage || this.#isStopped) return Promise.resolve(false)
    const { promise, resolve } = Promise.withResolvers<boolean>()
    this.#waiting.add(resolve)
    this.#isDue = true
    queueMicrotask(() => this.#startIfDue()) // The callers of one pass share a read.
    return promise
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelBackoff?.()
    this.#answer([...this.#waiting], false)
  }

  #startIfDue(): void {
    const mustWait = this.#cancelBackoff !== undefined || this.#readsInFlight >= MAX_READS_IN_FLIGHT
    if (this.#isDue && !mustWait && !this.#isStopped) void this.#read()
  }

  async #read(): Promise<void> {
    const callers = [...this.#waiting]
    const startedAt = this.#options.clock.now()
    this.#isDue = false
    this.#readsInFlight++
    const failure = await this.#options.read()
    this.#readsInFlight--
    if (this.#isStopped) return
    if (failure === undefined) this.#noteSuccess(callers)
    else this.#noteFailure(failure, startedAt)
    this.#startIfDue()
  }

  #noteSuccess(callers: readonly Caller[]): void {
    const wasOutage = this.#isOutage
    this.#failures = undefined
    this.#isOutage = false
    this.#answer(callers, true)
    if (wasOutage) this.#options.onOutage(undefined)
  }

  #noteFailure(failure: ReadFailure, startedAt: number): void {
    const { clock, random, onOutage } = this.#options
    const { count, since } = { count: (this.#failures?.count ?? 0) + 1, since: this.#failures?.since ?? startedAt }
    this.#failures = { count, since }
    this.#isDue = true
    this.#cancelBackoff ??= clock.after(backoffMs(count, FAST_BACKOFF, random, failure.retryAfter), () => {
      this.#cancelBackoff = undefined
      this.#startIfDue()
    })
    if (this.#isOutage || count < OUTAGE.failures || clock.now() - since < OUTAGE.ms) return
    this.#isOutage = true
    this.#answer([...this.#waiting], false)
    onOutage(failure)
  }

  #answer(callers: readonly Caller[], isRead: boolean): void {
    for (const caller of callers) if (this.#waiting.delete(caller)) caller(isRead)
  }
}
