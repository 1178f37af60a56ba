/**
 * Counts the ARP and NDP frames that each link has sent in the last second, and says when the next one has room. Switches commonly shut down
 * a port that sends more than 15 in a second. So frames that can wait leave room for those that cannot, and for the port's own answers.
 *
 * Some frames never wait: the first announcement of a takeover, and urgent probes (probes.ts). They are only counted.
 */
import { LONG_AGO } from '../timing.ts'

/** The index of a link, or all links. */
export type Scope = number | 'all'

/** A switch's usual limit of frames in WINDOW_MS. */
export const SWITCH_LIMIT = 15
export const WINDOW_MS = 1_000

/** The frames that can wait. Each waits while the last second has this many frames. */
const LIMITS = {
  kernel: 12, // A probe of a silent node's kernel, on which a verdict depends.
  gateway: 12, // A probe of the gateway, likewise.
  reminder: 11, // An address that we have had for a while is announced again, because clients may have another MAC.
  routine: 9, // A probe that no client waits for.
  repetition: 8, // A further announcement of a takeover, in case the first was lost.
  test: 6, // A test of the switch's ARP cache.
} as const

/** Once no announcement has been sent for LATE_MS, the next one has this higher limit, so that probes cannot starve it. */
const LATE_ANNOUNCEMENT_LIMIT = 13
const LATE_MS = 500

interface Sent {
  readonly scope: Scope
  readonly kind: 'kernel' | 'gateway' | 'test' | 'routine' | 'urgent' | 'announcement'
  readonly at: number
}

export class ArpBudget {
  /** The last frame and those of the second before it, the oldest first. */
  #sent: readonly Sent[] = []

  // Queries

  /** Returns the time from which a frame of this kind has room. That time may be in the past. */
  roomAt(kind: keyof typeof LIMITS | 'follow-up', scope: Scope): number {
    if (kind === 'follow-up') return this.#followUpAt(scope)
    if (kind === 'kernel' || kind === 'gateway') {
      // Verdicts depend on these probes, so the frames that never wait must not delay them.
      const frames = this.#sent.filter((sent) => sent.kind !== 'announcement' && sent.kind !== 'urgent')
      return findRoom(frames, scope, LIMITS[kind])
    }
    const at = findRoom(this.#sent, scope, LIMITS[kind])
    if (kind === 'routine' || kind === 'test') return at
    const lateAt = this.lastSentAt('announcement', scope) + LATE_MS
    return Math.min(at, Math.max(lateAt, findRoom(this.#sent, scope, LATE_ANNOUNCEMENT_LIMIT)))
  }

  lastSentAt(kind: Sent['kind'], scope: Scope): number {
    const sharesLink = (other: Scope): boolean => other === scope || other === 'all' || scope === 'all'
    return this.#sent.findLast((sent) => sent.kind === kind && sharesLink(sent.scope))?.at ?? LONG_AGO
  }

  /** A follow-up is the frame after a takeover without which the router, or the other leaves of an EVPN fabric, may not move. */
  #followUpAt(scope: Scope): number {
    const frames = this.#sent.filter((sent) => sent.scope === scope || sent.scope === 'all')
    if (frames.length > SWITCH_LIMIT) return LONG_AGO // A takeover of many addresses has exceeded the limit anyway.
    // After a failure, probes of the dead node fill most of the budget. At other times our own kernel may have to answer such probes.
    const followsFailure = frames.some(({ kind }) => kind === 'kernel')
    return this.roomAt(followsFailure ? 'reminder' : 'repetition', scope)
  }

  // Events

  /** Counts a frame if it has room, and returns whether the caller may send it. */
  take(kind: 'kernel' | 'gateway' | 'test', link: number, now: number): boolean {
    if (this.roomAt(kind, link) > now) return false
    this.count(kind, link, now)
    return true
  }

  count(kind: Sent['kind'], scope: Scope, now: number): void {
    // Urgent probes can come by the thousand, and a full budget is no fuller for counting them.
    if (kind === 'urgent' && findRoom(this.#sent, scope, SWITCH_LIMIT) > now) return
    this.#sent = [...this.#sent.filter(({ at }) => now - at < WINDOW_MS), { scope, kind, at: now }]
  }
}

/** Returns the time from which each link of the scope has fewer than `limit` of these frames within the last second. */
function findRoom(frames: readonly Sent[], scope: Scope, limit: number): number {
  const scopes = scope === 'all' ? new Set(frames.map((sent) => sent.scope)) : [scope]
  // There is room again once the `limit`-th newest frame is a second old.
  const fullSince = (link: Scope): number =>
    frames.filter((sent) => sent.scope === link || sent.scope === 'all').at(-limit)?.at ?? LONG_AGO
  return Math.max(LONG_AGO, ...Array.from(scopes, fullSince)) + WINDOW_MS
}
