/**
 * Finds the pods that a mark could destroy. During a rolling update, Kubernetes deletes an unready old pod of a DaemonSet at once, whatever
 * `maxUnavailable` says, and 1.37 does the same in a StatefulSet with the policy Parallel. If the new version is broken, a short cut of the
 * network would cost a healthy pod for good. Deployments need no care: they delete an unready old pod only if they could delete a ready one.
 *
 * A spared pod stays ready until Kubernetes gives the node up. An earlier deadline would only let a longer cut destroy the pod.
 */
import type { PodChoice } from './choose-pods.ts'
import type { Workload } from './facts.ts'

/** The API server shortens a `generateName` to this length, and appends RANDOM_CHARACTERS. */
const MAX_PREFIX_LENGTH = 58
const RANDOM_CHARACTERS = 5

/** Spares the pod if its workload is being updated. `workloads` are those of the pod's namespace, or undefined if they cannot be read. */
export function spareUpdating(choice: PodChoice, workloads: readonly Workload[] | undefined): PodChoice {
  const { pod, spared } = choice
  if (spared !== undefined) return choice
  if (workloads === undefined) return { pod, spared: 'WorkloadsUnread' }
  const isUpdating = workloads.some((workload) => workload.isUpdating && hasNamed(workload, pod.name))
  return isUpdating ? { pod, spared: 'WorkloadUpdating' } : choice
}

/** Whether the workload gives its pods such names. EndpointSlices do not name a pod's owner, and the controller may not read pods. */
function hasNamed({ kind, name }: Workload, pod: string): boolean {
  if (kind === 'StatefulSet') return pod.replace(/-\d+$/, '') === name
  return pod.slice(0, -RANDOM_CHARACTERS) === `${name}-`.slice(0, MAX_PREFIX_LENGTH)
}
