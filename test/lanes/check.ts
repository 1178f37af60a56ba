/**
 * The checks to run while working: lint, types, and the quick unit tests that your change can affect. Arguments go to Jest, and
 * replace that choice.
 */

import { jest, lint, types } from '../../scripts/tools.ts'
import { findAffectedTests } from './affected.ts'
import { findFilesInWork } from './changed-files.ts'
import { packageOf } from './groups.ts'
import { SUITE_ENV } from './suites.ts'

/** These tests read the whole repository, so any change concerns them. */
const ALWAYS = ['test/unit', 'test/handbook']

function testChange(): number {
  const files = findAffectedTests([...ALWAYS, ...findFilesInWork()])
  console.log(
    `Running ${files.length} test files of ${[...new Set(files.map(packageOf))].join(', ')}. \`npm test\` tests every package.`,
  )
  return jest(['--runTestsByPath', ...files], SUITE_ENV.quick)
}

const args = process.argv.slice(2)
process.exitCode = lint() || types() || (args.length > 0 ? jest(args, SUITE_ENV.quick) : testChange())
