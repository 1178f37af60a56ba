/**
 * `npm run test:stryker -- [--all-tests] [COMMIT]`: Stryker mutates the lines of packages/ that differ from the commit, by default HEAD,
 * and runs quick tests that reach them. Only this command installs it, in the user's cache.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '@clarion/lab/machine/cache-folder'
import { readArguments } from '../../scripts/arguments.ts'
import { JEST_FLAGS, ROOT, TOOL_ENV } from '../../scripts/tools.ts'
import { findImportingTests } from '../lanes/affected.ts'
import { findChangedLines } from '../lanes/changed-files.ts'
import { findQuickUnitTests, SUITE_ENV } from '../lanes/suites.ts'
import { chooseTests, isInRanges, selectReaching } from './choose-tests.ts'
import { measureReach } from './measure-reach.ts'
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

/** Returns the changed tests, and tests that run the changed code. */
function findTests(): readonly string[] {
  const quick = new Set(findQuickUnitTests())
  const paths = [...filesOf(mutate)]
  const importing = [...findImportingTests(paths)].filter((test) => quick.has(test))
  console.log(`Running the ${importing.length} test files that import your change, to see which of them reach it …`)
  const reachesByPath = [...Map.groupBy(measureReach(paths, importing), ({ path }) => path)]
  const reaching = new Set(reachesByPath.flatMap(([, reaches]) => selectReaching(reaches).map(({ test }) => test)))
  const thorough = reachesByPath.flatMap(([path, reaches]) =>
    chooseTests(path, (piece) => isInRanges(mutate, path, piece), reaches),
  )
  const chosen = [...filesOf([...changed, ...(values['all-tests'] ? reaching : thorough)])].filter((file) => quick.has(file))
  console.log([`${reaching.size} reach it, and --all-tests takes them all. Stryker runs:`, ...chosen].join('\n  '))
  return chosen
}

const config = join(ROOT, 'node_modules', '.stryker.json')
const report = join(ROOT, 'node_modules', '.stryker-report.json')
const testMatch = findTests().map((path) => `<rootDir>/${path}`)
if (testMatch.length === 0) {
  console.error('No quick test runs your change. Write one beside it.')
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
