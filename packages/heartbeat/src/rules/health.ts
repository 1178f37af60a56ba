/**
 * Decides whether this node is unhealthy enough to hand its addresses to another node.
 *
 * Health is relative. If a check fails on every node, moving addresses helps nobody: many clusters do not serve kube-proxy's health port
 * 10256 at all. So a failed check moves addresses only while we hear a healthier node, which passes it and has no more severe fault.
 *
 *     a check fails ── a healthier node is heard ──▶ worse ── it stays so for `sickAfterMs` ──▶ sick
 *
 * A sick node ranks later (ranking.ts), so that a healthier one takes its addresses. A speaker that runs no checks is neither healthier nor
 * less healthy than any other.
 */
import { CHECK_BITS, type Heartbeat } from '../wire/index.ts'
import { LONG_AGO } from './timing.ts'

/**
 * A node without forwarding is sick after this time beside a healthier one. The check runs every 2 s, so all nodes notice a common fault
 * before one is sick.
 */
const FORWARDING_FAILURE_DELAY_MS = 6_000
/** A failing kube-proxy or a stale watch cache is reported after this time. A booted node without Service rules may then be sick. */
const PROXY_FAILURE_DELAY_MS = 30_000
/**
 * A node whose kube-proxy has worked before is sick only after this time, because the kernel's rules keep serving through a restart, an
 * image pull or an upgrade. It is shorter than the 300 s after which Kubernetes evicts the pods of an unready node.
 */
const PROXY_RESTART_MS = 180_000
/** A failed check is reported this much later if no node is healthier, so that the comparison with other nodes finishes first. */
const LATE_REPORT_MS = 3_000
/** A healthier node counts for this long after its last heartbeat, so that a pause of its speaker does not restart our failure delay. */
const BETTER_NODE_COUNTS_MS = 5_000

/** A health check. It is named after its failure, such as `ForwardingOff`. */
export type Check = keyof typeof CHECK_BITS
/** The component that has not been ready since the node booted. */
type BootWait = 'WaitsForCNIAgent' | 'WaitsForProxy'

/** A health problem of this node, and its consequence. Only `RanksLast` moves addresses. */
export interface HealthVerdict {
  /** `OtherFamilyOff` is reported as `ForwardingOff`. */
  readonly reason: Exclude<Check, 'OtherFamilyOff'> | BootWait | 'Isolated'
  /** `NoBetterNode`: the addresses stay because no healthier node is heard. `ReportOnly`: this problem moves none, or not yet. */
  readonly effect: 'RanksLast' | 'NoBetterNode' | 'ReportOnly'
}

export interface CheckResults {
  readonly failed: readonly Check[]
  /** The node has just booted and kube-proxy has not been healthy yet, so the kernel has no Service rules. */
  readonly lacksRules: boolean
}

interface CheckPolicy {
  readonly check: Check
  readonly reason: HealthVerdict['reason']
  /** How long this node must be worse than another before the failure is reported. It is also the default of `sickAfterMs`. */
  readonly delayMs: number
  /** The severity. Each weight exceeds the sum of all smaller ones. A failure of weight 0 never moves an address. */
  readonly weight: number
}

/**
 * The checks, from the most severe to the least:
 * - ForwardingOff: without IP forwarding the node serves no traffic.
 * - ProxyUnhealthy: the rules of a dead kube-proxy work until pods change, and a closed port may only mean that another proxy runs.
 * - OtherFamilyOff: a dual-stack node forwards only its own IP family, which it can go on serving indefinitely.
 * - ClusterViewStale is only reported. Kubernetes soon marks the pods of such a node unready, so the others would drop the address of a
 *   Service whose only pod runs there. This node would take it back, and one fault would move it four times.
 */
const CHECKS: readonly CheckPolicy[] = [
  { check: 'ForwardingOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 4 },
  { check: 'ProxyUnhealthy', reason: 'ProxyUnhealthy', delayMs: PROXY_FAILURE_DELAY_MS, weight: 2 },
  { check: 'OtherFamilyOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 1 },
  { check: 'ClusterViewStale', reason: 'ClusterViewStale', delayMs: PROXY_FAILURE_DELAY_MS, weight: 0 },
]
const sumBits = (rows: typeof CHECKS): number => rows.reduce((bits, { check }) => bits | CHECK_BITS[check], 0)

type NodeChecks = Pick<Heartbeat, 'passes'>

/** Adds up the weights of the checks that pass. `passes` is a mask of CHECK_BITS. */
const healthScore = (passes: number): number =>
  CHECKS.reduce((sum, { check, weight }) => (passes & CHECK_BITS[check] ? sum + weight : sum), 0)

/** Whether the first node has a higher health score than the second. False if either runs no checks. */
export const passesMore = ({ passes: better }: NodeChecks, { passes: worse }: NodeChecks): boolean =>
  better !== undefined && worse !== undefined && healthScore(better) > healthScore(worse)

/** Moving addresses to a node that fails one of these checks, from a node that passes it, could break addresses that still work. */
const MUST_NOT_REGRESS = CHECK_BITS.ClusterViewStale | CHECK_BITS.OtherFamilyOff

/** Whether the first node has a higher health score than the second, and can also serve every address that the second serves. */
export function isHealthier(better: NodeChecks, worse: NodeChecks): boolean {
  if (!passesMore(better, worse)) return false
  const passedOnlyByWorse = (worse.passes ?? 0) & ~(better.passes ?? 0)
  return (passedOnlyByWorse & MUST_NOT_REGRESS) === 0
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
  #expectedToPass: number = CHECK_BITS.ClusterViewStale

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
    this.passes = sumBits(CHECKS.filter(({ check }) => !failed.includes(check)))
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
      if (this.#isBetterIn(check, passes | CHECK_BITS.ProxyUnhealthy)) failure.betterHeardAt = now
    }
  }

  /** Whether a node with the mask `passes` passes this check, and is healthier than this node overall. */
  #isBetterIn = (check: Check, passes: number): boolean => (passes & CHECK_BITS[check]) !== 0 && isHealthier({ passes }, this)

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
    if ((this.#expectedToPass & CHECK_BITS[check]) === 0) return undefined
    if (now - failure.since < delayMs + LATE_REPORT_MS) return undefined
    return canMoveAddresses ? 'NoBetterNode' : 'ReportOnly'
  }
}

const ranksLast = ({ effect }: HealthVerdict): boolean => effect === 'RanksLast'
const hasLasted = (worse: Failure['worse'], ms: number): boolean => worse !== undefined && worse.until - worse.since >= ms

/**
 * Returns the period in which this node has been worse than another, or undefined if that period has expired.
 *
 * It expires soon after the last heartbeat of a healthier node, with two extensions. Once the failure is old enough to be reported, the
 * period survives a restart of that node's speaker. Once this node is sick, it also survives a restart of that node's kube-proxy. Otherwise
 * each such restart would move the traffic back here.
 */
function activeWorsePeriod({ worse, sickAfterMs, betterHeardAt }: Failure, now: number): Failure['worse'] {
  if (worse === undefined) return undefined
  const speakerGraceMs = hasLasted(worse, Math.min(sickAfterMs, PROXY_FAILURE_DELAY_MS)) ? PROXY_FAILURE_DELAY_MS : 0
  const proxyGraceMs = hasLasted(worse, sickAfterMs) ? PROXY_RESTART_MS : speakerGraceMs
  const endsAt = Math.min(betterHeardAt + speakerGraceMs, worse.until + proxyGraceMs) + BETTER_NODE_COUNTS_MS
  return now < endsAt ? worse : undefined
}
