import type { ServiceKey } from '@clarion/core'
import { at, keyParts, pathOf, SERVICE_OF_SLICE, servicePath, withQuery } from '@clarion/kinds'
import type { Clock } from '@clarion/program/clock'
import { SOON, waitAfter } from '../client/backoff.ts'
import type { ApiClient } from '../client/client.ts'
import type { ObjectStore } from '../watch/store.ts'

export interface LookUpOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly store: () => Pick<ObjectStore<unknown>, 'put' | 'drop' | 'version' | 'duringLookUp'>
  readonly clock: Clock
  readonly random: () => number
}

/**
 * Looks up Services that the watch for load balancers no longer shows, or that only a claim names: they are deleted, or no load balancers.
 * Each is read by name until the server answers; without an answer it does not count as deleted.
 */
export class LookUps {
  readonly #options: LookUpOptions
  readonly #running = new Map<ServiceKey, Promise<void>>()
  /** Requested during a look-up, whose answer may be older. */
  readonly #again = new Set<ServiceKey>()
  #closed = false

  constructor(options: LookUpOptions) {
    this.#options = options
  }

  look(key: ServiceKey): void {
    if (this.#running.has(key)) this.#again.add(key)
    else this.#running.set(key, this.#run(key))
  }

  /** Resolves when all look-ups so far are answered. */
  async done(): Promise<void> {
    await Promise.all(this.#running.values())
  }

  close(): void {
    this.#closed = true
  }

  async #run(key: ServiceKey): Promise<void> {
    do {
      this.#again.delete(key)
      await this.#options.store().duringLookUp(() => this.#look(key))
    } while (this.#again.has(key))
    this.#running.delete(key)
  }

  async #look(key: ServiceKey): Promise<void> {
    const { client, clock, random } = this.#options
    for (let failures = 1; !this.#closed; failures++) {
      const store = this.#options.store()
      const known = store.version(key)
      const answer = await client.request({ method: 'GET', path: servicePath(key) })
      if (this.#closed) return
      if (answer.ok) return store.put(answer.body, known) // it was read after the known version
      if (answer.status === 404 && answer.reason === 'NotFound') {
        // Not the 404 of a proxy without a server behind it
        if (store.version(key) === known) store.drop(key)
        else this.#again.add(key) // It was recreated meanwhile, or the answer to an older write has come late.
        return
      }
      const wait = waitAfter(failures, SOON, random, answer.retryAfter)
      await new Promise<void>((resolve) => void clock.after(wait, resolve))
    }
  }
}

const GATHER = 100 // ms
const FEW = 10
const AFTER_FEW = 1_000 // ms until the next try
const AFTER_MANY = 10_000

export interface SliceLookUpOptions {
  readonly client: Pick<ApiClient, 'request'>
  readonly store: () => Pick<ObjectStore<unknown>, 'put' | 'duringLookUp'>
  readonly clock: Clock
  /** Reads all slices again. */
  readonly relist: () => void
}

/**
 * Slices are kept for load balancers only. A new load balancer may have slices that were seen and dropped: they are read again, one by one
 * for a few Services, all of them for many.
 */
export class SliceLookUps {
  readonly #options: SliceLookUpOptions
  readonly #wanted = new Set<ServiceKey>()
  #cancel: (() => void) | undefined
  #notBefore = 0
  #isClosed = false

  constructor(options: SliceLookUpOptions) {
    this.#options = options
  }

  look(key: ServiceKey): void {
    this.#wanted.add(key)
    this.#schedule()
  }

  close(): void {
    this.#cancel?.()
    this.#isClosed = true
  }

  #schedule(): void {
    if (this.#cancel !== undefined || this.#isClosed) return
    const { clock } = this.#options
    this.#cancel = clock.after(Math.max(GATHER, this.#notBefore - clock.now()), () => {
      this.#cancel = undefined
      this.#pass()
    })
  }

  #pass(): void {
    const { clock, relist, store } = this.#options
    const keys = [...this.#wanted]
    this.#wanted.clear()
    const many = keys.length > FEW
    this.#notBefore = clock.now() + (many ? AFTER_MANY : AFTER_FEW)
    if (many) relist()
    else void store().duringLookUp(async () => void (await Promise.all(keys.map((key) => this.#ask(key)))))
  }

  async #ask(key: ServiceKey): Promise<void> {
    const { client, store } = this.#options
    const { namespace, name } = keyParts(key)
    const answer = await client.request({
      method: 'GET',
      path: withQuery(pathOf('EndpointSlice', namespace), {
        labelSelector: `${SERVICE_OF_SLICE}=${name},!service.kubernetes.io/headless`,
      }),
    })
    if (!answer.ok) return this.look(key)
    const items = at(answer.body, 'items')
    if (Array.isArray(items)) for (const item of items) store().put(item)
  }
}
