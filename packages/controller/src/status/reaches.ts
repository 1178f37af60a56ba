/** Which BGP peers get the routes of each Service. The controller reads sessions and endpoints only once there is a BGPPeer. */

import type { Cluster } from '@clarion/cluster'
import { believedSessions, type Configuration, createReach, nodesAsReported, type Reach, type ServiceKey } from '@clarion/core'

export interface Reaches {
  /** undefined: the reports of the speakers were not read yet. */
  get(key: ServiceKey): Reach | undefined
  /** Configuration, nodes, speakers or sessions have changed. Returns whether that can affect a Service. */
  renew(config?: Configuration): boolean
}

export function createReaches(cluster: Cluster, lbClass: string | undefined): Reaches {
  let inForce: Configuration | undefined
  let judge: ((key: ServiceKey) => Reach) | undefined
  const hasPeers = () => (inForce?.bgp?.peers.length ?? 0) > 0

  return {
    get: (key) => (hasPeers() ? judge?.(key) : { why: 'NoPeer' }),
    renew(config = inForce) {
      const hadPeers = hasPeers()
      inForce = config
      if (config === undefined || !hasPeers()) return hadPeers
      cluster.followSessions?.()
      const { services, endpoints, speakers } = cluster.facts
      const nodes = nodesAsReported(cluster.facts)
      const sessions = cluster.facts.sessions && believedSessions(cluster.facts.sessions, speakers)
      // Only speakers know --ignore-exclude-lb. One that obeys the label reports that it sends nothing.
      judge = sessions && createReach({ services, endpoints, nodes, config, lbClass, ignoreExcludeLB: true }, sessions)
      return true
    },
  }
}
