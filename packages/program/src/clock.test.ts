import { expect, jest, test } from '@jest/globals'
import { backgroundClock, pause, systemClock } from './clock.ts'

// Node warns of a negative delay only once in a process, so the test looks at the delays and not at the warning.
test.each([
  ['system', systemClock],
  ['background', backgroundClock],
])('the %s clock runs an overdue timer, and gives Node no negative delay', async (_, clock) => {
  const spy = jest.spyOn(globalThis, 'setTimeout')
  await pause(-0.0005, clock)
  const delays = spy.mock.calls.map(([, ms = 0]) => ms)
  spy.mockRestore()
  expect(delays.filter((ms) => ms < 0)).toEqual([])
})
