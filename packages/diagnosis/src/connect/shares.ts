/**
 * Connects to one port several times, and counts the share that works. A single connection reaches only one pod, so it says
 * little about a Service with pods on several nodes. The number of connections assumes that the service proxy picks pods at
 * random. IPVS uses round robin by default, and with session affinity all connections reach the same pod.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { ExchangeResult } from './exchange.ts'
import { REPLIES } from './read-reply.ts'
import type { Share } from './trial.ts'
import { isAccepted } from './trial.ts'

/** The cap on the planned connections to one port. It is enough for eleven nodes with equally many pods. */
export const MAX_DIALS = 32
const MAX_MISS_PROBABILITY = 1 / 20
/** Connections are spaced out, because a burst would overflow the backlog of a small server. */
const BETWEEN_DIALS_MS = 50
/** This many failures in a row suggest a rate limit. With half of the pods broken, they happen in less than 1 % of the runs. */
const RATE_LIMIT_FAILURES = 7

/** Returns how many connections are needed to reach the node with the fewest pods, except with MAX_MISS_PROBABILITY. */
export function countNeededDials(podsPerNode: readonly number[]): number {
  if (podsPerNode.length < 2) return 1
  const leastShare = Math.min(...podsPerNode) / podsPerNode.reduce((sum, count) => sum + count)
  return Math.floor(Math.log(MAX_MISS_PROBABILITY) / Math.log(1 - leastShare)) + 1
}

/** Works on all items concurrently, but starts them `betweenMs` apart. */
export const stagger = <T, R>(
  items: readonly T[],
  work: (item: T, index: number) => Promise<R>,
  betweenMs = BETWEEN_DIALS_MS,
): Promise<R[]> => Promise.all(items.map((item, i) => delay(i * betweenMs).then(() => work(item, i))))

/**
 * Connects until there are `times` results, including those in `before`. If successes are followed only by failures, it makes a
 * few more connections, to tell a rate limit from bad luck.
 */
export async function dialRepeatedly(
  dialOnce: () => Promise<ExchangeResult>,
  times: number,
  before: readonly ExchangeResult[] = [],
): Promise<Share> {
  const repeat = (length: number) => stagger(Array.from({ length }), dialOnce)
  const attempts = [...before, ...(await repeat(Math.min(times, MAX_DIALS) - before.length))]
  if (countTrailingFailures(attempts) > 0) attempts.push(...(await repeat(RATE_LIMIT_FAILURES - countTrailingFailures(attempts))))
  const reply = REPLIES.find((worst) => attempts.some((attempt) => attempt.reply === worst))
  const dnsCode = [...new Set(attempts.flatMap((attempt) => attempt.dnsCode ?? []))].join(', ')
  return {
    result: attempts.find((attempt) => !isAccepted(attempt))?.result ?? 'accepted',
    tried: attempts.length,
    accepted: attempts.filter(isAccepted).length,
    ...(reply && { reply, replyCount: attempts.filter((attempt) => attempt.reply === reply).length }),
    ...(dnsCode && { dnsCode }),
    isLimited: countTrailingFailures(attempts) > 0,
  }
}

/** Counts the failures in a series like "ok, ok, failed, failed", which suggests a rate limit. Any other pattern gives 0. */
function countTrailingFailures(attempts: readonly ExchangeResult[]): number {
  const accepted = attempts.filter(isAccepted).length
  return accepted > 0 && attempts.slice(0, accepted).every(isAccepted) ? attempts.length - accepted : 0
}
