/**
 * Random histories of NetBox, and drills in which one cluster of such a history is lost and rebuilt.
 * `NETBOX_SEED=7 NETBOX_HISTORIES=1 npm run test:unit -- netbox/histories` repeats one of each, and a failure prints its steps.
 */
import { expect, test } from '@jest/globals'
import { playDrill } from './drill.ts'
import { History } from './history.ts'

const FIRST_SEED = Number(process.env.NETBOX_SEED ?? 1)
const HISTORIES = Number(process.env.NETBOX_HISTORIES ?? (process.env.CLARION_LONG ? 100 : 12))
const STEPS = 60
const OF_HISTORIES = [
  'assigned',
  'quiet',
  'POST',
  'PATCH',
  'DELETE',
  'AddressClosed',
  'killed at GET',
  'killed at POST',
  'killed at APPLY',
]
const OF_DRILLS = [
  'Gets',
  'Awaited',
  'NotAdopted',
  'renamed',
  'reserved late',
  'widened',
  'outranked',
  'Returns',
  'restore killed',
  'died at join-claim',
]

test.each([
  ['histories', (history: History) => history.play(STEPS), OF_HISTORIES],
  ['drills', playDrill, OF_DRILLS],
])(
  `${HISTORIES} %s keep every promise`,
  async (_, play, cases) => {
    const seen = new Map<string, number>()
    for (let seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
      const history = new History(seed, seen)
      await play(history).catch((error: Error) => {
        throw new Error(`NETBOX_SEED=${seed}\n${history.steps.join('\n')}\n\n${error.stack}`)
      })
    }
    if (process.env.NETBOX_HISTORIES !== undefined) return console.log(Object.fromEntries(seen))
    expect(cases.filter((what) => !seen.has(what))).toEqual([])
  },
  HISTORIES * 30_000,
)
