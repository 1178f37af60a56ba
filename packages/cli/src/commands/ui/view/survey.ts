/** Everything that is known at one moment. The view, the search and the details are read from it. */
import { anybodyServes, type ServiceView } from '@clarion/core'
import type { LiveConnection } from '../../../cluster/follow-cluster.ts'
import type { SpeakersReport } from '../../../feed/report.ts'
import type { OwnerReport } from '../../owners.ts'
import type { Allocation } from './allocation.ts'

/** `waiting` has no address. `idle` has no ready pod, which is its owner's choice and no fault of the load balancer. */
type ServiceStanding = 'announced' | 'waiting' | 'idle' | 'unanswered'

export interface Survey {
  readonly connection: LiveConnection
  readonly allocation: Allocation
  readonly speakers: SpeakersReport
  readonly services: Readonly<Record<ServiceStanding, readonly ServiceView[]>>
}

export function surveyCluster(connection: LiveConnection, allocation: Allocation, speakers: SpeakersReport): Survey {
  const { facts, unread } = connection
  const unowned = new Set(speakers.owners.filter(({ from }) => from === 'nobody').map(({ service }) => service))
  const standingOf = ({ key, ips }: ServiceView): ServiceStanding => {
    if (ips.length === 0) return 'waiting'
    if (!unowned.has(key)) return 'announced'
    return unread.has('EndpointSlice') || anybodyServes(facts.endpoints.get(key) ?? []) ? 'unanswered' : 'idle'
  }
  const services = { announced: [], waiting: [], idle: [], unanswered: [], ...Object.groupBy(allocation.services, standingOf) }
  return { connection, allocation, speakers, services }
}

/** The node that gets the traffic: a stand-in answers with the MAC of another node. */
export const nodeWithTraffic = ({ node, standsInFor }: OwnerReport): string | null => standsInFor ?? node
