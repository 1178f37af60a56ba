import { expect, test } from '@jest/globals'
import { virtualClock } from 'memberlist-ts'
import { BrokenWatches } from './broken-watches.ts'

test('the last break of a row, which comes during a turn, pauses after the turn, and is listed without a further break', async () => {
  const clock = virtualClock()
  const told: unknown[] = []
  const watches = new BrokenWatches(clock, () => told.push([clock.now(), watches.mustPause(), watches.isListDue()]))
  for (let i = 0; i < 4; i++) {
    watches.noteListBegun()
    watches.noteListEnded()
  }
  watches.noteBreak()
  await clock.pass(60_000)
  expect(told).toEqual([
    [0, false, false],
    [2_000, true, false],
    [10_000, true, true],
  ])
})
