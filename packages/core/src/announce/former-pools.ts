/**
 * Remembers the Services whose pool is gone. Such a Service keeps its IP until the controller moves it, which takes long if an
 * operator must confirm that (a release hold). Meanwhile it is announced by the last configuration that had its
 * pool, but with the present pods and nodes.
 */
import { poolOfAll } from '../config/pool-of-all.ts'
import type { Configuration, ServiceKey, ServiceView } from '../facts.ts'
import { sameNames } from './table-entry.ts'

/** Returns the last configuration that had the pool of a Service, if that pool is gone. */
export type FormerConfigOf = (service: ServiceKey) => Configuration | undefined

export class FormerPools {
  readonly #facts: { readonly services: ReadonlyMap<ServiceKey, ServiceView> }
  /** The entries are in the order of their configurations, oldest first. */
  readonly #kept = new Map<ServiceKey, { readonly ips: ServiceView['ips']; readonly config: Configuration }>()

  /** `facts.services` is read at each call, so it must stay current. */
  constructor(facts: { readonly services: ReadonlyMap<ServiceKey, ServiceView> }) {
    this.#facts = facts
  }

  /** Call it at each change of the configuration. A Service that has no pool in either configuration keeps its earlier entry. */
  noteChange(before: Configuration, after: Configuration): void {
    for (const [key, service] of this.#facts.services) {
      const needsNone = service.ips.length === 0 || poolOfAll(service, after.pools) !== undefined
      if (!needsNone && poolOfAll(service, before.pools) === undefined) continue
      this.#kept.delete(key)
      if (!needsNone) this.#kept.set(key, { ips: service.ips, config: before })
    }
  }

  /**
   * Takes over the configurations of the kept copy, oldest first. Each Service that the newest lacks gets the last one that has its pool.
   * Call `noteChange` from the newest to the present configuration afterwards.
   */
  adopt(configs: readonly Configuration[]): void {
    for (const [i, after] of configs.entries()) {
      const before = configs[i - 1]
      if (before !== undefined) this.noteChange(before, after)
    }
  }

  /** Returns the former configurations that Services still need, oldest first. */
  listInUse(): readonly Configuration[] {
    return [...new Set([...this.#kept.keys()].flatMap((key) => this.configOf(key) ?? []))]
  }

  /** Whether Clarion has assigned an IP that neither the present configuration nor a known former one has. */
  lacksAny(present: Configuration): boolean {
    const isAssigned = ({ ips, allocatedFromPool }: ServiceView) => ips.length > 0 && allocatedFromPool !== undefined
    const isKnown = (service: ServiceView) => poolOfAll(service, present.pools) ?? this.configOf(service.key)
    return this.#facts.services.values().some((service) => isAssigned(service) && !isKnown(service))
  }

  /**
   * Returns the former configuration of a Service, or undefined if the present one applies. A Service whose IPs have changed is
   * forgotten.
   */
  configOf = (key: ServiceKey): Configuration | undefined => {
    const kept = this.#kept.get(key)
    if (kept === undefined || sameNames(kept.ips, this.#facts.services.get(key)?.ips)) return kept?.config
    this.#kept.delete(key)
    return undefined
  }
}

/** Combines the pools and advertisements of a former configuration with the present BGP peers, because routes can only go to those. */
export const withPeersOf = ({ bgp }: Configuration, former: Configuration): Configuration => ({
  ...former,
  bgp: bgp && { ...bgp, advertisements: former.bgp?.advertisements ?? [] },
})
