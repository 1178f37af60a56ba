/** The writers of a whole cluster, at a server that stores what it gets. */
import type { Effect } from '@clarion/core'
import { mergePatch, type PlainObject, textAt } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { openApiCluster } from '../api-cluster.ts'
import type { ApiClient, ApiRequest, WatchRequest } from '../client/client.ts'
import { answered } from '../client/failure.ts'

const QUOTA = '/apis/clarion.dev/v1alpha1/addressquotas/a'
const RESERVATION = '/apis/clarion.dev/v1alpha1/addressreservations/a'
const conditions = [{ type: 'Ready', status: 'True', reason: 'Valid', message: '' }] as const
const about = { name: 'a', uid: 'a', generation: 1, conditions }
const ofQuota: Effect = { do: 'write-quota-status', ...about, used: [] }
const ofReservation: Effect = { do: 'write-reservation-status', ...about, chosen: [], heldBy: undefined, addresses: [] }
const ofService = (service: string): Effect => ({ do: 'write-l2-status', service, node: 'n1', interfaces: ['eth0'] })

async function stage(writer: string, nodes = 0, random = () => 0) {
  const clock = virtualClock()
  const objects = new Map<string, PlainObject>()
  const watches = new Set<WatchRequest>()
  const server = { version: 0, failure: 0, leads: true, isLate: false, requests: [] as string[] }
  const patch = (path: string, change: unknown) => {
    const metadata = { name: path.split('/').at(-1) ?? '', uid: 'a', resourceVersion: `${++server.version}` }
    const object = mergePatch(mergePatch(objects.get(path) ?? {}, change as PlainObject), { metadata })
    objects.set(path, object)
    for (const watch of watches)
      if (path.startsWith(watch.path.replace(/\?.*/, '/'))) watch.line(JSON.stringify({ type: 'MODIFIED', object }))
    return object
  }
  const client = {
    async request({ method, path: url, body }: ApiRequest) {
      const path = url.replace(/(\/status)?(\?.*)?$/, '')
      server.requests.push(method)
      if (method === 'GET') {
        const items = [...objects].flatMap(([key, object]) => (key.startsWith(`${path}/`) ? [object] : []))
        return { ok: true, body: objects.get(path) ?? { metadata: { resourceVersion: `${server.version}` }, items } }
      }
      if (server.failure !== 0) return answered(server.failure, {}, undefined)
      if (method === 'DELETE') return { ok: true, body: objects.delete(path) }
      return { ok: true, body: patch(method === 'POST' ? `${path}/${textAt(body, 'metadata', 'name')}` : path, body) }
    },
    watch(watch: WatchRequest) {
      watches.add(watch)
      return new Promise((resolve) => watch.signal.addEventListener('abort', () => resolve({ ok: true })))
    },
  } as ApiClient
  patch(QUOTA, { spec: { scope: 'Together', namespaces: ['shop'], ipv4: 1 } })
  patch(RESERVATION, { spec: { mode: 'Exclude', addresses: ['192.0.2.1'] } })
  for (let i = 0; i < nodes; i++) patch(`/api/v1/nodes/n${i}`, {})
  const lease = {
    mayWrite: () => (server.leads && !server.isLate ? undefined : 'it does not lead'),
    isInTerm: () => server.leads,
  }
  const kinds = ['Node', 'AddressQuota', 'AddressReservation'] as const
  const cluster = openApiCluster({
    client,
    kinds,
    writer,
    namespace: 'x',
    clock,
    random,
    wallNow: () => 0,
    ...(writer === 'controller' && lease),
  })
  await cluster.synced
  /** Returns the methods of the requests in this time. */
  const pass = async (ms: number) => {
    server.requests = []
    await clock.pass(ms)
    return server.requests
  }
  return { cluster, server, objects, watches, patch, pass }
}

test.each([
  [QUOTA, ofQuota],
  [RESERVATION, ofReservation],
])('the overwritten status of %s is repaired without a further watch, and a foreign condition stays', async (path, effect) => {
  const { cluster, objects, watches, patch, pass } = await stage('controller')
  await cluster.perform(effect)
  const status = objects.get(path)?.status as { conditions: unknown[] }
  for (const overwritten of [null, { conditions: [] }]) {
    patch(path, { status: overwritten })
    expect(await pass(5_000)).toEqual(['GET', 'PATCH'])
    expect(objects.get(path)?.status).toEqual(status)
  }
  patch(path, { status: { conditions: [...status.conditions, { ...conditions[0], type: 'Audited' }] } })
  expect([await pass(5_000), watches.size]).toEqual([[], 3])
})

test('the count that the controller of another class has written into a quota stays', async () => {
  const { cluster, patch, pass } = await stage('controller')
  const writtenAt = (time: string) => ({ managedFields: [{ manager: 'clarion-controller', subresource: 'status', time }] })
  const status = { used: [{ namespace: 'shop', ipv4: 1, ipv6: 0 }] }
  patch(QUOTA, { metadata: writtenAt('2026-05-01T10:00:00Z') })
  await cluster.perform(ofQuota)
  patch(QUOTA, { status })
  expect(await pass(5_000)).toEqual(['GET', 'PATCH'])
  patch(QUOTA, { status, metadata: writtenAt('2026-05-01T10:00:07Z') })
  expect(await pass(120_000)).toEqual([])
})

test('the status of a reservation is written again after an edit has come between the read and the write', async () => {
  const { cluster, server, objects, pass } = await stage('controller')
  server.failure = 409
  await cluster.perform(ofReservation)
  server.failure = 0
  await pass(5_000)
  expect(objects.get(RESERVATION)).toMatchObject({ status: { conditions } })
})

test('a former leader drops its refused report, and does not write it in a later term', async () => {
  const { cluster, server, pass } = await stage('controller')
  server.failure = 403
  await cluster.perform(ofQuota)
  server.leads = false
  expect(await pass(20_000)).toEqual([])
  server.leads = true
  expect(await pass(20_000)).toEqual([])
})

test('a leader whose renewal is late keeps its failed report, and repairs what is overwritten meanwhile', async () => {
  const { cluster, server, objects, patch, pass } = await stage('controller', 0, () => 0.5)
  await cluster.perform(ofReservation)
  server.failure = 503
  server.isLate = true
  await cluster.perform(ofQuota)
  patch(RESERVATION, { status: null })
  await pass(5_000)
  Object.assign(server, { failure: 0, isLate: false })
  await pass(10_000)
  expect([objects.get(QUOTA), objects.get(RESERVATION)]).toMatchObject([{ status: { conditions } }, { status: { conditions } }])
})

test.each([
  ['controller', 1_000, ofQuota],
  ['speaker-n1', 20_000, ofService('shop/web')],
])('among 1,000 nodes, %s repeats a refused write after %i ms', async (writer, ms, effect) => {
  const { cluster, server, pass } = await stage(writer, 1_000)
  server.failure = 403
  await cluster.perform(effect)
  expect(await pass(ms - 1)).toEqual([])
  expect(await pass(2)).not.toEqual([])
})

test('a speaker deletes its status that a restore of etcd has brought back, and none of another pod', async () => {
  const { cluster, objects, watches, patch, pass } = await stage('speaker-n1')
  await cluster.perform(ofService('shop/stays'))
  await cluster.perform(ofService('shop/moved'))
  const [path = '', saved] = [...objects].at(-1) ?? []
  await cluster.perform({ do: 'delete-l2-status', service: 'shop/moved', node: 'n1' })
  await pass(5_000)
  patch(`${path}-of-the-next-pod`, saved)
  const wanted = [...objects.keys()]
  patch(path, saved)
  for (const { line } of watches)
    line(JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code: 410, reason: 'Expired' } }))
  await pass(10_000)
  expect([...objects.keys()]).toEqual(wanted)
})

test('a speaker creates and deletes its ServiceBGPStatus', async () => {
  const { cluster, objects } = await stage('speaker-n1')
  const statuses = () => [...objects.values()].filter(({ kind }) => kind === 'ServiceBGPStatus')
  await cluster.perform({ do: 'write-bgp-status', service: 'shop/web', node: 'n1', peers: ['router'] })
  expect(statuses()).toMatchObject([{ status: { peers: ['router'] } }])
  await cluster.perform({ do: 'delete-bgp-status', service: 'shop/web', node: 'n1' })
  expect(statuses()).toEqual([])
})
