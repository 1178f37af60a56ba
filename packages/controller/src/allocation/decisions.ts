import type { Decision, ServiceKey } from '@clarion/core'

type Listener = (key: ServiceKey, decision: Decision) => void

/**
 * Keeps the last allocation decision for each existing Service. Listeners hear of a decision only if its kind, IPs or refusal differ from
 * the last one. Granted and Kept count as the same kind.
 */
export class Decisions {
  readonly #last = new Map<ServiceKey, Decision>()
  readonly #listeners: Listener[] = []

  get all(): ReadonlyMap<ServiceKey, Decision> {
    return this.#last
  }

  onChange(listener: Listener): void {
    this.#listeners.push(listener)
  }

  note(key: ServiceKey, decision: Decision): void {
    const before = this.#last.get(key)
    if ('why' in decision && decision.why === 'ServiceGone') this.#last.delete(key)
    else this.#last.set(key, decision)
    if (before !== undefined && summarize(before) === summarize(decision)) return
    for (const listener of this.#listeners) listener(key, decision)
  }
}

function summarize(decision: Decision): string {
  const refusal = 'refusal' in decision ? decision.refusal : undefined
  return JSON.stringify([
    decision.decision === 'Granted' ? 'Kept' : decision.decision,
    'ips' in decision ? decision.ips : [],
    refusal,
  ])
}
