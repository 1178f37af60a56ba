/**
 * After a migration, frr-k8s keeps the BGP sessions and the last routes that MetalLB has configured. That lasts until the
 * "hand-over", in which the operator deletes each node's FRRConfiguration, so that Clarion's speaker can connect.
 */
import { type Cidr, parseCidr } from '@clarion/inet'
import type { FrrConfiguration } from '../../cluster/read-frr-configurations.ts'
import { ifRead, isUnread } from '../../cluster/reading.ts'
import type { Evidence } from '../../evidence/evidence.ts'
import { listNodesWithForeignSession } from '../../reports/peers.ts'
import { nameNodes } from '../../words/name-nodes.ts'
import { type Finding, problem, skipped } from '../finding.ts'

export const HAND_OVER_REMEDY =
  'run the remaining steps of the migration, which hand the sessions over node by node (docs/reference/migration.md#frr-k8s)'

/** The reasons that a Service shows while frr-k8s, and not the speaker, has the BGP sessions. */
export const NO_SESSION_REASONS: readonly string[] = ['SessionsDown', 'NoSessionAtEndpoints']

/** Lists MetalLB's FRRConfigurations whose sessions still run. They are "frozen", because MetalLB no longer updates them. */
function listFrozenConfigurations({ frrConfigurations, speakers }: Evidence): readonly FrrConfiguration[] {
  const nodesWithForeignSession = listNodesWithForeignSession(speakers.sessions)
  return (ifRead(frrConfigurations) ?? []).filter(
    ({ node = '', routers }) => nodesWithForeignSession.includes(node) && routers.length > 0,
  )
}

export const listFrozenRoutes = (evidence: Evidence): readonly Cidr[] =>
  [...new Set(listFrozenConfigurations(evidence).flatMap(({ prefixes }) => prefixes))].flatMap(
    (prefix) => parseCidr(prefix) ?? [],
  )

export function findUnfinishedHandOver(evidence: Evidence): readonly Finding[] {
  const { frrConfigurations } = evidence
  if (isUnread(frrConfigurations))
    return [
      skipped(`frr-k8s may still have the sessions, and its FRRConfigurations cannot be read: ${frrConfigurations.failure}`),
    ]
  const nodes = listFrozenConfigurations(evidence).flatMap(({ node }) => node ?? [])
  if (nodes.length === 0) return []
  const message = `the hand-over from frr-k8s is unfinished on ${nameNodes(nodes)}. Its routes are frozen, so they follow neither Services nor pods`
  return [problem(message, HAND_OVER_REMEDY)]
}
