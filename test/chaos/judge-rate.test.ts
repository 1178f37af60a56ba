import { dice } from '@clarion/lab/sim/dice'
import { expect, test } from '@jest/globals'
import { ACCEPTED_RATE, ceilingOf, FALSE_ALARM_LEVEL, isBrief, judgeRate, type Pair } from './judge-rate.ts'

interface Counts {
  readonly both?: number
  readonly onlyOurs?: number
  readonly onlyReleased?: number
}

function judgeThousand({ both = 0, onlyOurs = 0, onlyReleased = 0 }: Counts): readonly string[] {
  const pairs = [
    ...Array<Pair>(both).fill({ ours: true, released: true }),
    ...Array<Pair>(onlyOurs).fill({ ours: true, released: false }),
    ...Array<Pair>(onlyReleased).fill({ ours: false, released: true }),
    ...Array<Pair>(1_000 - both - onlyOurs - onlyReleased).fill({ ours: false, released: false }),
  ]
  return judgeRate(pairs).map(({ kind }) => kind)
}

test.each<[Counts, readonly string[]]>([
  [{}, []],
  [{ onlyOurs: 7 }, []], // p = 1/128
  [{ onlyOurs: 8 }, ['AboveRelease']], // p = 1/256
  [{ onlyOurs: 8, both: 5 }, ['AboveRelease']],
  [{ onlyOurs: 10, onlyReleased: 1 }, []], // p = 12/2048
  [{ onlyOurs: 11, onlyReleased: 1 }, ['AboveRelease']], // p = 13/4096
  [{ onlyReleased: 100 }, []],
  [{ both: 19 }, []],
  [{ both: 20 }, ['AboveCeiling']],
  [{ onlyOurs: 20, onlyReleased: 40 }, ['AboveCeiling']],
  [{ onlyOurs: 1_000 }, ['AboveRelease', 'AboveCeiling']],
])('of 1,000 histories, the brief breaches %j give %j', (counts, kinds) => {
  expect(judgeThousand(counts)).toEqual(kinds)
})

test('the ceiling leaves more room for chance in a small run', () => {
  expect([30, 100, 200, 1_000, 100_000].map(ceilingOf)).toEqual([2, 4, 6, 19, 1_082])
})

test.each(['Unanswered', 'LongOutage', 'ClientMisled', 'Restless', 'Exception'])('%s is not judged by its rate', (kind) => {
  expect(isBrief({ kind, text: '' })).toBe(false)
})

/** Returns the share of 1,000 runs that fail. The two sides breach independently, which is the most noise that they can have. */
function shareOfFailedRuns(histories: number, ourRate: number, releasedRate: number): number {
  const random = dice(1)
  const drawPair = (): Pair => ({ ours: random() < ourRate, released: random() < releasedRate })
  const verdicts = Array.from({ length: 1_000 }, () => judgeRate(Array.from({ length: histories }, drawPair)))
  return verdicts.filter((breaches) => breaches.length > 0).length / verdicts.length
}

test.each([30, 200, 1_000])('equal code at the accepted rate hardly ever fails a run of %i', (histories) => {
  expect(shareOfFailedRuns(histories, ACCEPTED_RATE, ACCEPTED_RATE)).toBeLessThanOrEqual(2 * FALSE_ALARM_LEVEL)
})

test.each([
  ['has risen to 3 % at once', 0.03, 0.01, 0.97],
  ['has crept up to 3 %', 0.03, 0.03, 0.97],
  ['has risen from 0.1 % to 1.5 %', 0.015, 0.001, 0.8],
])('a run of 1,000 notices a rate that %s', (_, ourRate, releasedRate, power) => {
  expect(shareOfFailedRuns(1_000, ourRate, releasedRate)).toBeGreaterThan(power)
})
