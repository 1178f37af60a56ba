import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { RELEASED } from '@clarion/lab/cluster/release'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { ROOT } from '../../scripts/tools.ts'

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8')

const splitWords = (text: string): readonly string[] => (text.match(/'[^']+'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''))

/** The script itself lists its steps when it is asked for an unknown one, so those of a loop count too. */
function listSteps(command: string): readonly string[] {
  const { stdout } = spawnSync('bash', [...splitWords(command), 'unknown'], { cwd: ROOT, encoding: 'utf8' })
  return splitWords(/There are (.+)\.$/m.exec(stdout)?.[1] ?? '')
}

// The bash of macOS is too old for the script.
const testOnLinux = process.platform === 'linux' ? test : test.skip

testOnLinux.each([
  ['checks.yaml', '.ci/run', 'checks'],
  ['weekly.yaml', '.ci/run --full', 'full'],
])('the jobs of %s run each step of %s once', (file, command, name) => {
  const job = parse(read(`.github/workflows/${file}`)).jobs[name]
  const parts: readonly { readonly steps: string }[] = job.strategy.matrix.include
  expect(job.steps).toContainEqual({ run: `${command} \${{ matrix.steps }}` })
  expect(parts.flatMap(({ steps }) => splitWords(steps)).toSorted()).toEqual(listSteps(command).toSorted())
})

test('the step for the last release fails without its commit', () => {
  const env = { ...process.env, GIT_DIR: join(ROOT, 'no-history') }
  const { status, stderr } = spawnSync(process.execPath, [pathInLab('cluster/release.ts')], { env, encoding: 'utf8' })
  expect([status, stderr]).toEqual([1, expect.stringContaining(`Commit ${RELEASED} is not in this clone`)])
})
