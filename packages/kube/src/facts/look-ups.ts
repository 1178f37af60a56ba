import type { ServiceKey } from '@clarion/core'
import { at, keyParts, pathOf, SERVICE_OF_SLICE, servicePath, withQuery } from '@clarion/kinds'
import { backoffMs, FAST_BACKOFF } from '@clarion/program/backoff'
import { type Clock, pause } from '@clarion/program/clock'
import type { ApiClient } from '../client/client.ts'
import type { ObjectStore } from '../watch/store.ts'

export interface LookUpOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly store: () => Pick<ObjectStore<unknown>, 'put' | 'drop' | 'version' | 'duringLookUp'>
  readonly clock: Clock
  readonly random: () => number
}

/**
 * Fetches single Services that the watch of LoadBalancers no longer shows, or that only a claim names. Such a Service may be
 * deleted or have another type. The GET is retried until it brings the Service or NotFound, because other failures do not prove a
 * deletion.
 */
export class ServiceLookUps {
  readonly #options: LookUpOptions
  readonly #running = new Map<ServiceKey, Promise<void>>()
  /** The Services that need another GET, because they were enqueued again or changed in the store during the running one. */
  readonly #requeued = new Set<ServiceKey>()
  #isClosed = false

  constructor(options: LookUpOptions) {
    this.#options = options
  }

  enqueue(key: ServiceKey): void {
    if (this.#running.has(key)) this.#requeued.add(key)
    else this.#running.set(key, this.#run(key))
  }

  /** Resolves when all look-ups so far are answered. */
  async done(): Promise<void> {
    await Promise.all(this.#running.values())
  }

  close(): void {
    this.#isClosed = true
  }

  async #run(key: ServiceKey): Promise<void> {
    do {
      this.#requeued.delete(key)
      await this.#options.store().duringLookUp(() => this.#fetchService(key))
    } while (this.#requeued.has(key))
    this.#running.delete(key)
  }

  async #fetchService(key: ServiceKey): Promise<void> {
    const { client, clock, random } = this.#options
    for (let failures = 1; !this.#isClosed; failures++) {
      const store = this.#options.store()
      const cachedVersion = store.version(key)
      const answer = await client.request({ method: 'GET', path: servicePath(key) })
      if (this.#isClosed) return
      // The GET began after `cachedVersion` was known, so the store may take an older object as a sign of a restored etcd.
      if (answer.ok) return store.put(answer.body, cachedVersion)
      if (answer.status === 404 && answer.reason === 'NotFound') {
        // The reason shows that the 404 is from the API server, and not from a proxy without a backend.
        if (store.version(key) === cachedVersion) store.drop(key)
        else this.#requeued.add(key) // It was recreated meanwhile, or the answer to an older write has come late.
        return
      }
      await pause(backoffMs(failures, FAST_BACKOFF, random, answer.retryAfter), clock)
    }
  }
}

const BATCH_DELAY_MS = 100
const MAX_SINGLE_FETCHES = 10
const PAUSE_AFTER_FETCHES_MS = 1_000
const PAUSE_AFTER_RELIST_MS = 10_000

export interface SliceLookUpOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly store: () => Pick<ObjectStore<unknown>, 'put' | 'duringLookUp'>
  readonly clock: Clock
  /** Reads all slices again. */
  readonly relist: () => void
}

/**
 * Fetches the EndpointSlices of new LoadBalancer Services. The cache drops the slices of other Services, so the watch may have
 * delivered them too early. A few Services get one request each, and many cause a relist of all slices.
 */
export class SliceLookUps {
  readonly #options: SliceLookUpOptions
  readonly #pending = new Set<ServiceKey>()
  #cancelTimer: (() => void) | undefined
  #notBefore = 0
  #isClosed = false

  constructor(options: SliceLookUpOptions) {
    this.#options = options
  }

  enqueue(key: ServiceKey): void {
    this.#pending.add(key)
    this.#schedule()
  }

  close(): void {
    this.#cancelTimer?.()
    this.#isClosed = true
  }

  #schedule(): void {
    if (this.#cancelTimer !== undefined || this.#isClosed) return
    const { clock } = this.#options
    this.#cancelTimer = clock.after(Math.max(BATCH_DELAY_MS, this.#notBefore - clock.now()), () => {
      this.#cancelTimer = undefined
      this.#fetchBatch()
    })
  }

  #fetchBatch(): void {
    const { clock, relist, store } = this.#options
    const keys = [...this.#pending]
    this.#pending.clear()
    const shouldRelist = keys.length > MAX_SINGLE_FETCHES
    this.#notBefore = clock.now() + (shouldRelist ? PAUSE_AFTER_RELIST_MS : PAUSE_AFTER_FETCHES_MS)
    if (shouldRelist) relist()
    else void store().duringLookUp(async () => void (await Promise.all(keys.map((key) => this.#fetchSlices(key)))))
  }

  async #fetchSlices(key: ServiceKey): Promise<void> {
    const { client, store } = this.#options
    const { namespace, name } = keyParts(key)
    const answer = await client.request({
      method: 'GET',
      path: withQuery(pathOf('EndpointSlice', namespace), {
        labelSelector: `${SERVICE_OF_SLICE}=${name},!service.kubernetes.io/headless`,
      }),
    })
    if (!answer.ok) return this.enqueue(key)
    const items = at(answer.body, 'items')
    if (Array.isArray(items)) for (const item of items) store().put(item)
  }
}
