/** The advertisements for each of our Services, updated when configuration and Services change. */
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
  /** undefined: it has no address, or it is not known. */
  get(key: ServiceKey): Coverage | undefined
  note(key: ServiceKey): void
  /** In force from now on. Returns the Services whose coverage changed. */
  use(config: Configuration, formerOf?: FormerConfigOf): readonly ServiceKey[]
  /** The number of Services with an address that nothing announces. */
  uncovered(): Readonly<Record<'NotAdvertised' | 'OnlyBGPAdvertised', number>>
  /** The number that a speaker should announce, and none does. */
  silent(isAnnounced: (key: ServiceKey) => boolean): number
}

export function createCoverages(
  services: ReadonlyMap<ServiceKey, ServiceView>,
  lbClass: string | undefined,
  reachOf: (key: ServiceKey) => Reach | undefined,
  isLeftToOthers: () => boolean = () => false,
): Coverages {
  const known = new Map<ServiceKey, Coverage>()
  let inForce: Configuration | undefined
  let formerOf: FormerConfigOf | undefined

  const look = (key: ServiceKey): Coverage | undefined => {
    const view = services.get(key)
    const config = formerOf?.(key) ?? inForce
    if (config === undefined || view === undefined || view.ips.length === 0) return undefined
    if (!view.isLoadBalancer || !isOurs(view, lbClass)) return undefined
    const pool = poolOfAll(view, config.pools)
    const covered = pool && coverage(view, pool.name, config)
    return covered?.by === 'None' && isLeftToOthers() ? { ...covered, by: 'Others' } : covered
  }

  /** Whether it changed. */
  const renew = (key: ServiceKey): boolean => {
    const before = known.get(key)
    const now = look(key)
    if (now === undefined) return known.delete(key)
    known.set(key, now)
    return before === undefined || !isSame(before, now)
  }

  return {
    get: (key) => known.get(key),
    note: (key) => void renew(key),
    use(now, former) {
      inForce = now
      formerOf = former
      return [...new Set([...services.keys(), ...known.keys()])].filter(renew)
    },
    uncovered() {
      const count = { NotAdvertised: 0, OnlyBGPAdvertised: 0 }
      for (const [key, { by }] of known) {
        const reach = by === 'OnlyBGP' ? reachOf(key) : undefined
        if (by === 'None') count.NotAdvertised++
        else if (reach !== undefined && isUnpeered(reach)) count.OnlyBGPAdvertised++
      }
      return count
    },
    silent(isAnnounced) {
      let count = 0
      for (const [key, { by }] of known) {
        if (by === 'None' || by === 'Others' || isAnnounced(key)) continue
        const reach = reachOf(key)
        const isDue = by === 'L2' || (reach !== undefined && !isUnpeered(reach))
        if (isDue && (reach === undefined || 'why' in reach)) count++
      }
      return count
    },
  }
}

const isSame = (a: Coverage, b: Coverage): boolean =>
  a.by === b.by && a.pool === b.pool && a.advertisements.join() === b.advertisements.join() && a.others.join() === b.others.join()
