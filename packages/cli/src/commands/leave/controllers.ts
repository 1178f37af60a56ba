/** Finds the controllers of all installations. Services and claims belong to no namespace of Clarion, so any of them may be in the way. */
import { setTimeout as sleep } from 'node:timers/promises'
import { LEAD_TIMES, type LeaseView, leaseName } from '@clarion/core'
import { listPrograms } from '@clarion/diagnosis'
import { leaseSchema, viewLease } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'

export interface Controller {
  readonly namespace: string
  /** The name of its Lease, which stands for its class. */
  readonly lease: string
  readonly pod: string
}

export type Lease = Controller & LeaseView

/** With `force`, Leases that cannot be read count as absent. */
export async function listLeases(client: ApiClient, force: boolean): Promise<readonly Lease[]> {
  const listed = await readObjects(client, '/apis/coordination.k8s.io/v1/leases')
  if ('failure' in listed && force) return []
  if ('failure' in listed)
    throw new CommandRefused(
      `The Leases cannot be read: ${listed.failure}. You need to list them in all namespaces. If no controller runs, you can add --force.`,
    )
  return listed.objects.flatMap((object) => {
    const { data } = leaseSchema.safeParse(object)
    if (!data?.metadata.name.startsWith(leaseName(''))) return []
    const view = viewLease(data)
    return { ...view, namespace: data.metadata.namespace, lease: data.metadata.name, pod: view.holder.replace(/_.*/, '') }
  })
}

/** A dead controller leaves its name in the Lease, so only a renewal proves that one leads. */
export async function findLeaders(client: ApiClient, leases: readonly Lease[]): Promise<readonly Controller[]> {
  const held = leases.filter(({ holder }) => holder !== '')
  if (held.length === 0) return []
  await sleep(1_000 * Math.min(LEAD_TIMES.longest, Math.max(...held.map(({ seconds }) => seconds))))
  const versions = new Set(held.map(({ version }) => version))
  return (await listLeases(client, false)).filter(({ holder, version }) => holder !== '' && !versions.has(version))
}

/** A controller that restarts holds no Lease, and will still need its claims. */
export async function listControllerPods(client: ApiClient, force: boolean): Promise<readonly Controller[]> {
  const programs = await listPrograms(client)
  if (programs === undefined && !force)
    throw new CommandRefused(
      'The pods cannot be listed. You need to list them in all namespaces. If no other installation has this class, you can add --force.',
    )
  return (programs ?? [])
    .filter(({ role, isClarion }) => role === 'controller' && isClarion)
    .map(({ namespace, pod, lbClass = '' }) => ({ namespace, pod, lease: leaseName(lbClass) }))
}
