import type { Ip } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import type { Because } from '../../protocol.ts'
import { History } from './history.ts'

test.each<[number, number, Because, number]>([
  [60, 61, 'BetterCandidate', 0],
  [60, 150, 'BetterCandidate', 1],
  [60, 61, 'MemberLost', 1],
  [1, 3, 'BetterCandidate', 1],
])('an address that appears after %i s, and is taken after %i s for %s, makes %i moves', (seen, taken, because, moves) => {
  let second = 0
  const history = new History('n2', () => second * 1_000)
  const web = { address: '192.0.2.1' as Ip, service: 'shop/web', member: 'n1' }
  second = seen
  history.take({ type: 'owners', changes: [{ ...web, before: undefined, owner: 'n1', because: 'AnotherHolds' }] })
  second = taken
  history.take({ type: 'owners', changes: [{ ...web, before: 'n1', owner: 'n2', because }] })
  expect(history.moves()).toHaveLength(moves)
})
