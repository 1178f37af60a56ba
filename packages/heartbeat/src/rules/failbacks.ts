import type { Ip } from '@clarion/inet'
import { BETWEEN_FAILBACKS_MS, LONG_AGO } from './timing.ts'

const FAILBACKS_PER_BATCH = 25

/**
 * The failback state that all links of the node share. A failback returns an address to its best candidate. It is delayed, so that a loose
 * cable or a flapping pod moves the address only once.
 */
export class Failbacks {
  /**
   * For each address, since when this node has been a wanted (for example, uncordoned) candidate without losing the address to another
   * owner.
   */
  readonly candidateSince = new Map<Ip, number>()
  /** The last time at which this node was isolated, or stopped being less healthy than another. */
  unhealthyAt = LONG_AGO
  #batch = { at: LONG_AGO, count: 0 }

  /** Starts or ends the address's time in `candidateSince`. A time that is already running is kept. */
  noteCandidate(address: Ip, isCandidate: boolean, now: number): void {
    if (!isCandidate) this.candidateSince.delete(address)
    else if (!this.candidateSince.has(address)) this.candidateSince.set(address, now)
  }

  /** Rate-limits failbacks: counts one more against the current batch, and returns false if that batch is full. */
  takeTurn(now: number): boolean {
    if (now - this.#batch.at >= BETWEEN_FAILBACKS_MS) this.#batch = { at: now, count: 0 }
    return ++this.#batch.count <= FAILBACKS_PER_BATCH
  }
}
