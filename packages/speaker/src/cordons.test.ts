import type { TableEntry } from '@clarion/core'
import { expect, test } from '@jest/globals'
import { ip } from '../../inet/src/testing/addresses.ts'
import { findGaps, isDistantCordon } from './cordons.ts'

const address = ip('192.0.2.1')
const candidates = [...'abcdefghij']
const ENTRY: TableEntry = { address, rankedBy: address, service: 'web/shop', interfaces: 'all', candidates }
const cordon = (nodes: string, entry = ENTRY): TableEntry => ({
  ...entry,
  lasting: candidates.filter((node) => !nodes.includes(node)),
})
const PREFERRING = { ...ENTRY, preferred: candidates.toReversed() }
const TERMINATING = { ...ENTRY, terminating: ['a'] }

test.each([
  ['a cordon of the sixth candidate', ENTRY, cordon('f'), true],
  ['its end', cordon('f'), ENTRY, true],
  ['a cordon of the fifth candidate', ENTRY, cordon('e'), false],
  ['a cordon of the fifth uncordoned candidate', cordon('a'), cordon('af'), false],
  ['a cordon of a preferred node', PREFERRING, cordon('j', PREFERRING), false],
  ['a cordon of the link owner', ENTRY, cordon('h'), false],
  ['the end of a cordon beside a cordoned link owner', cordon('fh'), cordon('h'), false],
  ['a cordon of this node', ENTRY, cordon('i'), false],
  ['a cordon while pods terminate', TERMINATING, cordon('f', TERMINATING), false],
  ['a cordon with another change', ENTRY, { ...cordon('f'), interfaces: ['eth1'] }, false],
  ['the same entry, which is ranked again', PREFERRING, PREFERRING, false],
])('node i, with h as the link owner, classifies %s', (_, before, now, isDistant) => {
  expect(isDistantCordon(before, now, ['h'], 'i')).toBe(isDistant)
})

test('a list in another order has no gaps', () => {
  expect(findGaps({ ...ENTRY, lasting: ['b', 'a'] })).toBeUndefined()
})
