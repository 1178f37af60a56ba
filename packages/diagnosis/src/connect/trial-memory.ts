/**
 * Remembers the test connections of earlier rounds of `doctor --wait`, and retries failures with a backoff. Servers such as
 * MariaDB ban an IP that connects often without logging in. With externalTrafficPolicy: Cluster that is the node's IP, so the ban
 * would hit all clients.
 */
import type { ServiceView } from '@clarion/core'
import { isErratic, isOpen, isTried, type Trial, type Untried } from './trial.ts'

const FIRST_PAUSE_MS = 5_000
const LONGEST_PAUSE_MS = 60_000

type TryServices = (services: readonly ServiceView[]) => Promise<readonly (Trial | Untried)[]>

/** The key includes the IPs and ports, so that a Service is tried again when they change. */
const cacheKeyOf = ({ key, ips, ports }: ServiceView): string => [key, ips, ports].join(' ')

/**
 * Whether the trial must not be repeated: more connections would feed a rate limit, or reach a port that works. A port that works
 * only sometimes is retried.
 */
const isSettled = ({ ports, whyInconclusive, failure }: Trial): boolean =>
  whyInconclusive !== undefined || failure?.isLimited === true || (ports.some(isOpen) && !ports.some(isErratic))

export class TrialMemory {
  readonly #lastTrials = new Map<string, { readonly trial: Trial; readonly at: number; readonly pauseMs: number }>()
  readonly #now: () => number

  constructor(now: () => number = () => performance.now()) {
    this.#now = now
  }

  /**
   * Tries the Services that are due, and recalls the others. The last round ignores the backoff, because it decides the exit
   * code.
   */
  async tryDue(
    services: readonly ServiceView[],
    isLast: boolean,
    tryServices: TryServices,
  ): Promise<readonly (Trial | Untried)[]> {
    const due = services.filter((service) => {
      const previous = this.#lastTrials.get(cacheKeyOf(service))
      return previous === undefined || (!isSettled(previous.trial) && (isLast || this.#now() >= previous.at + previous.pauseMs))
    })
    const fresh = new Map((await tryServices(due)).map((trial) => [trial.service.key, trial]))
    return services.flatMap((service) => {
      const trial = fresh.get(service.key)
      const previous = this.#lastTrials.get(cacheKeyOf(service))
      if (trial === undefined || !isTried(trial)) return previous?.trial ?? trial ?? []
      const pauseMs = previous === undefined ? FIRST_PAUSE_MS : Math.min(2 * previous.pauseMs, LONGEST_PAUSE_MS)
      this.#lastTrials.set(cacheKeyOf(service), { trial, at: this.#now(), pauseMs })
      return trial
    })
  }
}
