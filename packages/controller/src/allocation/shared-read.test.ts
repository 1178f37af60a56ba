import type { ReadFailure } from '@clarion/cluster'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { SharedRead } from './shared-read.ts'

const BUSY: ReadFailure = { message: 'busy' }

function start() {
  const clock = virtualClock()
  const server = { takesMs: 100, failure: undefined as ReadFailure | undefined }
  const seen = { readsAt: [] as number[], answers: [] as (readonly [number, boolean])[], outages: [] as boolean[] }
  const shared = new SharedRead({
    clock,
    random: () => 1,
    read() {
      seen.readsAt.push(clock.now())
      return new Promise((resolve) => clock.after(server.takesMs, () => resolve(server.failure)))
    },
    onOutage: (failure) => seen.outages.push(failure !== undefined),
  })
  const wait = () => void shared.wait().then((isRead) => seen.answers.push([clock.now(), isRead]))
  return { clock, server, seen, shared, wait }
}

test('callers of one moment share a read, and a later one gets its own without waiting for that', async () => {
  const { clock, seen, wait } = start()
  for (let i = 0; i < 2; i++) wait()
  await clock.pass(10)
  wait()
  await clock.pass(1_000)
  expect([seen.readsAt, seen.answers.map(([at]) => at)]).toEqual([
    [0, 10],
    [100, 100, 110],
  ])
})

test('at most four reads overlap, and the other callers share the next', async () => {
  const { clock, seen, wait } = start()
  for (let i = 0; i < 9; i++) {
    wait()
    await clock.pass(1)
  }
  await clock.pass(1_000)
  expect([seen.readsAt, seen.answers.length]).toEqual([[0, 1, 2, 3, 100], 9])
})

test('callers sit out one failure, however slow, and the read respects Retry-After', async () => {
  const { clock, server, seen, wait } = start()
  Object.assign(server, { takesMs: 30_000, failure: { ...BUSY, retryAfter: 2_000 } })
  wait()
  await clock.pass(31_000)
  Object.assign(server, { takesMs: 100, failure: undefined })
  await clock.pass(60_000)
  expect(seen).toEqual({ readsAt: [0, 32_100], answers: [[32_200, true]], outages: [] })
})

test('after five seconds of failures callers are sent away, until a read succeeds without them', async () => {
  const { clock, server, seen, wait } = start()
  server.failure = BUSY
  wait()
  await clock.pass(4_999)
  expect(seen.answers).toEqual([])
  await clock.pass(60_000)
  wait()
  server.failure = undefined
  await clock.pass(11_000)
  wait()
  await clock.pass(1_000)
  expect([seen.answers.map(([, isRead]) => isRead), seen.outages, clock.waiting()]).toEqual([
    [false, false, true],
    [true, false],
    0,
  ])
})

test('a stop sends the callers away, and ends the retries', async () => {
  const { clock, server, seen, shared, wait } = start()
  server.failure = BUSY
  wait()
  await clock.pass(150)
  shared.stop()
  await clock.pass(60_000)
  expect([seen.readsAt, seen.answers]).toEqual([[0], [[150, false]]])
})
