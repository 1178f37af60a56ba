/** Parses and validates BGPAdvertisements (metallb-compatibility.md#refused-configuration). */
import { BITS, type Cidr, type Family, parseAddresses } from '@clarion/inet'
import type { PoolView } from '../../facts.ts'
import { indexPools, type PoolIndex, readCoveredPools, readNames } from '../covered-pools.ts'
import { byText, type ConfigFault, faultAt, itemOf, namesTwice, type Place, quote } from '../fault.ts'
import type { BGPAdvertisementSpec, ConfigObject, IPAddressPoolSpec } from '../objects.ts'
import { readSelectors } from '../selector.ts'
import { BANDWIDTH, HOST_ROUTES, IGNORE_CORDON, MED, PREPEND, readAnnotations } from './annotations.ts'
import type { BgpAdvertisementView } from './bgp-config.ts'
import { parseCommunity } from './communities.ts'
import { canonicalSelectors, localPrefConflicts, type Placement, prependConflicts } from './local-pref.ts'

type AdvertisementObject = ConfigObject<BGPAdvertisementSpec>

export interface BgpContext {
  readonly pools: readonly PoolView[]
  /** The pools' entries of spec.addresses, against which the aggregation lengths are checked. */
  readonly entries: PoolEntries
  /** The names of the existing BGPPeers. */
  readonly peers: ReadonlySet<string>
  /** The community that each alias of the Community objects stands for. */
  readonly aliases: ReadonlyMap<string, string>
  /** Resolves node selectors to the existing nodes. */
  readonly placement: Placement
}

interface Read {
  readonly view: BgpAdvertisementView
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
}

/** Returns the advertisements in order of name. One that has errors is included, with the parts that could be parsed. */
export function readBgpAdvertisements(
  objects: readonly AdvertisementObject[],
  context: BgpContext,
): {
  readonly advertisements: readonly BgpAdvertisementView[]
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
} {
  const index = indexPools(context.pools)
  const read = objects.toSorted((a, b) => byText(a.name, b.name)).map((object) => readAdvertisement(object, index, context))
  const advertisements = read.map(({ view }) => view)
  return {
    advertisements,
    faults: [
      ...read.flatMap(({ faults }) => faults),
      ...localPrefConflicts(advertisements, context.pools, context.placement),
      ...namesTwice(objects, 'BGPAdvertisement', 'AdvertisementNameTwice'),
    ],
    warnings: [
      ...read.flatMap(({ warnings }) => warnings),
      ...warnOfRepeats(advertisements),
      ...prependConflicts(advertisements, context.pools, context.placement),
    ],
  }
}

/**
 * A node that sheds traffic "lowers" its routes: it prepends its AS 11 times, and adds 4,000,000,001 to the MED (rules/path.ts in the
 * package bgp). These two limits are each one less, so that every ordinary route has a shorter path and a lower MED than a lowered one.
 */
const MAX_PREPENDS = 10
const HIGHEST_MED = 4_000_000_000
const MAX_MBPS = 100_000

function readAdvertisement(object: AdvertisementObject, pools: PoolIndex, { entries, peers, aliases }: BgpContext): Read {
  const { name, spec } = object
  const annotations = readAnnotations('BGPAdvertisement', object)
  const at = (field: string): Place => ({ object: `BGPAdvertisement/${name}`, field })
  const covered = readCoveredPools(spec, at, pools)
  const byNode = readSelectors(spec.nodeSelectors, at('spec.nodeSelectors'))
  const byService = readSelectors(spec.serviceSelectors, at('spec.serviceSelectors'))
  const named = readNames(spec.peers, at('spec.peers'), peers, ['PeerUnknown', 'BGPPeer'])
  const communities = readCommunityNames(spec.communities, at('spec.communities'), aliases)
  const view: BgpAdvertisementView = {
    name,
    pools: covered.pools,
    aggregationLength: spec.aggregationLength,
    aggregationLengthV6: spec.aggregationLengthV6,
    localPref: spec.localPref ?? 0,
    communities: communities.communities,
    peers: [...named.seen].sort(byText),
    nodeSelectors: byNode.selectors,
    serviceSelectors: byService.selectors,
    ...(spec.asPathPrepend === undefined
      ? { prepend: annotations.integer(PREPEND, 0, MAX_PREPENDS) }
      : { prepend: annotations.overrideBy(PREPEND, 'spec.asPathPrepend', spec.asPathPrepend), isPrependInSpec: true }),
    med: annotations.integer(MED, 0, HIGHEST_MED),
    hostRoutes: annotations.flag(HOST_ROUTES),
    mbpsPerEndpoint: annotations.integer(BANDWIDTH, 1, MAX_MBPS),
    ignoresCordon: annotations.flag(IGNORE_CORDON),
  }
  const aggregation = aggregationFaults(spec, at, covered.pools, entries)
  return {
    view,
    faults: [...covered.faults, ...byNode.faults, ...byService.faults, ...named.faults, ...communities.faults, ...aggregation],
    warnings: [...covered.warnings, ...named.warnings, ...annotations.warnings],
  }
}

/**
 * Resolves an advertisement's communities and aliases. An alias that no Community defines is an error, although it may be defined later,
 * because the routes would otherwise go out without that community.
 */
function readCommunityNames(written: readonly string[], place: Place, aliases: ReadonlyMap<string, string>) {
  const communities = new Set<string>()
  const faults: ConfigFault[] = []
  const seen = new Set<string>()
  for (const [i, name] of written.entries()) {
    const fault = (...[word, what]: [ConfigFault['fault'], string]) => faults.push(faultAt(itemOf(place, i), word, name, what))
    const alias = aliases.get(name)
    const read = alias === undefined && name.includes(':') ? parseCommunity(name) : undefined
    if (seen.has(name)) fault('NameTwice', `${quote(name)} is listed twice`)
    else if (alias !== undefined) communities.add(alias)
    else if (read === undefined) fault('CommunityUnknown', `no Community defines ${quote(name)}`)
    else if ('why' in read) fault('CommunityInvalid', read.why)
    else communities.add(read.community)
    seen.add(name)
  }
  return { communities: [...communities].sort(byText), faults }
}

/** Warns of advertisements that differ from an earlier one only in their name, and so have no effect. MetalLB refuses exact copies. */
function warnOfRepeats(advertisements: readonly BgpAdvertisementView[]): readonly ConfigFault[] {
  const firstNameByEffect = new Map<string, string>()
  const texts = new Map<ReadonlySet<string>, string>() // a cache, because most advertisements share one set of pools
  return advertisements.flatMap((advertisement) => {
    const { name, pools, nodeSelectors, serviceSelectors, isPrependInSpec: _, ...rest } = advertisement
    const poolText = texts.get(pools) ?? JSON.stringify([...pools])
    texts.set(pools, poolText)
    const effect = JSON.stringify([poolText, canonicalSelectors(nodeSelectors), canonicalSelectors(serviceSelectors), rest])
    const before = firstNameByEffect.get(effect)
    if (before === undefined) firstNameByEffect.set(effect, name)
    if (before === undefined || before === name) return []
    const place = { object: `BGPAdvertisement/${name}`, field: 'spec' }
    return [faultAt(place, 'AdvertisementRepeated', before, `it repeats BGPAdvertisement/${before}`)]
  })
}

// The checks of aggregationLength, the prefix length of the announced routes (metallb-compatibility.md#refused-configuration).

/** An entry of a pool's spec.addresses, with the prefix length of its widest network in each family. */
interface Entry {
  readonly written: string
  readonly widest: Readonly<Partial<Record<Family, number>>>
}

/** The entries of spec.addresses that could be parsed, by the name of their pool. */
export type PoolEntries = ReadonlyMap<string, readonly Entry[]>

export function poolEntries(pools: readonly ConfigObject<IPAddressPoolSpec>[]): PoolEntries {
  const entryOf = (written: string): readonly Entry[] => {
    const cidrs = parseAddresses(written)
    return 'fault' in cidrs ? [] : [{ written, widest: { ...widest('ipv4', cidrs), ...widest('ipv6', cidrs) } }]
  }
  const byName = Map.groupBy(pools, ({ name }) => name) // a folder of manifests may have two pools of one name
  return new Map(
    [...byName].map(([name, same]) => {
      const lists = same.map(({ spec }) => spec.addresses).sort((a, b) => byText(a.join(), b.join()))
      return [name, lists.flat().flatMap(entryOf)]
    }),
  )
}

function widest(family: Family, cidrs: readonly Cidr[]): Entry['widest'] {
  const lengths = cidrs.filter((cidr) => cidr.family === family).map(({ length }) => length)
  return lengths.length === 0 ? {} : { [family]: Math.min(...lengths) }
}

const FIELDS = { ipv4: 'aggregationLength', ipv6: 'aggregationLengthV6' } as const
const MIN_LENGTH = { ipv4: 1, ipv6: 0 } // as in MetalLB's schema, which has no minimum for IPv6
const NAMES = { ipv4: 'IPv4', ipv6: 'IPv6' }

function aggregationFaults(
  spec: BGPAdvertisementSpec,
  at: (field: string) => Place,
  covered: ReadonlySet<string>,
  entries: PoolEntries,
): readonly ConfigFault[] {
  const lengths = (['ipv4', 'ipv6'] as const).flatMap((family) => {
    const place = at(`spec.${FIELDS[family]}`)
    const length = spec[FIELDS[family]]
    if (length >= MIN_LENGTH[family] && length <= BITS[family])
      return checkNotWiderThanPool(family, length, place, covered, entries)
    const what = `invalid aggregation length ${length} for ${NAMES[family]}: from ${MIN_LENGTH[family]} to ${BITS[family]}`
    return [faultAt(place, 'AggregationTooLong', String(length), what)]
  })
  return [...lengths, ...checkNoServiceSelectors(spec, at('spec.serviceSelectors'))]
}

/**
 * A route must not be wider than the pool's entry, because the surplus may belong to another network. For a range, which consists of
 * several CIDRs, the widest of them counts. Only the first offending entry is named.
 */
function checkNotWiderThanPool(
  family: Family,
  length: number,
  place: Place,
  covered: ReadonlySet<string>,
  entries: PoolEntries,
): readonly ConfigFault[] {
  if (length === BITS[family]) return []
  const wrong = [...covered].flatMap((pool) =>
    (entries.get(pool) ?? []).filter((entry) => length < (entry.widest[family] ?? 0)).map((entry) => ({ pool, ...entry })),
  )
  const [first] = wrong
  if (first === undefined) return []
  const also = wrong.length > 1 ? `, and of ${wrong.length - 1} more` : ''
  const { widest, written, pool } = first
  const what = `invalid aggregation length ${length}: prefix ${widest[family]} in this pool is more specific than the aggregation length for addresses ${written} of IPAddressPool/${pool}${also}` // tools match on MetalLB's words
  return [faultAt(place, 'AggregationTooShort', String(length), what)]
}

/** Refuses aggregation together with serviceSelectors. The API server does that already, but a folder of manifests has no such check. */
function checkNoServiceSelectors(spec: BGPAdvertisementSpec, place: Place): readonly ConfigFault[] {
  const { serviceSelectors, aggregationLength, aggregationLengthV6 } = spec
  if (serviceSelectors.length === 0 || (aggregationLength === BITS.ipv4 && aggregationLengthV6 === BITS.ipv6)) return []
  const what =
    'serviceSelectors and aggregationLength are mutually exclusive: a route of several Services cannot be chosen by one of them'
  return [faultAt(place, 'AggregationWithSelectors', '', what)]
}
