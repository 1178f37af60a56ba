/**
 * Decides whether this node is unhealthy enough to hand its addresses to another node.
 *
 * Health is relative. If a check fails on every node, moving addresses helps nobody: many clusters do not serve kube-proxy's health port
 * 10256 at all. So a failed check moves addresses only while we hear a healthier node, which passes it and has no more severe fault.
 *
 *     a check fails ──a healthier node is heard──► worse ──for `delayMs`──► reported ──for `sickAfterMs` in all──► sick
 *
 * A sick node ranks later (ranking.ts), so that a healthier one takes its addresses. All of this ends as soon as the check passes.
 */
import { CHECKS, type Check, type CheckPolicy, hasPassed, isHealthier, type NodeChecks, withPassed } from './health-checks.ts'
import { LONG_AGO } from './timing.ts'

/**
 * A node whose kube-proxy has worked before is sick only after this time, because the kernel's rules keep serving through a restart, an
 * image pull or an upgrade. It is shorter than the 300 s after which Kubernetes evicts the pods of an unready node.
 */
const PROXY_RESTART_MS = 180_000
/** A failed check is reported this much later if no node is healthier, so that the comparison with other nodes finishes first. */
const LATE_REPORT_MS = 3_000
/** A healthier node counts for this long after its last heartbeat, so that a pause of its speaker does not restart our delays. */
const BETTER_NODE_COUNTS_MS = 5_000
/** Once we have been worse for this long, the healthier node's speaker may also be away for this long, as during its update. */
const SPEAKER_RESTART_MS = 30_000

/** The component that has not been ready since the node booted. */
type BootWait = 'WaitsForCNIAgent' | 'WaitsForProxy'

/** A health problem of this node, and its consequence. No effect but `RanksLast` can move addresses. */
export interface HealthVerdict {
  readonly reason: CheckPolicy['reason'] | BootWait | 'Isolated'
  /** `NoBetterNode`: the addresses stay because no healthier node is heard. `ReportOnly`: this problem moves none, or not yet. */
  readonly effect: 'RanksLast' | 'NoBetterNode' | 'ReportOnly'
}

export interface CheckResults {
  readonly failed: readonly Check[]
  /** The node has just booted and kube-proxy has not been healthy yet, so the kernel has no Service rules. */
  readonly lacksRules: boolean
}

/** The state of one check that is failing on this node. */
interface Failure {
  /** This node is sick once it has been worse than another node for this long. */
  readonly sickAfterMs: number
  readonly since: number
  /** The period from the first to the latest heartbeat of healthier nodes that pass this check. */
  worse: { readonly since: number; readonly until: number } | undefined
  /** When we last heard a node that is healthier, or would be if its kube-proxy were up. */
  betterHeardAt: number
}

/** Tracks the failing checks of this node, and compares them with the heartbeats of other nodes. */
export class Health {
  /** What the node still waits for after a boot. Meanwhile it reports `RanksLast`, and avoids taking addresses from serving owners. */
  bootWait: BootWait | undefined
  /** The bit mask of the checks that pass now, or undefined while the node runs no checks. */
  passes: number | undefined
  readonly #movesWhenUnhealthy: boolean
  readonly #failures = new Map<Check, Failure>()
  /** ClusterViewStale, and every check that has passed here before. Their failures are reported even if no other node is healthier. */
  #expectedToPass: number = withPassed(0, 'ClusterViewStale')

  constructor(mayMove: boolean) {
    this.#movesWhenUnhealthy = mayMove
  }

  setResults(results: CheckResults | undefined, now: number): void {
    if (results === undefined) {
      this.passes = undefined
      this.#failures.clear()
      return
    }
    const { failed, lacksRules } = results
    this.passes = CHECKS.reduce((passes, { check }) => (failed.includes(check) ? passes : withPassed(passes, check)), 0)
    this.#expectedToPass |= this.passes
    for (const check of this.#failures.keys()) if (!failed.includes(check)) this.#failures.delete(check)
    for (const { check, delayMs } of CHECKS) {
      if (!failed.includes(check) || this.#failures.has(check)) continue
      const sickAfterMs = check === 'ProxyUnhealthy' && !lacksRules ? PROXY_RESTART_MS : delayMs
      this.#failures.set(check, { sickAfterMs, since: now, worse: undefined, betterHeardAt: LONG_AGO })
    }
  }

  /** Compares this node with the sender of a heartbeat, and starts or extends the periods in which this node is worse. */
  compareWith({ passes }: NodeChecks, now: number): void {
    if (passes === undefined) return
    for (const [check, failure] of this.#failures) {
      const worse = activeWorsePeriod(failure, now)
      failure.worse = this.#isBetterIn(check, passes) ? { since: worse?.since ?? now, until: now } : worse
      const ifItsProxyWereUp = withPassed(passes, 'ProxyUnhealthy')
      if (this.#isBetterIn(check, ifItsProxyWereUp)) failure.betterHeardAt = now
    }
  }

  /** Whether a node with the mask `passes` passes this check, and is healthier than this node overall. */
  #isBetterIn = (check: Check, passes: number): boolean => hasPassed(passes, check) && isHealthier({ passes }, this)

  /** Whether another node is healthier, and that can move our addresses. */
  isWorse(now: number): boolean {
    return this.#movesWhenUnhealthy && this.#failures.values().some((failure) => activeWorsePeriod(failure, now))
  }

  isSick = (now: number): boolean => this.#evaluateChecks(now).some(ranksLast)

  /**
   * Returns the problem to report. One that makes the node rank last wins; among equals the order is isolation, the wait after a boot, and
   * failed checks. `isolation` is the consequence of being isolated, or undefined if the node is not.
   */
  evaluate(isolation: HealthVerdict['effect'] | undefined, now: number): HealthVerdict | undefined {
    const verdicts = this.#evaluateChecks(now)
    if (this.bootWait !== undefined) verdicts.unshift({ reason: this.bootWait, effect: 'RanksLast' })
    if (isolation !== undefined) verdicts.unshift({ reason: 'Isolated', effect: isolation })
    return verdicts.find(ranksLast) ?? verdicts[0]
  }

  /** Returns the failures that have lasted long enough to be reported, the most severe first. */
  #evaluateChecks(now: number): HealthVerdict[] {
    const verdicts: HealthVerdict[] = []
    for (const policy of CHECKS) {
      const effect = this.#effectOf(policy, now)
      if (effect !== undefined) verdicts.push({ reason: policy.reason, effect })
    }
    return verdicts
  }

  /** Returns the consequence of one check, or undefined if there is nothing to report. */
  #effectOf({ check, delayMs, weight }: CheckPolicy, now: number): HealthVerdict['effect'] | undefined {
    const failure = this.#failures.get(check)
    if (failure === undefined) return undefined
    const canMoveAddresses = weight > 0

    const worse = canMoveAddresses ? activeWorsePeriod(failure, now) : undefined
    if (hasLasted(worse, delayMs)) {
      const isSick = this.#movesWhenUnhealthy && hasLasted(worse, failure.sickAfterMs)
      return isSick ? 'RanksLast' : 'ReportOnly'
    }

    // Without a healthier node, report only a check that is expected to pass. Wait a little, in case such a node turns up.
    if (!hasPassed(this.#expectedToPass, check)) return undefined
    if (now - failure.since < delayMs + LATE_REPORT_MS) return undefined
    return canMoveAddresses ? 'NoBetterNode' : 'ReportOnly'
  }
}

const ranksLast = ({ effect }: HealthVerdict): boolean => effect === 'RanksLast'
const hasLasted = (worse: Failure['worse'], ms: number): boolean => worse !== undefined && worse.until - worse.since >= ms

/**
 * Returns the period in which this node has been worse than another, or undefined if that is over. Each restart on the healthier node would
 * otherwise move the traffic back here. So the longer we have been worse, the longer that node may seem no better:
 *
 *     we have been worse      its speaker may be silent for      its kube-proxy may be down for
 *     briefly                 5 s                                5 s
 *     for 30 s                35 s                               35 s
 *     long enough to be sick  35 s                               185 s
 */
function activeWorsePeriod({ worse, sickAfterMs, betterHeardAt }: Failure, now: number): Failure['worse'] {
  if (worse === undefined) return undefined
  const isSick = hasLasted(worse, sickAfterMs)
  const speakerMayBeAwayMs = isSick || hasLasted(worse, SPEAKER_RESTART_MS) ? SPEAKER_RESTART_MS : 0
  const proxyMayBeDownMs = isSick ? PROXY_RESTART_MS : speakerMayBeAwayMs
  const countsUntil = Math.min(betterHeardAt + speakerMayBeAwayMs, worse.until + proxyMayBeDownMs) + BETTER_NODE_COUNTS_MS
  return now < countsUntil ? worse : undefined
}
