import { expect, test } from '@jest/globals'
import { indexFacts } from './restored-facts.ts'
import { findSideEffects } from './side-effects.ts'
import { type AddressTable, clusterOf } from './testing/cluster.ts'

const indexOf = (table: AddressTable) => indexFacts(clusterOf(table), undefined)

test.each<[string, AddressTable, AddressTable, readonly string[]]>([
  ['moves alone', { moved: 1, other: 3 }, { moved: 2, other: 3 }, []],
  [
    'frees an address',
    { moved: 1, other: undefined },
    { moved: 2, other: 1 },
    ['shop/other GetsAddress: it gets 192.0.2.1, which becomes free'],
  ],
  [
    'leaves a sharer',
    { moved: 1, other: 1 },
    { moved: 2, other: 1 },
    [
      'shop/moved StopsSharing: it stops sharing an address with shop/other',
      'shop/other StopsSharing: it stops sharing an address with shop/moved',
    ],
  ],
  [
    'joins a sharer',
    { moved: 1, other: 2 },
    { moved: 2, other: 2 },
    [
      'shop/moved StartsSharing: it begins to share an address with shop/other',
      'shop/other StartsSharing: it begins to share an address with shop/moved',
    ],
  ],
  ['keeps its sharer', { moved: 1, other: 1 }, { moved: 1, other: 1 }, []],
  ['changes its pool', { moved: 1 }, { moved: 101 }, ['shop/moved ChangesPool: it changes from pool lan to pool dmz']],
  ['had no address', { moved: undefined }, { moved: 1 }, []],
  ['has no address yet', { moved: 1 }, { moved: undefined }, []],
  ['is deleted while another is created', { moved: 1 }, { other: 1 }, []],
])('the side effects of a Service that %s', (_, without, after, expected) => {
  const effects = findSideEffects(['shop/other', 'shop/moved'], new Set(['shop/moved']), indexOf(without), indexOf(after))
  expect(effects.map(({ service, effect, message }) => `${service} ${effect}: ${message}`)).toEqual(expected)
})
