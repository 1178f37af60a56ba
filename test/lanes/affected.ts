/** Which quick unit tests a change can affect. */

import { execFileSync } from 'node:child_process'
import { dirname, join, relative } from 'node:path'
import { JEST_ENV, ROOT, TOOL_ENV } from '../../scripts/tools.ts'
import { packageOf } from './groups.ts'
import { findQuickUnitTests } from './suites.ts'

/**
 * The tests that import one of the files, also through other files and packages. Those of the files' own packages come with them, because
 * no import shows that a test reads a file or starts it as a program.
 */
export function findAffectedTests(paths: readonly string[]): readonly string[] {
  const [importing, packages] = [findImportingTests(paths), new Set(paths.map(packageOf))]
  return findQuickUnitTests().filter((test) => importing.has(test) || packages.has(packageOf(test)))
}

/** Returns the tests in the innermost folder around the file that has any. */
export function selectNearestTests(path: string, tests: readonly string[]): readonly string[] {
  const folder = dirname(path)
  if (folder === '.') return tests
  const inside = tests.filter((test) => test.startsWith(`${folder}/`))
  return inside.length > 0 ? inside : selectNearestTests(folder, tests)
}

export function findImportingTests(paths: readonly string[]): ReadonlySet<string> {
  const args = ['--listTests', '--findRelatedTests', ...paths]
  const env = { ...TOOL_ENV, ...JEST_ENV }
  const listed = execFileSync(join(ROOT, 'node_modules', '.bin', 'jest'), args, { cwd: ROOT, env, encoding: 'utf8' })
  return new Set(listed.split('\n').map((path) => relative(ROOT, path)))
}
