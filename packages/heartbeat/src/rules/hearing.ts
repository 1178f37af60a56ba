/**
 * Says whether this speaker has listened for long enough to decide. After an interruption it may have missed anything, so all other
 * speakers look silent. Take a node that is cut off for a second: the first frame afterwards would prove that its link works, and it would
 * take all addresses a moment before their owners' next heartbeats. So it first listens for as long as a verdict takes, 350 ms by default.
 *
 *              carrier               listened for 350 ms
 *     Down ─────────────► Listening ─────────────────────► Open       Only `Open` declares members lost, and takes addresses.
 *                             ▲                              │
 *                             └── our process was paused, ───┘
 *                                 or a frame ends a gap
 *
 * Listening ends even if interruptions keep coming: after `doubtMs` (1.4 s), the short spells between them add up. Each interruption also
 * restarts the deadlines of the silent members (member.ts).
 */
import type { FailoverLink } from './common.ts'
import type { Members } from './members.ts'
import { doubtMs, LONG_AGO, SILENT_AFTER_INTERVALS } from './timing.ts'
import type { Traffic } from './traffic.ts'

export type HearingState = 'Down' | 'Listening' | 'Open'

/** A gap of this length in the received frames is an interruption. A shorter cut cannot cost a member enough heartbeats for a verdict. */
const GAP_INTERVALS = 2

/**
 * Interruptions that each came before we had listened long enough after the one before.
 *
 *     interrupted │ listening │ interrupted │ listening │ interrupted │ listening …
 *            firstEndedAt     └─────── listenedMs adds up ───────┘ lastEndedAt
 */
interface Series {
  readonly firstEndedAt: number
  readonly lastEndedAt: number
  readonly listenedMs: number
}

interface HearingLink {
  readonly facts: FailoverLink
  readonly intervalMs: number
  /** The other speakers on the link. */
  readonly members: Members
}

export class Hearing {
  carrierSince = LONG_AGO
  /** Whether no frame has followed the carrier yet. Spanning tree and LACP block a new port for a while. */
  mayBeBlocked = false
  readonly #link: HearingLink
  readonly #traffic: Traffic
  #series: Series = { firstEndedAt: LONG_AGO, lastEndedAt: LONG_AGO, listenedMs: 0 }
  #carrierLostAt = LONG_AGO
  /** The value of `members.heardAt` when the last gap ended. */
  #heardBeforeGapAt = LONG_AGO

  constructor(link: HearingLink, traffic: Traffic) {
    this.#link = link
    this.#traffic = traffic
  }

  // Queries

  stateAt(now: number): HearingState {
    if (!this.#link.facts.carrier) return 'Down'
    return now < this.listeningUntil ? 'Listening' : 'Open'
  }

  /** How long we listen after an interruption. */
  get listeningMs(): number {
    return SILENT_AFTER_INTERVALS * this.#link.intervalMs
  }

  /**
   * Since when we count as having listened without a gap. That is the end of the last interruption, unless a series gives an earlier time.
   * Take a process that runs for 200 ms at 0, 500, 1,000 and 1,500 ms, and so never listens for 350 ms:
   *
   *     at          with earlier spells     but not before     result     the link is open from
   *     500         300                     1,050              500        850
   *     1,000       600                     1,050              1,000      1,350
   *     1,500       900                     1,050              1,050      1,400, so at once
   */
  get listeningSince(): number {
    const { firstEndedAt, lastEndedAt, listenedMs } = this.#series
    const withEarlierSpells = lastEndedAt - listenedMs
    // Earlier spells must not open the link before the series has lasted `doubtMs`.
    const earliest = firstEndedAt + this.#doubtMs - this.listeningMs
    return Math.min(lastEndedAt, Math.max(earliest, withEarlierSpells))
  }

  /**
   * When the link is `Open`. A blocked port awaits its first frame. That wait counts from the start of the series, or a flapping carrier
   * would never end it.
   */
  get listeningUntil(): number {
    const listenedAt = this.listeningSince + this.listeningMs
    if (!this.mayBeBlocked) return listenedAt
    return Math.max(listenedAt, this.#series.firstEndedAt + Math.min(this.#traffic.expectedMs, this.#doubtMs))
  }

  /** Returns since when our switch port has passed frames. Spanning tree can make that much later than the carrier. */
  portOpenedAt(now: number): number {
    return Math.max(this.carrierSince, Math.min(this.listeningUntil - this.listeningMs, now))
  }

  /** Whether a frame at this time would end a gap, after which we must listen again. */
  endsGap(at: number): boolean {
    const { members, intervalMs } = this.#link
    const { lastFrameAt, paceMs = intervalMs } = this.#traffic
    if (this.mayBeBlocked) return at >= this.carrierSince
    if (members.size === 0) return false // We can have missed nobody.
    if (this.#traffic.lacksFrames(at)) return true
    // A short gap counts only once until a member is heard again. Otherwise, on a LAN with few frames, every frame would make us listen
    // again, and a dead neighbour would never be declared lost.
    return at - lastFrameAt >= GAP_INTERVALS * paceMs && members.heardAt > this.#heardBeforeGapAt
  }

  // Events

  noteCarrierLost(now: number): void {
    this.#carrierLostAt = now
  }

  /** After a long loss of the carrier, the whole switch may just have come back, so the time listened before does not count. */
  noteCarrier(now: number): void {
    const wasShort = now - this.#carrierLostAt < this.#doubtMs
    if (wasShort) this.noteInterruption(this.#carrierLostAt, now)
    else this.#listenAgain({ firstEndedAt: now, lastEndedAt: now, listenedMs: 0 })
    this.carrierSince = now
    this.mayBeBlocked = true
  }

  /** Handles the frame that ends a gap, which began at `gapSince`. */
  noteEndOfGap(gapSince: number, now: number): void {
    this.noteInterruption(gapSince, now)
    this.mayBeBlocked = false
    this.#heardBeforeGapAt = this.#link.members.heardAt
  }

  /** Handles an interruption that began at `beganAt`, and ends now. */
  noteInterruption(beganAt: number, now: number): void {
    const { firstEndedAt, lastEndedAt, listenedMs } = this.#series
    // A spell counts as at least one interval, because a speaker that ran too briefly for two ticks has still read its frames.
    const spellMs = Math.max(beganAt - lastEndedAt, this.#link.intervalMs)
    const continuesSeries = beganAt < this.listeningUntil
    if (continuesSeries) this.#listenAgain({ firstEndedAt, lastEndedAt: now, listenedMs: listenedMs + spellMs })
    else this.#listenAgain({ firstEndedAt: now, lastEndedAt: now, listenedMs: 0 })
  }

  #listenAgain(series: Series): void {
    this.#series = series
    for (const member of this.#link.members.all()) member.noteOurInterruption(series.lastEndedAt)
  }

  get #doubtMs(): number {
    return doubtMs(this.#link.intervalMs)
  }
}
