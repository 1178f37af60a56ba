/**
 * Decides which announcements are due on which link. After a takeover an address is announced in five rounds, at 0, 1.1, 2.2, 3.3 and 4.4 s
 * (announcement.ts has the frames of each). Its router also gets a request from the address, which is repeated for up to a minute until it
 * answers (router-requests.ts).
 *
 * Switches guard themselves against storms, so every link has two rate limits. The first frame of each address, which is the one that moves
 * clients, goes at the takeover rate, and all other frames share a lower rate. If frames must wait, addresses that another machine has
 * claimed get their first frame before the others. Then come the requests to the router, the first updates for other EVPN leaves, and last
 * the frame that has waited longest.
 *
 * While only a few addresses are being announced, the link also stays below the limit of ARP inspection: IPv4 frames other than the first
 * of a takeover wait for room in the port's budget, which they share with probes.
 *
 * Another machine "claims" an address by using it in an ARP or NDP frame. An "update" is the form of announcement that an EVPN switch (a
 * leaf) passes on to the other leaves. This file only plans: net/announcements.ts calls `due`, and sends the frames.
 */
import { familyOf, type Ip } from '@clarion/inet'
import { type Announcement, type AnnouncementForm, PLAIN_SCHEDULES, ROUNDS, ROUTED_SCHEDULES } from './announcement.ts'
import { createQueue, type Queue } from './queue.ts'
import { createRateLimit, type RateLimit } from './rate-limit.ts'
import { AFTER_FIRST_FRAMES_MS, RouterRequests } from './router-requests.ts'

export const ROUND_INTERVAL_MS = 1_100
const BURST_SECONDS = 0.05 // A timer that is 50 ms late can still catch up.

/** The rate limits of one link in frames per second: `takeover` for the first frame of each address, and `other` for all the rest. */
export interface AnnouncementBudget {
  readonly takeover: number
  readonly other: number
}

/** The default rates. They are limited because switches may limit ARP frames (docs/network.md#switches). */
export const DEFAULT_BUDGET: AnnouncementBudget = { takeover: 1_000, other: 100 }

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

const AT_ONCE = Number.NEGATIVE_INFINITY
const NEVER = Number.POSITIVE_INFINITY
const UNLIMITED_PORT: PortBudget = { roomAt: () => AT_ONCE, count() {} }
const NO_ROUTERS: RouterFacts = { routerOf: () => undefined, maxEntries: () => 0 }
/**
 * With more addresses than this, the port's budget is ignored. Their first frames alone come near a port's limit or exceed it, even if
 * half are IPv6.
 */
const FEW_ADDRESSES = 24

type Frame =
  | Announcement
  /** A probe of the router at `address`, sent from the node's own address. Pass its answer to `hearRouter`. */
  | { readonly form: 'router-probe'; readonly address: Ip }

export type DueAnnouncement = Frame & { readonly link: string }

/** A router that answers the node's own probes on the link, but ignores the requests that are sent from this address. */
export interface IgnoredRequest {
  readonly link: string
  readonly address: Ip
  readonly router: Ip
}

/** The announcements of all links. `now` is in milliseconds, and must never go back. */
export interface AnnouncementSchedule {
  /** Starts announcing the address, or starts again from the first round. An address that waits for its first frame keeps its place. */
  start(link: string, address: Ip): void
  /** Like `start`, for an address that clients should know already. Its first frame may wait for the port's budget. */
  remind(link: string, address: Ip): void
  /** Records that another machine has claimed the address. Clients now have a wrong MAC, so its next first frame goes before all others. */
  noteLanClaim(link: string, address: Ip): void
  /**
   * Schedules one round, or uses the next round if the address is being announced anyway. An unanswered request to the router is repeated.
   */
  refresh(link: string, address: Ip, now: number): void
  /** Like `refresh`, but with the frames of a first round, because the router and other leaves may have a wrong MAC too. */
  correct(link: string, address: Ip, now: number): void
  /** Handles an answer to a request that was sent from the address. Returns whether it is the router's awaited acknowledgement. */
  acknowledge(link: string, router: Ip, address: Ip, now: number): boolean
  /** Handles the router's answer to a `router-probe`: the requests that it has not acknowledged are sent again. */
  hearRouter(link: string, router: Ip, now: number): void
  /** Stops telling a router of our takeovers (router-requests.ts) once it is no longer among the link's `gateways`. */
  keepRouters(link: string, gateways: readonly Ip[]): void
  listIgnored(): readonly IgnoredRequest[]
  stop(link: string, address: Ip): void
  stopLink(link: string): void
  /**
   * Returns the frames to send now, and counts them as sent. A link that may not repeat sends only `router-probe` frames, and the first
   * frame of each announcement, refresh or correction. A `router-request` counts as a repetition, and is skipped.
   */
  due(now: number, mayRepeat?: (link: string) => boolean): readonly DueAnnouncement[]
  /** Returns when to call `due` next, which may be in the past. Returns undefined if nothing is waiting. */
  wakeAt(): number | undefined
}

export function createAnnouncementSchedule(
  budget: AnnouncementBudget = DEFAULT_BUDGET,
  port: PortBudget = UNLIMITED_PORT,
  routers: RouterFacts = NO_ROUTERS,
): AnnouncementSchedule {
  const links = new Map<string, LinkSchedule>()
  const on = (link: string): LinkSchedule => {
    const announcements = links.get(link) ?? new LinkSchedule(link, budget, port, routers)
    links.set(link, announcements)
    return announcements
  }
  return {
    start: (link, address) => on(link).start(address),
    remind: (link, address) => on(link).start(address, true),
    noteLanClaim: (link, address) => on(link).noteLanClaim(address),
    refresh: (link, address, now) => on(link).refresh(address, false, now),
    correct: (link, address, now) => on(link).refresh(address, true, now),
    acknowledge: (link, router, address, now) => links.get(link)?.requests.get(router)?.acknowledge(address, now) === true,
    hearRouter: (link, router, now) => links.get(link)?.requests.get(router)?.hearProbeAnswer(now),
    keepRouters(link, gateways) {
      for (const [router, requests] of links.get(link)?.requests ?? []) if (!gateways.includes(router)) requests.stopAll()
    },
    listIgnored: () => [...links.values()].flatMap((announcements) => announcements.listIgnored()),
    stop: (link, address) => links.get(link)?.stop(address),
    stopLink: (link) => links.get(link)?.stopAll(),
    due(now, mayRepeat = () => true) {
      const due: DueAnnouncement[] = []
      for (const [link, announcements] of links) {
        announcements.sendDue(now, (frame, isRepetition) => {
          if (isRepetition && !mayRepeat(link)) return false
          due.push({ link, ...frame })
          if (announcements.sharesBudget(frame.address)) port.count(link, now)
          return true
        })
        if (announcements.isIdle(now)) links.delete(link)
      }
      return due
    },
    wakeAt() {
      const at = links.values().reduce((earliest, announcements) => Math.min(earliest, announcements.wakeAt()), NEVER)
      return at === NEVER ? undefined : at
    },
  }
}

interface ScheduledAnnouncement {
  readonly address: Ip
  /** The router that the address's updates are for. If it is set, the address normally follows ROUTED_SCHEDULES. */
  router: Ip | undefined
  /** The number of rounds that have begun. */
  round: number
  roundStart: number
  /** The frames of the current round that remain to be sent. */
  forms: readonly AnnouncementForm[]
  /** Whether the next round has the frames of a first round, because clients may have a wrong MAC. */
  isNew: boolean
  /** Whether the first frame has been sent, so that further frames are repetitions. */
  isRepeated: boolean
  /** The queue in which the announcement waits for its first frame, or undefined once that is sent. */
  waitsIn: Queue<ScheduledAnnouncement> | undefined
  /** A stopped announcement stays in its queue, and is dropped when it reaches the front. */
  stopped: boolean
}

/** Sends a frame. Returns false if it was skipped, because it is a repetition on a link that may not repeat. */
type Send = (frame: Frame, isRepetition: boolean) => boolean

/** The next frame of a queue, and its due time. */
interface Step {
  readonly at: number
  take(send: Send, now: number): void
}

/** The announcements of one link. Each waits in the queue for its next frame, and a `Step` is the frame at the front of a queue. */
class LinkSchedule {
  /** The requests to each router, by the router's address. */
  readonly requests = new Map<Ip, RouterRequests>()
  readonly #link: string
  readonly #port: PortBudget
  readonly #routers: RouterFacts
  readonly #takeoverRate: RateLimit
  readonly #otherRate: RateLimit
  /** The announcements that have frames left to send. */
  readonly #running = new Map<Ip, ScheduledAnnouncement>()
  readonly #claimedOnLan = new Set<Ip>() // Claimed by another machine since our last round.
  // An announcement is in one queue at a time, and each queue is in the order of its due times.
  readonly #first = createQueue<ScheduledAnnouncement>() // The first frame is next.
  readonly #urgent = createQueue<ScheduledAnnouncement>() // The first frame is next, and another machine has claimed the address.
  readonly #reminders = createQueue<ScheduledAnnouncement>() // The first frame is next, and the address was already ours.
  readonly #updates = createQueue<ScheduledAnnouncement>() // The first update is next.
  readonly #begun = createQueue<ScheduledAnnouncement>() // Another frame of the current round is next.
  readonly #rounds = createQueue<ScheduledAnnouncement>() // A new round is next.

  constructor(link: string, budget: AnnouncementBudget, port: PortBudget, routers: RouterFacts) {
    this.#link = link
    this.#port = port
    this.#routers = routers
    this.#takeoverRate = createRateLimit(budget.takeover, Math.max(1, budget.takeover * BURST_SECONDS))
    this.#otherRate = createRateLimit(budget.other, Math.max(1, budget.other * BURST_SECONDS))
  }

  start(address: Ip, isReminder = false): void {
    const waitsIn = this.#running.get(address)?.waitsIn
    const queue = this.#chooseFirstQueue(address, isReminder && waitsIn !== this.#first)
    if (waitsIn !== queue) queue.push(this.#replace(address, { round: 0, roundStart: 0, isNew: true, waitsIn: queue }))
  }

  #chooseFirstQueue(address: Ip, mayWait: boolean): Queue<ScheduledAnnouncement> {
    if (this.#claimedOnLan.has(address)) return this.#urgent
    return mayWait ? this.#reminders : this.#first
  }

  noteLanClaim(address: Ip): void {
    this.#claimedOnLan.add(address)
    if (this.#running.get(address)?.waitsIn !== undefined) this.start(address)
  }

  /** Schedules one more round. With `isNew`, it has the frames of a first round. */
  refresh(address: Ip, isNew: boolean, now: number): void {
    if (!isNew) for (const requests of this.requests.values()) requests.repeat(address, now)
    const known = this.#running.get(address)
    if (known !== undefined) {
      known.isRepeated = false
      known.isNew ||= isNew
      // Starting at the last round leaves exactly one.
    } else this.#rounds.push(this.#replace(address, { round: ROUNDS - 1, roundStart: now, isNew, waitsIn: undefined }))
  }

  stop(address: Ip): void {
    this.#end(address)
    this.#claimedOnLan.delete(address)
    for (const requests of this.requests.values()) requests.stop(address)
  }

  stopAll(): void {
    for (const address of this.#running.keys()) this.#end(address)
    this.#claimedOnLan.clear()
    for (const requests of this.requests.values()) requests.stopAll()
  }

  listIgnored(): readonly IgnoredRequest[] {
    const link = this.#link
    return [...this.requests].flatMap(([router, requests]) =>
      requests.listIgnored().map((address) => ({ link, address, router })),
    )
  }

  /** Whether the frames of this address count against the port's ARP budget. */
  sharesBudget = (address: Ip): boolean => this.#running.size <= FEW_ADDRESSES && familyOf(address) === 'ipv4'

  /** Whether this schedule can be dropped. Its rate limits must be full again, or a link that flaps would get a new burst each time. */
  isIdle(now: number): boolean {
    for (const [router, requests] of this.requests) if (requests.isIdle(now)) this.requests.delete(router)
    const areRatesFull = this.#takeoverRate.fullAt() <= now && this.#otherRate.fullAt() <= now
    return areRatesFull && this.#running.size + this.#claimedOnLan.size + this.requests.size === 0
  }

  sendDue(now: number, send: Send): void {
    this.#drain(this.#listFirstSteps, this.#takeoverRate, send, now)
    this.#drain(this.#listOtherSteps, this.#otherRate, send, now)
  }

  /** Sends due frames in the order of their priority, for as long as the rate limit allows. */
  #drain(listSteps: () => readonly Step[], rate: RateLimit, send: Send, now: number): void {
    while (rate.readyAt() <= now) {
      const step = listSteps().find(({ at }) => at <= now)
      if (step === undefined || !rate.take(now)) return
      step.take(send, now)
    }
  }

  wakeAt(): number {
    const earliest = (steps: readonly Step[], rate: RateLimit): number =>
      Math.max(rate.readyAt(), Math.min(...steps.map(({ at }) => at)))
    return Math.min(earliest(this.#listFirstSteps(), this.#takeoverRate), earliest(this.#listOtherSteps(), this.#otherRate))
  }

  // The next frames, in the order of their priority

  #listFirstSteps = (): readonly Step[] => {
    const queue = [this.#urgent, this.#first].find((candidate) => head(candidate) !== undefined)
    if (queue !== undefined) return this.#stepOf(queue, () => AT_ONCE)
    return this.#stepOf(this.#reminders, ({ address }) => this.#whenRoom(address, AT_ONCE, 'reminder'))
  }

  #listOtherSteps = (): readonly Step[] => {
    const requests = [...this.requests.values()]
    const limitedUntil = Math.max(...requests.map(({ limitsUntil }) => limitsUntil))
    const stepAfter = (ms: number, queue: Queue<ScheduledAnnouncement>, frame: WaitingFrame): readonly Step[] =>
      this.#stepOf(queue, ({ address, roundStart }) => this.#whenRoom(address, Math.max(limitedUntil, roundStart + ms), frame))
    const startOf = (queue: Queue<ScheduledAnnouncement>): number => head(queue)?.roundStart ?? NEVER
    const isRoundOlder = startOf(this.#rounds) + ROUND_INTERVAL_MS < startOf(this.#begun) // In a tie, the begun round goes first.
    return [
      ...requests.flatMap(this.#stepToRouter),
      ...stepAfter(AFTER_FIRST_FRAMES_MS, this.#updates, 'follow-up'),
      ...(isRoundOlder ? stepAfter(ROUND_INTERVAL_MS, this.#rounds, 'repetition') : stepAfter(0, this.#begun, 'repetition')),
    ]
  }

  #stepOf(queue: Queue<ScheduledAnnouncement>, dueAt: (announcement: ScheduledAnnouncement) => number): readonly Step[] {
    const announcement = head(queue)
    if (announcement === undefined) return []
    const take: Step['take'] = (send, now) => {
      queue.skip()
      this.#sendNext(announcement, send, now)
    }
    return [{ at: dueAt(announcement), take }]
  }

  #stepToRouter = (requests: RouterRequests): readonly Step[] => {
    const { router } = requests
    const next = requests.next()
    if (next === undefined) return []
    const { address, at } = next
    const take: Step['take'] = (send, now) => {
      if (address !== undefined) requests.noteRequest(address, send({ form: 'router-request', address, router }, true), now)
      else if (send({ form: 'router-probe', address: router }, false)) requests.noteProbe(now)
    }
    return [{ at: this.#whenRoom(router, at, address === undefined ? 'repetition' : 'follow-up'), take }]
  }

  /** Returns the time `at`, or the later time from which the port's budget has room for the frame. */
  #whenRoom(address: Ip, at: number, frame: WaitingFrame): number {
    return this.sharesBudget(address) ? Math.max(at, this.#port.roomAt(this.#link, frame)) : at
  }

  // One announcement

  /** Sends the announcement's next frame, and moves it to the queue for the frame after that. */
  #sendNext(announcement: ScheduledAnnouncement, send: Send, now: number): void {
    const beginsRound = announcement.forms.length === 0
    const isNew = beginsRound && announcement.isNew
    const [form = 'request', ...remaining] = beginsRound ? this.#beginRound(announcement, now) : announcement.forms
    const { address, router, isRepeated } = announcement
    if (form !== 'update') send({ form, address }, isRepeated || form === 'reply')
    else if (router !== undefined) send({ form, address, router }, true)
    announcement.isRepeated ||= beginsRound
    announcement.forms = remaining
    if (isNew && remaining[0] === 'update') this.#updates.push(announcement)
    else if (remaining.length > 0) this.#begun.push(announcement)
    else if (announcement.round < ROUNDS || announcement.isNew) this.#rounds.push(announcement)
    else this.#running.delete(address)
  }

  /** Starts the announcement's next round, and returns its frames. */
  #beginRound(announcement: ScheduledAnnouncement, now: number): readonly AnnouncementForm[] {
    const { address, isNew, round } = announcement
    if (isNew) announcement.router = this.#tellRouter(address, now)
    this.#claimedOnLan.delete(address)
    announcement.round++
    announcement.roundStart = now
    announcement.isNew = false
    announcement.waitsIn = undefined
    // IPv4 always gets updates, because nodes behind one leaf cannot tell whether clients behind another one need them. In IPv6 only the
    // nodes' own leaves learn from updates, so a plain switch needs none.
    const isPlain =
      announcement.router === undefined || (familyOf(address) === 'ipv6' && this.#routers.isPlain?.(this.#link) === true)
    const schedules = isPlain ? PLAIN_SCHEDULES : ROUTED_SCHEDULES
    return schedules[familyOf(address)][isNew ? 0 : round] ?? []
  }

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

  /** Ends the address's running announcement, and returns a new one, which the caller must put into a queue. */
  #replace(address: Ip, start: Pick<ScheduledAnnouncement, 'round' | 'roundStart' | 'isNew' | 'waitsIn'>): ScheduledAnnouncement {
    this.#end(address)
    const announcement = { address, router: undefined, forms: [], isRepeated: false, stopped: false, ...start }
    this.#running.set(address, announcement)
    return announcement
  }

  #end(address: Ip): void {
    const announcement = this.#running.get(address)
    if (announcement !== undefined) announcement.stopped = true
    this.#running.delete(address)
  }
}

/** Returns the first announcement of the queue that was not stopped, and drops the stopped ones before it. */
function head(queue: Queue<ScheduledAnnouncement>): ScheduledAnnouncement | undefined {
  let announcement = queue.peek()
  while (announcement?.stopped) {
    queue.skip()
    announcement = queue.peek()
  }
  return announcement
}
