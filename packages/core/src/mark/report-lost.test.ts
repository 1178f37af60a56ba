import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { findLostNodes, NO_LOST_REPORT } from './report-lost.ts'

const NODES = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
const rank = (reporter: string, lost: string) => String((NODES.indexOf(reporter) + NODES.indexOf(lost)) % NODES.length)

test('the first three of a majority report a known speaker that none of them hears, and nobody else reports anything', () => {
  const some = fc.subarray(NODES)
  fc.assert(
    fc.property(some, fc.subarray(NODES, { maxLength: 3 }), some, (speakers, dead, known) => {
      const living = speakers.filter((node) => !dead.includes(node))
      const reportOf = (self: string) => {
        const heard = NODES.filter((node) => node !== self && !dead.includes(node))
        const heardAt = new Map(known.map((node) => [node, 0]))
        return findLostNodes(
          { self, speakers: new Set(speakers), isNotReady: () => false, heard, rank, now: 1 },
          { ...NO_LOST_REPORT, heardAt },
        ).lost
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

/** Speaker a of four hears all others at first. Returns its report after each step; a letter stands for a node. */
function follow(steps: Readonly<Record<number, string>>, notReady = ''): readonly string[] {
  const isNotReady = (node: string) => notReady.includes(node)
  let last = NO_LOST_REPORT
  const reports = Object.entries({ 0: 'bcd', ...steps }).map(([ms, heard]) => {
    last = findLostNodes({ self: 'a', speakers: new Set('abcd'), isNotReady, heard: [...heard], rank, now: Number(ms) }, last)
    return last.lost.join('')
  })
  return reports.slice(1)
}

test.each<[string, Record<number, string>, string[]]>([
  ['comes with the majority after a stall', { 1000: 'b', 4000: 'bc' }, ['', 'd']],
  ['stays through a stall, and no longer', { 500: 'bc', 1000: 'b', 4000: 'b', 4001: 'b' }, ['d', 'd', 'd', '']],
  ['ends during a stall if the node is heard', { 500: 'bc', 1000: 'd' }, ['d', '']],
  ['is not delayed by several stalls', { 1000: 'b', 3000: 'bcd', 4000: 'b', 6000: 'bc' }, ['', '', '', 'd']],
  ['waits 5 s for the last port of a switch', { 1000: '', 4001: 'bc', 9000: 'bc', 9001: 'bc' }, ['', '', '', 'd']],
  ['does not wait for a node that was heard since', { 1000: '', 5000: 'bcd', 6000: 'bc' }, ['', '', 'd']],
])('a report %s', (_, steps, reports) => expect(follow(steps)).toEqual(reports))

test.each([
  ['', 'd'],
  ['d', 'cd'],
  ['b', 'd'],
  ['bd', 'cd'],
])('c dies after d, and Kubernetes has given up "%s": the report has %s', (notReady, report) => {
  expect(follow({ 1000: 'bc', 2000: 'b' }, notReady)).toEqual(['d', report])
})
