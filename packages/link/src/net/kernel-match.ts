import type { FrameMatch } from '../rules/frame-match.ts'
import { wordRangesOf } from '../rules/word-ranges.ts'
import { frameFilter } from '../wire/bpf.ts'
import { PACKET_STATISTICS, SOL_PACKET } from './linux.ts'
import type { NativeSocket } from './native.ts'

/**
 * Applies a `FrameMatch` to a packet socket, in two stages. A BPF filter drops most unwanted frames before they wake the program,
 * which would cost 10 µs each. The addon drops the rest.
 *
 * The kernel does not count what a filter drops. So a second socket without the match, which is never read, counts all frames,
 * and the difference is the number of unmatched ones.
 */
export class KernelMatch {
  readonly #socket: NativeSocket
  readonly #etherType: number
  readonly #openCounter: () => NativeSocket
  #counter: NativeSocket | undefined
  /** The difference that is not reported yet. It is negative while the main socket has counted a frame before the second one. */
  #unmatched = 0

  constructor(socket: NativeSocket, etherType: number, openCounter: () => NativeSocket) {
    this.#socket = socket
    this.#etherType = etherType
    this.#openCounter = openCounter
  }

  /** Replaces the match. With undefined, all frames of the EtherType pass. */
  set(match: FrameMatch | undefined): void {
    if (match === undefined) {
      this.#socket.attachFilter(frameFilter(this.#etherType))
      this.#socket.match()
      return
    }
    this.#counter ??= this.#startCounting()
    this.#socket.match(Uint32Array.from(match.offsets), match.width, concatKeys(match.set, match.width))
    this.#socket.attachFilter(frameFilter(this.#etherType, wordRangesOf(match)))
  }

  /**
   * Counts the frames that the kernel has discarded since the last call: `dropped` for a full queue, `unmatched` by the filter.
   */
  counts(): { readonly dropped: number; readonly unmatched: number } {
    const own = takeStatistics(this.#socket)
    this.#unmatched += this.#counter === undefined ? 0 : takeStatistics(this.#counter).frames - own.frames
    const unmatched = Math.max(0, this.#unmatched)
    this.#unmatched -= unmatched
    return { dropped: own.dropped, unmatched }
  }

  close(): void {
    this.#counter?.close()
  }

  /** Opens the second socket, and resets the main one's count. A failure is ignored, because it only costs a statistic. */
  #startCounting(): NativeSocket | undefined {
    try {
      const counter = this.#openCounter()
      takeStatistics(this.#socket)
      return counter
    } catch {
      return undefined
    }
  }
}

/** Reads struct tpacket_stats, which resets the kernel's counters. */
function takeStatistics(socket: NativeSocket): { readonly frames: number; readonly dropped: number } {
  const stats = socket.getOption(SOL_PACKET, PACKET_STATISTICS, 8)
  const view = new DataView(stats.buffer, stats.byteOffset)
  return { frames: view.getUint32(0, true), dropped: view.getUint32(4, true) }
}

function concatKeys(keys: readonly Uint8Array[], width: number): Uint8Array {
  const all = new Uint8Array(keys.length * width)
  keys.forEach((key, i) => {
    all.set(key, i * width)
  })
  return all
}
