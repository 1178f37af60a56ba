/** The service proxy draws a pod for each connection, so one connection says little about a Service with pods on several nodes. */
import { setTimeout as delay } from 'node:timers/promises'
import type { Ip } from '@clarion/inet'
import { DIAL_WITHIN_MS, dial } from '../cluster/dial.ts'
import type { Share } from './trial.ts'

/** They are enough for eleven nodes with equally many pods. */
export const MOST_DIALS = 32
const MOST_MISSED = 1 / 20
/** A burst would overflow the backlog of a small server. */
const BETWEEN_DIALS_MS = 20

/** Takes the number of pods on each node. After so many connections, the node with the fewest is missed less than once in twenty runs. */
export function countNeededDials(pods: readonly number[]): number {
  if (pods.length < 2) return 1
  const leastShare = Math.min(...pods) / pods.reduce((sum, count) => sum + count)
  return Math.floor(Math.log(MOST_MISSED) / Math.log(1 - leastShare)) + 1
}

/** `times` includes the connections of `before`. */
export async function dialOften(host: Ip, port: number, times: number, before?: Share): Promise<Share> {
  const tried = Math.min(times, MOST_DIALS)
  const dialLater = (_: unknown, i: number) => delay(i * BETWEEN_DIALS_MS).then(() => dial(host, port, DIAL_WITHIN_MS))
  const results = await Promise.all(Array.from({ length: tried - (before?.tried ?? 0) }, dialLater))
  return {
    result: [before?.result ?? 'accepted', ...results].find((one) => one !== 'accepted') ?? 'accepted',
    tried,
    accepted: (before?.accepted ?? 0) + results.filter((one) => one === 'accepted').length,
  }
}
