import type { Answerers } from './answerers.ts'
import type { Emit, LanFacts } from './facts.ts'
import type { LeftAddresses } from './left-addresses.ts'
import type { Probes } from './probes.ts'
import type { Repeats } from './repeats.ts'
import type { Silences } from './silences.ts'

/** What the rivals, conflicts and verification rules share: the facts, and the helpers that lan.ts creates. */
export interface LanDeps extends LanFacts {
  readonly answerers: Answerers
  readonly probes: Probes
  readonly silences: Silences
  readonly repeats: Repeats
  readonly left: LeftAddresses
  readonly emit: Emit
}
