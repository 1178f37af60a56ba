import { CommandRefused } from '@clarion/program'
import { expect, test } from '@jest/globals'
import { repeatUntilHealthy } from './repeat.ts'

/** Each round meets the next obstacle. Returns the time of the last round, and the lines of progress. */
async function wait(withinMs: number, obstacles: (string | Error)[]) {
  let now = 0
  const after = (ms: number, then: () => void) => {
    now += ms
    queueMicrotask(then)
    return () => {}
  }
  const round = async () => {
    const obstacle = obstacles.shift()
    if (obstacle instanceof Error) throw obstacle
    return { result: now, obstacle }
  }
  const lines: string[] = []
  return [await repeatUntilHealthy(withinMs, (line) => lines.push(line), round, { now: () => now, after }), lines]
}

test('it ends with the first healthy round, and names each obstacle once', async () => {
  expect(await wait(60_000, [new CommandRefused('no CRDs'), 'no leader', 'no leader'])).toEqual([
    7_000,
    ['Waiting: no CRDs\n', 'Waiting: no leader\n'],
  ])
})

test('the round at the deadline gives the answer, even a refusal', async () => {
  expect(await wait(20_000, Array(99).fill('no leader'))).toEqual([20_000, ['Waiting: no leader\n']])
  await expect(wait(20_000, Array(99).fill(new CommandRefused('no CRDs')))).rejects.toThrow('no CRDs')
})
