/**
 * Pools with exactly the same addresses. A tool that deletes last renames a pool in this way, and the old one may stay for long. The oldest
 * of them is in force. If the same edit has given its advertisements the new name, they still cover it (covered-pools.ts).
 */
import { cidrText } from '@clarion/inet'
import type { PoolView } from '../facts.ts'
import { type ConfigFault, faultAt } from './fault.ts'

export interface MergedTwins {
  readonly pools: readonly PoolView[]
  readonly ignored: ReadonlySet<string>
  readonly warnings: readonly ConfigFault[]
}

/** `pools` are in the order of their names, which decides between equal ages. A pool with faults is like no other. */
export function mergeTwins(pools: readonly PoolView[], faulty: ReadonlySet<string>): MergedTwins {
  const ageOf = ({ created = Number.MAX_VALUE }: PoolView) => created
  const groups = Map.groupBy(pools, (pool) => (faulty.has(pool.name) ? pool : pool.cidrs.map(cidrText).sort().join()))
  const twinsOf = new Map<PoolView, readonly PoolView[]>()
  for (const group of groups.values()) {
    const [oldest, ...twins] = group.sort((a, b) => ageOf(a) - ageOf(b))
    if (oldest !== undefined && twins.length > 0) twinsOf.set(oldest, twins)
  }
  const ignored = new Set([...twinsOf.values()].flat().map(({ name }) => name))
  return {
    pools: pools.flatMap((pool) => {
      const twins = twinsOf.get(pool)
      return ignored.has(pool.name) ? [] : twins === undefined ? pool : { ...pool, twins }
    }),
    ignored,
    warnings: [...twinsOf].flatMap(([oldest, twins]) => twins.map((twin) => warnOfTwin(twin, oldest))),
  }
}

function warnOfTwin({ name }: PoolView, oldest: PoolView): ConfigFault {
  const what = `IPAddressPool/${oldest.name} has the same addresses and is older, so this pool is ignored until that one is deleted`
  return faultAt({ object: `IPAddressPool/${name}`, field: 'spec.addresses' }, 'PoolTwice', oldest.name, what)
}
