import { systemClock } from '@clarion/program'
import { expect, jest, test } from '@jest/globals'
import { repeatWithBackoff } from './inspection.ts'

test('a calm cluster is inspected every 30 s, a change at once, and none after the end', async () => {
  jest.useFakeTimers()
  const work = jest.fn(async () => {})
  const countWithin = async (ms: number) => {
    work.mockClear()
    await jest.advanceTimersByTimeAsync(ms)
    return work.mock.calls.length
  }
  const repeating = repeatWithBackoff(work, systemClock)
  repeating.notice(['calm'])
  expect(await countWithin(31_000)).toBe(3)
  repeating.notice(['calm'])
  expect(await countWithin(60_000)).toBe(2)
  repeating.notice(['changed'])
  expect(await countWithin(10)).toBe(1)
  repeating.end()
  expect(await countWithin(60_000)).toBe(0)
  jest.useRealTimers()
})
