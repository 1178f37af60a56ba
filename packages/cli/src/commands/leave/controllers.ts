/**
 * Finds the controllers of all installations in the cluster. Services and AddressClaims are not confined to one installation's
 * namespace, so a controller in any namespace may need what `clarion leave` is about to remove.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { LEAD_TIMES, type LeaseView, leaseName } from '@clarion/core'
import { listPrograms } from '@clarion/diagnosis'
import { leaseSchema, viewLease } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import { CommandRefused } from '@clarion/program'

export interface Controller {
  readonly namespace: string
  /** The name of the controller's Lease, which is derived from its load balancer class. */
  readonly lease: string
  readonly pod: string
}

export type Lease = Controller & LeaseView

/** Lists Clarion's Leases in all namespaces. If they cannot be read, it throws, or with `force` returns an empty list. */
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
    // The holder's identity is the name of its pod, followed by an underscore and a suffix.
    return { ...view, namespace: data.metadata.namespace, lease: data.metadata.name, pod: view.holder.replace(/_.*/, '') }
  })
}

/**
 * Waits for one lease duration, and returns the controllers that have renewed or acquired a Lease meanwhile. The holder's name
 * alone proves nothing, because a dead controller leaves it there.
 */
export async function findLeaders(client: ApiClient, leases: readonly Lease[]): Promise<readonly Controller[]> {
  const heldLeases = leases.filter(({ holder }) => holder !== '')
  if (heldLeases.length === 0) return []
  // The wait is capped, so that a Lease with a huge duration cannot hang the command.
  await sleep(1_000 * Math.min(LEAD_TIMES.longest, Math.max(...heldLeases.map(({ seconds }) => seconds))))
  const oldVersions = new Set(heldLeases.map(({ version }) => version))
  // This read must succeed even with --force: a Lease was held, and an empty list would make its holder look dead.
  return (await listLeases(client, false)).filter(({ holder, version }) => holder !== '' && !oldVersions.has(version))
}

/** Finds controllers by their pods. This covers a restarting one, which holds no Lease but will still need its AddressClaims. */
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
