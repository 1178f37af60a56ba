/**
 * Decides which frame goes next on one link, and when. Switches guard themselves against storms, so a link has two rate limits. The first
 * frame of each address moves the clients, and goes at the takeover rate. All other frames share a lower one. The frames that wait for a
 * rate go in this order (announcement-queues.ts defines the stages):
 *
 *     rate       frame                              due
 *     takeover   1. stage urgent                    at once
 *                2. stage takeover                  at once
 *                3. stage reminder                  at once *
 *     other      1. a request to a router           when router-requests.ts says so *
 *                2. stage first update              5 ms after its round began *
 *                3. stage in round or next round,   at once, or 1.1 s after the last round began *
 *                   whichever has been due longer
 *
 * (*) While only a few addresses are being announced, these IPv4 frames also wait for room in the port's budget. That keeps the link below
 * the limit of the switch's ARP inspection.
 */
import { familyOf, type Ip } from '@clarion/inet'
import { type Announcement, PLAIN_SCHEDULES, ROUTED_SCHEDULES, type Schedule } from './announcement.ts'
import {
  AnnouncementQueues,
  ESSENTIAL,
  type Necessity,
  REPETITION,
  ROUND_INTERVAL_MS,
  type Stage,
} from './announcement-queues.ts'
import { createRateLimit, type RateLimit } from './rate-limit.ts'
import { AFTER_FIRST_FRAMES_MS, RouterRequests } from './router-requests.ts'

const BURST_SECONDS = 0.05 // A timer that is 50 ms late can still catch up.
/**
 * With more addresses than this, the port's budget is ignored. Their first frames alone come near a port's limit or exceed it, even if
 * half are IPv6.
 */
const FEW_ADDRESSES = 24
const AT_ONCE = Number.NEGATIVE_INFINITY
const NEVER = Number.POSITIVE_INFINITY

/** The rate limits of one link in frames per second: `takeover` for the first frame of each address, and `other` for all the rest. */
export interface AnnouncementBudget {
  readonly takeover: number
  readonly other: number
}

/**
 * The kinds of frames that wait for the port's budget:
 * - reminder: the first frame for an address that was already ours, and that no other machine has claimed.
 * - follow-up: a request to the router or the first update, without which some clients do not move.
 * - repetition: any further frame.
 */
type WaitingFrame = 'reminder' | 'follow-up' | 'repetition'

/** The budget of ARP frames on a link's switch port. Announcements and probes share it, because the switch counts them all. */
export interface PortBudget {
  /** Returns the time from which a frame of this kind may be sent, which may be in the past. */
  roomAt(link: string, frame: WaitingFrame): number
  count(link: string, now: number): void
}

export interface RouterFacts {
  /** Returns the gateway that should be told of the address, if the link has one. */
  routerOf(link: string, address: Ip): Ip | undefined
  /** Returns the limit of neighbour entries that this node may cause in the router. At the limit, a new address sends it no request. */
  maxEntries(link: string, address: Ip): number
  /** Whether no EVPN leaf with a cache lies between the nodes of the link. */
  readonly isPlain?: ((link: string) => boolean) | undefined
}

export type Frame =
  | Announcement
  /** A probe of the router at `address`, sent from the node's own address. Pass its answer to `hearRouter`. */
  | { readonly form: 'router-probe'; readonly address: Ip }

/** Sends a frame. Returns false if it was skipped, because it is a repetition on a link that may not repeat. */
type Send = (frame: Frame, necessity: Necessity) => boolean

/** A frame that could go next, and its due time. */
interface Step {
  readonly at: number
  take(send: Send, now: number): void
}

export class LinkSchedule {
  readonly queues = new AnnouncementQueues({
    tellRouter: (address, now) => this.#tellRouter(address, now),
    chooseSchedule: (address, router) => this.#chooseSchedule(address, router),
  })
  /** The requests to each router, by the router's address. */
  readonly requests = new Map<Ip, RouterRequests>()
  readonly #link: string
  readonly #port: PortBudget
  readonly #routers: RouterFacts
  readonly #takeoverRate: RateLimit
  readonly #otherRate: RateLimit

  constructor(link: string, budget: AnnouncementBudget, port: PortBudget, routers: RouterFacts) {
    this.#link = link
    this.#port = port
    this.#routers = routers
    this.#takeoverRate = createRateLimit(budget.takeover, Math.max(1, budget.takeover * BURST_SECONDS))
    this.#otherRate = createRateLimit(budget.other, Math.max(1, budget.other * BURST_SECONDS))
  }

  refresh(address: Ip, now: number): void {
    for (const requests of this.requests.values()) requests.repeat(address, now)
    this.queues.refresh(address, now)
  }

  stop(address: Ip): void {
    this.queues.stop(address)
    for (const requests of this.requests.values()) requests.stop(address)
  }

  stopAll(): void {
    this.queues.stopAll()
    for (const requests of this.requests.values()) requests.stopAll()
  }

  /** Sends the due frames, and then forgets the routers for which nothing is left to do. */
  sendDue(now: number, send: Send): void {
    this.#drain(this.#listFirstSteps, this.#takeoverRate, send, now)
    this.#drain(this.#listOtherSteps, this.#otherRate, send, now)
    for (const [router, requests] of this.requests) if (requests.isIdle(now)) this.requests.delete(router)
  }

  /** Sends due frames in the order of their priority, for as long as the rate limit allows. */
  #drain(listSteps: () => readonly Step[], rate: RateLimit, send: Send, now: number): void {
    while (rate.readyAt() <= now) {
      const step = listSteps().find(({ at }) => at <= now)
      if (step === undefined || !rate.take(now)) return
      step.take(send, now)
    }
  }

  // Queries

  /** Whether the frames of this address count against the port's ARP budget. */
  sharesBudget(address: Ip): boolean {
    return this.queues.size <= FEW_ADDRESSES && familyOf(address) === 'ipv4'
  }

  /** Whether this schedule can be dropped. Its rate limits must be full again, or a link that flaps would get a new burst each time. */
  isIdle(now: number): boolean {
    const areRatesFull = this.#takeoverRate.fullAt() <= now && this.#otherRate.fullAt() <= now
    return areRatesFull && this.queues.isEmpty && this.requests.size === 0
  }

  wakeAt(): number {
    const earliest = (steps: readonly Step[], rate: RateLimit): number =>
      Math.max(rate.readyAt(), Math.min(...steps.map(({ at }) => at)))
    return Math.min(earliest(this.#listFirstSteps(), this.#takeoverRate), earliest(this.#listOtherSteps(), this.#otherRate))
  }

  // The next frames, in the order of their priority

  #listFirstSteps = (): readonly Step[] => {
    if (this.queues.peek('urgent') !== undefined) return [this.#stepOf('urgent', AT_ONCE)]
    if (this.queues.peek('takeover') !== undefined) return [this.#stepOf('takeover', AT_ONCE)]
    const reminder = this.queues.peek('reminder')
    return reminder === undefined ? [] : [this.#stepOf('reminder', this.#whenRoom(reminder.address, AT_ONCE, 'reminder'))]
  }

  #listOtherSteps = (): readonly Step[] => {
    const routers = [...this.requests.values()]
    const steps = routers.flatMap(this.#stepToRouter)
    // A router that has yet to answer a request may be limiting its rate, which further announcements would use up.
    const pausedUntil = Math.max(...routers.map(({ limitsUntil }) => limitsUntil))
    const update = this.queues.peek('first update')
    if (update !== undefined) {
      const at = Math.max(pausedUntil, update.roundStart + AFTER_FIRST_FRAMES_MS)
      steps.push(this.#stepOf('first update', this.#whenRoom(update.address, at, 'follow-up')))
    }
    const repetition = this.#findRepetition()
    if (repetition !== undefined) {
      const at = Math.max(pausedUntil, repetition.at)
      steps.push(this.#stepOf(repetition.stage, this.#whenRoom(repetition.address, at, 'repetition')))
    }
    return steps
  }

  /** Chooses between the stages in round and next round by their due times. In a tie, the round that has begun goes first. */
  #findRepetition(): { readonly stage: Stage; readonly address: Ip; readonly at: number } | undefined {
    const begun = this.queues.peek('in round')
    const next = this.queues.peek('next round')
    const nextAt = next === undefined ? NEVER : next.roundStart + ROUND_INTERVAL_MS
    if (begun !== undefined && begun.roundStart <= nextAt)
      return { stage: 'in round', address: begun.address, at: begun.roundStart }
    return next && { stage: 'next round', address: next.address, at: nextAt }
  }

  #stepOf(stage: Stage, at: number): Step {
    return { at, take: (send, now) => this.queues.sendNext(stage, send, now) }
  }

  #stepToRouter = (requests: RouterRequests): readonly Step[] => {
    const { router } = requests
    const next = requests.next()
    if (next === undefined) return []
    const { address, at } = next
    if (address === undefined) {
      const probe: Step['take'] = (send, now) => {
        if (send({ form: 'router-probe', address: router }, ESSENTIAL)) requests.noteProbe(now)
      }
      return [{ at: this.#whenRoom(router, at, 'repetition'), take: probe }]
    }
    const request: Step['take'] = (send, now) => {
      const isSent = send({ form: 'router-request', address, router }, REPETITION)
      requests.noteRequest(address, isSent, now)
    }
    return [{ at: this.#whenRoom(router, at, 'follow-up'), take: request }]
  }

  /** Returns the time `at`, or the later time from which the port's budget has room for the frame. */
  #whenRoom(address: Ip, at: number, frame: WaitingFrame): number {
    return this.sharesBudget(address) ? Math.max(at, this.#port.roomAt(this.#link, frame)) : at
  }

  // The start of a round

  /**
   * Starts the request to the address's router. Returns the router if the address gets updates. An IPv6 update also creates an entry in the
   * router, so it is subject to the same limit as the requests.
   */
  #tellRouter(address: Ip, now: number): Ip | undefined {
    const router = this.#routers.routerOf(this.#link, address)
    if (router === undefined) return undefined
    const requests = this.requests.get(router) ?? new RouterRequests(router)
    this.requests.set(router, requests)
    const hasRoom = requests.begin(address, this.#routers.maxEntries(this.#link, address), now)
    return hasRoom || familyOf(address) === 'ipv4' ? router : undefined
  }

  /**
   * IPv4 with a router always gets updates, because nodes behind one leaf cannot tell whether clients behind another one need them. In IPv6
   * only the nodes' own leaves learn from updates, so a plain switch needs none.
   */
  #chooseSchedule(address: Ip, router: Ip | undefined): Schedule {
    const family = familyOf(address)
    const isPlain = router === undefined || (family === 'ipv6' && this.#routers.isPlain?.(this.#link) === true)
    return (isPlain ? PLAIN_SCHEDULES : ROUTED_SCHEDULES)[family]
  }
}
