import { expect, test } from '@jest/globals'
import { chooseTests, isInRanges } from './choose-tests.ts'
import type { Piece, Reach } from './measure-reach.ts'

const PATH = 'packages/core/src/new-rule.ts'

const pieceAt = (line: number): Piece => ({ id: String(line), firstLine: line, lastLine: line })
const reach = (test: string, lines: readonly number[], isCalled = true): Reach => ({
  test,
  path: PATH,
  ms: 1,
  isCalled,
  pieces: lines.map(pieceAt),
})
const passingThrough = (lines: readonly number[]): readonly Reach[] =>
  Array.from({ length: 100 }, (_, i) => reach(`test/sim/other-${i}.test.ts`, lines))

test('of a hundred tests that run the changed line, the one that runs most of the file comes first, and the nearest stays', () => {
  const reaches = [
    ...passingThrough([1, 2]),
    reach('packages/core/src/a.test.ts', [1]),
    reach('test/sim/rule.test.ts', [1, 2, 3]),
  ]
  const chosen = chooseTests(PATH, ({ firstLine }) => firstLine === 1, reaches)
  expect([chosen[0], chosen.at(-1), chosen.length]).toEqual(['test/sim/rule.test.ts', 'packages/core/src/a.test.ts', 6])
})

test('the only test that runs a changed line is chosen, however little else it runs', () => {
  const reaches = [...passingThrough([1, 2, 3]), reach('test/sim/rare.test.ts', [4])]
  expect(chooseTests(PATH, () => true, reaches)).toContain('test/sim/rare.test.ts')
})

test('a test that runs no changed line is left out', () => {
  expect(chooseTests(PATH, ({ firstLine }) => firstLine === 4, passingThrough([1]))).toEqual([])
})

test('a test that only loads the file counts only if no test calls it', () => {
  const [loading, calling] = [reach('test/loads.test.ts', [1], false), reach('test/calls.test.ts', [1])]
  expect(chooseTests(PATH, () => true, [loading, calling])).toEqual([calling.test])
  expect(chooseTests(PATH, () => true, [loading])).toEqual([loading.test])
})

test('a range has its first and last line, and a new file all lines', () => {
  const lines = [1, 2, 3, 4]
  expect(lines.filter((line) => isInRanges([`${PATH}:2-3`, 'other.ts'], PATH, pieceAt(line)))).toEqual([2, 3])
  expect(lines.filter((line) => isInRanges([PATH], PATH, pieceAt(line)))).toEqual(lines)
})
