import { u32 } from '@clarion/inet'
import type { WordRanges } from '../wire/bpf.ts'
import type { FrameMatch } from './frame-match.ts'

/** The BPF filter tests the ranges one by one, so more of them would cost each frame more than they save. */
export const MAX_RANGES = 16

/**
 * Approximates a match by a few ranges that a BPF filter can test. They cover the last 32-bit word of every key, so the filter
 * passes all frames that the match accepts, and perhaps some others.
 */
export function wordRangesOf({ offsets, width, set }: FrameMatch): WordRanges {
  const lastWordOffset = width - 4
  const words = [...new Set(set.map((key) => u32(key, lastWordOffset)))].sort((a, b) => a - b)
  const gapBefore = (i: number) => (words[i] ?? 0) - (words[i - 1] ?? 0)
  // The sorted words are split at their widest gaps. These are the indexes at which a further range begins.
  const starts = words
    .flatMap((_, i) => (i > 0 && gapBefore(i) > 1 ? [i] : []))
    .sort((a, b) => gapBefore(b) - gapBefore(a))
    .slice(0, MAX_RANGES - 1)
    .sort((a, b) => a - b)
  const ranges = [0, ...starts].map((start, i) => [words[start] ?? 0, words[(starts[i] ?? words.length) - 1] ?? 0] as const)
  return { offsets: offsets.map((offset) => offset + lastWordOffset), ranges: words.length === 0 ? [] : ranges }
}
