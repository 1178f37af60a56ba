/**
 * Paces the lists that broken watches of the configuration cause. The first break is listed at once. If further ones follow, each list
 * waits longer, and the leader assigns nothing meanwhile.
 *
 * A watch that breaks as soon as it opens would then stop all assignments. So from the fourth list in a row on, the leader polls: it lists
 * every 10 s, and gets a turn of 2 s after each list, whatever the watches do.
 */
import type { Clock } from '@clarion/program'

/** The time between the first lists in a row and their successors. */
const FIRST_GAPS_MS = [1_000, 2_000, 4_000]
const POLL_GAP_MS = 10_000
const TURN_MS = 2_000
/** A break that comes so long after the last list begins a new row. */
const CALM_MS = 30_000

export class BrokenWatches {
  readonly #clock: Clock
  readonly #onChange: () => void
  /** Whether a watch has broken since the last list began. A running list may be past that kind already. */
  #hasBroken = false
  #listsInRow = 0
  #listEndedAt = Number.NEGATIVE_INFINITY
  #cancelTimer = (): void => {}

  /** `onChange` is called when a break or the passing of time may have changed `mustPause` or `isListDue`. */
  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  mustPause(): boolean {
    return this.#hasBroken && this.#clock.now() >= this.#turnEndsAt()
  }

  isListDue(): boolean {
    return this.#hasBroken && this.#clock.now() >= this.#nextListAt()
  }

  noteBreak(): void {
    this.#hasBroken = true
    this.#setTimer()
    this.#onChange()
  }

  /** Must be called for every list of the configuration, because each covers the breaks before it. */
  noteListBegun(): void {
    this.#hasBroken = false
    this.#cancelTimer()
    if (this.#clock.now() >= this.#listEndedAt + CALM_MS) this.#listsInRow = 0
  }

  /** Must be called only for a list that a break has caused. */
  noteListEnded(): void {
    this.#listsInRow++
    this.#listEndedAt = this.#clock.now()
    this.#setTimer()
  }

  #turnEndsAt(): number {
    return this.#listEndedAt + (this.#listsInRow > FIRST_GAPS_MS.length ? TURN_MS : 0)
  }

  #nextListAt(): number {
    return this.#listEndedAt + (FIRST_GAPS_MS[this.#listsInRow - 1] ?? POLL_GAP_MS)
  }

  #setTimer(): void {
    this.#cancelTimer()
    const now = this.#clock.now()
    const nextChangeAt = [this.#turnEndsAt(), this.#nextListAt()].find((at) => at > now)
    if (!this.#hasBroken || nextChangeAt === undefined) return
    this.#cancelTimer = this.#clock.after(nextChangeAt - now, () => {
      this.#setTimer()
      this.#onChange()
    })
  }
}
