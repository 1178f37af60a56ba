/** The result of tests: the reporter of a runner writes it, and the lanes add it up. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface Tally {
  readonly passed: number
  /** Files and names of the tests that failed. */
  readonly failures: readonly string[]
  /** Files and names of the tests that passed only at the second try. */
  readonly retried: readonly string[]
  readonly skipped: readonly { readonly name: string; readonly reason: string }[]
}

/** This follows the name of a failed unit test that may only have lacked CPU time. */
export const TIMED_OUT = ' (timed out)'

export const NO_TESTS: Tally = { passed: 0, failures: [], retried: [], skipped: [] }

export const addTallies = (tallies: readonly Tally[]): Tally => ({
  passed: tallies.reduce((sum, { passed }) => sum + passed, 0),
  failures: tallies.flatMap(({ failures }) => failures),
  retried: tallies.flatMap(({ retried }) => retried),
  skipped: tallies.flatMap(({ skipped }) => skipped),
})

/** A reporter hands its tally to `collectTally`. It prints the tally if its runner was started directly. */
export function leaveTally(tally: Tally): void {
  const file = process.env.CLARION_TALLY
  if (file) writeFileSync(file, JSON.stringify(tally))
  else console.log(formatTally(tally))
}

/** `run` starts a runner and returns its exit code. A runner that ends badly or counts no test is a failure called `name`. */
export async function collectTally(name: string, run: (env: NodeJS.ProcessEnv) => number | Promise<number>): Promise<Tally> {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-tally-'))
  const file = join(folder, 'tally.json')
  try {
    const code = await run({ CLARION_TALLY: file })
    const tally: Tally = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : NO_TESTS
    const hasPassed = code === 0 && tally.passed + tally.skipped.length > 0
    if (hasPassed || tally.failures.length > 0) return tally
    return { ...tally, failures: [`${name}: the runner ended with code ${code} after ${tally.passed} tests`] }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

const MAX_NAMED = 50

/** Returns the last lines of a run. `.ci/run` reads them. */
export function formatTally({ passed, failures, retried, skipped }: Tally): string {
  const more = failures.length - MAX_NAMED
  return [
    ...skipped.map(({ name, reason }) => `skipped: ${name}: ${reason}`),
    ...retried.map((name) => `passed at the second try: ${name}`),
    ...failures.slice(0, MAX_NAMED).map((name) => `failed: ${name}`),
    ...(more > 0 ? [`failed: ${more} more`] : []),
    `${passed} passed, ${failures.length} failed`,
  ].join('\n')
}
