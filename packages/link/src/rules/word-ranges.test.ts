import { toHex } from '@clarion/inet'
import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { MAX_RANGES, wordRangesOf } from './word-ranges.ts'

const key = (word: number, width: 4 | 16) => {
  const bytes = new Uint8Array(width).fill(7)
  new DataView(bytes.buffer).setUint32(width - 4, word)
  return bytes
}
const rangesOf = (words: readonly number[]) =>
  wordRangesOf({ offsets: [38], width: 4, set: words.map((word) => key(word, 4)) }).ranges

test('few addresses have ranges of their own, neighbours share one', () => {
  expect(rangesOf([0xc000_0266, 0xc000_0264, 0xc000_0265, 0xffff_ffff, 7])).toEqual([
    [7, 7],
    [0xc000_0264, 0xc000_0266],
    [0xffff_ffff, 0xffff_ffff],
  ])
  expect(rangesOf([])).toEqual([])
})

test('many addresses leave out the widest gaps', () => {
  const words = Array.from({ length: 100 }, (_, i) => 10 * i + (i > 50 ? 5_000 : 0))
  const ranges = rangesOf(words)
  expect(ranges).toHaveLength(MAX_RANGES)
  expect(ranges.some(([from, to]) => from <= 3_000 && 3_000 <= to)).toBe(false)
})

test('each word is in a range, and ranges ascend', () => {
  const anyWord = fc.oneof(fc.nat(100), fc.integer({ min: 0, max: 0xffff_ffff }))
  fc.assert(
    fc.property(fc.array(anyWord, { maxLength: 60 }), fc.constantFrom<4 | 16>(4, 16), (words, width) => {
      const { offsets, ranges } = wordRangesOf({ offsets: [20, 30], width, set: words.map((word) => key(word, width)) })
      expect(offsets).toEqual([20 + width - 4, 30 + width - 4])
      for (const word of words) expect(ranges.some(([from, to]) => from <= word && word <= to)).toBe(true)
      const ends = ranges.flat()
      expect(ends).toEqual(ends.toSorted((a, b) => a - b))
      for (const end of ends) expect(words.map((word) => toHex(key(word, 4)))).toContain(toHex(key(end, 4)))
      expect(ranges.length).toBeLessThanOrEqual(MAX_RANGES)
    }),
  )
})
