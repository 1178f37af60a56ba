import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RELEASED, whyNoRelease } from '@clarion/lab/cluster/release'
import { pathInLab } from '@clarion/lab/path-in-lab'
import { VERSION } from '@clarion/program'
import { expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { ROOT } from '../../scripts/tools.ts'
import { listSteps as listStepsOfFull } from '../due/steps.ts'
import { readFileAt } from '../lanes/changed-files.ts'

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

testOnLinux('a release runs .ci/run --release, and test:due knows all other steps of --full', () => {
  const { test: job, build } = parse(read('.github/workflows/release.yaml')).jobs
  expect([job.steps.at(-1), build.needs]).toEqual([{ run: '.ci/run --release' }, 'test'])
  const ofRelease = listSteps('.ci/run --release')
  expect(ofRelease.toSorted()).toEqual([...listSteps('.ci/run'), 'histories', 'Kubernetes'].toSorted())
  expect(listSteps('.ci/run --full').filter((step) => !ofRelease.includes(step))).toEqual(Object.keys(listStepsOfFull()))
})

testOnLinux('a step of --full is recorded only if it passes on a commit, at the first try', () => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-ci-'))
  const runSearch = (npm: string, before = 'true'): string => {
    writeFileSync(join(folder, 'npm'), `#!/bin/sh\n${npm}\n`, { mode: 0o700 })
    const script = `cd clone && ${before} && bash .ci/run --full search >/dev/null; git diff --unified=0 .ci/passed.tsv | grep '^+[^+]'`
    return spawnSync('bash', ['-c', script], { cwd: folder, env: { PATH: `${folder}:${process.env.PATH}` }, encoding: 'utf8' })
      .stdout
  }
  try {
    cpSync(join(ROOT, '.ci'), join(folder, 'clone', '.ci'), { recursive: true })
    const commit = 'git init -q && git add . && git -c user.name=test -c user.email=test@example.com commit -qm first'
    expect(runSearch('exit 1', commit)).toBe('')
    expect(runSearch('echo "passed at the second try: a test"')).toBe('')
    expect(runSearch('exit 0', 'touch uncommitted')).toBe('')
    expect(runSearch('exit 0', 'rm uncommitted')).toMatch(/^\+search\t[0-9a-f]{12}\n$/)
    expect(runSearch('exit 0')).toMatch(/^\+search\t[0-9a-f]{12}\n$/)
  } finally {
    rmSync(folder, { recursive: true })
  }
})

testOnLinux.each([
  ['checks.yaml', 'checks', 0],
  ['weekly.yaml', 'full', 1],
])('%s shows a second try in its summary, and its job %s ends with the code %i', (file, name, code) => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-ci-'))
  const summary = join(folder, 'summary.md')
  writeFileSync(join(folder, 'npm'), '#!/bin/sh\n[ -e "$0.tried" ] || { touch "$0.tried"; exit 1; }\n', { mode: 0o700 })
  const { env: ofJob } = parse(read(`.github/workflows/${file}`)).jobs[name]
  const env = { PATH: `${folder}:${process.env.PATH}`, GITHUB_STEP_SUMMARY: summary, ...ofJob }
  try {
    expect(spawnSync('bash', ['.ci/run', 'demo'], { cwd: ROOT, env }).status).toBe(code)
    expect(readFileSync(summary, 'utf8')).toBe('### Passed only at the second try\n\n    npm run -s demo\n')
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('the step for the last release fails without its commit', () => {
  const env = { ...process.env, GIT_DIR: join(ROOT, 'no-history') }
  const { status, stderr } = spawnSync(process.execPath, [pathInLab('cluster/release.ts')], { env, encoding: 'utf8' })
  expect([status, stderr]).toEqual([1, expect.stringContaining(`Commit ${RELEASED} is not in this clone`)])
})

const testWithRelease = whyNoRelease() === undefined ? test : test.skip

testWithRelease('the version is not that of the last release, because an upgrade needs another tag of the image', () => {
  expect(VERSION).not.toBe(JSON.parse(readFileAt(RELEASED, 'package.json')).version)
})
