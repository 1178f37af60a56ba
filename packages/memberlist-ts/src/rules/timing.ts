/**
 * Values that depend on the size of the table (PROTOCOL.md#suspicion). `n` counts ourselves, suspects, and the dead ones that are not
 * forgotten yet.
 */
import type { Config } from './config.ts'

/** Returns the shortest timeout of a suspicion in ms (`min`), which applies once enough members have confirmed it. */
export function suspicionTimeout(mult: number, n: number, probeInterval: number): number {
  const scale = Math.max(1, Math.log10(Math.max(1, n)))
  return (mult * Math.floor(1000 * scale) * probeInterval) / 1000
}

/** Returns how many confirmations (`k`) reduce a suspicion's timeout to `min`, or 0 if the cluster has too few members. */
export function wantedConfirmations(mult: number, n: number): number {
  const k = mult - 2
  return n - 2 < k ? 0 : k
}

/** Returns a suspicion's total timeout in ms. It falls logarithmically from `max` to `min` with the confirmations. */
export function timeoutAfter(confirmations: number, k: number, min: number, max: number): number {
  if (k < 1) return min
  const share = Math.log(confirmations + 1) / Math.log(k + 1)
  const rawSeconds = max / 1000 - share * (max / 1000 - min / 1000)
  return Math.max(min, Math.floor(rawSeconds * 1000))
}

/** How often a broadcast is sent before it is given up. */
export function retransmitLimit(mult: number, n: number): number {
  return mult * Math.ceil(Math.log10(n + 1))
}

/** Returns the factor for the push/pull interval. It grows by one with each doubling above 32 nodes. */
export function pushPullScale(n: number): number {
  return n <= 32 ? 1 : Math.ceil(Math.log2(n) - 5) + 1
}

/** How long one probe may take with this health score, in ms. */
export function probeDuration(config: Config, score: number): number {
  return config.probeInterval * (score + 1)
}
