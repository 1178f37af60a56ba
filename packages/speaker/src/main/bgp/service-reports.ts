/** Reports the Services that this node routes, in ServiceBGPStatus objects and events. */

import type { ClusterFacts } from '@clarion/cluster'
import type { Effect, Routed, ServiceKey } from '@clarion/core'
import { recordEvent } from '../announcer.ts'

/** Every node reports every Service, so large clusters do without. The gap keeps a cluster at the limit from writing and deleting in turn. */
const WRITE_UP_TO_PAIRS = 5_000
const DELETE_ABOVE_PAIRS = 6_000

export interface ServiceReportsOptions {
  readonly node: string
  readonly facts: Pick<ClusterFacts, 'services' | 'nodes'>
  readonly routed: ReadonlyMap<ServiceKey, Routed>
  readonly perform: (effect: Effect) => Promise<void>
}

export interface ServiceReports {
  /** A node that dials no peer has no objects. */
  update(services: Iterable<ServiceKey>, isDialling: boolean): void
  /** Deletes the objects of this node. */
  end(): Promise<void>
}

export function createServiceReports({ node, facts, routed, perform }: ServiceReportsOptions): ServiceReports {
  /** The peers in each Service's object. */
  const written = new Map<ServiceKey, string>()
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
      isWriting = isDialling && facts.nodes.size * facts.services.size <= (wasWriting ? DELETE_ABOVE_PAIRS : WRITE_UP_TO_PAIRS)
      for (const service of isWriting === wasWriting ? services : [...written.keys(), ...routed.keys()]) void report(service)
    },
    async end() {
      isWriting = false
      await Promise.all([...written.keys()].map(report))
    },
  }
}
