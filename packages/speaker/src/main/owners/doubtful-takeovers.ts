/**
 * Follows the takeovers that this node has made while it may have been cut off. Such a node takes all addresses, because the others
 * look dead to it. But so does the last survivor on a quiet LAN, and only what happens next tells them apart:
 *
 *     what happens                                            the move is
 *     clients reach the link within seconds                   reported as any other
 *     nothing, for some seconds                               reported as Unconfirmed
 *     another node turns out to have the address              Withdrawn, or never reported
 *     the gateway answers again, and this node keeps it       Withdrawn, because clients learn of it only later
 *     the link works again otherwise, and this node keeps it  left Unconfirmed, because its time is unknown
 */
import type { Ip } from '@clarion/inet'
import type { Observed } from '../l2/observed.ts'
import type { KeptMove } from './kept-move.ts'

/** A takeover is reported after this time even if it is still in doubt. By then the other speakers can tell whether this node is cut off. */
const REPORT_AFTER_MS = 3_000
/** A link notices its own cut within this time after a takeover. Until then it may still say that clients reach it. */
const NOTICES_CUT_WITHIN_MS = 1_000

export interface Surroundings {
  readonly node: string
  readonly observed: Pick<Observed, 'silent' | 'links' | 'reachesClients'>
  /** Returns the nodes that should run a speaker. */
  readonly speakerNodes: () => readonly string[]
  /** Whether this speaker has only just started. It cannot yet say whom it misses, so nobody could tell that it is cut off. */
  readonly isStarting: () => boolean
}

interface Takeover {
  readonly move: KeptMove
  readonly link: string
  /** When the link last missed a speaker, which could have had the address meanwhile. */
  splitAt: number
}

/** The moves that the history must add, and those that it has already and must take back. */
export interface MoveNews {
  readonly added: readonly KeptMove[]
  readonly withdrawn: readonly KeptMove[]
}

export class DoubtfulTakeovers {
  readonly #surroundings: Surroundings
  readonly #takeovers = new Map<Ip, Takeover>()

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings
  }

  /** Keeps a move to this node if it is in doubt, and returns whether it is. */
  keepIfDoubtful(move: KeptMove, link: string): boolean {
    if (this.#isCertain(move, link)) return false
    this.#takeovers.set(move.address, { move, link, splitAt: move.at })
    return true
  }

  #isCertain({ from, because }: KeptMove, link: string): boolean {
    const { silent, reachesClients } = this.#surroundings.observed
    // Without heartbeats a speaker never learns whether clients reach it.
    if (reachesClients(link) === undefined) return true
    // A loss can be the first sign of our own cut, so what we knew about the link before does not count.
    if (because === 'MemberLost') return silent.hasFailedOn(from, link)
    return reachesClients(link) === true || this.#hearsAllSpeakers(link)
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
      const { move, link } = takeover
      if (now - move.at < NOTICES_CUT_WITHIN_MS) continue
      if (!this.#hearsAllSpeakers(link)) takeover.splitAt = now
      const reachesClients = this.#surroundings.observed.reachesClients(link) === true
      const isSettled = reachesClients || now - takeover.splitAt >= REPORT_AFTER_MS
      if (isSettled) this.#takeovers.delete(address)

      const isOverdue = now - move.at >= REPORT_AFTER_MS && !this.#surroundings.isStarting()
      if (move.doubt === undefined && (isSettled || isOverdue)) {
        if (!isSettled) move.doubt = 'Unconfirmed'
        added.push(move)
      } else if (reachesClients && this.#hasGateway(link)) {
        move.doubt = 'Withdrawn'
        withdrawn.push(move)
      }
    }
    return { added, withdrawn }
  }

  /** Whether the LAN is in one piece. That has to do where the gateway ignores probes, because no link knows there that clients reach it. */
  #hearsAllSpeakers(link: string): boolean {
    const { node, observed, speakerNodes } = this.#surroundings
    const heard = new Set(observed.silent.heardOn(link))
    return heard.size > 0 && speakerNodes().every((other) => other === node || heard.has(other))
  }

  #hasGateway(link: string): boolean {
    return this.#surroundings.observed.links().counting.some(({ name, gateways }) => name === link && gateways.length > 0)
  }
}
