/**
 * Measures each failover: from the last heartbeat of the node that had the address to this node's first gratuitous announcement, which a
 * rate limit may delay.
 */
import type { Ip } from '@clarion/inet'
import type { Clock } from '@clarion/program'
import type { FromWorker } from '../../protocol.ts'
import type { Cause } from './causes.ts'
import { REPORT_OUTAGES_AFTER_MS } from './timing.ts'

export class Outages {
  readonly #clock: Clock
  readonly #report: (message: FromWorker) => void
  /** The failovers whose announcement has not been sent yet. `since` is the time of the lost node's last heartbeat. */
  readonly #running = new Map<Ip, { readonly link: string | undefined; readonly since: number }>()
  /** The measured times, in milliseconds, that have not been reported yet. */
  #ended = new Map<Ip, number>()

  constructor(clock: Clock, report: (message: FromWorker) => void) {
    this.#clock = clock
    this.#report = report
  }

  /**
   * Starts measuring when this node takes an address from a silent node, and cancels when it takes or gives up the address on that link for
   * another reason. `silentMs` is infinite, and nothing is measured, if the lost node was only ever heard by other nodes.
   */
  noteCause(address: Ip, { link, silentMs = Number.POSITIVE_INFINITY }: Cause): void {
    if (Number.isFinite(silentMs)) this.#running.set(address, { link, since: this.#clock.now() - silentMs })
    else if (this.#running.get(address)?.link === link) this.#running.delete(address)
  }

  noteAnnounced(address: Ip, link: string): void {
    const running = this.#running.get(address)
    if (running?.link !== link) return
    this.#running.delete(address)
    if (this.#ended.size === 0) this.#clock.after(REPORT_OUTAGES_AFTER_MS, this.#flush)
    this.#ended.set(address, this.#clock.now() - running.since)
  }

  #flush = (): void => {
    this.#report({ type: 'outages', outagesMs: this.#ended })
    this.#ended = new Map()
  }
}
