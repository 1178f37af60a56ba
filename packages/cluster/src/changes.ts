import type { Clock } from '@clarion/program/clock'
import type { Change } from './cluster.ts'

/**
 * Collects changes from `begin` on, drops duplicates, and delivers them to all listeners as one batch in a later turn of the
 * event loop. While there is no listener, the changes are kept.
 */
export class Changes {
  readonly #clock: Clock
  readonly #pending = new Map<string, Change>()
  readonly #listeners = new Set<(changes: readonly Change[]) => void>()
  #isStarted = false
  #cancelTimer: (() => void) | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Adds a listener, and returns a function that removes it. */
  listen(listener: (changes: readonly Change[]) => void): () => void {
    this.#listeners.add(listener)
    this.#schedule()
    return () => void this.#listeners.delete(listener)
  }

  /** Starts collecting. Earlier changes are dropped, because a program reads all facts once after the first sync. */
  begin(): void {
    this.#pending.clear()
    this.#isStarted = true
  }

  add(changes: readonly Change[]): void {
    if (!this.#isStarted) return
    for (const change of changes) this.#pending.set(JSON.stringify(change), change)
    this.#schedule()
  }

  stop(): void {
    this.#isStarted = false
    this.#cancelTimer?.()
  }

  #schedule(): void {
    if (this.#listeners.size === 0 || this.#pending.size === 0 || this.#cancelTimer !== undefined) return
    this.#cancelTimer = this.#clock.after(0, () => {
      this.#cancelTimer = undefined
      if (this.#listeners.size === 0) return
      const changes = [...this.#pending.values()]
      this.#pending.clear()
      for (const listener of [...this.#listeners]) listener(changes)
    })
  }
}
