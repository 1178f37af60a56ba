/** L2Advertisements as the rules see them (metallb-compatibility.md#objects). */
import type { AdvertisementView, PoolView } from '../facts.ts'
import { anyOf } from './bgp/local-pref.ts'
import { indexPools, type PoolIndex, readCoveredPools } from './covered-pools.ts'
import { byText, type ConfigFault, faultAt, itemOf, namesTwice, type Place, quote } from './fault.ts'
import type { ConfigObject, L2AdvertisementSpec } from './objects.ts'
import { parseSelector, readSelectors } from './selector.ts'

type L2AdvertisementObject = ConfigObject<L2AdvertisementSpec>

/** By name. A named pool that does not exist is a warning: it may come later. */
export function readL2Advertisements(
  objects: readonly L2AdvertisementObject[],
  pools: readonly PoolView[],
): {
  readonly advertisements: readonly AdvertisementView[]
  readonly faults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
} {
  const index = indexPools(pools)
  const read = objects.toSorted((a, b) => byText(a.name, b.name)).map((object) => readOne(object, index))
  return {
    advertisements: withoutRepeats(read.map(({ view }) => view)),
    faults: [...read.flatMap(({ faults }) => faults), ...namesTwice(objects, 'L2Advertisement', 'AdvertisementNameTwice')],
    warnings: read.flatMap(({ warnings }) => warnings),
  }
}

function readOne({ name, spec }: L2AdvertisementObject, pools: PoolIndex) {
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
    warnings: [...covered.warnings, ...warnings, ...doubtful(spec.interfaces, at('spec.interfaces'))],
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

const LONGEST_NAME = 15 // IFNAMSIZ less its zero

/** Names of interfaces are used as written: a pattern matches nothing, nor does a name that no interface can have. */
function doubtful(interfaces: readonly string[], place: Place): readonly ConfigFault[] {
  return interfaces.flatMap((name, i) => {
    const isPossible = name.length > 0 && name.length <= LONGEST_NAME && !/[\s/:*?[\](){}|^$\\+]/.test(name)
    const what = `no interface is called ${quote(name)}; names are exact, and patterns are not read`
    return isPossible ? [] : [faultAt(itemOf(place, i), 'InterfaceDoubtful', name, what)]
  })
}

/** Two advertisements that differ only in their names have the same effect on a pool; the first by name is kept. */
function withoutRepeats(advertisements: readonly AdvertisementView[]): readonly AdvertisementView[] {
  const saidOf = new Map<string, Set<string>>() // effect → pools
  return advertisements.flatMap((advertisement) => {
    if (advertisement.preferences !== undefined) return [advertisement] // their weights add up
    const effect = effectOf(advertisement)
    const said = saidOf.get(effect) ?? new Set()
    saidOf.set(effect, said)
    const pools = new Set([...advertisement.pools].filter((pool) => !said.has(pool)))
    for (const pool of pools) said.add(pool)
    return pools.size === 0 && advertisement.pools.size > 0 ? [] : [{ ...advertisement, pools }]
  })
}

/** Equal texts mean the same nodes, Services and interfaces, in any order. */
function effectOf({ nodeSelectors, serviceSelectors, interfaces }: AdvertisementView): string {
  return JSON.stringify([anyOf(nodeSelectors), anyOf(serviceSelectors), interfaces.toSorted(byText)])
}
