/**
 * The one verdict on this node's health. A check that fails everywhere is no reason to move anything, and many clusters have no port 10256
 * at all. So a failed check counts only beside a better node: one that passes it, and has no fault that weighs more.
 *
 *     passes ── a better node is heard ──▶ worse ── the check's patience ──▶ sick: it ranks last, and a better node takes its addresses
 *
 * A speaker that makes no checks is neither better nor worse than any other.
 */
import { CHECK_BITS, type Heartbeat } from '../wire/index.ts'
import {
  BETTER_NODE_COUNTS_MS,
  FORWARDING_FAILURE_DELAY_MS,
  LATE_REPORT_MS,
  LONG_AGO,
  PROXY_FAILURE_DELAY_MS,
  PROXY_RESTART_MS,
} from './timing.ts'

/** Each check has the name of its failure. */
export type Check = keyof typeof CHECK_BITS
type BootWait = 'WaitsForCNIAgent' | 'WaitsForProxy'

export interface HealthVerdict {
  readonly reason: Exclude<Check, 'OtherFamilyOff'> | BootWait | 'Isolated'
  readonly effect: 'RanksLast' | 'NoBetterNode' | 'ReportOnly'
}

export interface CheckResults {
  readonly failed: readonly Check[]
  /** The node has just booted, and its proxy has not answered since, so it has no rules that could serve. */
  readonly lacksRules: boolean
}

interface CheckRow {
  readonly check: Check
  readonly reason: HealthVerdict['reason']
  readonly delayMs: number
  /** A failure weighs more than all lighter ones together. With 0 it moves nothing. */
  readonly weight: number
}

/**
 * A node without forwarding serves nobody. The rules of a dead proxy serve until pods change, and a missing port may mean only that another
 * proxy runs. A dual-stack node that forwards only its own family serves that one for good.
 *
 * A stale view moves nothing. Kubernetes soon calls the pods of such a node unready, so the others would drop the address of a Service whose
 * only pod runs there. This node would take it again, and one fault would move it four times.
 */
const CHECKS: readonly CheckRow[] = [
  { check: 'ForwardingOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 4 },
  { check: 'ProxyUnhealthy', reason: 'ProxyUnhealthy', delayMs: PROXY_FAILURE_DELAY_MS, weight: 2 },
  { check: 'OtherFamilyOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 1 },
  { check: 'ClusterViewStale', reason: 'ClusterViewStale', delayMs: PROXY_FAILURE_DELAY_MS, weight: 0 },
]
const sumBits = (rows: typeof CHECKS): number => rows.reduce((bits, { check }) => bits | CHECK_BITS[check], 0)

type Checked = Pick<Heartbeat, 'passes'>

const gradeOf = (passes: number): number =>
  CHECKS.reduce((sum, { check, weight }) => (passes & CHECK_BITS[check] ? sum + weight : sum), 0)

/** Whether the first speaker does better in the checks that are worth a move. */
export const passesMore = ({ passes: better }: Checked, { passes: worse }: Checked): boolean =>
  better !== undefined && worse !== undefined && gradeOf(better) > gradeOf(worse)

/** A node that alone fails one of these could break addresses that the other one still serves. */
const NEEDED_BITS = CHECK_BITS.ClusterViewStale | CHECK_BITS.OtherFamilyOff

/** Whether it can also serve all that the second one serves. */
export const isHealthier = (better: Checked, worse: Checked): boolean =>
  passesMore(better, worse) && ((worse.passes ?? 0) & ~(better.passes ?? 0) & NEEDED_BITS) === 0

interface Failure {
  /** The node is sick when it has been worse for this long. */
  readonly sickAfterMs: number
  readonly since: number
  /** Better nodes that pass this check were heard during this time. */
  worse: { readonly since: number; readonly until: number } | undefined
  /** The last heartbeat of a node that is better, or will be again when its proxy has restarted. */
  betterHeardAt: number
}

export class Health {
  bootWait: BootWait | undefined
  /** The bits of the checks that pass now. It is undefined while the node makes no checks. */
  passes: number | undefined
  readonly #mayMove: boolean
  readonly #failures = new Map<Check, Failure>()
  /** A failure of these checks is news, also if all nodes have it. */
  #expected: number = CHECK_BITS.ClusterViewStale
  #wasWorse = false

  constructor(mayMove: boolean) {
    this.#mayMove = mayMove
  }

  setResults(results: CheckResults | undefined, now: number): void {
    if (results === undefined) {
      this.passes = undefined
      this.#failures.clear()
      return
    }
    const { failed, lacksRules } = results
    this.passes = sumBits(CHECKS.filter(({ check }) => !failed.includes(check)))
    this.#expected |= this.passes
    for (const check of this.#failures.keys()) if (!failed.includes(check)) this.#failures.delete(check)
    for (const { check, delayMs } of CHECKS) {
      if (!failed.includes(check) || this.#failures.has(check)) continue
      const sickAfterMs = check === 'ProxyUnhealthy' && !lacksRules ? PROXY_RESTART_MS : delayMs
      this.#failures.set(check, { sickAfterMs, since: now, worse: undefined, betterHeardAt: LONG_AGO })
    }
  }

  /** Compares this node with the sender of a heartbeat. */
  compareWith({ passes }: Checked, now: number): void {
    if (passes === undefined) return
    for (const [check, failure] of this.#failures) {
      const worse = presentWorse(failure, now)
      failure.worse = this.#isBetterIn(check, passes) ? { since: worse?.since ?? now, until: now } : worse
      if (this.#isBetterIn(check, passes | CHECK_BITS.ProxyUnhealthy)) failure.betterHeardAt = now
    }
  }

  #isBetterIn = (check: Check, passes: number): boolean => (passes & CHECK_BITS[check]) !== 0 && isHealthier({ passes }, this)

  /** Whether this node has stopped being worse than another since the last call. The wait for a failback begins then. */
  hasCaughtUp(now: number): boolean {
    const wasWorse = this.#wasWorse
    this.#wasWorse = this.#mayMove && this.#failures.values().some((failure) => presentWorse(failure, now))
    return wasWorse && !this.#wasWorse
  }

  isSick = (now: number): boolean => this.#evaluateChecks(now).some(ranksLast)

  /** Returns the first reason that makes the node rank last, or else the first of any. `isolation` is the effect of that reason, if it applies. */
  evaluate(isolation: HealthVerdict['effect'] | undefined, now: number): HealthVerdict | undefined {
    const verdicts = this.#evaluateChecks(now)
    if (this.bootWait !== undefined) verdicts.unshift({ reason: this.bootWait, effect: 'RanksLast' })
    if (isolation !== undefined) verdicts.unshift({ reason: 'Isolated', effect: isolation })
    return verdicts.find(ranksLast) ?? verdicts[0]
  }

  #evaluateChecks(now: number): HealthVerdict[] {
    const verdicts: HealthVerdict[] = []
    for (const { check, reason, delayMs, weight } of CHECKS) {
      const failure = this.#failures.get(check)
      if (failure === undefined) continue
      const worse = weight > 0 ? presentWorse(failure, now) : undefined
      const hasChanged = (this.#expected & CHECK_BITS[check]) !== 0 && now - failure.since >= delayMs + LATE_REPORT_MS
      const isSick = this.#mayMove && hasLasted(worse, failure.sickAfterMs)
      if (hasLasted(worse, delayMs)) verdicts.push({ reason, effect: isSick ? 'RanksLast' : 'ReportOnly' })
      else if (hasChanged) verdicts.push({ reason, effect: weight > 0 ? 'NoBetterNode' : 'ReportOnly' })
    }
    return verdicts
  }
}

const ranksLast = ({ effect }: HealthVerdict): boolean => effect === 'RanksLast'
const hasLasted = (worse: Failure['worse'], ms: number): boolean => worse !== undefined && worse.until - worse.since >= ms

/**
 * Returns the time in which this node has been worse, unless that has ended. Once the fault is worth a report, it outlasts a restart of the
 * better node's speaker, and a sick node also waits for that node's proxy. Otherwise each restart there would bring the traffic back here.
 */
function presentWorse({ worse, sickAfterMs, betterHeardAt }: Failure, now: number): Failure['worse'] {
  if (worse === undefined) return undefined
  const speakerMs = hasLasted(worse, Math.min(sickAfterMs, PROXY_FAILURE_DELAY_MS)) ? PROXY_FAILURE_DELAY_MS : 0
  const proxyMs = hasLasted(worse, sickAfterMs) ? PROXY_RESTART_MS : speakerMs
  const endsAt = Math.min(betterHeardAt + speakerMs, worse.until + proxyMs) + BETTER_NODE_COUNTS_MS
  return now < endsAt ? worse : undefined
}
