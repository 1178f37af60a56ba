import { expect, test } from '@jest/globals'
import type { Span } from '../instruments/stalls.ts'
import { discountStalls, measureWithoutStalls } from './discount-stalls.ts'
import type { Breach } from './history.ts'

const ip = '192.0.2.128'
const span = (from: number, until: number): Span => ({ from, until })
const gap = (from: number, until: number): Breach => ({ breach: 'NobodyAnswered', ip, from, until, ms: until - from })
const overlap = (from: number, until: number): Breach => ({
  breach: 'TwoAnswerers',
  ip,
  macs: ['a', 'b'],
  from,
  until,
  ms: until - from,
})

test.each([
  ['no stall', [], 1_000],
  ['stalls before and after it', [span(0, 900), span(2_100, 3_000)], 1_000],
  ['stalls across its ends', [span(1_900, 2_500), span(500, 1_200)], 700],
  ['stalls of two programs at once', [span(1_100, 1_500), span(1_200, 1_300), span(1_400, 1_600)], 500],
  ['a stall all the time', [span(0, 3_000)], 0],
])('a second with %s', (_, stalls, ms) => {
  expect(measureWithoutStalls(span(1_000, 2_000), stalls)).toBe(ms)
})

test('a gap stays a breach unless stalls explain its excess', () => {
  const breaches = [gap(1_000, 1_750)]
  expect(discountStalls(breaches, [span(1_100, 1_350)], 500)).toEqual([])
  expect(discountStalls(breaches, [span(1_100, 1_349)], 500)).toMatchObject([{ ms: 501 }])
  expect(discountStalls(breaches, [span(0, 1_000)], 500)).toEqual(breaches)
})

test('two answerers are excused only around a stall that is long enough to move the IP', () => {
  const long = [span(700, 1_200)]
  expect(discountStalls([overlap(1_000, 2_500)], long, 0)).toEqual([])
  expect(discountStalls([overlap(1_000, 3_000)], long, 0)).toMatchObject([{ ms: 300 }])
  expect(discountStalls([overlap(1_000, 1_100)], [span(900, 1_000)], 0)).toMatchObject([{ ms: 100 }])
})

test('no stall excuses a recording without frames', () => {
  expect(discountStalls([{ breach: 'NothingHeard', ip }], [span(0, 9_000)], 500)).toHaveLength(1)
})
