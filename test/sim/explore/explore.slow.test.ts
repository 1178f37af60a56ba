/** A part of the search. `npm run test:search` plays all of it. */
import { inElectionOrder } from '@clarion/core'
import { ipOf, rank } from '@clarion/lab/sim/speaker'
import { expect, test } from '@jest/globals'
import { servicesOf } from '../../chaos/cluster.ts'
import { Facts, parseHistory } from '../../chaos/history.ts'
import { historyOf, judgeCase, listCases, OFFSETS_MS } from './explore.ts'
import { SmallLan } from './lan.ts'

const CASES = [...listCases(OFFSETS_MS)]
/** A prime, so that the part has all faults and all offsets. */
const EVERY = 373

function listBreaches(cases: typeof CASES) {
  return cases.flatMap((one) => {
    const breach = judgeCase(one, new SmallLan(one, () => {}).play())
    return breach === undefined ? [] : [`${breach}: ${historyOf(one).join('; ')}`]
  })
}

test('a sample of all pairs of faults has no breach', () =>
  expect(listBreaches(CASES.filter((_, i) => i % EVERY === 0))).toEqual([]))

test('no pair of a short pause of the holder and a cut of the next node has a breach', () => {
  const isChosen = ({ faults }: (typeof CASES)[number]) =>
    /^(pause n1 600,uplink-cut n2 600|uplink-cut n2 2600,pause n1 600)$/.test(
      faults.map(({ kind, nodes, ms }) => `${kind} ${nodes} ${ms}`).join(),
    )
  expect(CASES.filter(isChosen)).toHaveLength(8 * OFFSETS_MS.length)
  expect(listBreaches(CASES.filter(isChosen))).toEqual([])
})

test('a node that hears for a moment between two faults takes nothing', () => {
  const cases = [...listCases([2_640])].filter(({ faults }) => faults.every(({ kind }) => kind === 'deaf'))
  expect(cases).not.toHaveLength(0)
  expect(listBreaches(cases)).toEqual([])
})

test('a case is a history for whole speakers, with the same order of candidates', () => {
  const history = parseHistory(CASES.slice(-1).flatMap(historyOf).join('\n'))
  const [address = ''] = servicesOf(new Facts(history)).flatMap(({ ips }) => ips)
  expect(inElectionOrder(ipOf(address), ['n3', 'n2', 'n1'], rank)).toEqual(['n1', 'n2', 'n3'])
})
