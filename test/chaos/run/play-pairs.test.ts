import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { judgeRate, type Pair } from '../judge-rate.ts'
import { playPairs } from './play-pairs.ts'
import type { Task } from './play-seed.ts'
import type { ThreadPool } from './thread-pool.ts'

/** `truth` has the result of each seed on both sides. */
async function play(truth: readonly Pair[]): Promise<{ pairs: readonly Pair[]; onRelease: readonly number[] }> {
  const pool: Pick<ThreadPool, 'play'> = {
    async play(tasks, onPlayed) {
      for (const task of tasks) {
        const breaches = truth[task.seed]?.[task.side] ? [{ kind: 'NeedlessMove', text: '' }] : []
        onPlayed(task, { history: [], breaches })
      }
    },
  }
  const played: Task[] = []
  const pairs = await playPairs(pool, [...truth.keys()], (task) => played.push(task))
  return { pairs, onRelease: played.flatMap(({ seed, side }) => (side === 'released' ? seed : [])) }
}

test('the release plays only the seeds with a breach while these are few', async () => {
  const truth = Array.from({ length: 100 }, (_, seed) => ({ ours: seed === 7 || seed === 9, released: seed === 50 }))
  expect((await play(truth)).onRelease).toEqual([7, 9])
})

test('the release plays on until it has a breach that makes up for ours', async () => {
  const truth = Array.from({ length: 100 }, (_, seed) => ({ ours: seed < 8, released: seed === 10 }))
  expect((await play(truth)).onRelease).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10])
})

test('the verdict is the same as if the release had played every seed', async () => {
  const random = dice(1)
  const verdictOf = (pairs: readonly Pair[]): string =>
    judgeRate(pairs)
      .map(({ kind }) => kind)
      .join()
  const verdicts = new Set<string>()
  for (let run = 0; run < 100; run++) {
    const [ourRate, releasedRate] = [0.2 * random(), 0.1 * random()]
    const truth = Array.from({ length: 100 }, () => ({ ours: random() < ourRate, released: random() < releasedRate }))
    expect(verdictOf((await play(truth)).pairs)).toBe(verdictOf(truth))
    verdicts.add(verdictOf(truth))
  }
  expect(verdicts).toEqual(new Set(['', 'AboveCeiling', 'AboveRelease,AboveCeiling']))
})
