/** Warns if an edit of a pool or an advertisement leaves a Service without any advertisement, so that no node announces its IP. */
import { type ConfigRead, type Configuration, coverage, isOurs, type PoolView, poolOfAll, type ServiceView } from '@clarion/core'
import { type AllocatorState, nameServices } from './loss-warnings.ts'

/** An invalid configuration causes no warning, because the last valid one stays in force. */
export function warnOfSilence(
  readBefore: () => ConfigRead,
  after: ConfigRead,
  { facts, lbClass }: AllocatorState,
): readonly string[] {
  if ('faults' in after) return []
  const pools = listPartlyAdvertised(after.config)
  if (pools.length === 0) return []
  const isSilent = (service: ServiceView) =>
    isOurs(service, lbClass) && service.ips.length > 0 && findCoverage(service, pools, after.config) === 'None'
  const silent = [...facts.services.values()].filter(isSilent)
  if (silent.length === 0) return []

  const before = readBefore()
  if ('faults' in before) return []
  const wasAdvertised = (service: ServiceView) => (findCoverage(service, before.config.pools, before.config) ?? 'None') !== 'None'
  const silenced = silent.filter(wasAdvertised).map(({ key }) => key)
  return silenced.length === 0 ? [] : [`for ${nameServices(silenced)} no advertisement is left, so no node announces the address`]
}

/** Returns the pools in which a Service can lack an advertisement, because none of them covers all Services. */
function listPartlyAdvertised({ pools, l2Advertisements, bgp }: Configuration): readonly PoolView[] {
  const forAll = [...l2Advertisements, ...(bgp?.advertisements ?? [])].filter(
    ({ serviceSelectors }) => serviceSelectors.length === 0,
  )
  const covered = new Set(forAll.flatMap((advertisement) => [...advertisement.pools]))
  return pools.filter(({ name }) => !covered.has(name))
}

/** Returns the kind of advertisement that covers the Service, or undefined if none of the `pools` has its addresses. */
function findCoverage(service: ServiceView, pools: readonly PoolView[], config: Configuration): string | undefined {
  const pool = poolOfAll(service, pools)
  return pool && coverage(service, pool.name, config)?.by
}
