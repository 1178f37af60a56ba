/** The health checks of a node, and how two nodes compare by them. A speaker that runs no checks is neither better nor worse than any other. */
import { CHECK_BITS, type Heartbeat } from '../wire/index.ts'

/** A check is named after its failure, such as `ForwardingOff`. */
export type Check = keyof typeof CHECK_BITS

/**
 * A node without forwarding is sick after this time beside a healthier one. The check runs every 2 s, so all nodes notice a common fault
 * before one is sick.
 */
const FORWARDING_FAILURE_DELAY_MS = 6_000
/** A failing kube-proxy or a stale watch cache is reported after this time. A booted node without Service rules may then be sick. */
const PROXY_FAILURE_DELAY_MS = 30_000

export interface CheckPolicy {
  readonly check: Check
  /** The name under which a failure is reported. */
  readonly reason: Exclude<Check, 'OtherFamilyOff'>
  /** How long this node must be worse than another before the failure is reported. */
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
export const CHECKS: readonly CheckPolicy[] = [
  { check: 'ForwardingOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 4 },
  { check: 'ProxyUnhealthy', reason: 'ProxyUnhealthy', delayMs: PROXY_FAILURE_DELAY_MS, weight: 2 },
  { check: 'OtherFamilyOff', reason: 'ForwardingOff', delayMs: FORWARDING_FAILURE_DELAY_MS, weight: 1 },
  { check: 'ClusterViewStale', reason: 'ClusterViewStale', delayMs: PROXY_FAILURE_DELAY_MS, weight: 0 },
]

/** Heartbeats carry the results as `passes`, a mask in which the bit of a check is set if the node passes it. */
export const hasPassed = (passes: number, check: Check): boolean => (passes & CHECK_BITS[check]) !== 0
export const withPassed = (passes: number, check: Check): number => passes | CHECK_BITS[check]

export type NodeChecks = Pick<Heartbeat, 'passes'>

/** Adds up the weights of the checks that pass. */
const healthScore = (passes: number): number =>
  CHECKS.reduce((sum, { check, weight }) => (hasPassed(passes, check) ? sum + weight : sum), 0)

/** Whether the first node has a higher health score than the second. False if either runs no checks. */
export const passesMore = ({ passes: better }: NodeChecks, { passes: worse }: NodeChecks): boolean =>
  better !== undefined && worse !== undefined && healthScore(better) > healthScore(worse)

/** Moving addresses to a node that fails one of these checks, from a node that passes it, could break addresses that still work. */
const MUST_NOT_REGRESS: readonly Check[] = ['ClusterViewStale', 'OtherFamilyOff']

/** Whether the first node has a higher health score than the second, and can also serve every address that the second serves. */
export function isHealthier(better: NodeChecks, worse: NodeChecks): boolean {
  if (!passesMore(better, worse)) return false
  return MUST_NOT_REGRESS.every((check) => hasPassed(better.passes ?? 0, check) || !hasPassed(worse.passes ?? 0, check))
}
