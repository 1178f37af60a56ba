/** Warns if an edit of a pool or an advertisement leaves a Service without any advertisement, so that no node announces its IP. */
import { type ConfigObjects, coverage, isOurs, poolOfAll, readConfig, type ServiceKey } from '@clarion/core'
import { type AllocatorState, nameServices } from './loss-warnings.ts'

export function warnOfSilence(before: ConfigObjects, after: ConfigObjects, state: AllocatorState): readonly string[] {
  const silent = findServices(after, state, ['None'])
  const advertised = new Set(silent.length === 0 ? [] : findServices(before, state, ['L2', 'OnlyBGP']))
  const silenced = silent.filter((key) => advertised.has(key))
  return silenced.length === 0 ? [] : [`for ${nameServices(silenced)} no advertisement is left, so no node announces the address`]
}

/** Returns our Services with an address whose coverage by advertisements is one of `coverages`, under this configuration. */
function findServices(
  objects: ConfigObjects,
  { facts, lbClass }: AllocatorState,
  coverages: readonly string[],
): readonly ServiceKey[] {
  const read = readConfig(objects, { nodes: facts.nodes })
  if ('faults' in read) return [] // An invalid configuration changes nothing, because the last valid one stays in force.
  return [...facts.services.values()].flatMap((service) => {
    const pool = isOurs(service, lbClass) && service.ips.length > 0 ? poolOfAll(service, read.config.pools) : undefined
    const coveredBy = pool && coverage(service, pool.name, read.config)?.by
    return coveredBy !== undefined && coverages.includes(coveredBy) ? service.key : []
  })
}
