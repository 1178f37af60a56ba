import type { Answerers } from './answerers.ts'
import type { Emit, LanFacts } from './facts.ts'
import type { LeftAddresses } from './left-addresses.ts'
import type { Probes } from './probes.ts'
import type { Repeats } from './repeats.ts'
import type { Withholdings } from './withholdings.ts'

/** What the rivals, conflicts and verification rules share: the facts, and the helpers that lan.ts creates. */
export interface LanDeps extends LanFacts {
  /** Tells which machine is behind a MAC. */
  readonly answerers: Answerers
  readonly probes: Probes
  /** The reasons why this node does not answer for addresses that it owns. */
  readonly withholdings: Withholdings
  /** Sends an address's announcement again. */
  readonly repeats: Repeats
  /** The addresses that their owners leave to another machine, as heartbeats report them. */
  readonly left: LeftAddresses
  readonly emit: Emit
}
