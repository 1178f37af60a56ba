/**
 * The one verdict on this node's health. A check that fails everywhere is no reason to move anything, and many clusters have no port 10256
 * at all. So a failed check counts only beside a better node: one that passes it, and has no fault that weighs more.
 *
 *     passes ── a better node is heard ──▶ worse ── the check's patience ──▶ sick: it ranks last, and a better node takes its addresses
 *
 * A speaker that makes no checks is neither better nor worse than any other.
 */
import { CHECK_BITS, type Heartbeat } from '../wire/index.ts'
import { BETTER_NODE_COUNTS_MS, FORWARDING_PATIENCE_MS, LATE_REPORT_MS, PROXY_PATIENCE_MS } from './timing.ts'

/** Each check has the name of its failure. */
export type Check = keyof typeof CHECK_BITS
type BootWait = 'WaitsForCNIAgent' | 'WaitsForProxy'

export interface HealthVerdict {
  readonly reason: Exclude<Check, 'OtherFamilyOff'> | BootWait | 'Isolated'
  readonly effect: 'RanksLast' | 'NoBetterNode' | 'ReportOnly'
}

interface CheckRow {
  readonly check: Check
  readonly reason: HealthVerdict['reason']
  readonly patienceMs: number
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
  { check: 'ForwardingOff', reason: 'ForwardingOff', patienceMs: FORWARDING_PATIENCE_MS, weight: 4 },
  { check: 'ProxyUnhealthy', reason: 'ProxyUnhealthy', patienceMs: PROXY_PATIENCE_MS, weight: 2 },
  { check: 'OtherFamilyOff', reason: 'ForwardingOff', patienceMs: FORWARDING_PATIENCE_MS, weight: 1 },
  { check: 'ClusterViewStale', reason: 'ClusterViewStale', patienceMs: PROXY_PATIENCE_MS, weight: 0 },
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
  readonly patienceMs: number
  readonly since: number
  /** Better nodes that pass this check were heard during this time. */
  worse: { readonly since: number; readonly until: number } | undefined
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

  setFailed(failed: readonly Check[] | undefined, now: number): void {
    if (failed === undefined) {
      this.passes = undefined
      this.#failures.clear()
      return
    }
    this.passes = sumBits(CHECKS.filter(({ check }) => !failed.includes(check)))
    this.#expected |= this.passes
    for (const check of this.#failures.keys()) if (!failed.includes(check)) this.#failures.delete(check)
    for (const { check, patienceMs } of CHECKS)
      if (failed.includes(check) && !this.#failures.has(check))
        this.#failures.set(check, { patienceMs, since: now, worse: undefined })
  }

  /** Compares this node with the sender of a heartbeat. */
  compareWith(other: Checked, now: number): void {
    if (!isHealthier(other, this)) return
    for (const [check, failure] of this.#failures) {
      if (((other.passes ?? 0) & CHECK_BITS[check]) === 0) continue
      failure.worse = { since: presentWorse(failure, now)?.since ?? now, until: now }
    }
  }

  /** Whether this node has stopped being worse than another since the last call. The wait for a failback begins then. */
  hasCaughtUp(now: number): boolean {
    const wasWorse = this.#wasWorse
    this.#wasWorse = this.#mayMove && this.#failures.values().some((failure) => presentWorse(failure, now))
    return wasWorse && !this.#wasWorse
  }

  isSick = (now: number): boolean => this.#judgeChecks(now).some(ranksLast)

  /** Returns the first reason that makes the node rank last, or else the first of any. `isolation` is the effect of that reason, if it applies. */
  judge(isolation: HealthVerdict['effect'] | undefined, now: number): HealthVerdict | undefined {
    const verdicts = this.#judgeChecks(now)
    if (this.bootWait !== undefined) verdicts.unshift({ reason: this.bootWait, effect: 'RanksLast' })
    if (isolation !== undefined) verdicts.unshift({ reason: 'Isolated', effect: isolation })
    return verdicts.find(ranksLast) ?? verdicts[0]
  }

  #judgeChecks(now: number): HealthVerdict[] {
    const verdicts: HealthVerdict[] = []
    for (const { check, reason, patienceMs, weight } of CHECKS) {
      const failure = this.#failures.get(check)
      if (failure === undefined) continue
      const worse = weight > 0 ? presentWorse(failure, now) : undefined
      const isNews = (this.#expected & CHECK_BITS[check]) !== 0 && now - failure.since >= patienceMs + LATE_REPORT_MS
      if (worse !== undefined && hasLasted(failure)) verdicts.push({ reason, effect: this.#mayMove ? 'RanksLast' : 'ReportOnly' })
      else if (isNews) verdicts.push({ reason, effect: weight > 0 ? 'NoBetterNode' : 'ReportOnly' })
    }
    return verdicts
  }
}

const ranksLast = ({ effect }: HealthVerdict): boolean => effect === 'RanksLast'
const hasLasted = ({ worse, patienceMs }: Failure): boolean => worse !== undefined && worse.until - worse.since >= patienceMs

/** A sick node has the same patience with the better one, whose proxy or speaker may only be restarting. */
function presentWorse(failure: Failure, now: number): Failure['worse'] {
  const countsMs = BETTER_NODE_COUNTS_MS + (hasLasted(failure) ? PROXY_PATIENCE_MS : 0)
  return failure.worse !== undefined && now - failure.worse.until < countsMs ? failure.worse : undefined
}
