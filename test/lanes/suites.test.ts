import { expect, test } from '@jest/globals'
import { classifyFile, findTestFiles, QUICK_FILES } from './suites.ts'

const reads = (variable: string) => `process.env.${variable}`

test.each([
  ['packages/l2/src/a.test.ts', '', 'quick normal'],
  ['packages/l2/src/a.slow.test.ts', '', 'normal rest'],
  ['test/sim/a.slow.test.ts', reads('CLARION_QUICK'), 'quick normal rest'],
  ['test/lan/failover.test.ts', '', 'quick normal'],
  ['test/lan/a.test.ts', '', 'normal rest'],
  ['test/lan/a.slow.test.ts', '', 'slow'],
  ['test/kubernetes/quick-start.test.ts', '', 'quick normal'],
  ['test/kubernetes/a.test.ts', '', 'normal rest'],
  ['test/apiserver/a.test.ts', reads('CLARION_LONG'), 'normal rest slow'],
])('%s with the text "%s" is in the suites %s', (path, source, expected) => {
  const names = Object.entries(classifyFile(path, source).suites).flatMap(([name, isIn]) => (isIn ? [name] : []))
  expect(names.join(' ')).toBe(expected)
})

test('the files that are chosen by name exist', () => {
  expect(findTestFiles().map(({ path }) => path)).toEqual(expect.arrayContaining(QUICK_FILES))
})
