/**
 * Finds out whether this node still reaches any member. A failed probe leaves open which of two nodes has the fault, and gossip's verdicts
 * about all members take many seconds. So the members are dialled in turn until one answers. Every ack or nack counts, however late,
 * because a full queue is no fault.
 *
 *     InTouch ── a probe fails or is overdue ──▶ InDoubt ── 1.5 probe intervals ──▶ OutOfTouch     Any answer leads back, also to a probe.
 */
import type { Clock } from '@clarion/program'
import type { Member } from 'memberlist-ts'

export type ContactState = 'InTouch' | 'InDoubt' | 'OutOfTouch'

/** The probes of all nodes fail within one interval. So after a fault of all, each is in doubt before the first is out of touch. */
const DOUBT_INTERVALS = 1.5
/** The next probe has failed this long after an answer. A node that was suspected probes more slowly, and must not doubt later for that. */
const OVERDUE_INTERVALS = 2
/**
 * A node dials each member at most twice a second, and at most ten members. It does not slow down when it is out of touch: after a fault of
 * all, a node that is back later than the others would lose its addresses.
 */
const DIAL_AGAIN_MS = 500
const DIAL_NEXT_MS = 100

export interface ContactOptions {
  readonly clock: Clock
  readonly probeIntervalMs: number
  readonly others: () => readonly Member[]
  /** Whether the member at this address has answered. */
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
    this.#dialAfter(0, 0) // The probed member is a suspect by then.
  }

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

  /** Suspects come last. Without any member, the list of members says all. */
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
