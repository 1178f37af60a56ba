/**
 * Twins are pools with exactly the same addresses. The webhook admits them, because a tool that deletes last renames a pool in this way.
 * They still overlap, so the last valid configuration stays in force until one is deleted.
 */
import { cidrText } from '@clarion/inet'
import type { Configuration } from '../facts.ts'
import { type Span, spanOfCidr, subtractSpans } from '../span.ts'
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
 * A controller that starts beside twins has no last valid configuration, so it assigns from the oldest twin and the other pools.
 * `beside.before` is what the speakers still announce. If a range of it was removed meanwhile, there is no result, because its Services
 * would move to addresses that no speaker knows.
 */
export function readWithoutTwins(objects: ConfigObjects, beside: Beside): Configuration | undefined {
  const oldestFirst = objects.pools.toSorted((a, b) => (a.created ?? 0) - (b.created ?? 0) || byText(a.name, b.name))
  const pools = [...Map.groupBy(oldestFirst, addressesOf).values()].flatMap((twins) => twins.slice(0, 1))
  const read = readConfig({ ...objects, pools }, beside)
  if ('faults' in read) return undefined
  const removed = subtractSpans(spansOf(beside.before), spansOf(read.config))
  return removed.length === 0 ? read.config : undefined
}

function spansOf(config: Configuration | undefined): readonly Span[] {
  return config?.pools.flatMap(({ cidrs }) => cidrs.map(spanOfCidr)) ?? []
}
