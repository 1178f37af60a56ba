/**
 * The stored time of each test file, in seconds on two cores. The runners start the longest files first, so that no core is idle at the end of
 * a lane. With CLARION_SAVE_TIMES=1 a run writes the times of the files that pass. A group of unit tests stands under its first file.
 */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../scripts/tools.ts'
import { laneOf } from './suites.ts'

/** Seconds by the path of the test file. */
export type Times = Readonly<Record<string, number>>

/** Each lane and size has a file of its own, such as `lan.normal.json`, because lanes run side by side. */
const FOLDER = join(import.meta.dirname, 'times')

/** A test can choose its size by these variables, and so has a time for each size. */
function sizeOf(env: NodeJS.ProcessEnv): string {
  if (env.CLARION_QUICK) return 'quick'
  return env.CLARION_LONG ? 'slow' : 'normal'
}

const readFile = (path: string): Times => (existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {})

export function readTimes(env: NodeJS.ProcessEnv = {}, folder = FOLDER): Times {
  const names = globSync(`*.${sizeOf(env)}.json`, { cwd: folder })
  return Object.assign({}, ...names.map((name) => readFile(join(folder, name))))
}

/** A file without a time comes first, because it may be long. */
export function sortLongestFirst(files: readonly string[], times: Times): readonly string[] {
  const secondsOf = (file: string): number => times[file] ?? Number.MAX_SAFE_INTEGER
  return files.toSorted((a, b) => secondsOf(b) - secondsOf(a))
}

export function saveTimes(measured: Times, env: NodeJS.ProcessEnv = {}): void {
  if (process.env.CLARION_SAVE_TIMES) writeTimes(measured, env, FOLDER)
}

/** Adds the measured times to the stored ones, and forgets the files that are not in the repository. */
export function writeTimes(measured: Times, env: NodeJS.ProcessEnv, folder: string): void {
  const isInRepository = ([file]: readonly [string, number]): boolean => existsSync(join(ROOT, file))
  for (const [lane, ofLane] of Map.groupBy(Object.entries(measured).filter(isInRepository), ([file]) => laneOf(file))) {
    const path = join(folder, `${lane}.${sizeOf(env)}.json`)
    const merged = Object.entries({ ...readFile(path), ...Object.fromEntries(ofLane) }).filter(isInRepository)
    writeFileSync(path, `${JSON.stringify(Object.fromEntries(merged.sort()), null, 2)}\n`)
  }
}
