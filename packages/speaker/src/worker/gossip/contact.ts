/**
 * Finds out quickly whether this node still reaches any gossip member. A failed gossip probe leaves open which of the two nodes is at
 * fault, and gossip needs many seconds to declare all members dead. So after a failed probe the members are dialled in turn until one
 * answers. Every ack or nack counts as contact, however late, because a congested network is no fault of this node.
 *
 *     InTouch ── a probe fails or is overdue ──▶ InDoubt ── 1.5 probe intervals ──▶ OutOfTouch     Any answer leads back to InTouch.
 *
 * To dial a member is to exchange member lists with it over TCP. A suspect is a member that has missed a probe, but is not declared dead
 * yet. gossip.ts feeds this class, and lifecycle.ts reads `state` to tell whether this node is the one that is cut off.
 */
import type { Clock } from '@clarion/program'
import type { Member } from 'memberlist-ts'

export type ContactState = 'InTouch' | 'InDoubt' | 'OutOfTouch'

/**
 * The state InDoubt lasts this many probe intervals. When the network fails for all nodes, each has a failed probe within one interval, so
 * all are InDoubt before the first is OutOfTouch.
 */
const DOUBT_INTERVALS = 1.5
/**
 * A node is also InDoubt after this many probe intervals without any answer, by when the next probe should have failed. A node that was
 * suspected probes more slowly, and must not get there later because of that.
 */
const OVERDUE_INTERVALS = 2
/**
 * A node that is InDoubt dials each member at most twice a second, and at most ten members a second. It does not slow down when it is
 * OutOfTouch: after a network failure of all nodes, a node that recovered later than the others would lose its addresses.
 */
const DIAL_AGAIN_MS = 500
const DIAL_NEXT_MS = 100

export interface ContactOptions {
  readonly clock: Clock
  readonly probeIntervalMs: number
  readonly others: () => readonly Member[]
  /** Dials the member at this address, and resolves with whether it has answered. */
  readonly dial: (address: string) => Promise<boolean>
}

export class Contact {
  readonly #options: ContactOptions
  #doubtsSince: number | undefined
  #cancelTimer = (): void => {}

  constructor(options: ContactOptions) {
    this.#options = options
  }

  get state(): ContactState {
    const { clock, probeIntervalMs } = this.#options
    if (this.#doubtsSince === undefined) return 'InTouch'
    return clock.now() - this.#doubtsSince < DOUBT_INTERVALS * probeIntervalMs ? 'InDoubt' : 'OutOfTouch'
  }

  noteFailedProbe(): void {
    if (this.#doubtsSince !== undefined) return
    this.#doubtsSince = this.#options.clock.now()
    this.#dialAfter(0, 0) // The dial waits for the next turn, when memberlist has marked the probed member as a suspect.
  }

  /** Records an answer, which leads back to InTouch, and restarts the timer for the next overdue answer. */
  endDoubt(): void {
    const { others, probeIntervalMs } = this.#options
    this.#doubtsSince = undefined
    this.#setTimer(OVERDUE_INTERVALS * probeIntervalMs, () => others().length > 0 && this.noteFailedProbe())
  }

  #dialAfter(ms: number, turn: number): void {
    this.#setTimer(ms, () => this.#dial(turn))
  }

  #setTimer(ms: number, run: () => void): void {
    this.#cancelTimer()
    this.#cancelTimer = this.#options.clock.after(ms, run)
  }

  /**
   * Dials the next member, and schedules the one after. Suspects come last. Without other members the state becomes InTouch, because the
   * empty list of members already shows that this node is alone. `turn` counts the dials since the node was last InTouch.
   */
  #dial(turn: number): void {
    const { others, dial } = this.#options
    const members = others().toSorted((a, b) => Number(a.state !== 'alive') - Number(b.state !== 'alive'))
    const member = members[turn % members.length]
    if (member === undefined) this.endDoubt()
    else {
      void dial(member.address).then((hasAnswered) => hasAnswered && this.endDoubt())
      this.#dialAfter(Math.max(DIAL_NEXT_MS, DIAL_AGAIN_MS / members.length), turn + 1)
    }
  }
}
