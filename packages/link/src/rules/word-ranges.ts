import { u32 } from '@clarion/inet'
import type { WordRanges } from '../wire/bpf.ts'
import type { FrameMatch } from './frame-match.ts'

/** More would cost each frame more than they save. */
export const MAX_RANGES = 16

/** The last words of all keys, and of some others between them: every frame that the match accepts has one of these. */
export function wordRangesOf({ offsets, width, set }: FrameMatch): WordRanges {
  const last = width - 4
  const words = [...new Set(set.map((key) => u32(key, last)))].sort((a, b) => a - b)
  const gapBefore = (i: number) => (words[i] ?? 0) - (words[i - 1] ?? 0)
  const starts = words
    .flatMap((_, i) => (i > 0 && gapBefore(i) > 1 ? [i] : []))
    .sort((a, b) => gapBefore(b) - gapBefore(a))
    .slice(0, MAX_RANGES - 1)
    .sort((a, b) => a - b)
  const ranges = [0, ...starts].map((start, i) => [words[start] ?? 0, words[(starts[i] ?? words.length) - 1] ?? 0] as const)
  return { offsets: offsets.map((offset) => offset + last), ranges: words.length === 0 ? [] : ranges }
}
