/** A worker thread of thread-pool.ts. For each task that it is sent, it plays a seed on one side of the comparison. */
import { parentPort, workerData } from 'node:worker_threads'
import { RELEASED } from '@clarion/lab/cluster/release'
import { isMixedSeed } from '../draw.ts'
import type { History } from '../history.ts'
import type { Breach } from '../judge-answers.ts'
import { listBreaches, playHistory, withRelease } from '../play.ts'
import { openMemoryStage } from '../stages/memory.ts'
import { collectBreaches } from './collect-breaches.ts'
import { drawKind, type Kind } from './draw-kind.ts'

export interface Task {
  readonly seed: number
  /** Our side is this code, in a third of the seeds mixed with the last release. The other side has that release on all nodes. */
  readonly side: 'ours' | 'released'
}

export interface Played {
  readonly history: History
  readonly breaches: readonly Breach[]
}

async function playSeed(kind: Kind, { seed, side }: Task): Promise<Played> {
  const ours = drawKind({ ...kind, mixed: isMixedSeed(seed) }, seed)
  if (side === 'ours') return { history: ours, breaches: await collectBreaches(listBreaches(ours)) }
  const released = withOtherDice(withRelease(ours, RELEASED), seed)
  return { history: released, breaches: await collectBreaches(listWithoutGossip(released)) }
}

/**
 * Keeps the faults, and changes the random numbers of the simulation. Any change of timing does that too, so the judge of the rate meets
 * the same noise in every run, and not for the first time after a harmless change.
 */
const withOtherDice = (history: History, seed: number): History =>
  history.map((line) => (line === `seed ${seed}` ? `seed ${seed + 1}` : line))

/** Only the release's brief breaches count, and none of them needs the play with gossip alone. */
async function* listWithoutGossip(history: History): AsyncGenerator<Breach> {
  for await (const { breaches } of playHistory(history, openMemoryStage)) yield* breaches
}

parentPort?.on('message', async (task: Task) => parentPort?.postMessage(await playSeed(workerData, task)))
