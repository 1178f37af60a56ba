/**
 * Computes what one sync ("pass") changes, from NetBox's records and the cluster's address plan. It does no I/O.
 *
 * A "grant" is a prefix or IP range with the cluster's tag, and an IP is "closed" if NetBox forbids it (openings.ts). A "spare"
 * is a free IP that is recorded for this cluster in advance, in a range that several clusters share. A "stretch" is a run of IPs
 * with the same state in the address plan.
 */
import {
  type AddressPlan,
  addressesOfStretch,
  joinSpans,
  type KeptEntry,
  type NetBoxReport,
  overlaySpans,
  type PoolPlan,
  type Span,
  type Stretch,
  spanOf,
  spanSize,
  spansWithin,
  spanText,
  subtractSpans,
} from '@clarion/core'
import { type Ip, ipFromInt } from '@clarion/inet'
import { type Exclusion, fitExclusion, fitKept, fitRanges } from './exclusion.ts'
import { type Area, type Closure, closure, mapAreas, recordsInGrants, usablePartOf } from './openings.ts'
import type { Block, IpRecord, NetBoxFacts } from './read-netbox.ts'
import {
  describeUse,
  hasPersonsData,
  isOfAnotherMachine,
  ownershipOf,
  parseDescription,
  RELEASED,
  SPARE,
  type Use,
} from './records.ts'

/** The record of a released IP is deleted this long after its last update, unless a person has edited it or added data. */
const KEEP_RELEASED_MS = 24 * 3_600_000
/** A reservation with more IPs than this gets no records for its unused ones. */
const MAX_RECORDED_RESERVATION_SIZE = 256n
const MAX_OTHER_CLUSTERS = 20

export interface PassFacts {
  readonly netbox: NetBoxFacts
  /** The whole plan of the cluster, computed without the exclusions that the passes wrote. */
  readonly plan: AddressPlan
  /** The pools of this pass that have the tag. */
  readonly pools: readonly PoolPlan[]
  /** The cluster's own id, and perhaps that of the cluster which it replaces. */
  readonly clusterIds: readonly [string, ...string[]]
  /**
   * The IPs that the last pass has withheld from automatic assignment, in all pools. Each entry remembers which Service had the
   * IP, which the record of a released IP no longer says.
   */
  readonly keptBefore: ReadonlyMap<string, KeptEntry>
  readonly mayGrow: boolean
  readonly now: number
}

export type RecordChange = {
  readonly ip: Ip
  readonly status: Use['status']
  readonly description: string
  readonly isSpare: boolean
} & ({ readonly do: 'create'; readonly grant: Block } | { readonly do: 'update' | 'delete'; readonly record: IpRecord })

export interface Conflict {
  readonly address: Ip
  readonly reason: 'AddressClosed' | 'NotAdopted' | 'WriteRefused'
  readonly message: string
}

export interface PoolChanges extends Exclusion {
  readonly pool: PoolPlan
  /** These addresses are appended to the pool. */
  readonly growth: readonly Span[]
  /** The IPs that are not assigned automatically, because their records carry the data of a person or of a former cluster. */
  readonly kept: Readonly<Record<string, KeptEntry>>
  /**
   * The ranges that other machines' records close (`foreign`), and those that prefixes and IP ranges close (`blocked`). A shared
   * pool also lists the ranges that this pass has read (`seen`), and the IP families that can get more spares (`refills`).
   */
  readonly lists: Pick<NetBoxReport, 'foreign' | 'blocked' | 'seen' | 'refills'>
  readonly conflicts: readonly Conflict[]
}

export interface PassPlan {
  readonly pools: readonly PoolChanges[]
  /** The changes to NetBox's records, with the most urgent first. */
  readonly changes: readonly RecordChange[]
  /** Tagged addresses that no pool has or gets. */
  readonly lacking: readonly Span[]
  /**
   * Up to MAX_OTHER_CLUSTERS other clusters that have records with the tag, each with the IPs that this cluster has taken over.
   */
  readonly otherClusters: ReadonlyMap<string, readonly Ip[]>
}

/** NetBox's ranges and records, classified from this cluster's point of view. */
interface Ledger {
  readonly areas: readonly Area[]
  /** Returns the grant that opens an IP, or undefined if the IP is closed. */
  grantOf(ip: Ip): Block | undefined
  /** Our oldest record of each IP, in the VRF of its grant. The further ones in `allOurs` get released. */
  readonly ours: ReadonlyMap<Ip, IpRecord>
  readonly allOurs: readonly IpRecord[]
  /** The IPs that a person or a former cluster has recorded for us. They need no record of ours. */
  readonly given: ReadonlySet<Ip>
  /** These addresses are not assigned automatically, because their records carry the data of a person or of a former cluster. */
  readonly kept: ReadonlyMap<Ip, Span & KeptEntry>
  /** The records of other clusters whose IPs this cluster has taken over. */
  readonly former: readonly IpRecord[]
  /** The sorted ranges that prefixes and IP ranges close, regardless of records. */
  readonly blocked: readonly Span[]
  /** The sorted ranges that the records of other machines close. */
  readonly ofMachines: readonly Span[]
  /** The records with our tag that belong to no interface, whichever cluster wrote them. */
  readonly tagged: readonly IpRecord[]
}

export function planPass(facts: PassFacts): PassPlan {
  const { netbox, plan, pools, mayGrow } = facts
  const ledger = buildLedger(facts)
  // All pools count, so that a pass for one pool does not release the records of another.
  const poolsWithTag = plan.pools.filter(({ view }) => view.netbox?.tag === netbox.tag)
  const uses = new Map([...listUses(plan), ...poolsWithTag.flatMap((pool) => chooseSpares(pool, ledger, facts))])
  const taggedRanges = joinSpans(netbox.grants.map(usablePartOf))
  const inPools = plan.pools.flatMap(({ ranges }) => ranges)
  const lacking = subtractSpans(taggedRanges, inPools)
  // If several pools have the tag, nothing says which of them a new range is for.
  const isGrowing = mayGrow && poolsWithTag.length === 1
  return {
    pools: pools.map((pool) => planPool(pool, isGrowing ? lacking : [], uses, ledger)),
    changes: listChanges(uses, ledger, facts),
    lacking: isGrowing ? [] : lacking,
    otherClusters: findOtherClusters(ledger, facts),
  }
}

function buildLedger({ netbox, plan, clusterIds, keptBefore }: PassFacts): Ledger {
  const stretchByIp = new Map(
    [...plan.outside, ...plan.pools.flatMap(stretchesOf)].map((stretch) => [stretch.holding?.ip, stretch]),
  )
  const byOwner = Object.groupBy(netbox.records, (record) =>
    ownershipOf(record, netbox.tag, clusterIds, stretchByIp.get(record.ip)),
  )
  const { ours = [], given = [], former = [], foreign = [] } = byOwner
  const areas = mapAreas(netbox, foreign)
  const grantOf = (ip: Ip) => spansWithin(areas, spanOf(ip)).find((area) => 'grant' in area)?.grant
  // A closed IP has no grant to compare with, so its record passes.
  const isInItsVrf = (record: IpRecord) => (grantOf(record.ip) ?? record).vrf === record.vrf
  const isOfMachine = (record: IpRecord) => isOfAnotherMachine(record, netbox.tag)
  // In a Map the last entry wins, so this order keeps the oldest of several records for one IP.
  const oldestLast = ours.filter(isInItsVrf).toReversed()
  // An address is kept while it is in use too, or the next Service could take it between its release and the next pass.
  const kept = [...former, ...given, ...ours.filter(hasPersonsData)].filter(isInItsVrf)
  return {
    areas,
    grantOf,
    ours: new Map(oldestLast.map((record) => [record.ip, record])),
    allOurs: ours,
    given: new Set([...given, ...former].filter(isInItsVrf).map(({ ip }) => ip)),
    kept: new Map(kept.map((record) => [record.ip, keepAddress(record, stretchByIp.get(record.ip), keptBefore.get(record.ip))])),
    former,
    blocked: mapAreas(netbox, []).filter((area) => 'why' in area),
    ofMachines: joinSpans(recordsInGrants(netbox, foreign.filter(isOfMachine))),
    tagged: netbox.records.filter((record) => !isOfMachine(record)),
  }
}

/**
 * Builds the `kept` entry of a record. The IP stays kept for its last Services, unless a person writes a new description, which
 * may mean that it now belongs to something else, such as a printer.
 */
function keepAddress(record: IpRecord, held: Stretch | undefined, before: KeptEntry | undefined): Span & KeptEntry {
  const { clusterId, services } = parseDescription(record)
  const why = clusterId === undefined ? `recorded for ${record.name}` : `kept for the data of record ${record.id}`
  const lastServices = before?.why === why ? before.for : services
  return { ...spanOf(record.ip), why, for: held?.services ?? lastServices }
}

function findOtherClusters({ former, tagged }: Ledger, { clusterIds }: PassFacts): PassPlan['otherClusters'] {
  const idOf = (record: IpRecord) => parseDescription(record).clusterId
  const ids = new Set(tagged.flatMap((record) => idOf(record) ?? []).filter((id) => !clusterIds.includes(id)))
  const held = Map.groupBy(former, idOf)
  return new Map([...ids].slice(0, MAX_OTHER_CLUSTERS).map((id) => [id, held.get(id)?.map(({ ip }) => ip) ?? []]))
}

const stretchesOf = ({ ranges }: PoolPlan): readonly Stretch[] => ranges.flatMap(({ stretches }) => stretches)

/** Yields each IP that should have a record, apart from spares, with that record's status and text. */
function* listUses({ pools, outside }: AddressPlan): Generator<readonly [Ip, Use]> {
  for (const stretch of outside)
    yield [ipFromInt(stretch.first, stretch.family), { status: 'active', text: stretch.services.join(', ') }]
  for (const pool of pools) {
    for (const stretch of stretchesOf(pool)) {
      const use = useOf(stretch)
      if (use !== undefined) for (const ip of addressesOfStretch(stretch, pool.view)) yield [ip, use]
    }
  }
}

function useOf({ state, services, reservation, holding }: Stretch): Use | undefined {
  // A restored claim may name Services that have not come back yet. `shownBy` lists those whose status has the IP.
  const users = holding?.claim?.restoredAt === undefined ? services : services.filter((key) => holding.shownBy.includes(key))
  if (state === 'used' && users.length > 0) return { status: 'active', text: users.join(', ') }
  if (state === 'used' || state === 'cool-down')
    return { status: 'reserved', text: ['cool-down', ...services.slice(0, 1)].join(' for ') }
  if (state !== 'reserved' || reservation === undefined) return undefined
  const size = reservation.entries.reduce((sum, { span }) => sum + spanSize(span), 0n)
  return size > MAX_RECORDED_RESERVATION_SIZE ? undefined : { status: 'reserved', text: `reservation ${reservation.name}` }
}

/** The free addresses of a pool that can become spares. */
function findRecordable(pool: PoolPlan, areas: readonly Area[]): readonly Span[] {
  const free = stretchesOf(pool).filter(({ state }) => state === 'free')
  return free.flatMap((stretch) => spansWithin(areas, stretch)).filter((area) => 'grant' in area && !area.grant.isPopulated)
}

/**
 * Chooses a pool's spares for each family: the free IPs to record in NetBox for this cluster in advance. It prefers the current
 * spares, then other free IPs that still have a record of this cluster, then the lowest IPs without a record.
 */
function chooseSpares(pool: PoolPlan, { areas, ours, kept }: Ledger, { clusterIds }: PassFacts): readonly (readonly [Ip, Use])[] {
  const count = pool.view.netbox?.spares ?? 0
  if (count === 0) return []
  const open = findRecordable(pool, areas)
  const isSpare = ({ description }: IpRecord) => description === describeUse(clusterIds[0], SPARE)
  return [...Map.groupBy(open, ({ family }) => family).values()].flatMap((spansOfFamily) => {
    const spans = joinSpans(spansOfFamily)
    const recorded = [...ours.values()].filter((record) => !kept.has(record.ip) && spansWithin(spans, record).length > 0)
    const reused = recorded.sort((a, b) => Number(isSpare(b)) - Number(isSpare(a)) || a.id - b.id).slice(0, count)
    const unrecorded = spans
      .values()
      .flatMap((span) => addressesOfStretch(span, pool.view))
      .filter((ip) => !ours.has(ip) && !kept.has(ip))
    return [...reused.map(({ ip }) => ip), ...unrecorded.take(count - reused.length)].map((ip) => [ip, SPARE] as const)
  })
}

/** Computes the exclusion of one pool, the AddressReservation that keeps the controller from assigning its closed IPs. */
function planPool(
  pool: PoolPlan,
  growth: readonly Span[],
  uses: ReadonlyMap<Ip, Use>,
  { areas, ours, kept, blocked, ofMachines, tagged }: Ledger,
): PoolChanges {
  const addresses = joinSpans([...pool.ranges, ...growth])
  const closed = addresses.flatMap((span) => spansWithin(areas, span)).filter((area) => 'why' in area)
  // In a shared range an address opens only after NetBox has accepted its record, so no two clusters open the same one.
  const recorded = [...kept.keys(), ...ours.keys().filter((ip) => uses.has(ip))].map(spanOf)
  const unrecorded = pool.view.isShared ? subtractSpans(addresses, recorded) : []
  const notSpare = unrecorded.map((span) => closure(span, 'not recorded as a spare of this cluster'))
  const spares = [...uses].flatMap(([ip, use]) => (use === SPARE ? spanOf(ip) : []))
  const conflicts = stretchesOf(pool).flatMap((stretch) => findConflicts(stretch, closed))
  const { name } = pool.view
  const keptHere = overlaySpans([...kept.values()].filter((entry) => spansWithin(addresses, entry).length > 0))
  const exclusion = fitExclusion(name, addresses, overlaySpans(closed, notSpare), spares)
  const listWithin = (sorted: readonly Span[]) => {
    const here = addresses.flatMap((span) => spansWithin(sorted, span))
    return fitRanges(name, addresses, here, tagged)
  }
  const refillable = pool.view.isShared ? subtractSpans(findRecordable(pool, areas), recorded) : []
  const lists = {
    foreign: listWithin(ofMachines),
    blocked: listWithin(blocked),
    seen: pool.view.isShared ? addresses.map(spanText) : [],
    refills: [...new Set(refillable.map(({ family }) => family))],
  }
  return { pool, growth, conflicts, lists, kept: fitKept(name, addresses, keptHere, spares), ...exclusion }
}

/** Reports the IPs that a Service uses although NetBox's data forbids this cluster to assign them. */
function findConflicts(stretch: Stretch, closed: readonly Closure[]): readonly Conflict[] {
  if (stretch.state !== 'used') return []
  return spansWithin(closed, stretch).map(({ first, family, why }) => {
    const address = ipFromInt(first, family)
    const message = `${stretch.services[0]} has ${address}, which is unavailable in NetBox: ${why}`
    return { address, reason: 'AddressClosed', message }
  })
}

/** Compares the wanted `uses` with our records, and returns the writes that make NetBox match, the most urgent first. */
function listChanges(uses: ReadonlyMap<Ip, Use>, ledger: Ledger, { clusterIds, now }: PassFacts): readonly RecordChange[] {
  const { ours, allOurs, given, grantOf } = ledger
  const describe = (ip: Ip, use: Use) => {
    const description = describeUse(clusterIds[0], use)
    return { ip, status: use.status, description, isSpare: use === SPARE }
  }
  const created = [...uses].flatMap(([ip, use]): readonly RecordChange[] => {
    const grant = ours.has(ip) || given.has(ip) ? undefined : grantOf(ip)
    return grant === undefined || grant.isPopulated ? [] : [{ do: 'create', grant, ...describe(ip, use) }]
  })
  const changed = allOurs.flatMap((record): readonly RecordChange[] => {
    const isDuplicate = ours.get(record.ip) !== record
    const currentUse = isDuplicate ? RELEASED : (uses.get(record.ip) ?? RELEASED)
    // A status or text that a person has edited stays, so adopting such a record changes only its cluster ID.
    const recordedUse = parseDescription(record)
    const use = recordedUse.isEdited ? recordedUse : currentUse
    const wanted = { record, ...describe(record.ip, use) }
    // The status `deprecated` is tolerated until the use changes, because a ping scanner would set it again after each repair.
    const hasStatus = record.status === wanted.status || record.status === RELEASED.status
    if (!hasStatus || record.description !== wanted.description) return [{ do: 'update', ...wanted }]
    const isExpired = use === RELEASED && now - Date.parse(record.lastUpdated ?? '') > KEEP_RELEASED_MS
    return isExpired && !record.isExtended ? [{ do: 'delete', ...wanted }] : []
  })
  return [...created, ...changed].sort((a, b) => urgencyOf(a) - urgencyOf(b))
}

/**
 * Ranks a change, lowest first. Spares lead because new Services wait for them. Used IPs follow, because another machine could
 * take one that has no record. Deletions come last, because NetBox may refuse them forever.
 */
function urgencyOf({ do: action, isSpare, status }: RecordChange): number {
  return isSpare ? -1 : ['active', 'reserved', 'deprecated', 'delete'].indexOf(action === 'delete' ? action : status)
}
