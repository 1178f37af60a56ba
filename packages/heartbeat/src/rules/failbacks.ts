import type { Ip } from '@clarion/inet'
import { BETWEEN_RETURNS_MS, LONG_AGO } from './timing.ts'

const RETURNS_AT_ONCE = 25

/** All links of the node share these facts for a failback. A loose cable or a flapping pod must move an address only once. */
export class Failbacks {
  /** Since when this node is an uncordoned candidate for each address, and has not lost it to another holder. */
  readonly candidateSince = new Map<Ip, number>()
  /** The last time at which this node was isolated, or stopped being less healthy than another. */
  unhealthyAt = LONG_AGO
  #portion = { at: LONG_AGO, count: 0 }

  noteCandidate(address: Ip, isCandidate: boolean, now: number): void {
    if (!isCandidate) this.candidateSince.delete(address)
    else if (!this.candidateSince.has(address)) this.candidateSince.set(address, now)
  }

  /** Counts one more address against the present portion. False: that portion is full. */
  takeTurn(now: number): boolean {
    if (now - this.#portion.at >= BETWEEN_RETURNS_MS) this.#portion = { at: now, count: 0 }
    return ++this.#portion.count <= RETURNS_AT_ONCE
  }
}
