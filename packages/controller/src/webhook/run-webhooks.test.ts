import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { ApiRequest, WatchRequest } from '../../../kube/src/client/client.ts'
import { runWebhooks } from './run-webhooks.ts'

test('a standby makes the missing certificate when it becomes the leader, although no object changes', async () => {
  const [clock, written, stopped] = [virtualClock(), Promise.withResolvers<ApiRequest>(), Promise.withResolvers<void>()]
  const client = {
    async request(request: ApiRequest) {
      if (request.method !== 'GET') written.resolve(request)
      return { ok: true, body: { metadata: { resourceVersion: '1' }, items: [] } }
    },
    watch: ({ signal }: WatchRequest) => once(signal, 'abort').then(() => ({ ok: true })),
    close() {},
  }
  const flags = {
    'webhook-configuration': 'hooks',
    'webhook-secret': 'certificate',
    'webhook-extra-names': '',
    'webhook-authority-seconds': 86_400,
    'webhook-certificate-seconds': 3_600,
    'cert-service-name': 'hooks',
    'tls-cipher-suites': [],
    'tls-curve-preferences': [],
  }
  let isLeader = false
  const listeners: (() => void)[] = []
  const leading = { leads: () => isLeader, lead: { onChange: (listener: () => void) => listeners.push(listener) } }
  const host = { clock, random: Math.random, wallNow: Date.now, log: { info() {}, warn() {} }, stopped: stopped.promise }
  const part = runWebhooks(
    { flags, namespace: 'edge', client: { sibling: () => client }, ...leading, ...host } as never,
    { checks: [] } as never,
    () => undefined,
  )
  await clock.pass(10_000)
  isLeader = true
  for (const listener of listeners) listener()
  expect(await written.promise).toMatchObject({
    path: '/api/v1/namespaces/edge/secrets',
    body: { metadata: { name: 'certificate' } },
  })
  stopped.resolve()
  await part?.stop()
})
