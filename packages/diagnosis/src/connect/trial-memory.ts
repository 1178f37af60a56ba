/**
 * The trials of earlier rounds of `doctor --wait`. Servers such as MariaDB ban an address that connects often without logging in, and with the
 * policy Cluster all clients share the node's address.
 */
import type { ServiceView } from '@clarion/core'
import { isErratic, isOpen, isTried, type Trial, type Untried } from './trial.ts'

const FIRST_PAUSE_MS = 5_000
const LONGEST_PAUSE_MS = 60_000

type TryServices = (views: readonly ServiceView[]) => Promise<readonly (Trial | Untried)[]>

/** A Service with another IP or other ports is tried again. */
const identify = ({ key, ips, ports }: ServiceView): string => [key, ips, ports].join(' ')

/** More connections would reach a port that works, or feed a rate limit. */
const isSettled = ({ ports, doubt, failure }: Trial): boolean =>
  doubt !== undefined || failure?.isLimited === true || (ports.some(isOpen) && !ports.some(isErratic))

export class TrialMemory {
  readonly #kept = new Map<string, { readonly trial: Trial; readonly at: number; readonly pauseMs: number }>()
  readonly #now: () => number

  constructor(now: () => number = () => performance.now()) {
    this.#now = now
  }

  /** Tries the Services that are due, and recalls the others. In the last round every failure is due, because it decides the exit code. */
  async tryDue(views: readonly ServiceView[], isLast: boolean, tryServices: TryServices): Promise<readonly (Trial | Untried)[]> {
    const due = views.filter((view) => {
      const kept = this.#kept.get(identify(view))
      return kept === undefined || (!isSettled(kept.trial) && (isLast || this.#now() >= kept.at + kept.pauseMs))
    })
    const fresh = new Map((await tryServices(due)).map((trial) => [trial.service.key, trial]))
    return views.flatMap((view) => {
      const [trial, kept] = [fresh.get(view.key), this.#kept.get(identify(view))]
      if (trial === undefined || !isTried(trial)) return kept?.trial ?? trial ?? []
      const pauseMs = kept === undefined ? FIRST_PAUSE_MS : Math.min(2 * kept.pauseMs, LONGEST_PAUSE_MS)
      this.#kept.set(identify(view), { trial, at: this.#now(), pauseMs })
      return trial
    })
  }
}
