import type { Change } from '@clarion/cluster'
import type { Effect } from '@clarion/core'
import { CONTROLLER_KINDS, SPEAKER_KINDS } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { openApiCluster } from './api-cluster.ts'
import type { ApiAnswer, ApiClient, ApiRequest, WatchRequest } from './client/client.ts'
import { answered, noAnswer } from './client/failure.ts'

/** A server with the one Service that every cluster has. Like a real one it selects by the type of a Service. */
function emptyServer(): Pick<ApiClient, 'request' | 'watch'> {
  const kubernetes = { metadata: { namespace: 'default', name: 'kubernetes', uid: 'uid-of-the-cluster', resourceVersion: '3' } }
  return {
    async request({ path }: ApiRequest) {
      const items = path.startsWith('/api/v1/namespaces/default/services?') ? [kubernetes] : []
      return { ok: true, body: { metadata: { resourceVersion: path.includes('nodes') ? '12' : '7' }, items } }
    },
    watch: ({ signal }: WatchRequest) => new Promise((resolve) => signal.addEventListener('abort', () => resolve({ ok: true }))),
  }
}

test('a speaker knows its cluster, and the age of its facts', async () => {
  const client = emptyServer() as ApiClient
  const cluster = openApiCluster({ client, kinds: SPEAKER_KINDS, writer: 'speaker', namespace: 'x', clock: virtualClock() })
  await cluster.synced
  expect([cluster.facts.clusterUid, cluster.revision?.()]).toEqual(['uid-of-the-cluster', 12n])
  await cluster.close()
})

test('a speaker hears that Service default/kubernetes was recreated, with another uid', async () => {
  const server = emptyServer()
  let tell = (_line: string): void => {}
  const client = {
    ...server,
    watch(asked: WatchRequest) {
      if (asked.path.includes('metadata.name%3Dkubernetes')) tell = asked.line
      return server.watch(asked)
    },
  } as ApiClient
  const clock = virtualClock()
  const cluster = openApiCluster({ client, kinds: SPEAKER_KINDS, writer: 'speaker', namespace: 'x', clock })
  await cluster.synced
  const changes: Change[] = []
  cluster.onChange((more) => changes.push(...more))
  const event = (type: string, uid: string, resourceVersion: string) =>
    tell(JSON.stringify({ type, object: { metadata: { namespace: 'default', name: 'kubernetes', uid, resourceVersion } } }))
  event('DELETED', 'uid-of-the-cluster', '20')
  expect(cluster.facts.clusterUid).toBe('uid-of-the-cluster')
  event('ADDED', 'another', '21')
  await clock.pass(0)
  expect([cluster.facts.clusterUid, changes]).toEqual(['another', [{ kind: 'service', key: 'default/kubernetes' }]])
  await cluster.close()
})

test('a Service that is deleted while the first list is read is not among the facts', async () => {
  const server = emptyServer()
  const page = {
    metadata: { resourceVersion: '7', continue: 'there' },
    items: [{ metadata: { name: 'web' }, spec: { type: 'LoadBalancer' } }],
  }
  const pages: ApiAnswer[] = [{ ok: true, body: page }, answered(503, {}, undefined)]
  const client = {
    ...server,
    request: async (asked: ApiRequest) => (asked.path.includes('LoadBalancer') && pages.shift()) || server.request(asked),
  } as ApiClient
  const clock = virtualClock()
  const cluster = openApiCluster({ client, kinds: ['Service', 'AddressClaim'], writer: 'controller', namespace: 'x', clock })
  await clock.pass(1_000)
  await cluster.synced
  expect([pages.length, cluster.facts.services.size]).toEqual([0, 0])
  await cluster.close()
})

test('an answer that comes after the deletion of its Service does not bring it back', async () => {
  const server = emptyServer()
  const web = { metadata: { name: 'web', uid: 'u', resourceVersion: '9' }, spec: { type: 'LoadBalancer' } }
  const late = Promise.withResolvers<ApiAnswer>()
  let tell = (_line: string): void => {}
  const client = {
    request: (asked: ApiRequest) => (asked.method === 'PATCH' ? late.promise : server.request(asked)),
    watch(asked: WatchRequest) {
      tell = asked.line
      return server.watch(asked)
    },
  } as ApiClient
  const cluster = openApiCluster({ client, kinds: ['Service'], writer: 'speaker', namespace: 'x', clock: virtualClock() })
  await cluster.synced
  tell(JSON.stringify({ type: 'ADDED', object: web }))
  const about = { service: 'default/web', uid: 'u', resourceVersion: '9' } as const
  const written = cluster.perform({ do: 'write-status', ...about, ips: [], pool: undefined })
  tell(JSON.stringify({ type: 'DELETED', object: { ...web, metadata: { ...web.metadata, resourceVersion: '11' } } }))
  late.resolve({ ok: true, body: { ...web, metadata: { ...web.metadata, resourceVersion: '10' } } })
  expect(await written).toEqual({ done: true })
  expect(cluster.facts.services.size).toBe(0)
  await cluster.close()
})

test('a controller whose role was written before ServiceCIDRs were read starts without them, and without nodes', async () => {
  const server = emptyServer()
  const client = {
    ...server,
    async request(asked: ApiRequest) {
      return /servicecidrs|nodes/.test(asked.path) ? answered(403, {}, undefined) : server.request(asked)
    },
  } as ApiClient
  const cluster = openApiCluster({ client, kinds: CONTROLLER_KINDS, writer: 'controller', namespace: 'x', clock: virtualClock() })
  await cluster.synced
  expect(cluster.health?.().stale.map(({ kind, why }) => [kind, why])).toEqual([['Node', 'Forbidden']])
  await cluster.close()
})

test.each<Effect>([
  { do: 'write-pool-status', pool: 'lan', assignedIPv4: 1n, assignedIPv6: 0n, availableIPv4: 255n, availableIPv6: 0n },
  { do: 'write-configuration-state', name: 'controller', result: 'Valid', errors: [], warnings: [] },
])('a former leader does not repeat $do', async (effect) => {
  const clock = virtualClock()
  let leads = true
  const sent: string[] = []
  const client = {
    async request({ method, path, checkBeforeSend }: ApiRequest) {
      const refusal = checkBeforeSend?.()
      if (refusal !== undefined) return noAnswer('MayNotWrite', refusal)
      sent.push(`${method} ${path}`)
      return noAnswer('Unreachable', 'away')
    },
  } as ApiClient
  const mayWrite = () => (leads ? undefined : 'another controller leads')
  const cluster = openApiCluster({ client, kinds: [], writer: 'controller', namespace: 'x', clock, mayWrite })
  expect(await cluster.perform(effect)).toMatchObject({ why: 'Unavailable' })
  expect(sent).toHaveLength(1)
  leads = false
  await clock.pass(120_000)
  expect(sent).toHaveLength(1)
  await cluster.close()
})

test("the controller starts although it may not read the speakers' pods and states", async () => {
  const server = emptyServer()
  const isDenied = ({ path }: ApiRequest) => /\/(pods|configurationstates)/.test(path)
  const request = async (asked: ApiRequest) => (isDenied(asked) ? answered(403, undefined, undefined) : server.request(asked))
  const options = { kinds: CONTROLLER_KINDS, writer: 'controller', namespace: 'x', speakerSelector: 'component=speaker' }
  const cluster = openApiCluster({ ...options, client: { ...server, request } as ApiClient, clock: virtualClock() })
  await cluster.synced
  expect(cluster.health?.().stale).toEqual([])
  await cluster.close()
})
