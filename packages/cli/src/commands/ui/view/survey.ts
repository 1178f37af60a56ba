/**
 * A survey is everything that the UI knows of the cluster at one moment. The main page, the search and the details are built from
 * it.
 */
import { groupServices, type Inspection, type LiveConnection, type ServiceGroups, type SpeakersReport } from '@clarion/diagnosis'
import type { Allocation } from './allocation.ts'

export interface Survey {
  /**
   * The polled data for the checks (../inspection.ts). It is undefined before the first poll ends, and after one that was
   * refused.
   */
  readonly inspection?: Inspection | undefined
  readonly connection: LiveConnection
  readonly allocation: Allocation
  readonly speakers: SpeakersReport
  readonly services: ServiceGroups
}

export function surveyCluster(connection: LiveConnection, allocation: Allocation, speakers: SpeakersReport): Survey {
  return { connection, allocation, speakers, services: groupServices(connection, allocation.services, speakers.owners) }
}
