/** Only `npm run test:mutants` checks the real entries, so that a harmless edit fails no unit test. */
import { expect, test } from '@jest/globals'
import { findStaleMutants } from '../mutants/mutants.ts'

const FRESH = { name: 'a bug', file: 'package.json', find: '"test:mutants"', replace: '', tests: ['test/unit/mutants'] }

test('a stale entry names its list and the remedy', () => {
  const entries = [FRESH, { ...FRESH, file: 'gone.ts' }, { ...FRESH, find: 'no such text' }, { ...FRESH, tests: ['test/gone'] }]
  expect([...findStaleMutants({ 'list.ts': entries }).values()]).toEqual([
    'test/mutants/list.ts: "a bug" names gone.ts, which is gone. Update "file", or delete the entry.',
    'test/mutants/list.ts: "a bug" quotes text that occurs 0 times in package.json. Update "find" and "replace", or delete the entry.',
    'test/mutants/list.ts: "a bug" names the test test/gone, which is gone. Update "tests", or delete the entry.',
  ])
})
