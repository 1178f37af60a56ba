/**
 * Follows the takeovers that this node has made while its link seemed to be cut off. Such a node takes all addresses, because the others
 * look dead to it. But so does the last survivor on a quiet LAN, and only what happens next tells them apart:
 *
 *     what happens                                            the move is
 *     clients reach the link within seconds                   reported as any other
 *     nothing, for some seconds                               reported as Unconfirmed
 *     another node turns out to have the address              Withdrawn, or never reported
 *     the gateway answers again, and this node keeps it       Withdrawn, and reported anew with the present time
 *     the link works again otherwise, and this node keeps it  left Unconfirmed, because its time is unknown
 */
import type { Ip } from '@clarion/inet'
import type { Observed } from '../l2/observed.ts'
import type { KeptMove } from './kept-move.ts'

/** A takeover is reported after this time even if it is still in doubt. By then the other speakers can tell whether this node is cut off. */
const REPORT_AFTER_MS = 3_000
/** Two owners that hear each other again have settled within this time which of them keeps the address. */
const SETTLED_WITHIN_MS = 1_500

interface Takeover {
  readonly move: KeptMove
  readonly link: string
  /** The node whose return shows that the cut has ended. That is the former owner, unless it is on our side of the cut. */
  readonly awaited: string
  /** When that node was last known to be silent on the link. */
  silentAt: number
}

/** The moves that the history must add, and those that it has already and must take back. */
export interface MoveNews {
  readonly added: readonly KeptMove[]
  readonly withdrawn: readonly KeptMove[]
}

export class DoubtfulTakeovers {
  readonly #observed: Pick<Observed, 'silent' | 'links' | 'reachesClients'>
  readonly #takeovers = new Map<Ip, Takeover>()

  constructor(observed: Pick<Observed, 'silent' | 'links' | 'reachesClients'>) {
    this.#observed = observed
  }

  /** Keeps a move to this node if it is in doubt, and returns whether it is. A node that says goodbye is certainly gone. */
  keepIfDoubtful(move: KeptMove, link: string): boolean {
    const { silent, reachesClients } = this.#observed
    if (move.because === 'MemberLeft' || reachesClients(link) !== false) return false
    const latest = silent.latestOn(link)
    if (latest?.isDoubtful !== true) return false
    const awaited = silent.isSilentOn(move.from, link) ? move.from : latest.node
    this.#takeovers.set(move.address, { move, link, awaited, silentAt: move.at })
    return true
  }

  /** Whether the history has yet to get this move. */
  isHeldBack = (move: KeptMove): boolean => this.#takeovers.get(move.address)?.move === move && move.doubt === undefined

  /** Ends the takeover of an address that this node has given up, and returns its move. `doubt` is set if that was reported. */
  withdraw(address: Ip): KeptMove | undefined {
    const move = this.#takeovers.get(address)?.move
    this.#takeovers.delete(address)
    if (move?.doubt !== undefined) move.doubt = 'Withdrawn'
    return move
  }

  /** Applies the table above. It must be called regularly. */
  review(now: number): MoveNews {
    const added: KeptMove[] = []
    const withdrawn: KeptMove[] = []
    for (const [address, takeover] of this.#takeovers) {
      const { move, link, awaited } = takeover
      if (this.#observed.silent.isSilentOn(awaited, link)) takeover.silentAt = now
      const reachesClients = this.#observed.reachesClients(link) === true
      const isSettled = reachesClients || now - takeover.silentAt >= SETTLED_WITHIN_MS
      if (isSettled) this.#takeovers.delete(address)

      if (move.doubt === undefined && (isSettled || now - move.at >= REPORT_AFTER_MS)) {
        if (!isSettled) move.doubt = 'Unconfirmed'
        added.push(move)
      } else if (reachesClients && this.#hasGateway(link)) {
        added.push({ ...move, at: now, outageMs: null, doubt: undefined })
        move.doubt = 'Withdrawn'
        withdrawn.push(move)
      }
    }
    return { added, withdrawn }
  }

  #hasGateway(link: string): boolean {
    return this.#observed.links().counting.some(({ name, gateways }) => name === link && gateways.length > 0)
  }
}
