/** The breaches among the seeds 1 to 2,000 that are accepted limits. docs/design/histories.md#known-breaches describes each situation. */
import type { Breach } from './judge-answers.ts'

export interface AcceptedBreach {
  readonly seed: number
  /** An outage is never accepted. */
  readonly kind: 'NeedlessMove'
  readonly address: string
  /** Each client that sees a move counts once. */
  readonly times: number
}

const ACCEPTED: readonly AcceptedBreach[] = [
  { seed: 374, kind: 'NeedlessMove', address: '192.0.2.151', times: 2 },
  { seed: 374, kind: 'NeedlessMove', address: '192.0.2.152', times: 2 },
  { seed: 494, kind: 'NeedlessMove', address: '192.0.2.160', times: 2 },
  { seed: 640, kind: 'NeedlessMove', address: '192.0.2.166', times: 2 },
  { seed: 983, kind: 'NeedlessMove', address: '192.0.2.165', times: 2 },
  { seed: 1033, kind: 'NeedlessMove', address: '2001:db8:1::158', times: 2 },
  { seed: 1246, kind: 'NeedlessMove', address: '192.0.2.155', times: 2 },
  { seed: 1999, kind: 'NeedlessMove', address: '2001:db8:1::142', times: 2 },
]

/** `stale` has a breach for each entry that occurs less often than it says. A history without a seed has no entries. */
export function compareWithAccepted(
  seed: number | undefined,
  found: readonly Breach[],
  list: readonly AcceptedBreach[] = ACCEPTED,
): Readonly<Record<'accepted' | 'unlisted' | 'stale', readonly Breach[]>> {
  const accepted: Breach[] = []
  const stale: Breach[] = []
  for (const { kind, address, times } of list.filter((entry) => entry.seed === seed)) {
    const same = found.filter((breach) => breach.kind === kind && breach.address === address)
    accepted.push(...same.slice(0, times))
    const text = `${kind} of ${address} occurs ${same.length} times, not ${times}. Correct or delete its entry in test/chaos/accepted-breaches.ts.`
    if (same.length < times) stale.push({ kind: 'StaleEntry', address, text })
  }
  return { accepted, unlisted: found.filter((breach) => !accepted.includes(breach)), stale }
}
