import { beforeEach, expect, test } from '@jest/globals'
import { type VirtualClock, virtualClock } from 'memberlist-ts'
import { Repairs } from './repairs.ts'

let clock: VirtualClock
let writes: number
let reports: number
/** A look at the object: it writes, unless that is held back. */
let look: (how?: { content?: string; givesUp?: boolean }) => void

beforeEach(() => {
  clock = virtualClock()
  writes = reports = 0
  const repairs = new Repairs(clock)
  look = ({ content = 'ours', givesUp = false } = {}) => {
    const repair = { object: 'shop/web', content, again: givesUp ? undefined : () => look(), report: () => void reports++ }
    if (repairs.holdsBack(repair)) return
    writes++
    repairs.done(repair)
  }
})

async function lookEvery(ms: number, times: number, how?: Parameters<typeof look>[0]) {
  for (let i = 0; i < times; i++) {
    look(how)
    await clock.pass(ms)
  }
}

test('what is always undone is written at longer and longer intervals, and that is reported once', async () => {
  await lookEvery(100, 200)
  expect(writes).toBeGreaterThanOrEqual(6)
  expect(writes).toBeLessThanOrEqual(9)
  const before = writes
  await lookEvery(1_000, 600)
  expect(writes - before).toBeGreaterThan(8) // it never gives up
  expect(writes - before).toBeLessThan(16)
  expect(reports).toBe(1)
})

test('a repair that may be given up ends after four writes', async () => {
  await lookEvery(1_000, 170, { givesUp: true })
  expect([writes, reports]).toEqual([4, 1])
})

test('an occasional edit is corrected at once', async () => {
  await lookEvery(180_000, 10)
  expect([writes, reports]).toEqual([10, 0])
})

test('another content is written at once', () => {
  for (let i = 0; i < 10; i++) look()
  look({ content: 'new' })
  expect(writes).toBe(5)
})
