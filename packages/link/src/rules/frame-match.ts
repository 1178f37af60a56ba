import { equalBytes } from '@clarion/inet'

/**
 * A filter that accepts a frame if the `width` bytes at one of `offsets` are in `set`. Offsets count from the frame's first byte.
 * The addon applies it, so that other frames cost no time in JavaScript.
 */
export interface FrameMatch {
  readonly offsets: readonly number[]
  readonly width: 4 | 16
  readonly set: readonly Uint8Array[]
}

/** Decides as native/match.c does. Simulated sockets use it, and tests compare the C code with it. */
export function frameMatches(match: FrameMatch, frame: Uint8Array): boolean {
  return match.offsets.some((offset) => {
    const bytes = frame.subarray(offset, offset + match.width)
    return bytes.length === match.width && match.set.some((key) => equalBytes(key, bytes))
  })
}
