import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { findLostNodes } from './report-lost.ts'

const NODES = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
const rank = (reporter: string, lost: string) => String((NODES.indexOf(reporter) + NODES.indexOf(lost)) % NODES.length)

test('the first three of a majority report a known speaker that none of them hears, and nobody else reports anything', () => {
  const some = fc.subarray(NODES)
  fc.assert(
    fc.property(some, fc.subarray(NODES, { maxLength: 3 }), some, (speakers, dead, known) => {
      const living = speakers.filter((node) => !dead.includes(node))
      const reportOf = (self: string) => {
        const heard = NODES.filter((node) => node !== self && !dead.includes(node))
        return findLostNodes({ self, speakers: new Set(speakers), heard, known, rank }).lost
      }
      for (const node of NODES) {
        const isDue = [speakers, dead, known].every((list) => list.includes(node)) && living.length > speakers.length / 2
        const first = living.toSorted((a, b) => rank(a, node).localeCompare(rank(b, node))).slice(0, isDue ? 3 : 0)
        expect(living.filter((self) => reportOf(self).includes(node))).toEqual(first.sort())
      }
    }),
    { numRuns: 300 },
  )
})

test('a speaker forgets all nodes when it has only half of them', () => {
  const speakers = new Set(['a', 'b', 'c', 'd'])
  expect(findLostNodes({ self: 'a', speakers, heard: ['b'], known: ['b', 'c', 'd'], rank })).toEqual({ lost: [], known: [] })
})
