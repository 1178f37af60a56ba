/** Records a Warning event on the Services of a release hold, because their owners may not be allowed to read the controller's status. */
import { type Decision, type Effect, heldEvent, isSaidToBeHeld, type ReleaseHold, type ServiceKey } from '@clarion/core'

/** A release hold of thousands must not delay other events. Its further Services show the hold only in their condition. */
const MAX_WARNINGS_PER_HOLD = 500

export class HoldWarnings {
  readonly #perform: (effect: Effect) => void
  readonly #warnedUids = new Set<string>()
  #releaseHold: ReleaseHold | undefined

  constructor(perform: (effect: Effect) => void) {
    this.#perform = perform
  }

  noteReleaseHold(releaseHold: ReleaseHold | undefined): void {
    this.#releaseHold = releaseHold
    if (releaseHold === undefined) this.#warnedUids.clear()
  }

  /**
   * Records one Warning for a held Service, unless its condition showed the hold when this controller first saw it as held. So a
   * restart repeats no Warning, but a standby that has seen the hold begin repeats each once when it takes over.
   */
  noteDecision(key: ServiceKey, decision: Decision): void {
    if (decision.decision !== 'Refused' || decision.refusal.why !== 'MassReleaseHeld') return
    const service = this.#releaseHold?.lost.get(key)
    if (service === undefined || isSaidToBeHeld(service)) return
    if (this.#warnedUids.has(service.uid) || this.#warnedUids.size >= MAX_WARNINGS_PER_HOLD) return
    this.#warnedUids.add(service.uid)
    this.#perform({ do: 'record-event', service: key, uid: service.uid, ...heldEvent(service, decision.refusal) })
  }
}
