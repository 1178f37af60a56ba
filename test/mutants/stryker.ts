/**
 * `npm run test:stryker -- [--all-tests] [COMMIT]`: Stryker mutates the lines of packages/ that differ from the commit, by default HEAD,
 * and runs quick tests that import them. Only this command installs it, in the user's cache.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { readArguments } from '../../scripts/arguments.ts'
import { JEST_FLAGS, ROOT, TOOL_ENV } from '../../scripts/tools.ts'
import { findImportingTests, selectNearestTests } from '../lanes/affected.ts'
import { findChangedLines } from '../lanes/changed-files.ts'
import { findQuickUnitTests, SUITE_ENV } from '../lanes/suites.ts'
import { describeScore } from './stryker-score.ts'

const VERSION = '10.1.1'
const HOME = cacheFolder('stryker', VERSION)
const MODULES = join(HOME, 'node_modules', '@stryker-mutator')
const STRYKER = join(HOME, 'node_modules', '.bin', 'stryker')

const USAGE = `npm run test:stryker -- [--all-tests] [COMMIT]

Mutates the lines that differ from the commit, by default HEAD, and prints each mutation that no test notices.`

const { values, positionals } = readArguments(USAGE, { allowPositionals: true, options: { 'all-tests': { type: 'boolean' } } })
const [base = 'HEAD'] = positionals
const changed = findChangedLines(base)
const mutate = changed.filter(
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

const filesOf = (ranges: readonly string[]): ReadonlySet<string> => new Set(ranges.map((range) => range.replace(/:.*/, '')))

/** Jest loads every test file again for each mutation, and dozens of them import a central table. */
function chooseTests(): readonly string[] {
  const quick = new Set(findQuickUnitTests())
  if (values['all-tests']) return [...quick]
  const nearest = [...filesOf(mutate)].flatMap((file) =>
    selectNearestTests(
      file,
      [...findImportingTests([file])].filter((test) => quick.has(test)),
    ),
  )
  const chosen = [...filesOf([...changed, ...nearest])].filter((file) => quick.has(file))
  console.log(`Test files: ${chosen.length}, the changed and the nearest ones. --all-tests takes all that import your change.`)
  return chosen
}

const config = join(ROOT, 'node_modules', '.stryker.json')
const report = join(ROOT, 'node_modules', '.stryker-report.json')
const testMatch = chooseTests().map((path) => `<rootDir>/${path}`)
if (testMatch.length === 0) {
  console.error('No quick test imports your change. Write one beside it.')
  process.exit(1)
}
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
