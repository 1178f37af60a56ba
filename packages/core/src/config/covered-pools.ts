/** Resolves which pools an L2Advertisement or a BGPAdvertisement covers. `at` gives the place of a field, for errors and warnings. */
import type { PoolView } from '../facts.ts'
import { byText, type ConfigFault, faultAt, itemOf, type Place, quote } from './fault.ts'
import type { LabelSelector } from './objects.ts'
import { matches, readSelectors } from './selector.ts'

/** The fields by which an advertisement chooses its pools. */
export interface Covering {
  readonly ipAddressPools: readonly string[]
  readonly ipAddressPoolSelectors: readonly LabelSelector[]
}

/** The existing pools, prepared once for all advertisements. */
export interface PoolIndex {
  readonly pools: readonly PoolView[]
  readonly names: ReadonlySet<string>
}

export function indexPools(pools: readonly PoolView[]): PoolIndex {
  return { pools, names: new Set(pools.map(({ name }) => name)) }
}

/**
 * Returns the pools of an advertisement: the named and the selected ones, or all if it has neither list. A named pool that does not exist
 * is only a warning, because it may be created later. Advertisements without either list all get the same Set object, and callers group
 * them by that identity.
 */
export function readCoveredPools(
  { ipAddressPools, ipAddressPoolSelectors }: Covering,
  at: (field: string) => Place,
  { pools, names: existing }: PoolIndex,
): { readonly pools: ReadonlySet<string>; readonly faults: readonly ConfigFault[]; readonly warnings: readonly ConfigFault[] } {
  const { seen, ...problems } = readNames(ipAddressPools, at('spec.ipAddressPools'), existing, ['PoolUnknown', 'IPAddressPool'])
  const { selectors, faults } = readSelectors(ipAddressPoolSelectors, at('spec.ipAddressPoolSelectors'))
  const named = [...seen].filter((name) => existing.has(name))
  const selected =
    selectors.length === 0 ? [] : pools.filter(({ labels }) => selectors.some((selector) => matches(selector, labels)))
  const all = ipAddressPools.length === 0 && ipAddressPoolSelectors.length === 0
  return {
    pools: all ? existing : new Set([...named, ...selected.map(({ name }) => name)].sort(byText)),
    faults: [...problems.faults, ...faults],
    warnings: problems.warnings,
  }
}

interface WithPools {
  readonly pools: ReadonlySet<string>
}

/** The results of `coveringPool` for each list of advertisements, by pool. A parsed list never changes. */
const coveringByList = new WeakMap<readonly WithPools[], Map<string, readonly WithPools[]>>()

/** Returns the advertisements that cover a pool. Each Service asks for that, so the list is searched only once for each pool. */
export function coveringPool<T extends WithPools>(advertisements: readonly T[], pool: string): readonly T[] {
  const byPool = coveringByList.get(advertisements) ?? new Map()
  const covering = byPool.get(pool) ?? advertisements.filter(({ pools }) => pools.has(pool))
  coveringByList.set(advertisements, byPool.set(pool, covering))
  return covering
}

/**
 * Checks a list of object names. A name that is listed twice is an error, and one that does not exist is a warning. `seen` has all listed
 * names, whether they exist or not.
 */
export function readNames(
  written: readonly string[],
  place: Place,
  existing: ReadonlySet<string>,
  [unknown, kind]: readonly [word: 'PoolUnknown' | 'PeerUnknown', kind: string],
) {
  const seen = new Set<string>()
  const faults: ConfigFault[] = []
  const warnings: ConfigFault[] = []
  for (const [i, name] of written.entries()) {
    if (seen.has(name)) faults.push(faultAt(itemOf(place, i), 'NameTwice', name, `${quote(name)} is listed twice`))
    else if (!existing.has(name)) {
      warnings.push(faultAt(itemOf(place, i), unknown, name, `there is no ${kind} ${quote(name)}`))
    }
    seen.add(name)
  }
  return { seen, faults, warnings }
}
