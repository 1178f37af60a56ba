/** Queries /readyz of the controllers' pods, through port-forwards. */
import { text } from 'node:stream/consumers'
import { openForwarded, type PodPort } from '@clarion/kube/forward'
import type { ClusterConnection } from './connection.ts'
import { DEFAULT_HEALTH_PORT } from './settings.ts'

const READYZ_TIMEOUT_MS = 3_000
const MAX_QUERIED_PODS = 5

export interface ControllerState {
  readonly pod: string
  /** The pod's node. It is empty while the pod is not scheduled. */
  readonly node: string
  readonly healthPort: number
  /** The kubelet's reason why the container does not run, such as OOMKilled. */
  readonly stoppedBy: string | undefined
  /** The reasons why the controller is not ready, from a 503 of /readyz. Another status gives none, and no answer undefined. */
  readonly missing: readonly string[] | undefined
}

/** Returns the name of the leader's pod, which is the Lease's holder up to the first underscore. */
export const leaderOf = (lease: ClusterConnection['lease']): string | undefined =>
  typeof lease === 'object' ? lease.holder.split('_')[0] : undefined

export async function askControllers({
  client,
  namespace,
  installation,
}: ClusterConnection): Promise<readonly ControllerState[]> {
  if (client === undefined) return []
  const pods = (installation?.programs ?? []).filter(({ role }) => role === 'controller').slice(0, MAX_QUERIED_PODS)
  return Promise.all(
    pods.map(async ({ pod, node, stoppedBy, flags }) => {
      const port = Number(flags.get('health-probe-port')) || DEFAULT_HEALTH_PORT
      return { pod, node, stoppedBy, healthPort: port, missing: await fetchReadiness({ client, namespace, pod, port }) }
    }),
  )
}

async function fetchReadiness(port: PodPort): Promise<ControllerState['missing']> {
  const abort = new AbortController()
  const timer = setTimeout(() => abort.abort(), READYZ_TIMEOUT_MS)
  try {
    const answer = await openForwarded(port)('/readyz', abort.signal)
    if (!answer.ok) return undefined
    return answer.status === 503 ? (await text(answer.body)).trim().split('\n') : []
  } catch {
    return undefined
  } finally {
    clearTimeout(timer)
    abort.abort()
  }
}
