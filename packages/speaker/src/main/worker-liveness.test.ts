import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { quietLog } from './testing/sample-facts.ts'
import { watchWorkerLiveness } from './worker-liveness.ts'

function stage() {
  const clock = virtualClock()
  const node = { lateMs: 0, errors: 0 }
  const liveness = watchWorkerLiveness(
    { now: clock.now, after: (ms, run) => clock.after(ms + node.lateMs, run) },
    { ...quietLog(), error: () => node.errors++ },
  )
  const faultsAfter = (ms: number) => {
    clock.advance(ms)
    return liveness.faults()
  }
  return { liveness, node, faultsAfter }
}

test('each silence of a minute fails the probe, is logged once, and ends with the next message', () => {
  const { liveness, node, faultsAfter } = stage()
  faultsAfter(4_000)
  for (const errors of [1, 2]) {
    liveness.noteMessage()
    expect([faultsAfter(0), faultsAfter(59_000), faultsAfter(2_000)]).toEqual([[], [], ['WorkerSilent']])
    expect([faultsAfter(59_000), node.errors]).toEqual([['WorkerSilent'], errors])
  }
})

test.each([2_000, 600_000])('time does not count while the main thread itself is %d ms late', (lateMs) => {
  const { node, faultsAfter } = stage()
  node.lateMs = lateMs
  expect(faultsAfter(3_600_000)).toEqual([])
  node.lateMs = 0
  expect(faultsAfter(lateMs + 60_000)).toEqual(['WorkerSilent'])
})
