/**
 * Says whether clients probably reach our link. A node that is cut off takes all addresses, because the others look dead to it. When its cut
 * ends, it must lose against the owners that the clients have used meanwhile. So ownership.ts chooses the terms of our holds by this state.
 *
 *                 cut off              for 2 s
 *     Confirmed ───────────► CutOff ───────────► Away       Away: other nodes have probably taken our addresses.
 *         ▲                   │  ▲                 │
 *         │ works for 1.5 s   ▼  │                 │        Recovering: the link works, but we may not have heard yet
 *         └──────────────── Recovering ◄───────────┘        who took them.
 *
 * The state is computed at each query, so that a frame ends `CutOff` at once. `Away` ends only with a tick, or a new carrier. A pause of
 * this process of 2 s also leads to `Away`, because no tick has seen the link work, and then to `Recovering`.
 */
import type { FailoverLink } from './common.ts'
import type { OwnSide } from './evidence.ts'
import { GRACE_MS, LONG_AGO, PROBE_GATEWAY_EVERY_INTERVALS, unhurried } from './timing.ts'
import type { Traffic } from './traffic.ts'

export type ReachState = 'Confirmed' | 'CutOff' | 'Away' | 'Recovering'

/** Within this time after a cut, we would have heard of any better owner. */
const CONFIRMED_AFTER_INTERVALS = 15

interface ReachLink {
  readonly facts: FailoverLink
  readonly intervalMs: number
}

export class Reach {
  /** The last tick at which the link was cut off. */
  cutOffAt = LONG_AGO
  /** The last tick at which it was not. */
  #workedAt = LONG_AGO
  readonly #link: ReachLink
  readonly #traffic: Traffic
  readonly #side: OwnSide

  constructor(link: ReachLink, traffic: Traffic, side: OwnSide) {
    this.#link = link
    this.#traffic = traffic
    this.#side = side
  }

  // Queries

  stateAt(now: number): ReachState {
    if (now - this.#workedAt >= GRACE_MS) return 'Away'
    if (this.isCutOff(now)) return 'CutOff'
    const isSteady = now - this.cutOffAt >= CONFIRMED_AFTER_INTERVALS * unhurried(this.#link.intervalMs)
    return isSteady ? 'Confirmed' : 'Recovering'
  }

  isCutOff(now: number): boolean {
    // We hear some nodes, but the clients seem to be with the missing ones.
    if (this.#side.isApart) return true
    if (!this.#traffic.lacksPeers(now)) return false
    // A gateway should have answered. It may ignore probes, though, and then the kernel of a paused peer shows that our link works.
    if (this.#link.facts.hasGateway) return this.#traffic.lacksKernelAnswers(now)
    // Without a gateway, nobody need answer us. We may be the last survivor, so any frame counts.
    return this.#traffic.lacksFrames(now)
  }

  /** Like `isCutOff`, but also true if most nodes fall silent before the link has recovered from its last cut: it has probably failed again. */
  mayBeCutOff(now: number): boolean {
    return this.isCutOff(now) || (this.#side.isOutnumbered && this.stateAt(now) !== 'Confirmed')
  }

  // Events

  /** A new carrier ends `Away`. */
  noteCarrier(now: number): void {
    this.#workedAt = now
  }

  /** Other nodes take the addresses of a speaker that was paused for its whole grace, so such a pause counts like a cut. */
  notePause(pausedMs: number, now: number): void {
    if (pausedMs >= GRACE_MS) this.cutOffAt = now
  }

  tick(now: number): void {
    const { facts, intervalMs } = this.#link
    // Without a gateway, only the NIC's receive counter shows frames, and it is read with this delay (link-checks.ts). A link that merely
    // awaits its next reading does not count as working, but it need not recover from a cut either.
    const lagMs = facts.hasGateway ? 0 : PROBE_GATEWAY_EVERY_INTERVALS * unhurried(intervalMs)
    if (this.isCutOff(now - lagMs)) this.cutOffAt = now
    if (!this.isCutOff(now)) this.#workedAt = now
  }
}
