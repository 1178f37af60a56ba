/**
 * Tells users when RBAC, an admission policy or a webhook refuses the controller's writes for a Service. The refused write may be that of
 * the Service's own status. So the API server's message also goes into an event, and into the controller's ConfigurationState, where
 * `clarion doctor` reads it.
 */

import type { Cluster } from '@clarion/cluster'
import { refusedWriteMessage, type ServiceKey } from '@clarion/core'
import type { Clock } from '@clarion/program'

/** The refusals are read so long after a change, to handle a burst together. */
const GATHER_MS = 1_000
/** The events of lasting refusals are recorded again so often, because the API server deletes an event after an hour. */
const REPEAT_EVENTS_MS = 1_800_000
const MAX_REPEATED_EVENTS = 100

export class RefusedWrites {
  readonly #cluster: Pick<Cluster, 'facts' | 'perform' | 'refusals'>
  readonly #clock: Clock
  #reasons: ReadonlyMap<ServiceKey, string> = new Map()
  #repeatedAt = 0
  #onChange: (keys: readonly ServiceKey[]) => void = () => {}
  #cancelUpdate: (() => void) | undefined

  constructor(cluster: Pick<Cluster, 'facts' | 'perform' | 'refusals'>, clock: Clock) {
    this.#cluster = cluster
    this.#clock = clock
    cluster.refusals?.onChange(() => {
      this.#cancelUpdate ??= clock.after(GATHER_MS, () => this.#update())
    })
  }

  /** Returns the API server's message for each Service with a refused write. */
  reasons(): ReadonlyMap<ServiceKey, string> {
    return this.#reasons
  }

  /** The listener gets the Services whose refusal has begun, ended, or got another message. */
  onChange(listener: (keys: readonly ServiceKey[]) => void): void {
    this.#onChange = listener
  }

  stop(): void {
    this.#cluster.refusals?.onChange(() => {})
    this.#cancelUpdate?.()
  }

  #update(): void {
    this.#cancelUpdate = undefined
    const { facts, refusals } = this.#cluster
    const before = this.#reasons
    const reasons = new Map<ServiceKey, string>()
    for (const { service, message } of refusals?.list() ?? []) {
      if (service === undefined || !facts.services.has(service)) continue
      // If several writes of a Service are refused, the message that users already see is preferred.
      if (!reasons.has(service) || message === before.get(service)) reasons.set(service, message)
    }
    this.#reasons = reasons
    const begun = [...reasons.keys()].filter((key) => reasons.get(key) !== before.get(key))
    const ended = [...before.keys()].filter((key) => !reasons.has(key))
    for (const key of begun) this.#recordEvent(key)
    this.#repeatEvents(before)
    if (begun.length + ended.length > 0) this.#onChange([...begun, ...ended])
  }

  /** Records the events of the lasting refusals again when their time has come. That time begins with the first refusal. */
  #repeatEvents(lasting: ReadonlyMap<ServiceKey, string>): void {
    if (lasting.size > 0 && this.#clock.now() - this.#repeatedAt < REPEAT_EVENTS_MS) return
    this.#repeatedAt = this.#clock.now()
    for (const key of lasting.keys().take(MAX_REPEATED_EVENTS)) this.#recordEvent(key)
  }

  #recordEvent(service: ServiceKey): void {
    const uid = this.#cluster.facts.services.get(service)?.uid
    const reason = this.#reasons.get(service)
    if (uid === undefined || reason === undefined) return
    const message = refusedWriteMessage(reason)
    void this.#cluster.perform({ do: 'record-event', service, uid, type: 'Warning', reason: 'WriteRefused', message })
  }
}
