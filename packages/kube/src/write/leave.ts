/** The removals of `clarion leave`, for a cluster that stops using Clarion. The Services keep their IPs. */
import type { ClusterFacts } from '@clarion/cluster'
import { DONE } from '@clarion/cluster'
import type { Outcome } from '@clarion/core'
import { type ClaimView, isOurs, OUR_CONDITIONS, type ServiceView } from '@clarion/core'
import { BACKUP, claimName, isWrittenByUs, NEW_IPS, pathOf, RELEASED_AT, servicePath, textAt } from '@clarion/kinds'
import type { ApiClient } from '../client/client.ts'
import { noAnswer, outcomeOf } from '../client/failure.ts'
import { readObjects } from '../facts/read-objects.ts'
import { keptConfigIn } from './kept-configuration.ts'

/** The objects that must be cleaned up. */
export interface LeftBehind {
  /** The Services of our load balancer class, which may have our conditions and annotations. */
  readonly services: readonly ServiceView[]
  readonly claims: readonly ClaimView[]
}

/**
 * Finds the objects to clean up. A claim of a Service of another class is left out, because it may belong to another
 * installation.
 */
export function leftBehind(
  { services, claims }: Pick<ClusterFacts, 'services' | 'claims'>,
  lbClass: string | undefined,
): LeftBehind {
  const isOfOtherClass = (claim: ClaimView) =>
    claim.holders.some(({ service }) => {
      const holder = services.get(service)
      return holder?.isLoadBalancer === true && !isOurs(holder, lbClass)
    })
  return {
    services: [...services.values()].filter((service) => isOurs(service, lbClass)),
    claims: [...claims.values()].filter((claim) => !isOfOtherClass(claim)),
  }
}

/** Removes our conditions and the annotations RELEASED_AT, BACKUP and NEW_IPS from a Service. Its addresses and other annotations stay. */
export async function cleanService(client: Pick<ApiClient, 'request'>, { key, uid }: ServiceView): Promise<Outcome> {
  const metadata = { uid, annotations: { [RELEASED_AT]: null, [BACKUP]: null, [NEW_IPS]: null } }
  const body = { metadata, status: { conditions: OUR_CONDITIONS.map((type) => ({ type, $patch: 'delete' })) } }
  const answer = await client.request({ method: 'PATCH', path: `${servicePath(key)}/status`, patch: 'strategic', body })
  return answer.ok || answer.status === 404 ? DONE : outcomeOf(answer)
}

/** Deletes a claim, whatever its phase. A controller that still runs may create it again. */
export async function dropClaim(client: Pick<ApiClient, 'request'>, { address, uid }: ClaimView): Promise<Outcome> {
  const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid } }
  const answer = await client.request({ method: 'DELETE', path: `${pathOf('AddressClaim')}/${claimName(address)}`, body })
  return answer.ok || answer.status === 404 ? DONE : outcomeOf(answer)
}

/** Deletes the ConfigMap with the copy of the configuration, which programs use if they start without the CRDs. */
export async function dropKeptConfig(client: Pick<ApiClient, 'request'>, namespace: string): Promise<Outcome> {
  const answer = await client.request({ method: 'DELETE', path: keptConfigIn(namespace) })
  return answer.ok || answer.status === 404 ? DONE : outcomeOf(answer)
}

/**
 * Deletes the ServiceBGPStatus objects that killed speakers have left. If RBAC forbids the list, they are garbage-collected with
 * their pods.
 */
export async function dropBgpStatuses(client: Pick<ApiClient, 'request'>, namespace: string): Promise<Outcome> {
  const path = pathOf('ServiceBGPStatus', namespace)
  const list = await readObjects(client, path)
  if ('failure' in list)
    return list.status === 404 || list.status === 403 ? DONE : outcomeOf(noAnswer('NotAnswered', list.failure))
  for (const item of list.objects.filter(isWrittenByUs)) {
    const answer = await client.request({ method: 'DELETE', path: `${path}/${textAt(item, 'metadata', 'name')}` })
    if (!answer.ok && answer.status !== 404) return outcomeOf(answer)
  }
  return DONE
}
