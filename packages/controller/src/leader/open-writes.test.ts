import type { Outcome } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { NOT_LEADING } from './leader.ts'
import { countOpenWrites } from './open-writes.ts'

const EFFECT = { do: 'record-operator-event', type: 'Normal', reason: 'x', message: 'x' } as const

test('settled waits for open writes; an unanswered write counts for as long as it may still be done', async () => {
  const clock = virtualClock()
  const answers: ((outcome: Outcome) => void)[] = []
  const writes = countOpenWrites(
    () => new Promise((resolve) => answers.push(resolve)),
    () => 900,
    clock,
  )
  expect(await writes.settled()).toBe(true)
  const written = [writes.perform(EFFECT), writes.perform(EFFECT)]
  let settled: boolean | undefined
  const waiting = writes.settled().then((all) => (settled = all))
  answers[0]?.({ done: true })
  await written[0]
  expect(settled).toBeUndefined()
  answers[1]?.({ done: false, why: 'Unavailable', message: 'no answer' })
  await waiting
  expect(settled).toBe(false)
  await clock.pass(900)
  expect(await writes.settled()).toBe(true)
})

test('a write that a stopping controller never sent does not keep the Lease', async () => {
  const writes = countOpenWrites(
    async () => ({ done: false, why: 'Unavailable', message: NOT_LEADING }),
    () => 900,
    virtualClock(),
  )
  await writes.perform(EFFECT)
  expect(await writes.settled()).toBe(true)
})
