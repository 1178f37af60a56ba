/** Parses and validates L2Advertisements (metallb-compatibility.md#objects). */
import type { AdvertisementView, PoolView } from '../facts.ts'
import { canonicalSelectors } from './bgp/local-pref.ts'
import { indexPools, type PoolIndex, readCoveredPools } from './covered-pools.ts'
import { byText, type ConfigFault, faultAt, itemOf, namesTwice, type Place, quote } from './fault.ts'
import type { ConfigObject, L2AdvertisementSpec } from './objects.ts'
import { parseSelector, readSelectors } from './selector.ts'

type L2AdvertisementObject = ConfigObject<L2AdvertisementSpec>

/**
 * Returns the advertisements in order of name, without those that only repeat others. `faults` are the errors. A named pool that does not
 * exist is only a warning, because it may be created later.
 */
export function readL2Advertisements(
  objects: readonly L2AdvertisementObject[],
  pools: readonly PoolView[],
): {
  readonly advertisements: readonly AdvertisementView[]
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
} {
  const index = indexPools(pools)
  const read = objects.toSorted((a, b) => byText(a.name, b.name)).map((object) => readAdvertisement(object, index))
  return {
    advertisements: withoutRepeats(read.map(({ view }) => view)),
    faults: [...read.flatMap(({ faults }) => faults), ...namesTwice(objects, 'L2Advertisement', 'AdvertisementNameTwice')],
    warnings: read.flatMap(({ warnings }) => warnings),
  }
}

function readAdvertisement({ name, spec }: L2AdvertisementObject, pools: PoolIndex) {
  const at = (field: string): Place => ({ object: `L2Advertisement/${name}`, field })
  const covered = readCoveredPools(spec, at, pools)
  const byNode = readSelectors(spec.nodeSelectors, at('spec.nodeSelectors'))
  const byService = readSelectors(spec.serviceSelectors, at('spec.serviceSelectors'))
  const { preferences, warnings } = readPreferences(spec, at('spec.preferredNodeSelectors'))
  const view: AdvertisementView = {
    name,
    pools: covered.pools,
    nodeSelectors: byNode.selectors,
    serviceSelectors: byService.selectors,
    interfaces: [...new Set(spec.interfaces)],
    ...(preferences.length > 0 && { preferences }),
  }
  return {
    view,
    faults: [...covered.faults, ...byNode.faults, ...byService.faults],
    warnings: [...covered.warnings, ...warnings, ...warnOfImpossibleNames(spec.interfaces, at('spec.interfaces'))],
  }
}

type Preference = NonNullable<AdvertisementView['preferences']>[number]

/** A faulty preference is left out with a warning: it only orders nodes, so it must not stop the whole configuration. */
function readPreferences(
  { preferredNodeSelectors = [] }: L2AdvertisementSpec,
  place: Place,
): { readonly preferences: readonly Preference[]; readonly warnings: readonly ConfigFault[] } {
  const preferences: Preference[] = []
  const warnings: ConfigFault[] = []
  for (const [i, { weight, preference }] of preferredNodeSelectors.entries()) {
    const selector = parseSelector(preference)
    if ('fault' in selector)
      warnings.push(faultAt(itemOf(place, i), selector.fault, JSON.stringify(preference), selector.message))
    else preferences.push({ weight, selector })
  }
  return { preferences, warnings }
}

const MAX_INTERFACE_NAME_LENGTH = 15 // IFNAMSIZ without the terminating zero byte

/** Warns of names that no interface can have. Names are compared exactly, so a pattern matches nothing. */
function warnOfImpossibleNames(interfaces: readonly string[], place: Place): readonly ConfigFault[] {
  return interfaces.flatMap((name, i) => {
    const isPossible = name.length > 0 && name.length <= MAX_INTERFACE_NAME_LENGTH && !/[\s/:*?[\](){}|^$\\+]/.test(name)
    const what = `no interface is called ${quote(name)}; names are exact, and patterns are not read`
    return isPossible ? [] : [faultAt(itemOf(place, i), 'InterfaceDoubtful', name, what)]
  })
}

/**
 * Removes from each advertisement the pools that an earlier one already announces in the same way. One that loses all its pools that way is
 * dropped.
 */
function withoutRepeats(advertisements: readonly AdvertisementView[]): readonly AdvertisementView[] {
  const poolsByEffect = new Map<string, Set<string>>()
  return advertisements.flatMap((advertisement) => {
    if (advertisement.preferences !== undefined) return [advertisement] // repeated preferences do have an effect: their weights add up
    const effect = effectOf(advertisement)
    const covered = poolsByEffect.get(effect) ?? new Set()
    poolsByEffect.set(effect, covered)
    const pools = new Set([...advertisement.pools].filter((pool) => !covered.has(pool)))
    for (const pool of pools) covered.add(pool)
    return pools.size === 0 && advertisement.pools.size > 0 ? [] : [{ ...advertisement, pools }]
  })
}

/** Returns a text that is equal for advertisements with the same nodes, Services and interfaces, in any order. */
function effectOf({ nodeSelectors, serviceSelectors, interfaces }: AdvertisementView): string {
  return JSON.stringify([canonicalSelectors(nodeSelectors), canonicalSelectors(serviceSelectors), interfaces.toSorted(byText)])
}
