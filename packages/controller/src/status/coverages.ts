/**
 * Caches the coverage of each Service, for its condition and for the gauges. `Coverage.by` says what selects the Service: an
 * L2Advertisement (`L2`), only a BGPAdvertisement (`OnlyBGP`), or nothing (`None`). `Others` replaces `None` if another program announces.
 *
 * A Service's *reach* (reaches.ts) lists the BGP peers that get its routes, or has `why` if none does. It is *unpeered* if no speaker even
 * tries, which is a gap in the configuration and not an outage.
 */
import {
  type Configuration,
  type Coverage,
  coverage,
  type FormerConfigOf,
  isOurs,
  isUnpeered,
  poolOfAll,
  type Reach,
  type ServiceKey,
  type ServiceView,
} from '@clarion/core'

export interface Coverages {
  /** Returns undefined if the Service is not ours, has no address in a pool, or no configuration is known yet. */
  get(key: ServiceKey): Coverage | undefined
  /** Must be called when a Service has changed. */
  note(key: ServiceKey): void
  /**
   * Sets the configuration, and returns the Services whose coverage has changed. `formerOf` returns the earlier configuration of a Service
   * whose pool is gone, because speakers still announce it from that.
   */
  use(config: Configuration, formerOf?: FormerConfigOf): readonly ServiceKey[]
  /** Lists the Services without any advertisement, and those with only a BGPAdvertisement but no peer. */
  uncovered(): Readonly<Record<'NotAdvertised' | 'OnlyBGPAdvertised', readonly ServiceKey[]>>
  /** Lists the advertised Services that no speaker announces. `isAnnounced` says whether a speaker reports one in layer 2. */
  silent(isAnnounced: (key: ServiceKey) => boolean): readonly ServiceKey[]
}

export function createCoverages(
  services: ReadonlyMap<ServiceKey, ServiceView>,
  lbClass: string | undefined,
  reachOf: (key: ServiceKey) => Reach | undefined,
  isLeftToOthers: () => boolean = () => false,
): Coverages {
  const coverageByService = new Map<ServiceKey, Coverage>()
  let inForce: Configuration | undefined
  let formerOf: FormerConfigOf | undefined

  const computeCoverage = (key: ServiceKey): Coverage | undefined => {
    const service = services.get(key)
    const config = formerOf?.(key) ?? inForce
    if (config === undefined || service === undefined || service.ips.length === 0) return undefined
    if (!service.isLoadBalancer || !isOurs(service, lbClass)) return undefined
    const pool = poolOfAll(service, config.pools)
    const covered = pool && coverage(service, pool.name, config)
    return covered?.by === 'None' && isLeftToOthers() ? { ...covered, by: 'Others' } : covered
  }

  /** Computes a Service's coverage again, and returns whether it has changed. */
  const refresh = (key: ServiceKey): boolean => {
    const before = coverageByService.get(key)
    const now = computeCoverage(key)
    if (now === undefined) return coverageByService.delete(key)
    coverageByService.set(key, now)
    return before === undefined || !isSame(before, now)
  }

  return {
    get: (key) => coverageByService.get(key),
    note: (key) => void refresh(key),
    use(now, former) {
      inForce = now
      formerOf = former
      return [...new Set([...services.keys(), ...coverageByService.keys()])].filter(refresh)
    },
    uncovered() {
      const unadvertised: ServiceKey[] = []
      const unpeered: ServiceKey[] = []
      for (const [key, { by }] of coverageByService) {
        const reach = by === 'OnlyBGP' ? reachOf(key) : undefined
        if (by === 'None') unadvertised.push(key)
        else if (reach !== undefined && isUnpeered(reach)) unpeered.push(key)
      }
      return { NotAdvertised: unadvertised, OnlyBGPAdvertised: unpeered }
    },
    silent(isAnnounced) {
      const silent: ServiceKey[] = []
      for (const [key, { by }] of coverageByService) {
        if (by === 'None' || by === 'Others' || isAnnounced(key)) continue
        const reach = reachOf(key)
        const hasPeer = reach !== undefined && !isUnpeered(reach)
        const isRouted = reach !== undefined && !('why' in reach)
        if ((by === 'L2' || hasPeer) && !isRouted) silent.push(key)
      }
      return silent
    },
  }
}

const isSame = (a: Coverage, b: Coverage): boolean =>
  a.by === b.by && a.pool === b.pool && a.advertisements.join() === b.advertisements.join() && a.others.join() === b.others.join()
