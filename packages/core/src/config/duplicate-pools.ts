/**
 * Twins are pools with exactly the same addresses. The webhook admits them, because a tool that deletes last renames a pool in this way.
 * They still overlap, so the last valid configuration stays in force until one is deleted.
 */
import { cidrText } from '@clarion/inet'
import type { Configuration } from '../facts.ts'
import { byText } from './fault.ts'
import type { ConfigObject, ConfigObjects, IPAddressPoolSpec } from './objects.ts'
import { readPools } from './pools.ts'
import { type Beside, readConfig } from './read-config.ts'

/** The addresses of a pool as one text; a pool with faults is like no other. */
export function addressesOf(pool: ConfigObject<IPAddressPoolSpec>): string {
  const { pools, faults } = readPools([pool])
  return faults.length > 0 ? pool.name : pools.flatMap(({ cidrs }) => cidrs.map(cidrText).sort()).join()
}

/**
 * A controller that starts beside twins has no last valid configuration, so it leaves out the younger twins. The other pools must equal
 * those of the `kept` copy. The speakers have refused any later edit, so that edit would move Services to addresses that nobody announces.
 */
export function readWithoutDuplicates(
  objects: ConfigObjects,
  kept: ConfigObjects | undefined,
  beside: Beside,
): Configuration | undefined {
  const oldestFirst = objects.pools.toSorted((a, b) => (a.created ?? 0) - (b.created ?? 0) || byText(a.name, b.name))
  const pools = [...Map.groupBy(oldestFirst, addressesOf).values()].flatMap((duplicates) => duplicates.slice(0, 1))
  if (kept === undefined || describePools(pools) !== describePools(kept.pools)) return undefined
  const read = readConfig({ ...objects, pools }, beside)
  return 'config' in read ? read.config : undefined
}

function describePools(pools: ConfigObjects['pools']): string {
  return pools
    .map(({ name, spec }) => JSON.stringify([name, spec]))
    .sort()
    .join()
}
