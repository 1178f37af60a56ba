/**
 * Handles duplicates, which are pools with exactly the same addresses. The webhook admits them, because tools rename a pool by creating
 * the new one before they delete the old one. Duplicates still overlap, so the last valid configuration stays in force until one is
 * deleted.
 */
import { cidrText } from '@clarion/inet'
import type { Configuration } from '../facts.ts'
import { byText } from './fault.ts'
import type { ConfigObject, ConfigObjects, IPAddressPoolSpec } from './objects.ts'
import { readPools } from './pools.ts'
import { type ConfigContext, readConfig } from './read-config.ts'

/** Returns a text that is equal for pools with the same addresses. A pool with errors equals no other. */
export function addressFingerprint(pool: ConfigObject<IPAddressPoolSpec>): string {
  const { pools, faults } = readPools([pool])
  return faults.length > 0 ? pool.name : pools.flatMap(({ cidrs }) => cidrs.map(cidrText).sort()).join()
}

/**
 * Reads the configuration without the younger one of duplicate pools, for a controller that starts while they exist and so has no last
 * valid configuration.
 *
 * It returns undefined unless the remaining pools equal those of the stored copy `kept`. The speakers have refused any later edit, so
 * that edit would move Services to addresses that nobody announces.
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

function describePools(pools: ConfigObjects['pools']): string {
  return pools
    .map(({ name, spec }) => JSON.stringify([name, spec]))
    .sort()
    .join()
}
