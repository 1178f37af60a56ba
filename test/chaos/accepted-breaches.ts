/** The breaches among the seeds of `.ci/run --full` that are accepted limits. test/chaos/README.md#known-breaches explains how they are used. */
import type { Breach } from './judge-answers.ts'

export interface AcceptedBreach {
  readonly seed: number
  /** An outage is never accepted. */
  readonly kind: 'NeedlessMove'
  readonly address: string
  /** Each client that sees a move counts once. */
  readonly times: number
}

/** Both clients see each of these addresses move once. */
const movesIn = (seed: number, ...addresses: readonly string[]): readonly AcceptedBreach[] =>
  addresses.map((address) => ({ seed, kind: 'NeedlessMove', address, times: 2 }))

const ACCEPTED: readonly AcceptedBreach[] = [
  // All nodes return from a long cut.
  movesIn(494, '192.0.2.160'),
  movesIn(640, '192.0.2.166'),
  // A filter of gossip returns after 3 s.
  movesIn(1033, '2001:db8:1::158'),
  // The cut of a group of nodes ends while they repeat the announcements of a hundred Services.
  movesIn(258, '192.0.2.74', '192.0.2.83', '192.0.2.84', '192.0.2.88', '192.0.2.89', '192.0.2.105', '192.0.2.107'),
  movesIn(1331, '192.0.2.48'),
  // A standby without a gateway loses nine of ten frames.
  movesIn(1332, '192.0.2.141', '2001:db8:1::141'),
  // A standby loses nine of ten frames, and the lost probes of its gateway have not shown that yet.
  movesIn(1739, '192.0.2.130', '2001:db8:1::130', '192.0.2.131'),
].flat()

/** These are the entries for `--nodes`, by the size of the LAN. */
const ON_LARGER_LANS: Readonly<Record<number, readonly AcceptedBreach[]>> = {
  8: [
    // A speaker starts just after the owner's has paused.
    movesIn(137, '192.0.2.155', '2001:db8:1::155'),
  ].flat(),
}

export const listAccepted = (nodes: number | undefined): readonly AcceptedBreach[] =>
  nodes === undefined ? ACCEPTED : (ON_LARGER_LANS[nodes] ?? [])

/** `stale` has a breach for each entry that occurs less often than it says. A history without a seed has no entries. */
export function compareWithAccepted(
  seed: number | undefined,
  found: readonly Breach[],
  list: readonly AcceptedBreach[],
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
