/** Plays histories one after the other, in the simulation or in namespaces. Every breach fails. */
import { whyNoRouter } from '@clarion/lab/bgp/routers'
import { DIST } from '@clarion/lab/cluster/programs'
import { earlierRelease, RELEASED } from '@clarion/lab/cluster/release'
import { continueIsolated } from '@clarion/lab/network/isolation'
import { bundle } from '../../../scripts/build.ts'
import type { History } from '../history.ts'
import { listBreaches, Notes, playByGossip, playByRelease } from '../play.ts'
import type { Score } from '../score.ts'
import { GOSSIP_ALONE, Scoreboard, THIS_CODE } from '../scoreboard.ts'
import { openMemoryStage } from '../stages/memory.ts'
import { openNamespaceStage } from '../stages/namespaces.ts'
import type { OpenStage } from '../stages/stage.ts'
import { collectBreaches } from './collect-breaches.ts'
import { Failures } from './failures.ts'
import { listHistories } from './list-histories.ts'
import type { Options } from './options.ts'

/** Returns whether all histories have passed. */
export async function playEach(options: Options): Promise<boolean> {
  const { inNamespaces, dist = DIST, printsLog, scoreBeside } = options
  if (inNamespaces) await continueIsolated(() => prepareNamespaces(options))
  const open: OpenStage = (setting) =>
    inNamespaces ? openNamespaceStage(setting, dist, printsLog) : openMemoryStage(setting, printsLog)
  const failures = new Failures()
  const scoreboard = new Scoreboard()
  let played = 0
  for (const [name, history] of listHistories(options)) {
    const notes = new Notes()
    // The score needs the whole play, but a real one prints its story only if it ends early.
    failures.add(name, history, await collectBreaches(listBreaches(history, open, notes), () => inNamespaces))
    if (scoreBeside !== undefined) scoreboard.add(name, await compareScores(history, notes, scoreBeside), notes.excuses)
    played++
  }
  if (!printsLog) await failures.printShrunk(options.maxShrunk)
  if (scoreBeside !== undefined) for (const line of scoreboard.lines()) console.log(line)
  console.log(`${played} played: ${failures.summary}`)
  return failures.count === 0
}

/** The plays for comparison are always simulated. */
async function compareScores(history: History, notes: Notes, commits: readonly string[]): Promise<ReadonlyMap<string, Score>> {
  const scores = new Map([[THIS_CODE, notes.meter.score]])
  for (const commit of commits) scores.set(`release ${commit}`, (await playByRelease(history, commit)).score)
  return scores.set(GOSSIP_ALONE, (notes.byGossip ?? (await playByGossip(history))).score)
}

/** Builds what the plays need, because the namespaces have no way to a registry. */
async function prepareNamespaces({ dist, scoreBeside = [], kind }: Options): Promise<void> {
  const missing = whyNoRouter('bird')
  if (missing !== undefined) throw new Error(missing)
  if (dist === undefined) await bundle()
  for (const commit of [...scoreBeside, ...(kind.mixed ? [RELEASED] : [])]) earlierRelease(console.error, commit)
}
