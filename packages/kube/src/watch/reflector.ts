/**
 * During an outage each watch backs off, and the first answer to any request ends all these waits within a second.
 *
 * Parsing and checking the lists of Services and claims, with their garbage collection, takes two thirds of a restarted controller's
 * start. Neither smaller pages nor a larger young generation shorten that measurably.
 */
import type { StaleReason } from '@clarion/cluster'
import { at, type Collection, textAt, withQuery } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import { pause, SELDOM, SOON, waitAfter } from '../client/backoff.ts'
import type { ApiClient } from '../client/client.ts'
import { type ApiFailure, answered, isOutage, noAnswer } from '../client/failure.ts'
import { fromJson } from '../client/json.ts'
import { isNewer, type Sink } from './store.ts'

/** A page is in memory as bytes, text and objects at once, and a Node is ten times as large as a Service. */
const PAGE_CHARACTERS = 600_000
const PAGE_OBJECTS = { least: 25, most: 500 }
/** A starting server answers 403 until it has read its roles. So long after an outage, no refusal counts as lasting. */
const STARTING_MS = 15_000
/** The watches of all nodes spread their return to a server over this time. */
const RETURN_WITHIN_MS = 1_000
const BRIEF = 2_000 // ms: a shorter watch counts as a failure, whatever its end

export interface Timing {
  /** Seconds until the server closes a watch regularly. */
  readonly watchSeconds: number
  /**
   * Milliseconds without a byte after which a watch is opened again. That need not be a failure: without changes a server may send its
   * first bookmark after ten minutes. Pings find a dead server, but not over HTTP/1.1.
   */
  readonly silence: number
}

export const TIMING: Timing = { watchSeconds: 270, silence: 300_000 }

export interface ReflectorOptions {
  readonly client: Pick<ApiClient, 'request' | 'watch'> & Partial<Pick<ApiClient, 'returned'>>
  readonly collection: Collection
  readonly sink: Sink
  readonly clock: Clock
  readonly random: () => number
  readonly timing: Timing
  /** The collection is followed, or why not. */
  readonly onTrouble: (trouble: { readonly why: StaleReason; readonly message: string } | undefined) => void
  /** A server without the kind is normal: there are no objects then; called when that is new. */
  readonly absent?: ((failure: ApiFailure) => void) | undefined
  /** A refusal counts as absence too: older roles do not allow the kind. */
  readonly mayBeForbidden?: boolean | undefined
  /** Called before the first object of a list that is older than what the server sent earlier. */
  readonly rewound?: (() => void) | undefined
}

/** Follows a collection at the server: lists it, watches it, and begins again whenever necessary. */
export class Reflector {
  readonly #options: ReflectorOptions
  readonly #stop = new AbortController()
  readonly #read = Promise.withResolvers<void>()
  /** It is resolved by the next list that is whole, or that the server refuses. */
  #listed = Promise.withResolvers<void>()
  /** It ends the wait after a failure. */
  #waiting = new AbortController()
  #failures = 0
  #fruitless = 0
  #opened = false
  /** When the last wait after an outage ended. */
  #outageAt = Number.NEGATIVE_INFINITY
  #watching: AbortController | undefined
  /** The last known version; undefined: a list is due. */
  #version: string | undefined
  /** Requested during a list, which may have passed the objects in question. */
  #again = false
  #newest = '0'
  /** The connection broke: the next server may have an older history. */
  #doubt = false
  /** A page's token expired: the next list comes in one piece. */
  #whole = false
  /** The server does not know the kind, and that is normal. */
  #absent = false

  constructor(options: ReflectorOptions) {
    this.#options = options
  }

  /** Resolves after the first full list. */
  get read(): Promise<void> {
    return this.#read.promise
  }

  /** The newest version that the server ever sent. */
  get newest(): string {
    return this.#newest
  }

  /** Whether the server did not have the kind at the last attempt. */
  get isAbsent(): boolean {
    return this.#absent
  }

  /** Runs until stopped. */
  async run(): Promise<void> {
    const { clock } = this.#options
    while (!this.#stop.signal.aborted) {
      const begun = clock.now()
      const watched = this.#version !== undefined
      this.#opened = false
      this.#waiting = new AbortController()
      const failure = watched ? await this.#watch() : await this.#list()
      if (this.#stop.signal.aborted) return
      const times = this.#count(failure, watched, clock.now() - begun)
      if (times > 0 && !this.#waiting.signal.aborted) await this.#waitAfter(failure, times)
    }
  }

  async #waitAfter(failure: ApiFailure | undefined, times: number): Promise<void> {
    const { client, clock, random } = this.#options
    const { signal: stopped } = this.#waiting
    const ms = waitAfter(times, isLasting(failure) ? SELDOM : SOON, random, failure?.retryAfter)
    if (failure === undefined || !isOutage(failure)) return pause(ms, clock, stopped)
    const due = clock.now() + ms
    const returned = failure.retryAfter === undefined ? client.returned : undefined
    await pause(ms, clock, returned === undefined ? stopped : AbortSignal.any([stopped, returned]))
    const left = due - clock.now()
    if (returned?.aborted && left > 0 && !stopped.aborted)
      await pause(Math.min(left, random() * RETURN_WITHIN_MS), clock, stopped)
    this.#outageAt = clock.now()
  }

  #mayBeStarting(): boolean {
    return this.#options.clock.now() < this.#outageAt + STARTING_MS
  }

  /** Reads everything again. */
  relist(): void {
    this.#again = true
    this.#version = undefined
    this.#watching?.abort()
  }

  /** Reads everything again at once. Resolves after that list, or when the server lacks or forbids the kind. */
  relistNow(): Promise<void> {
    this.relist()
    this.#waiting.abort()
    return this.#listed.promise
  }

  #noteListed(): void {
    this.#listed.resolve()
    this.#listed = Promise.withResolvers()
  }

  stop(): void {
    this.#stop.abort()
    this.#waiting.abort()
    this.#listed.resolve()
    this.#watching?.abort()
  }

  /** The number of failures in a row; 0: none. A server that answers but whose watches fail is counted separately. */
  #count(failure: ApiFailure | undefined, watched: boolean, took: number): number {
    if (watched && took >= BRIEF) {
      this.#fruitless = this.#failures = 0
      return failure === undefined ? 0 : 1
    }
    if (watched && (this.#opened || failure?.status === 410)) {
      this.#failures = 0
      return ++this.#fruitless
    }
    const isToldToWait = isLasting(failure) || (failure?.retryAfter ?? 0) > 0
    if (isToldToWait && this.#mayBeStarting()) this.#failures = 0
    this.#failures = failure === undefined ? 0 : this.#failures + 1
    return this.#failures
  }

  async #list(): Promise<ApiFailure | undefined> {
    const { client, collection, sink } = this.#options
    let limit = collection.hasLargeObjects ? PAGE_OBJECTS.least : PAGE_OBJECTS.most
    let characters = 0
    let next: Readonly<Record<string, string>> | undefined
    this.#again = false
    for (;;) {
      const answer = await client.request({
        method: 'GET',
        path: withQuery(collection.path, { ...collection.query, ...(!this.#whole && { limit: String(limit) }), ...next }),
        onLength: (length) => {
          characters = length
        },
      })
      if (this.#stop.signal.aborted) return undefined
      if (!answer.ok) {
        if (answer.status !== 410 || next === undefined || this.#whole) return this.#failed(answer)
        this.#whole = true
        return this.#list()
      }
      const items = at(answer.body, 'items') ?? [] // an empty list may be null
      const version = textAt(answer.body, 'metadata', 'resourceVersion')
      if (version === undefined || !Array.isArray(items)) return this.#failed(noAnswer('NotAnswered', 'the answer is not a list'))
      const isRewound = isNewer(this.#newest, version)
      if (next === undefined && isRewound) this.#options.rewound?.()
      if (next === undefined) sink.begin(isRewound)
      for (const item of items) sink.put(item, version)
      const more = textAt(answer.body, 'metadata', 'continue')
      if (more) {
        next = { continue: more }
        if (items.length > 0) limit = fitPage(characters / items.length)
        continue
      }
      sink.end(version)
      this.#newest = version
      this.#version = this.#again ? undefined : version
      this.#whole = this.#doubt = this.#absent = false
      this.#options.onTrouble(undefined)
      this.#read.resolve()
      if (!this.#again) this.#noteListed()
      return undefined
    }
  }

  async #watch(): Promise<ApiFailure | undefined> {
    const { client, collection, clock, random, timing, onTrouble } = this.#options
    const checked = this.#doubt ? await this.#check() : undefined
    if (checked !== undefined || this.#version === undefined) return checked
    const watching = new AbortController()
    this.#watching = watching
    const begun = clock.now()
    let wrong: ApiFailure | undefined
    const end = await client.watch({
      path: withQuery(collection.path, {
        ...collection.query,
        watch: '1',
        allowWatchBookmarks: 'true',
        resourceVersion: this.#version,
        timeoutSeconds: String(Math.round(timing.watchSeconds * (1 + random() / 10))), // so that they do not all end together
      }),
      silence: timing.silence,
      signal: watching.signal,
      opened: () => {
        this.#opened = true
        onTrouble(undefined)
      },
      line: (text) => {
        if (watching.signal.aborted) return
        wrong = this.#take(text)
        if (wrong !== undefined) watching.abort()
      },
    })
    this.#watching = undefined
    if (watching.signal.aborted && wrong === undefined) return undefined // stopped, or a new list is needed
    const failure = wrong ?? (end.ok ? undefined : end)
    if (failure === undefined) return undefined
    if (failure.status === 410 || failure.reason === 'Timeout' || (wrong !== undefined && wrong.status !== 429)) {
      this.#version = undefined // changes in between are lost
      return failure
    }
    this.#doubt = true
    // An open watch that ends is no failure yet: it is opened again at once, and that may fail.
    const hasLasted = this.#opened && clock.now() - begun >= BRIEF
    const mayResume = failure.reason === 'Reconnected' || (hasLasted && failure.reason !== 'ServerSilent')
    return mayResume ? failure : this.#failed(failure)
  }

  /** One line of a watch; returns the failure that ends the watch. */
  #take(text: string): ApiFailure | undefined {
    const { sink } = this.#options
    let event: unknown
    try {
      event = fromJson(text)
    } catch {
      return noAnswer('NotAnswered', 'a line of the watch is no JSON')
    }
    const [type, object] = [textAt(event, 'type'), at(event, 'object')]
    if (type === 'ERROR') {
      const code = at(object, 'code')
      return answered(typeof code === 'number' ? code : 500, object, undefined)
    }
    const version = textAt(object, 'metadata', 'resourceVersion')
    if (version === undefined) return noAnswer('NotAnswered', 'a line of the watch has no version')
    if (type === 'BOOKMARK' && this.#version !== undefined && isNewer(this.#version, version)) {
      return noAnswer('Rewound', `the server went back from version ${this.#version} to ${version}`)
    }
    if (type === 'DELETED') sink.remove(object)
    else if (type === 'ADDED' || type === 'MODIFIED') sink.put(object)
    this.#version = version
    if (isNewer(version, this.#newest)) this.#newest = version
    return undefined
  }

  /**
   * A server with an older history (etcd restored or new) accepts a watch from a future version, and is silent until it gets there. So
   * after a broken connection the client asks for the server's present version.
   */
  async #check(): Promise<ApiFailure | undefined> {
    const { client, collection } = this.#options
    const answer = await client.request({
      method: 'GET',
      path: withQuery(collection.path, { ...collection.query, limit: '1' }),
    })
    if (!answer.ok) return this.#failed(answer)
    const version = textAt(answer.body, 'metadata', 'resourceVersion')
    if (version === undefined) return this.#failed(noAnswer('NotAnswered', 'the answer is not a list'))
    this.#doubt = false
    if (this.#version !== undefined && isNewer(this.#version, version)) this.#version = undefined
    return undefined
  }

  #failed(failure: ApiFailure): ApiFailure {
    const { absent, mayBeForbidden = false } = this.#options
    if (failure.status === 404 || (failure.status === 403 && !this.#mayBeStarting())) this.#noteListed()
    const keepsObjects = failure.status === 403 && this.#newest !== '0' && !this.#absent && this.#mayBeStarting()
    const isAbsent = failure.status === 404 || (failure.status === 403 && mayBeForbidden)
    if (isAbsent && !keepsObjects && absent !== undefined) return this.#isAbsent(failure, absent)
    this.#options.onTrouble({ why: staleReasonOf(failure), message: failure.message })
    return failure
  }

  /** Its objects are gone with it. The kind is requested again from time to time. */
  #isAbsent(failure: ApiFailure, tell: (failure: ApiFailure) => void): ApiFailure {
    const { sink, onTrouble } = this.#options
    this.#version = undefined
    if (!this.#absent) {
      sink.begin(true)
      sink.end('0')
      tell(failure)
    }
    this.#absent = true
    onTrouble(undefined)
    this.#read.resolve()
    return failure
  }
}

function fitPage(charactersEach: number): number {
  return Math.max(PAGE_OBJECTS.least, Math.min(PAGE_OBJECTS.most, Math.floor(PAGE_CHARACTERS / charactersEach)))
}

/** It will not change by itself: no permission, no such kind. */
export function isLasting(failure: ApiFailure | undefined): boolean {
  return failure?.status === 404 || failure?.status === 403
}

function staleReasonOf({ status, reason }: ApiFailure): StaleReason {
  if (status === 404) return 'Missing'
  if (status === 403) return 'Forbidden'
  if (status === 401 || reason === 'NoCredentials') return 'Unauthorized'
  return 'Unavailable'
}
