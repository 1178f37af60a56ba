/** A controller whose watches report nothing after its first lists, at a server that checks preconditions as kube-apiserver does. */
import { mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import { virtualClock } from 'memberlist-ts'
import { openApiCluster } from '../../api-cluster.ts'
import type { ApiAnswer, ApiClient, ApiRequest, WatchRequest } from '../../client/client.ts'
import { answered } from '../../client/failure.ts'

/** An object's key is `plural/name`. Its uid is its name, unless it brings its own. */
class StoringServer {
  readonly objects = new Map<string, PlainObject>()
  /** The status with which all requests for an object fail. */
  readonly failures = new Map<string, number>()
  /** The writes that were stored, as `METHOD key`. */
  readonly writes: string[] = []
  lastWritePath = ''
  /** Runs when a write arrives, so that a test can put another writer's change just before it. */
  beforeWrite = (): void => {}
  #version = 0

  patch(key: string, change: PlainObject): PlainObject {
    const [, name = ''] = key.split('/')
    const before = this.objects.get(key) ?? { metadata: { name, uid: name } }
    const object = mergePatch(mergePatch(before, change), { metadata: { resourceVersion: `${++this.#version}` } })
    this.objects.set(key, object)
    return object
  }

  request = async ({ method, path, body, patch, checkBeforeSend }: ApiRequest): Promise<ApiAnswer> => {
    const refusal = checkBeforeSend?.()
    if (refusal !== undefined) return answered(503, { message: refusal }, undefined)
    const [, plural, name = textAt(body, 'metadata', 'name')] =
      /\/(services|address\w+|configmaps)(?:\/([^/?]+))?/.exec(path) ?? []
    const key = `${plural}/${name}`
    const failure = this.failures.get(key)
    if (failure !== undefined) return answered(failure, {}, undefined)
    if (!['GET', 'POST', 'DELETE'].includes(method) && !(method === 'PATCH' && patch)) return answered(415, {}, undefined)
    if (method !== 'GET') this.lastWritePath = path
    if (method !== 'GET') return this.#write(method, key, body as PlainObject)
    const items = [...this.objects].flatMap(([other, object]) => (other.startsWith(`${plural}/`) ? [object] : []))
    const found = name === undefined ? { metadata: { resourceVersion: `${this.#version}` }, items } : this.objects.get(key)
    return found === undefined ? answered(404, { reason: 'NotFound' }, undefined) : { ok: true, body: found }
  }

  #write(method: string, key: string, body: PlainObject): ApiAnswer {
    this.beforeWrite()
    const stored = this.objects.get(key)
    if (method === 'POST' && stored !== undefined) return answered(409, { reason: 'AlreadyExists' }, undefined)
    if (method !== 'POST' && stored === undefined) return answered(404, { reason: 'NotFound' }, undefined)
    const preconditions = method === 'DELETE' ? body?.preconditions : body.metadata
    const isMet = (field: string) => [undefined, '', textAt(stored, 'metadata', field)].includes(textAt(preconditions, field))
    if (!isMet('uid') || !isMet('resourceVersion')) return answered(409, { reason: 'Conflict' }, undefined)
    this.writes.push(`${method} ${key}`)
    if (method === 'DELETE') this.objects.delete(key)
    return { ok: true, body: method === 'DELETE' ? {} : this.patch(key, body) }
  }
}

export async function openStaleController(objects: Readonly<Record<string, PlainObject>>) {
  const server = new StoringServer()
  for (const [key, object] of Object.entries(objects)) server.patch(key, object)
  const watch = ({ signal }: WatchRequest) =>
    new Promise((resolve) => signal.addEventListener('abort', () => resolve({ ok: true })))
  const client = { request: server.request, watch } as ApiClient
  const lease = { isHeld: true }
  const cluster = openApiCluster({
    client,
    kinds: ['Service', 'AddressClaim', 'AddressReservation'],
    writer: 'controller',
    namespace: 'x',
    clock: virtualClock(),
    wallNow: () => 0,
    mayWrite: () => (lease.isHeld ? undefined : 'it does not lead'),
  })
  await cluster.synced
  return { server, client, cluster, lease }
}
