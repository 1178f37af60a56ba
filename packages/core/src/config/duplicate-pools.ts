/**
 * Handles duplicates, which are pools with exactly the same addresses. The webhook admits them, because tools rename a pool by creating the
 * new one before they delete the old one. While both exist, they overlap, which makes the configuration invalid. Running programs then go
 * on with their last valid one. A controller that starts meanwhile has none, and gets one from `readWithoutDuplicates`.
 */
import { cidrText } from '@clarion/inet'
import type { Configuration } from '../facts.ts'
import { byText } from './fault.ts'
import type { ConfigObject, ConfigObjects, IPAddressPoolSpec } from './objects.ts'
import { readPools } from './pools.ts'
import { type ConfigContext, readConfig } from './read-config.ts'

/**
 * Returns a text that is equal for pools with the same addresses, if they split into the same CIDRs. A pool with errors gets its name, and
 * so equals no other.
 */
export function addressFingerprint(pool: ConfigObject<IPAddressPoolSpec>): string {
  const { pools, faults } = readPools([pool])
  return faults.length > 0 ? pool.name : pools.flatMap(({ cidrs }) => cidrs.map(cidrText).sort()).join()
}

/**
 * Reads the configuration with only the oldest of each set of duplicate pools.
 *
 * `kept` is the copy of the last valid configuration that the controller stores in a ConfigMap. The remaining pools must equal those of
 * that copy. Otherwise the pools were edited after the duplicate appeared. The speakers have refused that edit, like all of the invalid
 * configuration, so following it would move Services to addresses that nobody announces.
 *
 * Returns undefined if the pools differ, if there is no copy, or if the configuration has other errors.
 */
export function readWithoutDuplicates(
  objects: ConfigObjects,
  kept: ConfigObjects | undefined,
  context: ConfigContext,
): Configuration | undefined {
  const oldestFirst = objects.pools.toSorted((a, b) => (a.created ?? 0) - (b.created ?? 0) || byText(a.name, b.name))
  const pools = [...Map.groupBy(oldestFirst, addressFingerprint).values()].flatMap((duplicates) => duplicates.slice(0, 1))
  if (kept === undefined || describePools(pools) !== describePools(kept.pools)) return undefined
  const read = readConfig({ ...objects, pools }, context)
  return 'config' in read ? read.config : undefined
}

/** Returns a text that is equal for lists of pools with the same names and specs, in any order. */
function describePools(pools: ConfigObjects['pools']): string {
  return pools
    .map(({ name, spec }) => JSON.stringify([name, spec]))
    .sort()
    .join()
}
