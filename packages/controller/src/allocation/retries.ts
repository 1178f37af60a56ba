/** Requeues a Service later: after a failed write, or at the date until which it has to wait. */
import type { Cluster } from '@clarion/cluster'
import type { Effect, Outcome, ServiceKey } from '@clarion/core'
import { atDate, type Clock, RetryQueue } from '@clarion/program'

interface RetriesOptions extends Pick<Cluster, 'refusals'> {
  readonly clock: Clock
  readonly wallNow: () => number
  readonly random: () => number
  readonly leads: () => boolean
  /** Queues the Service. */
  readonly requeue: (key: ServiceKey) => void
}

/** The key of a Service's writes among `refusals`, the cluster's queue of writes that RBAC or admission has refused. */
const addressesOf = (key: ServiceKey): string => `addresses of ${key}`

export class Retries {
  readonly #options: RetriesOptions
  readonly #backoff: RetryQueue<ServiceKey>
  readonly #cancelWaits = new Map<ServiceKey, () => void>()

  constructor(options: RetriesOptions) {
    this.#options = options
    this.#backoff = new RetryQueue(options.clock, options.random)
  }

  /** Requeues the Service at this date, in place of any earlier request. Undefined only cancels that request. */
  planAgainAt(key: ServiceKey, date: number | undefined): void {
    this.#cancelWaits.get(key)?.()
    const requeue = () => this.#options.requeue(key)
    if (date === undefined) this.#cancelWaits.delete(key)
    else this.#cancelWaits.set(key, atDate(this.#options, date, requeue))
  }

  /** Schedules the retry of a failed write. The cluster paces those that RBAC or admission refuse, and all others back off for each Service. */
  noteFailure(key: ServiceKey, effect: Effect, outcome: Outcome): void {
    const { refusals, leads } = this.#options
    const requeue = () => (leads() ? this.#options.requeue(key) : this.endRefusal(key))
    const write = { object: addressesOf(key), effect: effect.do, service: key }
    if (!refusals?.note(write, outcome, requeue)) this.#backoff.failed(key, requeue)
  }

  noteSuccess(key: ServiceKey): void {
    this.#backoff.forget(key)
  }

  isRefused(key: ServiceKey): boolean {
    return this.#options.refusals?.has(addressesOf(key)) === true
  }

  endRefusal(key: ServiceKey): void {
    this.#options.refusals?.end(addressesOf(key))
  }

  /** Retries at once all Services that are backing off. It is called when the API server is back. */
  retryAllNow(): void {
    this.#backoff.retryAllNow()
  }

  stop(): void {
    this.#backoff.stop()
    for (const cancel of this.#cancelWaits.values()) cancel()
  }
}
