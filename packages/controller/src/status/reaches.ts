/**
 * Computes the reach of each Service: which BGP peers get its routes, or why none does. It asks for the sessions and the EndpointSlices
 * only when a BGPPeer exists.
 */

import type { Cluster } from '@clarion/cluster'
import {
  believedSessions,
  type Configuration,
  createReach,
  type FormerConfigOf,
  nodesAsReported,
  type Reach,
  type ServiceKey,
  withPeersOf,
} from '@clarion/core'

export interface Reaches {
  /** If a BGPPeer exists, returns undefined until the speakers' reports about their sessions have been read. */
  get(key: ServiceKey): Reach | undefined
  /** Must be called when the configuration, nodes, speakers or sessions change. Returns whether the reach of a Service may have changed. */
  renew(config?: Configuration, formerOf?: FormerConfigOf): boolean
}

export function createReaches(cluster: Cluster, lbClass: string | undefined): Reaches {
  let inForce: Configuration | undefined
  let formerOf: FormerConfigOf | undefined
  /** The finder for the present configuration, nodes and sessions. `renew` replaces it, because it caches its results. */
  let findReach: ((key: ServiceKey) => Reach | undefined) | undefined
  const hasPeers = () => (inForce?.bgp?.peers.length ?? 0) > 0

  return {
    get: (key) => (hasPeers() ? findReach?.(key) : { why: 'NoPeer' }),
    renew(config = inForce, former = formerOf) {
      const hadPeers = hasPeers()
      inForce = config
      formerOf = former
      if (config === undefined || !hasPeers()) return hadPeers
      cluster.followSessions?.()
      const { services, endpoints, speakers } = cluster.facts
      const nodes = nodesAsReported(cluster.facts)
      const sessions = cluster.facts.sessions && believedSessions(cluster.facts.sessions, speakers)
      // The controller does not know the speakers' --ignore-exclude-lb. A speaker that obeys the label itself reports that it sends nothing.
      const facts = { services, endpoints, nodes, lbClass, ignoreExcludeLB: true }
      const reachFinders = new Map<Configuration, (key: ServiceKey) => Reach>()
      findReach = (key) => {
        if (sessions === undefined) return undefined
        // A Service whose pool an edit has removed is still announced from its former configuration.
        const used = former?.(key) ?? config
        if (!reachFinders.has(used))
          reachFinders.set(used, createReach({ ...facts, config: withPeersOf(config, used) }, sessions))
        return reachFinders.get(used)?.(key)
      }
      return true
    },
  }
}
