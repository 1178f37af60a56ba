import { isUnread } from '../../cluster/reading.ts'
import { type Evidence, MARKING_ROLE } from '../../evidence/evidence.ts'
import { readSwitch } from '../../prediction/site.ts'
import { type Finding, skipped, warning } from '../finding.ts'

/**
 * Warns if the ClusterRole for marking the pods of lost nodes NotReady exists, but the feature is off. That happens when another
 * manifest is applied over clarion-marking.yaml: it removes the flag, and leaves the role. Helm removes both.
 */
export function findUnusedMarkingRole({ connection, markingRole }: Evidence): readonly Finding[] {
  const controllers = connection.installation?.programs.filter(({ role }) => role === 'controller') ?? []
  const isOff = controllers.length > 0 && !controllers.some((controller) => readSwitch(controller, 'mark-pods-of-lost-nodes'))
  if (!isOff) return []
  if (isUnread(markingRole)) return [skipped(`the ClusterRole ${MARKING_ROLE} cannot be read: ${markingRole.failure}`)]
  if (!markingRole.exists) return []
  return [
    warning(
      `marking pods NotReady is off, but its ClusterRole ${MARKING_ROLE} exists. An upgrade with another manifest may have turned it off`,
      `apply clarion-marking.yaml to turn it on again, or remove the permission: kubectl delete clusterrolebinding,clusterrole ${MARKING_ROLE}`,
    ),
  ]
}
