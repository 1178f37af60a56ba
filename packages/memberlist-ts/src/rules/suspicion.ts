import type { NodeName } from '../wire/message.ts'
import type { Config } from './config.ts'
import { suspicionTimeout, timeoutAfter, wantedConfirmations } from './timing.ts'

/** The timer of one suspect. Its timeout shrinks from `max` to `min` milliseconds as up to `k` further accusers confirm. */
export interface Suspicion {
  readonly node: NodeName
  since: number
  readonly k: number
  readonly min: number
  readonly max: number
  readonly accusers: Set<NodeName> // includes the first accuser, which is no confirmation
  deadline: number
}

/** Starts the timer for `node`, which `from` has accused. `n` is the size of the member table. */
export function startSuspicion(config: Config, n: number, node: NodeName, from: NodeName, now: number): Suspicion {
  const k = wantedConfirmations(config.suspicionMult, n)
  const min = suspicionTimeout(config.suspicionMult, n, config.probeInterval)
  const max = config.suspicionMaxTimeoutMult * min
  return { node, since: now, k, min, max, accusers: new Set([from]), deadline: now + timeoutAfter(0, k, min, max) }
}

/** Extends the timer by a pause of this node, because the suspect's refutation may still wait unread in our socket. */
export function prolong(suspicion: Suspicion, lateMs: number): void {
  suspicion.since += lateMs
  suspicion.deadline += lateMs
}

/**
 * Counts a further accuser, which moves the deadline closer, perhaps into the past. Returns false if that accuser was counted
 * before, or if there are `k` confirmations already.
 */
export function confirm(suspicion: Suspicion, from: NodeName): boolean {
  const { accusers, k, min, max, since } = suspicion
  if (accusers.size - 1 >= k || accusers.has(from)) return false
  accusers.add(from)
  suspicion.deadline = since + timeoutAfter(accusers.size - 1, k, min, max)
  return true
}
