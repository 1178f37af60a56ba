/**
 * `npm run test:histories -- --seed N` shrinks a history that fails here, and `-- FILE --log` replays one.
 * With SCENARIOS=rewrite in the environment, the timelines are written into the files instead of being compared.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { addRollouts, drawHistory, drawUnwellHistory } from './draw.ts'
import { Facts, parseHistory } from './history.ts'
import { findBreach } from './play.ts'
import { EventRecorder } from './record-events.ts'
import { hasTimeline, withTimeline } from './timeline.ts'

const FOLDER = new URL('../scenarios/histories/', import.meta.url)
/** These seeds only show that drawn histories can be played. `.ci/run --release` searches a thousand new ones. */
const SEEDS = [1, 2, 3, 4, 5, 6]
/** A history with dozens of nodes takes up to a minute, so only the long form and a rewrite play it. */
const MAX_NODES = process.env.CLARION_LONG || process.env.SCENARIOS ? Number.POSITIVE_INFINITY : 20

const countNodes = (file: string): number => new Facts(parseHistory(readFileSync(new URL(file, FOLDER), 'utf8'))).nodes.length

test.each(readdirSync(FOLDER).filter((file) => countNodes(file) <= MAX_NODES))('%s keeps the promises', async (file) => {
  const path = new URL(file, FOLDER)
  const text = readFileSync(path, 'utf8')
  const recorder = hasTimeline(text) ? new EventRecorder() : undefined
  expect(await findBreach(parseHistory(text), recorder?.open)).toBeUndefined()
  if (recorder === undefined) return
  const played = withTimeline(text, recorder.recording)
  if (process.env.SCENARIOS === 'rewrite') writeFileSync(path, played)
  else expect(played).toBe(text)
})

test.each(SEEDS)('the history of seed %i keeps the promises', async (seed) => {
  expect(await findBreach(drawHistory(seed))).toBeUndefined()
})

test.each([21, 22, 24, 27])('the history of seed %i keeps the promises during rollouts', async (seed) => {
  expect(await findBreach(addRollouts(drawHistory(seed), seed))).toBeUndefined()
})

test.each(SEEDS.slice(0, 3))('the history of seed %i keeps the promises on stalled, slow and sick nodes', async (seed) => {
  expect(await findBreach(drawUnwellHistory(seed))).toBeUndefined()
})
