/**
 * `npm run test:stryker -- [COMMIT]`: Stryker mutates the lines of packages/ that differ from the commit, by default HEAD, and runs the quick
 * tests that import them. Only this command installs it, in the user's cache.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { JEST_FLAGS, ROOT, TOOL_ENV } from '../../scripts/tools.ts'
import { findChangedLines } from '../lanes/changed-files.ts'
import { findQuickUnitTests, SUITE_ENV } from '../lanes/suites.ts'
import { describeScore } from './stryker-score.ts'

const VERSION = '10.1.1'
const HOME = cacheFolder('stryker', VERSION)
const MODULES = join(HOME, 'node_modules', '@stryker-mutator')
const STRYKER = join(HOME, 'node_modules', '.bin', 'stryker')

const [base = 'HEAD'] = process.argv.slice(2)
const mutate = findChangedLines(base).filter(
  (range) => /^packages\/(?!lab\/).*(?<!\.test|\.d)\.ts(:|$)/.test(range) && !range.includes('/testing/'),
)
if (mutate.length === 0) {
  console.error(`No line of a package differs from ${base}. Name the commit before your change: npm run test:stryker -- HEAD~`)
  process.exit(2)
}

if (!existsSync(STRYKER)) {
  console.error(`Installing Stryker ${VERSION} …`)
  const packages = ['core', 'jest-runner'].map((name) => `@stryker-mutator/${name}@${VERSION}`)
  execFileSync('npm', ['install', '--prefix', HOME, '--ignore-scripts', '--legacy-peer-deps', ...packages], { env: TOOL_ENV })
}

const config = join(ROOT, 'node_modules', '.stryker.json')
const report = join(ROOT, 'node_modules', '.stryker-report.json')
const testMatch = findQuickUnitTests().map((path) => `<rootDir>/${path}`)
writeFileSync(
  config,
  JSON.stringify({
    mutate,
    inPlace: true, // In a copy, the links between the packages would lead back to the original.
    tempDirName: 'node_modules/.stryker',
    disableTypeChecks: false,
    plugins: [join(MODULES, 'jest-runner', 'dist', 'src', 'index.js')],
    testRunner: 'jest',
    testRunnerNodeArgs: JEST_FLAGS.split(' '),
    jest: { configFile: 'jest.config.mjs', enableFindRelatedTests: true, config: { testEnvironment: 'node', testMatch } },
    reporters: ['clear-text', 'progress', 'json'],
    jsonReporter: { fileName: report },
    timeoutMS: 60_000, // This comes on top of the usual time of the tests.
    dryRunTimeoutMinutes: 30,
    clearTextReporter: { reportTests: false, reportScoreTable: false },
  }),
)
const { status } = spawnSync(STRYKER, ['run', config], { cwd: ROOT, stdio: 'inherit', env: { ...TOOL_ENV, ...SUITE_ENV.quick } })
if (status === 0) console.log(describeScore(JSON.parse(readFileSync(report, 'utf8'))))
process.exitCode = status ?? 1
