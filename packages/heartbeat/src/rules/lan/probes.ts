/**
 * Queues this speaker's ARP and NDP probes, and keeps the ARP budget of each link. Switches commonly shut down a port that sends more than
 * 15 ARP frames in a second. Frames that can wait leave room for those that cannot, and for the port's answers to other speakers:
 *
 *     frame                                                    waits while the last second has
 *     the first announcement of a taken or claimed address     never
 *     a probe of a new or contested address                    never
 *     a probe of a kernel or the gateway                       12 probes
 *     a reminder: an address of ours is announced again        11 frames
 *     a follow-up for the router or other leaves               11 frames after a failure, otherwise 8
 *     a routine probe                                          9 frames
 *     a repetition of an announcement                          8 frames
 *     a test of the switch                                     6 frames
 *
 * Two announcements a second get through even while probes fill the budget. After a takeover of so many addresses that it has exceeded the
 * limit anyway, its announcements and checks do not wait for this budget.
 *
 * The budget is a count of the frames sent in the last second. Probes of the rules in this folder are queued with `want`, and leave through
 * `takeDue`. Other frames are sent by their callers, which ask `take` or `roomAt` if the frame can wait. Kernel probes test whether a
 * silent speaker's node lives (kernels.ts), and "leaves" are the switches of an EVPN fabric.
 */
import type { Ip, Mac } from '@clarion/inet'
import { LONG_AGO, PROBE_SPACING_MS } from '../timing.ts'

/** Switches count ARP frames over this time. */
const PROBE_WINDOW_MS = 1_000
/** After this time without an announcement, the next one may use more of the ARP budget, so that probes cannot starve it. */
const LATE_ANNOUNCEMENT_MS = 500

/** The index of a link, or all links. */
export type Scope = number | 'all'

/**
 * The purposes of probes, from the highest priority to the lowest, each with its pace (a key of PROBE_SPACING_MS). A pace sets the spacing
 * and the batch size. Only `routine` waits for the budget, and `taken` may slow down to it (`#paceOf`).
 */
const PACES = {
  new: 'new', // No speaker has answered for the address yet.
  rival: 'contested', // Another speaker may answer for the address.
  speakers: 'contested', // The node addresses of the other speakers are probed to learn their MACs.
  sample: 'routine', // It is the address's turn in the periodic search for rivals.
  claimed: 'routine', // Another machine has announced the address or answered for it.
  conflict: 'routine', // The address has a known conflict.
  taken: 'taken', // This speaker has announced the address without checking it first.
  verification: 'taken', // Another speaker has taken the address.
} as const

export type Purpose = keyof typeof PACES
type Pace = (typeof PACES)[Purpose]

const PURPOSES: readonly string[] = Object.keys(PACES)
/** One `Probe` of each pace has at most this many addresses. */
export const PROBES_AT_ONCE: Readonly<Record<Pace, number>> = { new: 25, contested: 100, taken: 20, routine: 1 }
/** A frame of each kind waits while the last second has this many frames. The table at the top of the file explains them. */
const MAX_IN_WINDOW = { kernel: 12, gateway: 12, reminder: 11, routine: 9, repetition: 8, test: 6 } as const
/** Takes the place of MAX_IN_WINDOW for a reminder or repetition, once no announcement has been sent for LATE_ANNOUNCEMENT_MS. */
const MAX_BEFORE_LATE_ANNOUNCEMENT = 13
/**
 * A switch's usual limit of ARP frames per second. A batch of more addresses exceeds that limit whatever we do, so it is not counted
 * against the budget, and goes out at its own pace. Only checks after a takeover still slow down while a kernel is probed.
 */
const FEW = 15

export interface Probe {
  readonly purpose: Purpose
  readonly scope: Scope
  readonly addresses: readonly Ip[]
  /**
   * The addresses that another machine may have as its own. Such a machine may give its address up after two broadcast probes from 0.0.0.0.
   * So these addresses are requested as a client would: at the given MAC, or by broadcast for `all`.
   */
  readonly ofHosts?: ReadonlyMap<Ip, Mac | 'all'>
}

/** The queue of the probes with one purpose and scope. */
interface Lane {
  readonly purpose: Purpose
  readonly scope: Scope
  /** The addresses with their due times. All addresses of a lane wait equally long, so the earliest is first. */
  readonly waiting: Map<Ip, number>
  /** The earliest time for the lane's next batch. It is ignored at the routine pace, which all lanes of a link share. */
  nextAt: number
}

/** A frame that counts against the budget. `urgent` is a queued probe of any pace but `routine`. */
interface Sent {
  readonly scope: Scope
  readonly kind: 'kernel' | 'gateway' | 'test' | 'routine' | 'urgent' | 'announcement'
  readonly at: number
}

export class Probes {
  /** Sorted by priority, so that an earlier lane gets the room in the budget first. */
  #lanes: readonly Lane[] = []
  /** The frames of the last second that count against a budget, the oldest first. */
  #sent: readonly Sent[] = []

  /** Queues a probe of the address for the time `at`. An address that is already queued keeps its place. */
  want(purpose: Purpose, scope: Scope, address: Ip, at: number): void {
    const { waiting } = this.#findLane(purpose, scope) ?? this.#addLane(purpose, scope)
    if (!waiting.has(address)) waiting.set(address, at)
  }

  cancel(purposes: readonly Purpose[], scope: Scope, address: Ip): void {
    for (const purpose of purposes) this.#findLane(purpose, scope)?.waiting.delete(address)
  }

  /** Returns how long the queued probes of this purpose will take at their own pace. */
  backlogMs(purpose: Purpose, scope: Scope): number {
    return (this.#findLane(purpose, scope)?.waiting.size ?? 0) * PROBE_SPACING_MS[PACES[purpose]]
  }

  /** Reserves room for one frame that the caller sends itself. Returns false if the budget is full; `roomAt` says until when. */
  take(kind: 'kernel' | 'gateway' | 'test', link: number, now: number): boolean {
    if (this.roomAt(kind, link) > now) return false
    this.#count({ scope: link, kind, at: now })
    return true
  }

  countAnnouncement(link: number, now: number): void {
    this.#count({ scope: link, kind: 'announcement', at: now })
  }

  /** Returns the time from which the budget has room for a frame of this kind. That time may be in the past. */
  roomAt(kind: keyof typeof MAX_IN_WINDOW | 'follow-up', scope: Scope): number {
    if (kind === 'follow-up') return this.#followUpAt(scope)
    if (kind === 'kernel' || kind === 'gateway') {
      // Verdicts depend on these probes, so announcements and urgent probes must not delay them.
      const frames = this.#sent.filter((sent) => sent.kind !== 'announcement' && sent.kind !== 'urgent')
      return findRoom(frames, scope, MAX_IN_WINDOW[kind])
    }
    const at = findRoom(this.#sent, scope, MAX_IN_WINDOW[kind])
    if (kind === 'routine' || kind === 'test') return at
    // An announcement gets a higher limit once none has been sent for a while, so that probes cannot starve it.
    const lateAt = this.#lastSentAt('announcement', scope) + LATE_ANNOUNCEMENT_MS
    return Math.min(at, Math.max(lateAt, findRoom(this.#sent, scope, MAX_BEFORE_LATE_ANNOUNCEMENT)))
  }

  /** Removes and returns the probes that are due now, and counts them as sent. */
  takeDue(now: number): readonly Probe[] {
    const due = this.#lanes.flatMap((lane) => (this.#dueAt(lane, now) <= now ? this.#takeFrom(lane, now) : []))
    if (due.length > 0) this.#lanes = this.#lanes.filter(({ waiting, nextAt }) => waiting.size > 0 || nextAt > now)
    return due
  }

  wakeAt(now: number): number {
    return this.#lanes.reduce((next, lane) => Math.min(next, this.#dueAt(lane, now)), Number.POSITIVE_INFINITY)
  }

  /**
   * Returns when a follow-up announcement may be sent. It gets the higher limit after a failure, when probes of the dead node fill most of
   * the budget. At other times it leaves room, because our own kernel may have to answer such probes. It does not wait if more than FEW
   * frames were just sent.
   */
  #followUpAt(scope: Scope): number {
    const frames = this.#sent.filter((sent) => sent.scope === scope || sent.scope === 'all')
    if (frames.length > FEW) return LONG_AGO
    return this.roomAt(frames.some(({ kind }) => kind === 'kernel') ? 'reminder' : 'repetition', scope)
  }

  #dueAt(lane: Lane, now: number): number {
    const [first = Number.POSITIVE_INFINITY] = lane.waiting.values()
    if (first > now || this.#paceOf(lane, now) !== 'routine') return Math.max(first, lane.nextAt)
    return Math.max(this.#lastSentAt('routine', lane.scope) + PROBE_SPACING_MS.routine, this.roomAt('routine', lane.scope))
  }

  #takeFrom(lane: Lane, now: number): Probe {
    const { purpose, scope, waiting } = lane
    const pace = this.#paceOf(lane, now)
    const addresses: Ip[] = []
    for (const [address, at] of waiting) {
      if (at > now || addresses.length === PROBES_AT_ONCE[pace]) break
      waiting.delete(address)
      addresses.push(address)
    }
    if (pace === 'routine') this.#count({ scope, kind: 'routine', at: now })
    else {
      lane.nextAt = now + addresses.length * PROBE_SPACING_MS[pace]
      if (addresses.length <= FEW) for (const _ of addresses) this.#count({ scope, kind: 'urgent', at: now })
    }
    return { purpose, scope, addresses }
  }

  /** Returns the lane's pace. Checks after a takeover slow down to the routine pace if they are few, or while a kernel is being probed. */
  #paceOf({ purpose, scope, waiting }: Lane, now: number): Pace {
    const pace = PACES[purpose]
    if (pace !== 'taken') return pace
    return waiting.size <= FEW || now - this.#lastSentAt('kernel', scope) < PROBE_WINDOW_MS ? 'routine' : pace
  }

  #lastSentAt(kind: Sent['kind'], scope: Scope): number {
    const sharesLink = (other: Scope): boolean => other === scope || other === 'all' || scope === 'all'
    return this.#sent.findLast((sent) => sent.kind === kind && sharesLink(sent.scope))?.at ?? LONG_AGO
  }

  /** Records a frame, and drops those older than a second. An urgent probe is not recorded if FEW frames are there already. */
  #count(sent: Sent): void {
    const isSurplus = sent.kind === 'urgent' && findRoom(this.#sent, sent.scope, FEW) > sent.at
    if (!isSurplus) this.#sent = [...this.#sent.filter(({ at }) => sent.at - at < PROBE_WINDOW_MS), sent]
  }

  #findLane(purpose: Purpose, scope: Scope): Lane | undefined {
    return this.#lanes.find((lane) => lane.purpose === purpose && lane.scope === scope)
  }

  #addLane(purpose: Purpose, scope: Scope): Lane {
    const lane = { purpose, scope, waiting: new Map(), nextAt: LONG_AGO }
    this.#lanes = [...this.#lanes, lane].sort((a, b) => PURPOSES.indexOf(a.purpose) - PURPOSES.indexOf(b.purpose))
    return lane
  }
}

/** Returns the time from which each link of the scope has fewer than `max` of these frames within the last second. */
function findRoom(frames: readonly Sent[], scope: Scope, max: number): number {
  const scopes = scope === 'all' ? new Set(frames.map((sent) => sent.scope)) : [scope]
  // There is room again once the `max`-th newest frame is a second old.
  const fullSince = (link: Scope): number =>
    frames.filter((sent) => sent.scope === link || sent.scope === 'all').at(-max)?.at ?? LONG_AGO
  return Math.max(LONG_AGO, ...Array.from(scopes, fullSince)) + PROBE_WINDOW_MS
}
