import { afterEach, expect, jest, test } from '@jest/globals'
import { atDate } from './at-date.ts'
import { systemClock } from './clock.ts'

const HOUR = 3_600_000

function waitFor(date: number) {
  jest.useFakeTimers()
  const clock = { ...systemClock, now: () => performance.now() } // The fake timers have a `performance` of their own.
  const start = clock.now()
  const wall = { stepMs: 0 }
  const look = jest.fn()
  const cancel = atDate({ clock, wallNow: () => clock.now() - start + wall.stepMs }, date, look)
  const looksAfter = (ms: number): number => {
    jest.advanceTimersByTime(ms)
    return look.mock.calls.length
  }
  return { wall, cancel, looksAfter }
}

afterEach(() => void jest.useRealTimers())

test('looks once, at the date', () => {
  const { looksAfter } = waitFor(HOUR + 7)
  expect([looksAfter(HOUR + 6), looksAfter(1), looksAfter(HOUR)]).toEqual([0, 1, 1])
})

test.each([
  ['past the date', 2 * HOUR],
  ['forward', HOUR / 2],
  ['back', -HOUR],
])('looks within a minute after the clock has jumped %s', (_, stepMs) => {
  const { wall, looksAfter } = waitFor(HOUR)
  expect(looksAfter(60_000)).toBe(0)
  wall.stepMs = stepMs
  expect(looksAfter(60_000)).toBe(1)
})

test('follows a clock that drifts, and does not look early', () => {
  const { wall, looksAfter } = waitFor(HOUR)
  wall.stepMs = -2_000
  expect([looksAfter(HOUR), looksAfter(2_000)]).toEqual([0, 1])
})

test('can be cancelled after its first comparison', () => {
  const { cancel, looksAfter } = waitFor(HOUR)
  looksAfter(60_000)
  cancel()
  expect([looksAfter(HOUR), jest.getTimerCount()]).toEqual([0, 0])
})
