import type { ApiAnswer } from '@clarion/kube'
import { expect, jest, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts/net'
import { followLease } from './follow-lease.ts'

const follow = (answer: () => ApiAnswer, clock = virtualClock(), onChange = () => {}) =>
  followLease({ request: async () => answer() }, { namespace: 'lb' }, clock, onChange)

test('a controller that dies leads no more, although the Lease still names it', async () => {
  const clock = virtualClock()
  const changedAt: number[] = []
  const answer = (): ApiAnswer => {
    const metadata = { name: 'lease', namespace: 'lb', resourceVersion: String(1 + Math.min(clock.now(), 30_000)) }
    return { ok: true, body: { metadata, spec: { holderIdentity: 'one', leaseDurationSeconds: 3 } } }
  }
  const followed = await follow(answer, clock, () => void changedAt.push(clock.now()))
  await clock.pass(60_000)
  expect([changedAt, followed.lease]).toMatchObject([[0, 39_000], { holder: '' }])
})

test('the first answer after the machine has slept is a return, although no request has failed', async () => {
  const clock = virtualClock()
  const wall = jest.spyOn(Date, 'now').mockImplementation(() => clock.now())
  const returnedAt: number[] = []
  const followed = await follow(() => ({ ok: true, body: {} }), clock)
  followed.onReturn = () => void returnedAt.push(clock.now())
  await clock.pass(31_000)
  wall.mockImplementation(() => clock.now() + 60_000)
  await clock.pass(30_000)
  wall.mockRestore()
  expect(returnedAt).toEqual([33_000])
})

test.each([
  [undefined, 'The API server cannot be reached: no.'],
  [401, 'The API server does not know you: no.'],
  [403, undefined],
  [404, undefined],
])('after the status %s the server is away: %s', async (status, message) => {
  const { whyUnreachable } = await follow(() => ({
    ok: false,
    status,
    reason: '',
    message: 'no',
    retryAfter: undefined,
    fields: [],
  }))
  expect(whyUnreachable).toBe(message)
})

test('a request that never ends makes the server away, and its late answer is a return', async () => {
  const clock = virtualClock()
  const late = Promise.withResolvers<ApiAnswer>()
  const request = async (): Promise<ApiAnswer> => (clock.now() === 0 ? { ok: true, body: {} } : late.promise)
  const changedAt: number[] = []
  const followed = await followLease({ request }, { namespace: 'lb' }, clock, () => void changedAt.push(clock.now()))
  followed.onReturn = jest.fn()
  await clock.pass(60_000)
  expect([changedAt, followed.whyUnreachable]).toEqual([[13_000], expect.stringContaining('does not answer')])
  late.resolve({ ok: true, body: {} })
  await clock.pass(60_000)
  expect([changedAt.length, followed.whyUnreachable]).toEqual([2, undefined])
  expect(followed.onReturn).toHaveBeenCalledTimes(1)
})
