import { expect, test } from '@jest/globals'
import { compareWithAccepted } from './accepted-breaches.ts'

const ENTRY = { seed: 7, kind: 'NeedlessMove', address: '192.0.2.131', times: 1 } as const
const MOVE = { kind: ENTRY.kind, address: ENTRY.address, text: 'the first' }

test.each([
  ['a second move', { ...MOVE, text: 'the second' }],
  ['another address', { ...MOVE, address: '192.0.2.132' }],
  ['an outage', { ...MOVE, kind: 'LongOutage' }],
])('an entry does not cover %s', (_, other) => {
  expect(compareWithAccepted(7, [MOVE, other], [ENTRY])).toEqual({ accepted: [MOVE], unlisted: [other], stale: [] })
})

test.each([8, undefined])('an entry does not cover the seed %s', (seed) => {
  expect(compareWithAccepted(seed, [MOVE], [ENTRY])).toEqual({ accepted: [], unlisted: [MOVE], stale: [] })
})

test('an entry that no longer occurs is a breach, whatever else occurs', () => {
  const others = [
    { ...MOVE, kind: 'LongOutage' },
    { ...MOVE, address: '192.0.2.132' },
  ]
  expect(compareWithAccepted(7, others, [ENTRY]).stale).toMatchObject([{ kind: 'StaleEntry', address: ENTRY.address }])
})
