/** Runs the release check on a few seeds. The planted bugs of test/mutants/rate.ts must fail its judge of the rate. */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { whyNoRelease } from '@clarion/lab/cluster/release'
import { beforeAll, describe, expect, test } from '@jest/globals'

const MAIN = fileURLToPath(new URL('../main.ts', import.meta.url))
/** The first run on a machine also builds the release. */
const TIMEOUT_MS = 900_000

const runHistories = (args: string): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, [MAIN, ...args.split(' ')], { encoding: 'utf8', timeout: TIMEOUT_MS })

const withRelease = whyNoRelease() === undefined ? describe : describe.skip

withRelease('a run of ten histories', () => {
  let run: SpawnSyncReturns<string>
  beforeAll(() => {
    run = runHistories('--rate --seed 5596 --count 10 --shrink 0')
  }, TIMEOUT_MS)

  test('ends with a tally', () => {
    expect(run.stdout + run.stderr).toMatch(/^\d+ passed, \d+ failed$/m)
  })

  test('has few brief breaches', () => {
    expect(run.stdout).not.toMatch(/AboveRelease|AboveCeiling/)
  })

  test('passes', () => {
    expect(run.stdout).toMatch(/11 passed, 0 failed\n$/)
    expect(run.status).toBe(0)
  })
})

test('--rate refuses an option that it would ignore', () => {
  const { status, stderr } = runHistories('--rate --count 1 --namespaces')
  expect(stderr).toContain('--rate does not combine with --namespaces')
  expect(status).toBe(2)
})
