import type { SpeakerState } from '@clarion/core'
import type { ClusterConnection } from '../../cluster/connection.ts'
import type { Neighbours } from '../../cluster/read-neighbours.ts'
import type { Settings } from '../../cluster/settings.ts'
import type { Finding } from '../finding.ts'
import { limitFindings } from './limit-findings.ts'
import { neighbourFindings } from './neighbour-findings.ts'
import { netBoxFindings } from './netbox-findings.ts'
import { calicoFindings } from './shared-router-findings.ts'

/** The checks of the cluster that are no troubles: resource limits, NetBox, and the settings of other programs. The page runs them too. */
export async function examineSettings(
  connection: ClusterConnection,
  neighbours: Neighbours | undefined,
  states: readonly SpeakerState[],
  settings: Settings,
): Promise<readonly Finding[]> {
  return [
    ...limitFindings(connection.facts, states),
    ...(await calicoFindings(connection)),
    ...netBoxFindings(connection, Date.now()),
    ...(neighbours === undefined ? [] : neighbourFindings(connection, neighbours, states, settings)),
  ]
}
