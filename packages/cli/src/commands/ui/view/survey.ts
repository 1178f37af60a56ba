/** Everything that is known at one moment. The view, the search and the details are read from it. */
import type { LiveConnection } from '../../../cluster/follow-cluster.ts'
import type { SpeakersReport } from '../../../feed/report.ts'
import type { OwnerReport } from '../../../reports/owners.ts'
import { groupServices, type ServiceGroups } from '../../../troubles/evidence.ts'
import type { Allocation } from './allocation.ts'

export interface Survey {
  readonly connection: LiveConnection
  readonly allocation: Allocation
  readonly speakers: SpeakersReport
  readonly services: ServiceGroups
}

export function surveyCluster(connection: LiveConnection, allocation: Allocation, speakers: SpeakersReport): Survey {
  return { connection, allocation, speakers, services: groupServices(connection, allocation.services, speakers.owners) }
}

/** The node that gets the traffic: a stand-in answers with the MAC of another node. */
export const nodeWithTraffic = ({ node, standsInFor }: OwnerReport): string | null => standsInFor ?? node
