import { expect, test } from '@jest/globals'
import { drawHistory } from './draw.ts'
import { findBreaches } from './play.ts'

/** `npm run test:views` plays more seeds, and prints the history of one that fails. */
test.each([1, 2, 3, 4, 6, 1001])(
  'each view tells what the wire shows in the history %i',
  async (seed) => {
    expect(await findBreaches(drawHistory(seed))).toEqual([])
  },
  120_000,
)

test.failing.each([
  ['a node that boots lists a move from a node that was elected, but never answered', 5],
  ['a node that returns on its second network only is listed as a standby', 1083],
])(
  'a known fault: %s',
  async (_, seed) => {
    expect(await findBreaches(drawHistory(seed))).toEqual([])
  },
  120_000,
)
