import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { RELEASED } from '@clarion/lab/cluster/release'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { ROOT } from '../../scripts/tools.ts'

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')

test('the jobs of checks.yaml run each step of .ci/run once', () => {
  const usual = read('.ci/run').replace(/^if \$full.*?^else/ms, '')
  const names: readonly string[] = usual.match(/(?<=^ *step ')[^']+/gm) ?? []
  const jobs: readonly { readonly steps: string }[] = parse(read('.github/workflows/checks.yaml')).jobs.checks.strategy.matrix
    .include
  const inJobs = jobs.flatMap(({ steps }) => steps.match(/'[^']+'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''))
  expect(inJobs.toSorted()).toEqual(names.toSorted())
})

test('the step for earlier releases fails without their commits', () => {
  const env = { ...process.env, GIT_DIR: join(ROOT, 'no-history') }
  const { status, stderr } = spawnSync(process.execPath, [pathInLab('cluster/release.ts')], { env, encoding: 'utf8' })
  expect([status, stderr]).toEqual([1, expect.stringContaining(`Commit ${RELEASED} is not in this clone`)])
})
