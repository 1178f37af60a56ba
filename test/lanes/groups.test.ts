import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { type Groups, groupFiles, runGroups } from './groups.ts'
import { NO_TESTS, TIMED_OUT } from './tally.ts'

test('each file is in exactly one group', () => {
  const anyFile = fc
    .tuple(fc.constantFrom('l2', 'bgp'), fc.nat(), fc.constantFrom('', '.slow'))
    .map(([name, i, slow]) => `packages/${name}/src/${i}${slow}.test.ts`)
  fc.assert(
    fc.property(fc.uniqueArray(anyFile, { maxLength: 200, size: 'max' }), (files) => {
      const grouped = Object.entries(groupFiles(files, () => '')).flat(2)
      expect(grouped.toSorted()).toEqual(files.toSorted())
    }),
  )
})

test.each([
  ['  beforeEach(reset)', 1],
  ['let folder\nbeforeEach(reset)', 2],
  ['jest.useFakeTimers()', 2],
  ["process.env.HOME = '/'", 2],
])('two files with %j make %i groups', (source, count) => {
  expect(Object.keys(groupFiles(['test/unit/a.test.ts', 'test/unit/b.test.ts'], () => source))).toHaveLength(count)
})

async function play(...failures: readonly (readonly string[])[]) {
  const runs: Groups[] = []
  const tally = await runGroups({ a: ['b'], c: ['d'], lone: [] }, async (groups) => {
    runs.push(groups)
    return { ...NO_TESTS, failures: failures[runs.length - 1] ?? [] }
  })
  return { again: runs.slice(1), failures: tally.failures, retried: tally.retried }
}

test('a failure in a group is reported with its own file', async () => {
  expect(await play(['a: sums', 'lone: sorts'], ['b: sums'])).toEqual({
    again: [{ a: [], b: [] }],
    failures: ['lone: sorts', 'b: sums'],
    retried: [],
  })
})

test('a test that fails only in its group fails the run, also beside another failure', async () => {
  const leaked = 'the group of a: sums, although its files pass alone'
  expect(await play(['a: sums'])).toMatchObject({ failures: [leaked], retried: [] })
  expect(await play(['a: sums', 'c: sorts'], ['d: sorts'])).toMatchObject({ failures: ['d: sorts', leaked], retried: [] })
})

test('a test that times out only in its group passes, and is named', async () => {
  expect(await play([`a: sums${TIMED_OUT}`])).toMatchObject({ failures: [], retried: [`the group of a: sums${TIMED_OUT}`] })
})

test.each(['lone: sorts', 'unit: the runner ended with code 1'])('%s gets no second try', async (failure) => {
  expect(await play([failure])).toEqual({ again: [], failures: [failure], retried: [] })
})
