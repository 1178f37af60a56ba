/** Counts how often other nodes were lost lately. A node that is lost again and again stalls, or has a loose cable, and the operator must know. */
import { LOSSES_WITHIN_MS, type NodeLosses } from '@clarion/core'

/** Names come from outside, and a flapping cable is lost every second. */
const MAX_KEPT = 1_000

interface Loss {
  readonly node: string
  readonly link: string
  readonly at: number
}

export class Losses {
  readonly #now: () => number
  #losses: readonly Loss[] = []

  constructor(now: () => number) {
    this.#now = now
  }

  note(node: string, link: string): void {
    this.#losses = [...this.#losses.slice(1 - MAX_KEPT), { node, link, at: this.#now() }]
  }

  /** A node that stalls is lost on each of its links, so the link with the most losses counts. */
  list(): readonly NodeLosses[] {
    this.#losses = this.#losses.filter(({ at }) => this.#now() - at < LOSSES_WITHIN_MS)
    const countOf = (losses: readonly Loss[]): number =>
      Math.max(
        ...Map.groupBy(losses, ({ link }) => link)
          .values()
          .map(({ length }) => length),
      )
    return Array.from(
      Map.groupBy(this.#losses, ({ node }) => node),
      ([node, losses]) => ({ node, count: countOf(losses) }),
    )
  }
}
