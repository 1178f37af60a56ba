/** Cases of the search in which the NIC of a standby stalls. The holder n1 is well, so the address must stay there. */
import { expect, test } from '@jest/globals'
import { judgeCase, OFFSETS_MS } from './explore.ts'
import { FAULTS_BEGIN_MS, SmallLan } from './lan.ts'

const [TWO, THREE] = [
  ['n1', 'n2'],
  ['n1', 'n2', 'n3'],
]
const STALL = { kind: 'stalled', nodes: ['n2'], at: FAULTS_BEGIN_MS, ms: 2_600 } as const

test.each([
  ['it turns deaf', TWO, { kind: 'deaf', nodes: ['n2'], ms: 600 }],
  ['both cables are pulled', TWO, { kind: 'cable-out', nodes: TWO, ms: 600 }],
  ['the holder pauses', TWO, { kind: 'pause', nodes: ['n1'], ms: 600 }],
  ['all uplinks are cut', THREE, { kind: 'uplink-cut', nodes: THREE, ms: 2_600 }],
] as const)('a stalled standby causes no breach when %s', (_, nodes, second) => {
  const breaching = OFFSETS_MS.filter((ms) => {
    const one = { nodes, hasGateway: true, faults: [STALL, { ...second, at: FAULTS_BEGIN_MS + ms }] }
    return judgeCase(one, new SmallLan(one, () => {}).play()) !== undefined
  })
  expect(breaching).toEqual([])
})

test('an announcement that has waited in the queue counts as a move, and is reported as its limit', () => {
  const one = { nodes: TWO, hasGateway: true, faults: [STALL, { ...STALL, kind: 'deaf' } as const] }
  const [outcome, excuses] = [new SmallLan(one, () => {}).play(), []]
  expect([outcome.score.moves, judgeCase(one, outcome, excuses)]).toEqual([2, undefined])
  expect(excuses).toEqual([expect.stringContaining('waited in a stalled queue')])
})
