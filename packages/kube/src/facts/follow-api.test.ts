import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { ApiClient, ApiRequest, WatchRequest } from '../client/client.ts'
import { noAnswer } from '../client/failure.ts'
import { followApi } from './follow-api.ts'

test.each(['watched', 'polled'])('a calm kind that is %s is unread within 30 s once no request ends', async (how) => {
  const clock = virtualClock()
  let gate = Promise.resolve()
  const request = () => gate.then(() => ({ ok: true, body: { metadata: { resourceVersion: '1' }, items: [] } }))
  async function watch({ path, opened }: WatchRequest) {
    if (how === 'polled') return { ok: false, status: 403 }
    opened()
    await new Promise<void>((end) => clock.after(1_000 * Number(/timeoutSeconds=(\d+)/.exec(path)?.[1]), end))
    return gate.then(() => ({ ok: true }))
  }
  const client = { request, watch } as unknown as ApiClient
  const changes: string[] = []
  const options = { client, kinds: ['Node' as const], namespace: 'lb', speakerSelector: '' }
  const { unread, close } = await followApi(options, ({ kind }) => void changes.push(kind), clock)
  await clock.pass(1_000)
  changes.length = 0
  await clock.pass(120_000)
  expect(changes).not.toContain('health')
  const { promise, resolve } = Promise.withResolvers<void>()
  gate = promise
  await clock.pass(28_000)
  expect(unread.get('Node')?.why).toBe('Unavailable')
  resolve()
  await clock.pass(1_000)
  expect(unread.size).toBe(0)
  close()
})

test('a watch that ends by its idle timeout is followed by a full list', async () => {
  const clock = virtualClock()
  const paths: string[] = []
  async function request({ path }: ApiRequest) {
    paths.push(path)
    return { ok: true, body: { metadata: { resourceVersion: '1' }, items: [] } }
  }
  async function watch({ opened, idleTimeoutMs }: WatchRequest) {
    opened()
    await new Promise<void>((end) => clock.after(idleTimeoutMs, end))
    return noAnswer('TimedOut', 'idle')
  }
  const client = { request, watch } as unknown as ApiClient
  const { close } = await followApi({ client, kinds: ['Node'], namespace: 'lb', speakerSelector: '' }, () => {}, clock)
  await clock.pass(30_000)
  expect(paths).toEqual(['/api/v1/nodes?limit=25', '/api/v1/nodes?limit=25'])
  close()
})
