import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { ApiAnswer, ApiRequest } from '../client/client.ts'
import { answered } from '../client/failure.ts'
import { ApiFacts } from './api-facts.ts'
import { ServiceLookUps, SliceLookUps } from './look-ups.ts'

test('a Service is gone when the API server says so, not when a proxy without a server behind it does', async () => {
  const clock = virtualClock()
  const answers: ApiAnswer[] = [answered(404, undefined, undefined), answered(404, { reason: 'NotFound' }, undefined)]
  const dropped: string[] = []
  const lookUps = new ServiceLookUps({
    client: { request: async () => answers.shift() ?? answered(500, undefined, undefined) },
    store: () => ({ put() {}, drop: (key) => void dropped.push(key), version: () => '7', duringLookUp: (task) => task() }),
    clock,
    random: () => 1,
  })
  lookUps.enqueue('web/a')
  await clock.pass(0)
  expect([answers.length, dropped]).toEqual([1, []])
  await clock.pass(1_000)
  expect([answers.length, dropped]).toEqual([0, ['web/a']])
})

test('a deleted Service is gone although the answer to an older write comes during its look-up', async () => {
  const { facts, store, lookUps } = services(() => answered(404, { reason: 'NotFound' }, undefined))
  lookUps.enqueue('shop/a')
  store.put(service('a', 'LoadBalancer', 2))
  await lookUps.done()
  expect([...facts.services.keys()]).toEqual(['shop/b'])
})

/** Services a and b, which the watch shows while they are load balancers. `answer` is the server's to a look-up. */
function services(answer: (name: string) => ApiAnswer) {
  const facts: ApiFacts = new ApiFacts({
    namespace: 'x',
    changed() {},
    emptied() {},
    newService() {},
    lookUp(key) {
      lookUps.enqueue(key)
      return true
    },
  })
  const client = {
    async request({ path }: ApiRequest) {
      const answered = answer(path.slice(-1))
      await new Promise(setImmediate)
      return answered
    },
  }
  const store = facts.stores.Service
  const lookUps = new ServiceLookUps({ client, store: () => store, clock: virtualClock(), random: () => 0 })
  for (const name of ['a', 'b']) store.put(service(name, 'LoadBalancer', 1))
  return { facts, store, lookUps }
}

const service = (name: string, type: string, version: number, uid = name) => ({
  metadata: {
    ...{ name, namespace: 'shop', uid, resourceVersion: String(version) },
    annotations: { 'metallb.io/ip-allocated-from-pool': 'web' },
  },
  spec: { type },
})

test('several Services stop being load balancers at the same moment', async () => {
  const { facts, store, lookUps } = services((name) => ({ ok: true, body: service(name, 'ClusterIP', 5) }))
  for (const name of ['a', 'b']) store.remove(service(name, 'LoadBalancer', 5)) // the former object with the new version
  await lookUps.done()
  expect([...facts.services.values()].map(({ isLoadBalancer }) => isLoadBalancer)).toEqual([false, false])
})

test('a Service is deleted, recreated and deleted again while it is looked up', async () => {
  const { facts, store, lookUps } = services(() => answered(404, { reason: 'NotFound' }, undefined))
  store.remove(service('a', 'LoadBalancer', 5))
  store.put(service('a', 'LoadBalancer', 6, 'another'))
  store.remove(service('a', 'LoadBalancer', 7, 'another'))
  await lookUps.done()
  expect([...facts.services.keys()]).toEqual(['shop/b'])
})

test('a restored server has an older form of the Service, which is no load balancer', async () => {
  const { facts, store, lookUps } = services((name) => ({ ok: true, body: service(name, 'ClusterIP', 3) }))
  store.put(service('a', 'LoadBalancer', 5))
  store.begin(false)
  store.put(service('b', 'LoadBalancer', 1), '1000')
  store.end('1000')
  await lookUps.done()
  expect(facts.services.get('shop/a')?.isLoadBalancer).toBe(false)
})

test('a look-up of slices that fails after the end leaves no timer', async () => {
  const clock = virtualClock()
  const request = async () => {
    slices.close()
    return answered(503, {}, undefined)
  }
  const slices: SliceLookUps = new SliceLookUps({
    client: { request },
    clock,
    relist() {},
    store: () => ({ put() {}, duringLookUp: (task) => task() }),
  })
  slices.enqueue('shop/web')
  await clock.pass(10_000)
  expect(clock.waiting()).toBe(0)
})
