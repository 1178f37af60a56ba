/**
 * The checks to run while working: lint, types, and the quick unit tests of the packages that you changed. Arguments go to Jest, and
 * replace that choice.
 */
import { findQuickTests, packageOf, SUITE_ENV } from '../test/lanes/suites.ts'
import { findFilesInWork } from './changed-files.ts'
import { jest, lint, types } from './tools.ts'

/** These tests read the whole repository, so any change concerns them. */
const ALWAYS = ['test/unit', 'test/handbook']

function testChangedPackages(): number {
  const files = findQuickTests([...ALWAYS, ...findFilesInWork()])
  console.log(`Testing ${[...new Set(files.map(packageOf))].join(', ')}. \`npm test\` tests every package.`)
  return jest(['--runTestsByPath', ...files], SUITE_ENV.quick)
}

const args = process.argv.slice(2)
process.exitCode = lint() || types() || (args.length > 0 ? jest(args, SUITE_ENV.quick) : testChangedPackages())
