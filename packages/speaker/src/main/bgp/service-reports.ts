/** Reports the Services that this node routes, in ServiceBGPStatus objects and events. */

import type { ClusterFacts } from '@clarion/cluster'
import type { Effect, Routed, ServiceKey } from '@clarion/core'
import { recordEvent } from '../announcer.ts'

/**
 * Limits on nodes × Services. Every node writes a ServiceBGPStatus for each Service that it routes, so large clusters get none. The gap
 * between the two limits keeps a cluster near them from writing and deleting all objects in turn.
 */
const WRITE_UP_TO_PAIRS = 5_000
const DELETE_ABOVE_PAIRS = 6_000

export interface ServiceReportsOptions {
  readonly node: string
  readonly facts: Pick<ClusterFacts, 'services' | 'nodes'>
  readonly routed: ReadonlyMap<ServiceKey, Routed>
  readonly perform: (effect: Effect) => Promise<void>
}

export interface ServiceReports {
  /** Reconciles the ServiceBGPStatus objects of these Services. If this node dials no peer, all its objects are deleted. */
  update(services: Iterable<ServiceKey>, isDialling: boolean): void
  /** Deletes all ServiceBGPStatus objects of this node. */
  end(): Promise<void>
}

export function createServiceReports({ node, facts, routed, perform }: ServiceReportsOptions): ServiceReports {
  /** The peer names last written to each Service's ServiceBGPStatus, joined by commas. */
  const written = new Map<ServiceKey, string>()
  // False while this node shall have no ServiceBGPStatus: it dials no peer, the cluster is too large, or the speaker stops.
  let isWriting = false

  const report = async (service: ServiceKey): Promise<void> => {
    const peers = isWriting ? routed.get(service)?.peers : undefined
    const before = written.get(service)
    if (peers?.join() === before) return
    if (peers === undefined) {
      written.delete(service)
      return perform({ do: 'delete-bgp-status', service, node })
    }
    written.set(service, peers.join())
    const message = `announcing from node "${node}" with protocol "bgp"`
    if (before === undefined) recordEvent({ facts, perform }, { service, type: 'Normal', reason: 'nodeAssigned', message })
    return perform({ do: 'write-bgp-status', service, node, peers })
  }

  return {
    update(services, isDialling) {
      const wasWriting = isWriting
      const maxPairs = wasWriting ? DELETE_ABOVE_PAIRS : WRITE_UP_TO_PAIRS
      isWriting = isDialling && facts.nodes.size * facts.services.size <= maxPairs
      const affected = isWriting === wasWriting ? services : [...written.keys(), ...routed.keys()]
      for (const service of affected) void report(service)
    },
    async end() {
      isWriting = false
      await Promise.all([...written.keys()].map(report))
    },
  }
}
