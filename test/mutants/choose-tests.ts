/**
 * Chooses the tests for Stryker among those that reach a file. Jest loads each of them again for every mutation, and a hundred simulations
 * can pass through one rule. The tests that run the most of the file are usually those about it, wherever they lie.
 */
import { selectNearestTests } from '../lanes/affected.ts'
import type { Piece, Reach } from './measure-reach.ts'

const MOST_THOROUGH = 5
const MOST_THOROUGH_NEARBY = 3

/** Leaves out the tests that only load the file, unless all do, as with a table. */
export function selectReaching(reaches: readonly Reach[]): readonly Reach[] {
  const calling = reaches.filter(({ isCalled }) => isCalled)
  return calling.length > 0 ? calling : reaches
}

/** Returns the most thorough tests, those of the nearest folder, and further ones until all changed code that any test runs is run. */
export function chooseTests(path: string, isChanged: (piece: Piece) => boolean, reaches: readonly Reach[]): readonly string[] {
  const ranked = selectReaching(reaches)
    .map((reach) => ({ ...reach, changed: reach.pieces.filter(isChanged).map(({ id }) => id) }))
    .filter(({ changed }) => changed.length > 0)
    .sort((a, b) => b.changed.length - a.changed.length || b.pieces.length - a.pieces.length || a.ms - b.ms)
  const tests = ranked.map(({ test }) => test)
  const chosen = new Set([...tests.slice(0, MOST_THOROUGH), ...selectNearestTests(path, tests).slice(0, MOST_THOROUGH_NEARBY)])
  const run = new Set(ranked.flatMap(({ test, changed }) => (chosen.has(test) ? changed : [])))
  for (const { test, changed } of ranked) {
    if (changed.every((id) => run.has(id))) continue
    chosen.add(test)
    for (const id of changed) run.add(id)
  }
  return [...chosen]
}

/** Whether the piece has a changed line. `ranges` are those of `findChangedLines`. */
export function isInRanges(ranges: readonly string[], path: string, { firstLine, lastLine }: Piece): boolean {
  return ranges.some((range) => {
    const [file, first = 1, last = Number.POSITIVE_INFINITY] = range.split(/:|(?<=:\d+)-/)
    return file === path && Number(first) <= lastLine && firstLine <= Number(last)
  })
}
