import { expect, test } from '@jest/globals'
import { describeScore } from '../mutants/stryker-score.ts'

test('time-outs are named, and do not raise the score', () => {
  const mutants = [
    { status: 'Killed', statusReason: 'expect(received).toBe(expected)' },
    { status: 'Killed', statusReason: 'thrown: "Exceeded timeout of 30000 ms for a test.' },
    { status: 'Timeout' },
    { status: 'Survived' },
  ].map((result, i) => ({ ...result, location: { start: { line: i + 1 } } }))
  expect(describeScore({ files: { 'a.ts': { mutants } } })).toMatch(
    /^a.ts:2: timed out.*\na.ts:3: timed out.*\n.* 1 of 4 mutations.$/,
  )
})
