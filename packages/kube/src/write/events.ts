import { DONE, refuse } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { type AnyEvent, type EventSource, eventAbout, eventAgain, eventObject, eventSubject } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import type { ApiFailure } from '../client/failure.ts'

const REMEMBERED = 4_000 // subjects
const SWEEP_EVERY = 128 // new subjects
const WAITING = 10_000 // events not yet written
const AT_ONCE = 4
const BURST = 500
const PER_SECOND = 100
const AGAIN_AFTER = 10_000 // ms: a more frequent event is counted, and written then

export interface EventRecorderOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly clock: Clock
  readonly wallNow: () => number
  /** Our namespace: it has the events about no single Service. */
  readonly namespace: string
  readonly source: EventSource
  readonly instance: string
  readonly hash: (text: string) => string
  readonly failed: (failure: ApiFailure) => void
  /** Whether the object of the event is deleted, so that the event cannot occur again. */
  readonly isPast?: (event: AnyEvent) => boolean
}

interface EventEntry {
  /** Counts the entries of this process: an event that was forgotten and occurs again has another object. */
  readonly number: number
  readonly event: AnyEvent
  /** The number of occurrences, and the number in the object; 0: there is no object yet. */
  count: number
  written: number
  /** On the clock. */
  lastWrite: number
  waiting: boolean
}

/**
 * Events as `kubectl describe` shows them (core/v1, as MetalLB writes them). A repeated event is counted in its object. They are written
 * when few other writes wait, so many a second: no decision waits for an event.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions
  readonly #entry = new Map<string, EventEntry>() // the longest silence first
  readonly #queue: EventEntry[] = []
  #made = 0
  #running = 0
  #tokens = BURST
  #filled: number
  #awaitsToken = false
  #cancel = new Set<() => void>()
  #closed = false
  /** Separates the events of this process from those of a former one. */
  readonly #life: string

  constructor(options: EventRecorderOptions) {
    this.#options = options
    this.#filled = options.clock.now()
    this.#life = `${options.wallNow()} ${options.instance}`
  }

  /** Resolves when it is queued. */
  record(event: AnyEvent): Outcome {
    const subject = eventSubject(event)
    const entry = this.#entry.get(subject) ?? this.#first(event)
    if (entry === undefined) return refuse('Unavailable', 'too many events wait to be written')
    entry.count++
    this.#entry.delete(subject)
    this.#entry.set(subject, entry)
    for (const oldest of this.#entry.keys()) {
      if (this.#entry.size <= REMEMBERED) break
      this.#entry.delete(oldest)
    }
    this.#enqueue(entry)
    return DONE
  }

  close(): void {
    this.#closed = true
    for (const cancel of this.#cancel) cancel()
    this.#queue.length = 0
  }

  #first(event: AnyEvent): EventEntry | undefined {
    if (this.#queue.length >= WAITING) return undefined
    if (this.#made % SWEEP_EVERY === 0) this.#forgetPast()
    return { number: ++this.#made, event, count: 0, written: 0, lastWrite: Number.NEGATIVE_INFINITY, waiting: false }
  }

  /** An event that waits is still written. */
  #forgetPast(): void {
    for (const [subject, { event }] of this.#entry) if (this.#options.isPast?.(event)) this.#entry.delete(subject)
  }

  #enqueue(entry: EventEntry): void {
    if (entry.waiting || this.#closed) return
    entry.waiting = true
    const wait = entry.lastWrite + AGAIN_AFTER - this.#options.clock.now()
    if (wait <= 0) this.#queue.push(entry)
    else this.#after(wait, () => this.#queue.push(entry))
    this.#drain()
  }

  #drain(): void {
    while (!this.#closed && this.#running < AT_ONCE && this.#queue.length > 0) {
      if (!this.#take()) {
        this.#awaitToken()
        return
      }
      const entry = this.#queue.shift()
      if (entry === undefined) return
      this.#running++
      void this.#write(entry).then(() => {
        this.#running--
        this.#drain()
      })
    }
  }

  /** One timer for all waiting events: one each would fire all the time. */
  #awaitToken(): void {
    if (this.#awaitsToken) return
    this.#awaitsToken = true
    this.#after(1_000 / PER_SECOND, () => {
      this.#awaitsToken = false
    })
  }

  /** Takes one token, if there is one. */
  #take(): boolean {
    const now = this.#options.clock.now()
    this.#tokens = Math.min(BURST, this.#tokens + ((now - this.#filled) * PER_SECOND) / 1_000)
    this.#filled = now
    if (this.#tokens < 1) return false
    this.#tokens--
    return true
  }

  async #write(entry: EventEntry): Promise<void> {
    const { client, clock, namespace, source, instance, hash, wallNow, failed } = this.#options
    entry.waiting = false
    entry.lastWrite = clock.now()
    const { number, event, count, written } = entry
    const about = eventAbout(event, namespace)
    const name = `${about.name}.${hash(`${eventSubject(event)} ${this.#life} ${number}`).slice(0, 16)}`
    const path = `/api/v1/namespaces/${about.namespace}/events`
    const answer =
      written === 0
        ? await client.request({
            method: 'POST',
            path,
            body: { ...eventObject(event, { name, about, source, instance }, wallNow()), count },
            priority: 'low',
          })
        : await client.request({
            method: 'PATCH',
            path: `${path}/${name}`,
            patch: 'merge',
            body: eventAgain(count - 1, wallNow()),
            priority: 'low',
          })
    // 409: an earlier request had no answer, and made the object
    if (answer.ok || (written === 0 && answer.status === 409)) entry.written = count
    else if (written > 0 && answer.status === 404) this.#restartCount(entry)
    else failed(answer)
  }

  /** The server deletes events after an hour: a later occurrence is a first one again. */
  #restartCount(entry: EventEntry): void {
    entry.count -= entry.written
    entry.written = 0
    entry.lastWrite = Number.NEGATIVE_INFINITY
    this.#enqueue(entry)
  }

  #after(ms: number, run: () => void): void {
    const cancel = this.#options.clock.after(ms, () => {
      this.#cancel.delete(cancel)
      run()
      this.#drain()
    })
    this.#cancel.add(cancel)
  }
}
