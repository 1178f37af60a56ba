import type { DormantPeers, KeptConfigAnswer } from '@clarion/cluster'
import { DONE, refuse } from '@clarion/cluster'
import type { KeepConfig, ListDormantPeers, Outcome } from '@clarion/core'
import { at, DORMANT_PEERS, KEPT_CONFIG_NAME, keptConfigObject, mergePatch, readKeptConfig, textAt } from '@clarion/kinds'
import type { ApiClient, ApiRequest } from '../client/client.ts'
import { outcomeOf, refusalOf } from '../client/failure.ts'

export interface Keeping {
  readonly client: Pick<ApiClient, 'request'>
  readonly namespace: string
  /** The last check before the write. */
  readonly mayWrite?: ApiRequest['lastLook']
}

/** Writes the ConfigMap, and creates it if there is none. It has no owner, because it must outlive everything else. */
export async function writeKeptConfig({ objects }: KeepConfig, { client, namespace, mayWrite }: Keeping): Promise<Outcome> {
  const body = keptConfigObject(objects, namespace)
  if ('tooLong' in body) return refuse('Invalid', `the configuration is too long to be kept: ${body.tooLong} characters`)
  const patched = await client.request({
    method: 'PATCH',
    path: keptConfigIn(namespace),
    patch: 'merge',
    body,
    lastLook: mayWrite,
  })
  if (patched.ok || patched.status !== 404) return patched.ok ? DONE : outcomeOf(patched)
  const first = mergePatch(body, { data: { [DORMANT_PEERS]: '' } })
  const made = await client.request({ method: 'POST', path: configMapsIn(namespace), body: first, lastLook: mayWrite })
  return made.ok ? DONE : outcomeOf(made)
}

export async function fetchKeptConfig({ client, namespace }: Keeping): Promise<KeptConfigAnswer> {
  const answer = await client.request({ method: 'GET', path: keptConfigIn(namespace) })
  if (!answer.ok && answer.status === 404) return { objects: undefined }
  if (!answer.ok) return { unread: answer.message, ...(refusalOf(answer) === 'Unavailable' && { isTransient: true }) }
  const read = readKeptConfig(at(answer.body, 'data', 'objects.json'))
  return 'invalid' in read ? { unread: `ConfigMap ${namespace}/${KEPT_CONFIG_NAME}: ${read.invalid}` } : read
}

export async function fetchDormantPeers({ client, namespace }: Keeping): Promise<DormantPeers> {
  const answer = await client.request({ method: 'GET', path: keptConfigIn(namespace) })
  if (!answer.ok) return answer.status === 404 ? [] : 'unread'
  const names = textAt(answer.body, 'data', DORMANT_PEERS)
  return names === undefined ? 'unlisted' : (names.match(/\S+/g) ?? [])
}

export async function listDormantPeers({ peers }: ListDormantPeers, keeping: Keeping): Promise<Outcome> {
  const { client, namespace, mayWrite } = keeping
  const listed = await fetchDormantPeers(keeping)
  if (listed === 'unread') return refuse('Unavailable', `the ConfigMap ${KEPT_CONFIG_NAME} cannot be read`)
  if (listed !== 'unlisted') return DONE
  const body = { data: { [DORMANT_PEERS]: peers.join('\n') } }
  const answer = await client.request({
    method: 'PATCH',
    path: keptConfigIn(namespace),
    patch: 'merge',
    body,
    lastLook: mayWrite,
  })
  return answer.ok ? DONE : outcomeOf(answer)
}

const configMapsIn = (namespace: string): string => `/api/v1/namespaces/${namespace}/configmaps`
export const keptConfigIn = (namespace: string): string => `${configMapsIn(namespace)}/${KEPT_CONFIG_NAME}`
