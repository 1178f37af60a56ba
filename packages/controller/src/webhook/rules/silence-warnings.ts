/** Warns of an edit of a pool or an advertisement after which no advertisement selects a Service that had one. */
import { type ConfigObjects, coverage, isOurs, poolOfAll, readConfig, type ServiceKey } from '@clarion/core'
import { type AllocatorState, nameServices } from './loss-warnings.ts'

export function warnOfSilence(before: ConfigObjects, after: ConfigObjects, state: AllocatorState): readonly string[] {
  const silent = findServices(after, state, ['None'])
  const advertised = new Set(silent.length === 0 ? [] : findServices(before, state, ['L2', 'OnlyBGP']))
  const silenced = silent.filter((key) => advertised.has(key))
  return silenced.length === 0 ? [] : [`for ${nameServices(silenced)} no advertisement is left, so no node announces the address`]
}

/** The Services with an address that this configuration covers in one of these ways. */
function findServices(
  objects: ConfigObjects,
  { facts, lbClass }: AllocatorState,
  ways: readonly string[],
): readonly ServiceKey[] {
  const read = readConfig(objects, { nodes: facts.nodes })
  if ('faults' in read) return [] // The last valid configuration stays in force.
  return [...facts.services.values()].flatMap((view) => {
    const pool = isOurs(view, lbClass) && view.ips.length > 0 ? poolOfAll(view, read.config.pools) : undefined
    const way = pool && coverage(view, pool.name, read.config)?.by
    return way !== undefined && ways.includes(way) ? view.key : []
  })
}
