/** The service proxy draws a pod for each connection, so one connection says little about a Service with pods on several nodes. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Exchanged } from './exchange.ts'
import { REPLIES } from './read-reply.ts'
import type { Share } from './trial.ts'
import { isAccepted } from './trial.ts'

/** They are enough for eleven nodes with equally many pods. */
export const MAX_DIALS = 32
const MAX_MISSED = 1 / 20
/** A burst would overflow the backlog of a small server. */
const BETWEEN_DIALS_MS = 50
/** If half of the pods are broken, so many failures in a row happen less than once in a hundred runs. */
const FAILURES_OF_A_LIMIT = 7

/** Takes the number of pods on each node. After so many connections, the node with the fewest is missed less than once in twenty runs. */
export function countNeededDials(pods: readonly number[]): number {
  if (pods.length < 2) return 1
  const leastShare = Math.min(...pods) / pods.reduce((sum, count) => sum + count)
  return Math.floor(Math.log(MAX_MISSED) / Math.log(1 - leastShare)) + 1
}

/** Begins the work on each item a moment after that on the one before. */
export const stagger = <T, R>(
  items: readonly T[],
  work: (item: T, index: number) => Promise<R>,
  betweenMs = BETWEEN_DIALS_MS,
): Promise<R[]> => Promise.all(items.map((item, i) => delay(i * betweenMs).then(() => work(item, i))))

/** `times` includes the connections of `before`. If they end like a rate limit, a few more tell that from bad luck. */
export async function dialOften(
  once: () => Promise<Exchanged>,
  times: number,
  before: readonly Exchanged[] = [],
): Promise<Share> {
  const repeat = (length: number) => stagger(Array.from({ length }), once)
  const all = [...before, ...(await repeat(Math.min(times, MAX_DIALS) - before.length))]
  if (countCutOff(all) > 0) all.push(...(await repeat(FAILURES_OF_A_LIMIT - countCutOff(all))))
  const reply = REPLIES.find((worst) => all.some((attempt) => attempt.reply === worst))
  const dnsCode = [...new Set(all.flatMap((attempt) => attempt.dnsCode ?? []))].join(', ')
  return {
    result: all.find((attempt) => !isAccepted(attempt))?.result ?? 'accepted',
    tried: all.length,
    accepted: all.filter(isAccepted).length,
    ...(reply && { reply, replyCount: all.filter((attempt) => attempt.reply === reply).length }),
    ...(dnsCode && { dnsCode }),
    isLimited: countCutOff(all) > 0,
  }
}

/** Counts the failures if they all follow the successes, and there are both. */
function countCutOff(all: readonly Exchanged[]): number {
  const accepted = all.filter(isAccepted).length
  return accepted > 0 && all.slice(0, accepted).every(isAccepted) ? all.length - accepted : 0
}
