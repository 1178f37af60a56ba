import { expect, test } from '@jest/globals'
import { selectNearestTests } from './affected.ts'

const TESTS = ['p/checks/cluster/a.test.ts', 'p/checks-old/b.test.ts', 'test/c.test.ts']

test.each([
  ['p/checks/cluster/a.ts', 1],
  ['p/checks/table.ts', 1],
  ['p/words/names.ts', 2],
  ['q/index.ts', 3],
])('the nearest tests of %s', (path, count) => {
  expect(selectNearestTests(path, TESTS)).toEqual(TESTS.slice(0, count))
})
