import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import { HighestTerms, type HoldEvent } from './standing.ts'

test('the terms of addresses that are gone are forgotten when there are many; all others stay', () => {
  const [there, gone] = ['2001:db8::1' as Ip, '2001:db8::2' as Ip]
  const terms = new HighestTerms((address) => address === there)
  for (const term of [7, 3]) for (const address of [there, gone]) terms.raise(address, term)
  expect([terms.of(there), terms.of(gone)]).toEqual([7, 7])
  for (let i = 0; i < 20_000; i++) terms.raise(`2001:db8:1::${i.toString(16)}` as Ip, 1)
  expect([terms.of(there), terms.of(gone)]).toEqual([7, 0])
})

test.each<[HoldEvent, readonly (number | undefined)[]]>([
  ['Taken', [8, 8, 8, 8]],
  ['TakenBlind', [0, 0, 0, 0]],
  ['RetakenBlind', [1, 1, 1, 1]],
  ['ClientAnswered', [undefined, 1, 1, 5]],
  ['LinkAway', [undefined, 0, 1, 1]],
  ['LongPause', [undefined, 0, 0, 0]],
  ['RivalAnswers', [undefined, 0, 0, 0]],
  ['LinkConfirmed', [undefined, 8, 8, 5]],
])('beside a heard term of 7, %s turns no hold and the terms 0, 1 and 5 into %j', (event, expected) => {
  const address = '192.0.2.40' as Ip
  const after = (term: number | undefined) => {
    const terms = new HighestTerms(() => true)
    terms.raise(address, 7)
    return terms.after(event, address, term)
  }
  expect([undefined, 0, 1, 5].map(after)).toEqual(expected)
})
