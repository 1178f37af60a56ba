import { isAboveRelease, isBrief, type Pair } from '../judge-rate.ts'
import type { Played, Task } from './play-seed.ts'
import type { ThreadPool } from './thread-pool.ts'

/**
 * Plays all seeds on this code, and on the last release as many as the verdict needs. A run then takes about half as long.
 *
 * The release first plays the seeds in which this code has a brief breach. Any other seed can only count against the release, so once
 * this code is not clearly worse, the remaining ones cannot change the verdict. They are returned as free of breaches.
 */
export async function playPairs(
  pool: Pick<ThreadPool, 'play'>,
  seeds: readonly number[],
  onPlayed: (task: Task, played: Played) => void,
): Promise<readonly Pair[]> {
  const withBrief = { ours: new Set<number>(), released: new Set<number>() }
  const note = (task: Task, played: Played): void => {
    if (played.breaches.some(isBrief)) withBrief[task.side].add(task.seed)
    onPlayed(task, played)
  }
  const listPairs = (): readonly Pair[] =>
    seeds.map((seed) => ({ ours: withBrief.ours.has(seed), released: withBrief.released.has(seed) }))

  function* listTasks(side: Task['side'], isNeeded: (seed: number) => boolean): Generator<Task> {
    for (const seed of seeds) if (isNeeded(seed)) yield { seed, side }
  }
  const ofThisCode = listTasks('ours', () => true)
  const withOurBreach = listTasks('released', (seed) => withBrief.ours.has(seed))
  const untilSettled = listTasks('released', (seed) => !withBrief.ours.has(seed) && isAboveRelease(listPairs()))
  for (const tasks of [ofThisCode, withOurBreach, untilSettled]) await pool.play(tasks, note)
  return listPairs()
}
