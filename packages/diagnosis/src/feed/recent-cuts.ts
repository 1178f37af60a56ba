/**
 * Remembers which links were cut off. A cut shows only while a speaker on the other side knows that clients reach it, and one that has
 * stalled doubts that for some seconds. Without this memory, the page would flash "several owners" meanwhile.
 */
import type { Clock } from '@clarion/program'
import type { Absences } from '../ownership/absences.ts'

/** A speaker's doubt after a stall lasts about 4 s. If it lasts longer, its own link may have failed, and the former cut may be over. */
const REMEMBER_MS = 8_000

export class RecentCuts {
  /** The links that count as cut off while the split lasts, by node. */
  cutOff: Absences['cutOff'] = new Map()
  readonly #clock: Clock
  readonly #onForget: () => void
  #cancelForget: (() => void) | undefined

  constructor(clock: Clock, onForget: () => void) {
    this.#clock = clock
    this.#onForget = onForget
  }

  note({ cutOff, hasUnprovenCut }: Absences): void {
    this.cutOff = cutOff
    if (hasUnprovenCut) this.#cancelForget ??= this.#clock.after(REMEMBER_MS, this.#forget)
    else this.stop()
  }

  stop(): void {
    this.#cancelForget?.()
    this.#cancelForget = undefined
  }

  #forget = (): void => {
    this.#cancelForget = undefined
    this.cutOff = new Map()
    this.#onForget()
  }
}
