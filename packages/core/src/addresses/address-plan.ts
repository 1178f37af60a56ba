/**
 * The address plan: what each address of each pool is for. Commands, the web UI, the metrics and the sync with NetBox read it. It is a
 * report, and has nothing to do with the allocator's `plan`. Nothing is expanded, so an IPv6 /64 costs as much as a /24. A pool with one
 * Service and one reservation has these stretches:
 *
 *     192.0.2.128                 used       shop/web
 *     192.0.2.129-192.0.2.131     excluded   reservation printers
 *     192.0.2.132-192.0.2.143     free
 */
import { type Family, familyOf, type Ip, ipFromInt, ipToInt } from '@clarion/inet'
import type { PoolView, ServiceKey } from '../facts.ts'
import type { Reservation, Reserved } from '../reserve/reservations.ts'
import { compareSpans, countAddresses, parseSpan, type Span, spanOf, spanOfCidr, spansWithin, subtractSpans } from '../span.ts'
import type { AddressIndex, Holding } from './address-index.ts'
import type { Available, AvailableByPool } from './available.ts'

/** The state `cluster` means that nodes, pods, cluster IPs or spec.externalIPs use the address, so it is assigned last. */
export const ADDRESS_STATES = ['used', 'reserved', 'excluded', 'cool-down', 'cluster', 'free'] as const
export type AddressUse = (typeof ADDRESS_STATES)[number]

/** A run of neighbouring addresses in one state. An address that is used or in cooldown is a stretch of its own. */
export interface Stretch extends Span {
  readonly state: AddressUse
  /** The number of addresses, without those that avoidBuggyIPs leaves out. */
  readonly size: bigint
  /** The Services that use the address, or the Service for which it is in cooldown. */
  readonly services: readonly ServiceKey[]
  /** The reservation that the addresses belong to. A used address may have one too. */
  readonly reservation: Reservation | undefined
  /** The index's record of the address. It is set only for the states `used` and `cool-down`. */
  readonly holding: Holding | undefined
}

/** An entry of spec.addresses. */
export interface PlannedRange extends Span {
  /** The entry as the operator typed it. */
  readonly written: string
  /** The stretches of the range, in order of address. */
  readonly stretches: readonly Stretch[]
}

export interface PoolPlan {
  readonly view: PoolView
  readonly ranges: readonly PlannedRange[]
  /** The number of addresses in each state, for each family that the pool has. */
  readonly counts: ReadonlyMap<Family, Readonly<Record<AddressUse, bigint>>>
  /** What new Services can still get. That is more than the state `free`, so no view may take that count for it. */
  readonly available: Readonly<Record<Family, Available>>
}

export interface AddressPlan {
  /** The pools, in order of name. */
  readonly pools: readonly PoolPlan[]
  /** The addresses in use that lie in no pool, as when their pool was deleted and the controller holds back their release. */
  readonly outside: readonly Stretch[]
}

/** Builds the address plan, in O(n log n) for n addresses in use. */
export function planAddresses(index: AddressIndex, availableByPool: AvailableByPool = index.findAvailable()): AddressPlan {
  const { reserved } = index.constraints
  // A reserved address stays `reserved` during an ordinary cooldown, because it is no more available to other Services than before.
  // One that another machine has is shown as that, until it is excluded.
  const isDeclined = (ip: Ip): boolean => index.inCooldown.declined.has(ip) && reserved.of(ip)?.mode !== 'Exclude'
  const holdings = [...index.holdings()].filter(({ ip }) => !index.inCooldown.isOnlyReserved(ip) || isDeclined(ip))
  const held = Map.groupBy(holdings, ({ pool }) => pool)
  const heldIn = (pool: string | undefined) =>
    (held.get(pool) ?? []).map((holding) => stretchOfHolding(holding, reserved)).sort(compareSpans)
  return {
    pools: Array.from(availableByPool, ([{ view }, available]) => ({
      ...planPool(view, heldIn(view.name), reserved),
      available,
    })),
    outside: heldIn(undefined).filter(({ state }) => state === 'used'),
  }
}

function stretchOfHolding(holding: Holding, reserved: Reserved): Stretch {
  const { ip, claim, shownBy, plannedFor } = holding
  const claimants = claim?.holders.map(({ service }) => service) ?? []
  const users = claimants.length > 0 ? claimants : [...new Set([...shownBy, ...plannedFor])]
  const stretch = { ...spanOf(ip), size: 1n, reservation: reserved.of(ip), holding }
  if (claim?.cooldown === undefined || users.length > 0) return { ...stretch, state: 'used', services: users }
  return { ...stretch, state: 'cool-down', services: claim.cooldown.for === undefined ? [] : [claim.cooldown.for] }
}

/**
 * Divides a pool's ranges into stretches. `held` must be sorted. If several states fit an address, `held` wins, then a reservation, then
 * the cluster's use.
 */
function planPool(view: PoolView, held: readonly Stretch[], reserved: Reserved): Omit<PoolPlan, 'available'> {
  const ofCluster = (view.usedByCluster ?? []).map(spanOfCidr)
  const describe = (span: Span, state: AddressUse, reservation?: Reservation): readonly Stretch[] => {
    const size = countAddresses(span, view)
    return size === 0n ? [] : [{ ...trimAvoided(span, view), state, size, services: [], reservation, holding: undefined }]
  }
  const splitUnreserved = (span: Span) =>
    fillGaps(
      span,
      spansWithin(ofCluster, span).flatMap((part) => describe(part, 'cluster')),
      (gap) => describe(gap, 'free'),
    )
  const splitUnused = (span: Span) =>
    fillGaps(
      span,
      [...reserved.within(span)].flatMap(({ reservation, ...part }) =>
        describe(part, reservation.mode === 'Exclude' ? 'excluded' : 'reserved', reservation),
      ),
      splitUnreserved,
    )
  const ranges = view.written.flatMap((written): readonly PlannedRange[] => {
    const span = parseSpan(written)
    return 'fault' in span ? [] : [{ ...span, written, stretches: fillGaps(span, spansWithin(held, span), splitUnused) }]
  })
  return { view, ranges, counts: countStates(ranges) }
}

/**
 * Covers a whole span with stretches: the `known` ones, which must be sorted and lie in the span, and the results of `fill` for the gaps.
 */
function fillGaps(
  { family, first, last }: Span,
  known: readonly Stretch[],
  fill: (gap: Span) => readonly Stretch[],
): readonly Stretch[] {
  const gapUpTo = (end: bigint, before: Stretch | undefined) => {
    const start = before === undefined ? first : before.last + 1n
    return start > end ? [] : fill({ family, first: start, last: end })
  }
  return [
    ...known.flatMap((stretch, i) => [...gapUpTo(stretch.first - 1n, known[i - 1]), stretch]),
    ...gapUpTo(last, known.at(-1)),
  ]
}

const isAvoided = (at: bigint, family: Family, view: PoolView): boolean =>
  countAddresses({ family, first: at, last: at }, view) === 0n

/** Removes the addresses that avoidBuggyIPs leaves out from both ends of a span. The span must contain at least one other address. */
function trimAvoided({ family, first, last }: Span, view: PoolView): Span {
  let [low, high] = [first, last]
  while (isAvoided(low, family, view)) low++
  while (isAvoided(high, family, view)) high--
  return { family, first: low, last: high }
}

function countStates(ranges: readonly PlannedRange[]): PoolPlan['counts'] {
  const counts = new Map<Family, Record<AddressUse, bigint>>()
  for (const { family, stretches } of ranges.toSorted(compareSpans)) {
    const count = counts.get(family) ?? { used: 0n, reserved: 0n, excluded: 0n, 'cool-down': 0n, cluster: 0n, free: 0n }
    for (const { state, size } of stretches) count[state] += size
    counts.set(family, count)
  }
  return counts
}

/**
 * Returns the counts of the metric by state, on which users may have built alerts. If the cluster uses all its addresses of a family, as
 * in a pool of the nodes' own IPs, those that a Service can get without a request count as free. Such a pool would otherwise look full
 * from its first Service on.
 */
export function countForAlerts({ view, ranges, counts }: PoolPlan): PoolPlan['counts'] {
  const ordinary = subtractSpans(ranges, (view.usedByCluster ?? []).map(spanOfCidr))
  const unassigned = ranges.flatMap(({ stretches }) => stretches.filter(({ state }) => state === 'cluster'))
  const assignable = subtractSpans(unassigned, Array.from(view.nodeIps?.keys() ?? [], spanOf))
  const sizeOf = (spans: readonly Span[], family: Family): bigint =>
    spans.filter((span) => span.family === family).reduce((sum, span) => sum + countAddresses(span, view), 0n)
  return new Map(
    Array.from(counts, ([family, count]) => {
      if (sizeOf(ordinary, family) > 0n) return [family, count]
      const free = sizeOf(assignable, family)
      return [family, { ...count, cluster: count.cluster - free, free }]
    }),
  )
}

/** The addresses of a stretch of this pool, one by one. */
export function* addressesOfStretch({ family, first, last }: Span, view: PoolView): Generator<Ip> {
  for (let at = first; at <= last; at++) if (!isAvoided(at, family, view)) yield ipFromInt(at, family)
}

export interface PlannedAddress {
  /** The pool of the address. It is undefined for an address that is in use but lies in no pool. */
  readonly pool: PoolView | undefined
  /** The stretch that contains the address, cut down to that address. */
  readonly stretch: Stretch
}

/** Returns undefined if no pool offers the address and no Service has it. */
export function lookUpAddress({ pools, outside }: AddressPlan, ip: Ip): PlannedAddress | undefined {
  const cutOut = (stretches: readonly Stretch[]) => spansWithin(stretches, spanOf(ip)).map((part) => ({ ...part, size: 1n }))
  for (const { view, ranges } of pools) {
    const [stretch] = ranges.flatMap(({ stretches }) => cutOut(stretches))
    if (stretch !== undefined && !isAvoided(ipToInt(ip), familyOf(ip), view)) return { pool: view, stretch }
  }
  const [stretch] = cutOut(outside)
  return stretch && { pool: undefined, stretch }
}
