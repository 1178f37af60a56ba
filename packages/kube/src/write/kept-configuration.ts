/**
 * Reads and writes the ConfigMap with the last valid configuration, which stays in force if its objects are deleted by accident.
 * The ConfigMap also lists the dormant peers: BGPPeers that existed before the upgrade from a Clarion without BGP.
 */
import type { DormantPeers, KeptConfigAnswer } from '@clarion/cluster'
import { DONE, refuse } from '@clarion/cluster'
import type { KeepConfig, ListDormantPeers, Outcome } from '@clarion/core'
import { at, DORMANT_PEERS, KEPT_CONFIG_NAME, keptConfigObject, mergePatch, readKeptConfig, textAt } from '@clarion/kinds'
import type { ApiClient, ApiRequest } from '../client/client.ts'
import { outcomeOf, refusalOf } from '../client/failure.ts'

export interface KeptConfigDeps {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
  /** Called just before a write is sent. If it returns a message, the write is refused. */
  readonly mayWrite?: ApiRequest['checkBeforeSend']
}

/** Writes the ConfigMap, and creates it if there is none. It has no owner, because it must outlive everything else. */
export async function writeKeptConfig(
  { objects }: KeepConfig,
  { client, namespace, mayWrite }: KeptConfigDeps,
): Promise<Outcome> {
  const body = keptConfigObject(objects, namespace)
  if ('tooLong' in body) return refuse('Invalid', `the configuration is too long to be kept: ${body.tooLong} characters`)
  const patched = await client.request({
    method: 'PATCH',
    path: keptConfigIn(namespace),
    patch: 'merge',
    body,
    checkBeforeSend: mayWrite,
  })
  if (patched.ok || patched.status !== 404) return patched.ok ? DONE : outcomeOf(patched)
  // A new ConfigMap gets an empty list of dormant peers, because a missing key means that a Clarion without BGP wrote it.
  const initial = mergePatch(body, { data: { [DORMANT_PEERS]: '' } })
  const created = await client.request({
    method: 'POST',
    path: configMapsIn(namespace),
    body: initial,
    checkBeforeSend: mayWrite,
  })
  return created.ok ? DONE : outcomeOf(created)
}

export async function fetchKeptConfig({ client, namespace }: KeptConfigDeps): Promise<KeptConfigAnswer> {
  const answer = await client.request({ method: 'GET', path: keptConfigIn(namespace) })
  if (!answer.ok && answer.status === 404) return { objects: undefined }
  if (!answer.ok) return { unread: answer.message, ...(refusalOf(answer) === 'Unavailable' && { isTransient: true }) }
  const parsed = readKeptConfig(at(answer.body, 'data', 'objects.json'))
  return 'invalid' in parsed ? { unread: `ConfigMap ${namespace}/${KEPT_CONFIG_NAME}: ${parsed.invalid}` } : parsed
}

export async function fetchDormantPeers({ client, namespace }: KeptConfigDeps): Promise<DormantPeers> {
  const answer = await client.request({ method: 'GET', path: keptConfigIn(namespace) })
  if (!answer.ok) return answer.status === 404 ? [] : 'unread'
  const names = textAt(answer.body, 'data', DORMANT_PEERS)
  return names === undefined ? 'unlisted' : (names.match(/\S+/g) ?? [])
}

/** Stores the names of the dormant peers, if the ConfigMap exists and has no such list yet. */
export async function writeDormantPeers({ peers }: ListDormantPeers, deps: KeptConfigDeps): Promise<Outcome> {
  const { client, namespace, mayWrite } = deps
  const listed = await fetchDormantPeers(deps)
  if (listed === 'unread') return refuse('Unavailable', `the ConfigMap ${KEPT_CONFIG_NAME} cannot be read`)
  if (listed !== 'unlisted') return DONE
  const body = { data: { [DORMANT_PEERS]: peers.join('\n') } }
  const answer = await client.request({
    method: 'PATCH',
    path: keptConfigIn(namespace),
    patch: 'merge',
    body,
    checkBeforeSend: mayWrite,
  })
  return answer.ok ? DONE : outcomeOf(answer)
}

const configMapsIn = (namespace: string): string => `/api/v1/namespaces/${namespace}/configmaps`
export const keptConfigIn = (namespace: string): string => `${configMapsIn(namespace)}/${KEPT_CONFIG_NAME}`
