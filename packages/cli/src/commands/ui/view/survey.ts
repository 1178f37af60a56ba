/** Everything that is known at one moment. The view, the search and the details are read from it. */
import {
  groupServices,
  type Inspection,
  type LiveConnection,
  type OwnerReport,
  type ServiceGroups,
  type SpeakersReport,
} from '@clarion/diagnosis'
import type { Allocation } from './allocation.ts'

export interface Survey {
  /** It is undefined until the first one has ended. */
  readonly inspection?: Inspection | undefined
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
