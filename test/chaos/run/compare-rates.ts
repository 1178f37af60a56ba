/** `--rate`: plays seeds on this code and on the last release. Brief breaches are judged by their rate, and every other one fails. */
import { earlierRelease } from '@clarion/lab/cluster/release'
import { isMixedSeed } from '../draw.ts'
import { ceilingOf, isBrief, judgeRate } from '../judge-rate.ts'
import { Failures } from './failures.ts'
import type { Options } from './options.ts'
import { playPairs } from './play-pairs.ts'
import type { Played, Task } from './play-seed.ts'
import { ThreadPool } from './thread-pool.ts'

/** Returns whether the run has passed. The rate counts as one test beside the histories. */
export async function compareRates({ firstSeed, count, kind, maxShrunk }: Options): Promise<boolean> {
  const { commit } = earlierRelease(console.error)
  console.log(`playing ${count} histories beside release ${commit.slice(0, 8)}; --seed ${firstSeed} repeats them`)
  const seeds = Array.from({ length: count }, (_, i) => firstSeed + i)
  const failures = new Failures()
  const pool = new ThreadPool(kind)
  const pairs = await playPairs(pool, seeds, (task, played) => report(task, played, failures)).finally(() => pool.close())
  await failures.printShrunk(maxShrunk)

  const brief = pairs.filter(({ ours }) => ours)
  const shared = brief.filter(({ released }) => released)
  console.log(
    `${brief.length} histories have a brief breach, ${shared.length} of them with the release too; the ceiling is ${ceilingOf(count)}`,
  )
  const excesses = judgeRate(pairs)
  for (const { kind, text } of excesses) console.log(`failed: ${kind}: ${text}`)
  if (failures.count > 0) console.log(`failed: ${failures.summary}, with --seed ${firstSeed}`)
  const failed = failures.count + (excesses.length > 0 ? 1 : 0)
  console.log(`${count + 1 - failed} passed, ${failed} failed`)
  return failed === 0
}

function report({ seed, side }: Task, { history, breaches }: Played, failures: Failures): void {
  if (side === 'released') {
    // The release cannot be mended, so its breaches fail nothing. An exception is shown, because it can hide a brief breach.
    const thrown = breaches.find(({ kind }) => kind === 'Exception')
    if (thrown !== undefined) console.log(`seed ${seed}, with the release alone: ${thrown.kind}: ${thrown.text}`)
    return
  }
  const name = `seed ${seed}${isMixedSeed(seed) ? ' --mixed' : ''}`
  const brief = breaches.find(isBrief)
  if (brief !== undefined) console.log(`${name}: brief ${brief.kind}: ${brief.text}`)
  const others = breaches.filter((breach) => !isBrief(breach))
  failures.add(name, history, others)
}
