/**
 * Answers "how many IPs can I still hand out?" for the commands, the web page, the pool's status, the metrics and the alerts. An address
 * is *available* if a new Service gets it from its pool without requesting it (allocate/pick-address.ts). In this pool, four are:
 *
 *     192.0.2.1     a router probably has it       available, but assigned late
 *     192.0.2.2     a node has it                  no
 *     192.0.2.3     used                           no
 *     192.0.2.4     in cooldown                    available, unless the cooldown is strict or from a backup
 *     192.0.2.5     another machine has answered   available, but assigned last
 *     192.0.2.6     reserved                       no
 *     192.0.2.7     unused                         available
 *
 * Quotas and spec.serviceAllocation do not count, because they depend on the Service.
 */
import type { Family, Ip } from '@clarion/inet'
import { isPlain } from '../pools/free-addresses.ts'
import { capCount, type Pool } from '../pools/pool.ts'
import type { PoolPosition, Pools } from '../pools/pools.ts'
import { countAddresses, joinSpans, type Span, spanOf, spanOfCidr, spansWithin, subtractSpans } from '../span.ts'
import type { Constraints } from './constraints.ts'
import type { CooldownAddress, CooldownAddresses } from './cooldown-addresses.ts'

/** What one pool can still give in one family. */
export interface Available {
  /** The number of new Services that get an address. */
  readonly count: bigint
  /** The spans in which each address that is neither used nor in cooldown is available, in ascending order. */
  readonly open: readonly Span[]
  /** The available addresses among those in cooldown, in no order. */
  readonly inCooldown: readonly CooldownAddress[]
  /** The number of addresses that only a strict or restored cooldown keeps from new Services. */
  readonly keptBack: number
}

export type AvailableByPool = ReadonlyMap<Pool, Readonly<Record<Family, Available>>>

/** The part of the address index that `findAvailable` needs. */
interface AvailableIndex {
  readonly pools: Pools | undefined
  readonly constraints: Constraints
  readonly inCooldown: Pick<CooldownAddresses, 'all'>
}

/** `taken` has the addresses that are used or in cooldown. O(addresses in use), but it looks up only those that are not plain. */
export function findAvailable(index: AvailableIndex, taken: ReadonlyMap<Ip, PoolPosition>): AvailableByPool {
  const tallies = new Map(
    Array.from(index.pools?.all() ?? [], (pool) => [
      pool,
      { ipv4: new Tally(pool, 'ipv4', index), ipv6: new Tally(pool, 'ipv6', index) },
    ]),
  )
  for (const [ip, position] of taken) tallies.get(position.pool)?.[position.block.cidr.family].noteTaken(ip, isPlain(position))
  for (const cooling of index.inCooldown.all())
    if (cooling.pool) tallies.get(cooling.pool)?.[cooling.family].noteCooldown(cooling)
  return tallies
}

class Tally implements Available {
  readonly open: readonly Span[]
  readonly inCooldown: CooldownAddress[] = []
  keptBack = 0
  readonly #sizeOfOpen: bigint
  #takenOfOpen = 0
  /** The spans that are not set apart for a reservation, a node or NetBox. */
  readonly #assignable: readonly Span[]
  /** Whether NetBox keeps no address back, so that every plain one is in `open` and in `#assignable`. */
  readonly #opensAllPlain: boolean
  readonly #isStrict: boolean
  /** A Service waits for the next sync with NetBox, rather than take an address that another machine may have. */
  readonly #awaitsNetBox: boolean

  constructor(pool: Pool, family: Family, { constraints }: AvailableIndex) {
    const { name, view } = pool
    const spans = joinSpans(pool.blocks(family).map(({ cidr }) => spanOfCidr(cidr)))
    const reserved = spans.flatMap((span) => constraints.reserved.within(span))
    const ofNodes = Array.from(view.nodeIps?.keys() ?? [], spanOf)
    const unseen = constraints.unseenIn(name)
    const isSynced = constraints.whyNotSynced(name) === undefined
    this.#assignable = subtractSpans(spans, [...reserved, ...ofNodes, ...unseen])
    this.#opensAllPlain = isSynced && unseen.length === 0
    this.#isStrict = view.cooldown?.strict === true
    this.#awaitsNetBox = constraints.whyAwaited(name, family) !== undefined
    const avoided = this.#awaitsNetBox ? (view.usedByCluster ?? []).map(spanOfCidr) : []
    this.open = isSynced ? subtractSpans(this.#assignable, avoided) : []
    this.#sizeOfOpen = capCount(this.open.reduce((sum, span) => sum + countAddresses(span, view), 0n))
  }

  get count(): bigint {
    return this.#sizeOfOpen + BigInt(this.inCooldown.length - this.#takenOfOpen)
  }

  /** Records an address that is used or in cooldown. */
  noteTaken(ip: Ip, isPlain: boolean): void {
    if (this.#isIn(this.open, ip, isPlain)) this.#takenOfOpen++
  }

  noteCooldown(cooling: CooldownAddress): void {
    if (!this.#isIn(this.#assignable, cooling.claim.address, cooling.isPlain)) return
    const { declinedTo, isRestored } = cooling.cooldown
    if (declinedTo !== undefined && this.#awaitsNetBox) return
    if (declinedTo === undefined && (this.#isStrict || isRestored)) {
      this.keptBack++
      return
    }
    this.inCooldown.push(cooling)
  }

  #isIn(spans: readonly Span[], ip: Ip, isPlain: boolean): boolean {
    return (isPlain && this.#opensAllPlain) || spansWithin(spans, spanOf(ip)).length > 0
  }
}
