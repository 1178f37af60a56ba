import { DONE, refuse } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { type AnyEvent, type EventSource, eventAbout, eventKey, eventObject, repeatedEventPatch } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import type { ApiFailure } from '../client/failure.ts'

const MAX_ENTRIES = 4_000
const SWEEP_EVERY_ENTRIES = 128
const MAX_QUEUED = 10_000
const MAX_CONCURRENT_WRITES = 4
const BURST_TOKENS = 500
const TOKENS_PER_SECOND = 100
/** Recurrences of an event within this time are counted, and written together at its end. */
const MIN_UPDATE_INTERVAL_MS = 10_000

export interface EventRecorderOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly clock: Clock
  readonly wallNow: () => number
  /** The namespace in which Clarion is installed. It gets the events that are not about a Service, pod or Node. */
  readonly namespace: string
  readonly source: EventSource
  readonly instance: string
  readonly hash: (text: string) => string
  readonly failed: (failure: ApiFailure) => void
  /** Whether the object of the event is deleted, so that the event cannot occur again. */
  readonly isPast?: (event: AnyEvent) => boolean
}

interface EventEntry {
  /** A serial number that goes into the Event's name, so that an event that was forgotten and recurs gets a new object. */
  readonly number: number
  /** The latest occurrence. */
  event: AnyEvent
  /** How often the event has occurred. The count restarts if the API server has deleted the Event object. */
  count: number
  /** The count that the Event object has. It is 0 while there is no object. */
  written: number
  /** When the last write began, in monotonic milliseconds. */
  lastWrite: number
  /** A write is queued, or waits for its timer. */
  waiting: boolean
}

/**
 * Writes core/v1 Events, as MetalLB does. A repeated event raises the count of its object. The writes are queued, limited by a
 * token bucket and sent at low priority, so that no decision waits for an event.
 */
export class EventRecorder {
  readonly #options: EventRecorderOptions
  /** The recent events by `eventKey`, with the least recently recorded first. */
  readonly #entries = new Map<string, EventEntry>()
  readonly #queue: EventEntry[] = []
  #entriesCreated = 0
  #running = 0
  #tokens = BURST_TOKENS
  #refilledAt: number
  #awaitsToken = false
  #cancelTimers = new Set<() => void>()
  #isClosed = false
  /** Separates the events of this process from those of a former one. */
  readonly #processId: string

  constructor(options: EventRecorderOptions) {
    this.#options = options
    this.#refilledAt = options.clock.now()
    this.#processId = `${options.wallNow()} ${options.instance}`
  }

  /** Queues the event, and returns without waiting for its write. */
  record(event: AnyEvent): Outcome {
    const subject = eventKey(event)
    const entry = this.#entries.get(subject) ?? this.#createEntry(event)
    if (entry === undefined) return refuse('Unavailable', 'too many events wait to be written')
    entry.event = event
    entry.count++
    this.#entries.delete(subject)
    this.#entries.set(subject, entry)
    for (const oldest of this.#entries.keys()) {
      if (this.#entries.size <= MAX_ENTRIES) break
      this.#entries.delete(oldest)
    }
    this.#enqueue(entry)
    return DONE
  }

  close(): void {
    this.#isClosed = true
    for (const cancel of this.#cancelTimers) cancel()
    this.#queue.length = 0
  }

  #createEntry(event: AnyEvent): EventEntry | undefined {
    if (this.#queue.length >= MAX_QUEUED) return undefined
    if (this.#entriesCreated % SWEEP_EVERY_ENTRIES === 0) this.#forgetPast()
    return { number: ++this.#entriesCreated, event, count: 0, written: 0, lastWrite: Number.NEGATIVE_INFINITY, waiting: false }
  }

  /** Forgets the events of deleted objects. Those that are already queued are still written. */
  #forgetPast(): void {
    for (const [subject, { event }] of this.#entries) if (this.#options.isPast?.(event)) this.#entries.delete(subject)
  }

  #enqueue(entry: EventEntry): void {
    if (entry.waiting || this.#isClosed) return
    entry.waiting = true
    const wait = entry.lastWrite + MIN_UPDATE_INTERVAL_MS - this.#options.clock.now()
    if (wait <= 0) this.#queue.push(entry)
    else this.#runAndDrainAfter(wait, () => this.#queue.push(entry))
    this.#drain()
  }

  #drain(): void {
    while (!this.#isClosed && this.#running < MAX_CONCURRENT_WRITES && this.#queue.length > 0) {
      if (!this.#takeToken()) {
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

  /** Drains again when the next token is due. All queued events share this timer, because one each would fire all the time. */
  #awaitToken(): void {
    if (this.#awaitsToken) return
    this.#awaitsToken = true
    this.#runAndDrainAfter(1_000 / TOKENS_PER_SECOND, () => {
      this.#awaitsToken = false
    })
  }

  /** Refills the token bucket, and takes a token if there is one. */
  #takeToken(): boolean {
    const now = this.#options.clock.now()
    this.#tokens = Math.min(BURST_TOKENS, this.#tokens + ((now - this.#refilledAt) * TOKENS_PER_SECOND) / 1_000)
    this.#refilledAt = now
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
    const name = `${about.name}.${hash(`${eventKey(event)} ${this.#processId} ${number}`).slice(0, 16)}`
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
            body: repeatedEventPatch(event, count - 1, wallNow()),
            priority: 'low',
          })
    // A 409 means that an earlier POST has created the object, although its response was lost.
    if (answer.ok || (written === 0 && answer.status === 409)) entry.written = count
    else if (written > 0 && answer.status === 404) this.#restartCount(entry)
    else failed(answer)
  }

  /** Starts a new Event object after the server has deleted the old one, which it does after an hour. */
  #restartCount(entry: EventEntry): void {
    entry.count -= entry.written
    entry.written = 0
    entry.lastWrite = Number.NEGATIVE_INFINITY
    this.#enqueue(entry)
  }

  #runAndDrainAfter(ms: number, run: () => void): void {
    const cancel = this.#options.clock.after(ms, () => {
      this.#cancelTimers.delete(cancel)
      run()
      this.#drain()
    })
    this.#cancelTimers.add(cancel)
  }
}
