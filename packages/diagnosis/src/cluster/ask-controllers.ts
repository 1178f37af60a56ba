/** The controllers' pods, each with the words of its /readyz. */
import { text } from 'node:stream/consumers'
import { openForwarded, type PodPort } from '@clarion/kube/forward'
import type { ClusterConnection } from './connection.ts'
import { DEFAULT_HEALTH_PORT } from './settings.ts'

const WITHIN_MS = 3_000
const MAX_ASKED = 5

export interface ControllerState {
  readonly pod: string
  /** It is empty while the pod is not scheduled. */
  readonly node: string
  readonly healthPort: number
  /** The kubelet's reason why its container does not run. */
  readonly stoppedBy: string | undefined
  /** The reasons why it is not ready. They are undefined if it cannot be asked. */
  readonly missing: readonly string[] | undefined
}

/** Returns the name of the leader's pod. */
export const leaderOf = (lease: ClusterConnection['lease']): string | undefined =>
  typeof lease === 'object' ? lease.holder.split('_')[0] : undefined

export async function askControllers({
  client,
  namespace,
  installation,
}: ClusterConnection): Promise<readonly ControllerState[]> {
  if (client === undefined) return []
  const pods = (installation?.programs ?? []).filter(({ role }) => role === 'controller').slice(0, MAX_ASKED)
  return Promise.all(
    pods.map(async ({ pod, node, stoppedBy, flags }) => {
      const port = Number(flags.get('health-probe-port')) || DEFAULT_HEALTH_PORT
      return { pod, node, stoppedBy, healthPort: port, missing: await askReadiness({ client, namespace, pod, port }) }
    }),
  )
}

async function askReadiness(port: PodPort): Promise<ControllerState['missing']> {
  const end = new AbortController()
  const timer = setTimeout(() => end.abort(), WITHIN_MS)
  try {
    const answer = await openForwarded(port)('/readyz', end.signal)
    if (!answer.ok) return undefined
    return answer.status === 503 ? (await text(answer.body)).trim().split('\n') : []
  } catch {
    return undefined
  } finally {
    clearTimeout(timer)
    end.abort()
  }
}
