import { Refusals } from '@clarion/cluster'
import type { WriteL2Status } from '@clarion/core'
import { textAt } from '@clarion/kinds'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import type { ApiAnswer, ApiRequest } from '../client/client.ts'
import { answered, noAnswer } from '../client/failure.ts'
import { Owner } from './owner.ts'
import { ReportQueue } from './report-queue.ts'
import { L2_STATUS, ServiceStatuses } from './service-statuses.ts'

const about = { service: 'shop/web', node: 'n1' } as const
const status: WriteL2Status = { do: 'write-l2-status', ...about, interfaces: ['eth0'] }

/** A server with one read at a time. `losesAnswer`: that to the first POST, although the object is made. */
function server(losesAnswer = false) {
  const objects = new Set<string>()
  const writes: string[] = []
  const clock = virtualClock()
  const failing = new Map<string, ApiAnswer>()
  let isLost = losesAnswer
  let reads: Promise<unknown> = Promise.resolve()
  const client = {
    async request({ method, path, body }: ApiRequest): Promise<ApiAnswer> {
      if (method === 'GET') {
        const turn = reads.then(() => new Promise(setImmediate))
        reads = turn
        await turn
        return { ok: true, body: { items: Array.from(objects, (name) => ({ metadata: { name } })) } }
      }
      writes.push(method === 'PATCH' ? JSON.stringify(body) : method)
      const failure = failing.get(method)
      if (failure !== undefined) return failure
      if (method === 'POST') {
        objects.add(textAt(body, 'metadata', 'name') ?? `l2-${objects.size}`)
        if (isLost) {
          isLost = false
          return noAnswer('Unreachable', 'the answer broke off')
        }
      }
      if (method === 'PATCH' && !objects.has(/l2-\w+/.exec(path)?.[0] ?? '')) return answered(404, {}, undefined)
      if (method === 'DELETE') objects.delete(path.split('/').at(-1) ?? '')
      return { ok: true, body }
    },
  }
  const owner = new Owner(client, 'x', undefined)
  const restorer = { keep() {}, forget() {}, onUnkept() {} }
  const hash = (text: string) => Buffer.from(text).toString('hex')
  return {
    objects,
    writes,
    clock,
    failing,
    statuses: new ServiceStatuses(L2_STATUS, {
      client,
      namespace: 'x',
      node: 'n1',
      instance: 'speaker-1',
      owner,
      reportQueue: new ReportQueue(clock, () => 1, new Refusals({ clock, random: () => 1, log() {} })),
      hash,
      restorer,
    }),
  }
}

test('a status whose creation had no answer does not stay beside the next one', async () => {
  const { objects, statuses } = server(true)
  expect(await statuses.write(status)).toMatchObject({ why: 'Unavailable' })
  expect(await statuses.write(status)).toEqual({ done: true })
  expect(objects.size).toBe(1)
})

test('a status is created again when it must name another node, because that field is immutable', async () => {
  const { writes, statuses } = server()
  await statuses.write({ ...status, standsInFor: 'n2' })
  await statuses.write(status)
  expect(writes.map((write) => /"node":"(\w+)"/.exec(write)?.[1] ?? write)).toEqual(['POST', 'n2', 'DELETE', 'POST', 'n1'])
})

test('a status whose creation had no answer does not stay when another node has taken the address', async () => {
  const { objects, statuses } = server(true)
  await statuses.write(status)
  await statuses.delete(about)
  expect(objects.size).toBe(0)
})

test('statuses that are written while those of a former process are removed stay', async () => {
  const { objects, statuses } = server()
  objects.add('l2-old')
  const services = ['shop/a', 'shop/b', 'shop/c']
  await Promise.all(services.map((service) => statuses.write({ ...status, service })))
  expect([objects.size, objects.has('l2-old')]).toEqual([3, false])
})

test('annotations change in place', async () => {
  const { writes, statuses } = server()
  await statuses.write({ ...status, unanswered: 'a conflict' })
  writes.length = 0
  await statuses.write({ ...status, lastMove: 'MemberLost n2' })
  expect(writes).toEqual(['{"metadata":{"annotations":{"clarion.dev/unanswered":null,"clarion.dev/last-move":"MemberLost n2"}}}'])
})

test('a former status that may not be deleted holds up no new one, and goes when it may', async () => {
  const { objects, statuses, failing, clock } = server()
  objects.add('l2-old')
  failing.set('DELETE', answered(403, {}, undefined))
  expect(await statuses.write(status)).toEqual({ done: true })
  failing.clear()
  await clock.pass(2_000)
  expect([objects.size, objects.has('l2-old')]).toEqual([1, false])
})

test('an annotation whose write had no answer is removed when it no longer holds', async () => {
  const { writes, statuses, failing } = server()
  await statuses.write(status)
  failing.set('PATCH', noAnswer('Unreachable', 'the answer broke off'))
  await statuses.write({ ...status, unanswered: 'a conflict' })
  failing.clear()
  await statuses.write(status)
  expect(writes.at(-1)).toBe('{"metadata":{"annotations":{"clarion.dev/unanswered":null}}}')
})

test('a status whose deletion had no answer is there again when this node answers again', async () => {
  const { objects, statuses, failing } = server()
  await statuses.write(status)
  failing.set('DELETE', noAnswer('Unreachable', 'the answer broke off'))
  await statuses.delete(about)
  failing.clear()
  objects.clear()
  await statuses.write(status)
  expect(objects.size).toBe(1)
})

test('the former interfaces are written again after a change of them had no answer', async () => {
  const { writes, statuses, failing } = server()
  await statuses.write(status)
  failing.set('PATCH', noAnswer('Unreachable', 'the answer broke off'))
  await statuses.write({ ...status, interfaces: ['eth1'] })
  failing.clear()
  await statuses.write(status)
  expect(writes.at(-1)).toContain('"interfaces":[{"name":"eth0"}]')
})
