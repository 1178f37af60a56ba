/**
 * Counts how many times the heartbeats of other nodes have stopped lately without notice. If that happens again and again, the node stalls
 * or has a loose cable, and the operator must know.
 */
import { LOSSES_WITHIN_MS, type NodeLosses } from '@clarion/core'

/** Limits the memory for losses, because node names come from the network, and a flapping cable causes a loss every second. */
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

  /** Returns each node's number of recent losses. A stalled node is lost on all its links at once, so only its worst link is counted. */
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
