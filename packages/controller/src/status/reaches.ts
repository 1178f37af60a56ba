/** Which BGP peers get the routes of each Service. The controller reads sessions and endpoints only once it needs them. */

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
  /** undefined: the reports of the speakers were not read yet. */
  get(key: ServiceKey): Reach | undefined
  /** Configuration, nodes, speakers or sessions have changed. Returns whether that can affect a Service. */
  renew(config?: Configuration, formerOf?: FormerConfigOf): boolean
}

export function createReaches(cluster: Cluster, lbClass: string | undefined): Reaches {
  let inForce: Configuration | undefined
  let formerOf: FormerConfigOf | undefined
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
      // Only speakers know --ignore-exclude-lb. One that obeys the label reports that it sends nothing.
      const facts = { services, endpoints, nodes, lbClass, ignoreExcludeLB: true }
      const reachFinders = new Map<Configuration, (key: ServiceKey) => Reach>()
      findReach = (key) => {
        if (sessions === undefined) return undefined
        const used = former?.(key) ?? config
        if (!reachFinders.has(used))
          reachFinders.set(used, createReach({ ...facts, config: withPeersOf(config, used) }, sessions))
        return reachFinders.get(used)?.(key)
      }
      return true
    },
  }
}
