/**
 * Decides which announcements are due on which link. After an address is taken over it is announced at 0, 1.1, 2.2, 3.3 and 4.4 s
 * (announcement.ts has the frames of each round), and its router gets a request until it answers (router-requests.ts).
 *
 * Switches guard themselves against storms, so every link has a budget: the first frame of each address, the one that moves clients, goes at
 * the takeover rate, all others share a lower one. If the budget is short, addresses that another machine has claimed get their first frame
 * before the others. The requests to the router follow, then the first updates for other leaves, then the frame that has waited longest.
 *
 * A few addresses stay below the limit of ARP inspection: all frames but the first wait for room in the budget that they share with probes.
 */
import { familyOf, type Ip } from '@clarion/inet'
import { type Announcement, type AnnouncementForm, PLAIN_SCHEDULES, ROUNDS, ROUTED_SCHEDULES } from './announcement.ts'
import { createQueue, type Queue } from './queue.ts'
import { createRateLimit, type RateLimit } from './rate-limit.ts'
import { AFTER_FIRST_FRAMES_MS, RouterRequests } from './router-requests.ts'

export const ROUND_INTERVAL_MS = 1_100
const BURST_SECONDS = 0.05 // a timer late by 50 ms loses nothing

/** Frames per second and link. */
export interface AnnouncementBudget {
  readonly takeover: number
  readonly other: number
}

/** Switches may limit ARP frames (network.md#switches). */
export const DEFAULT_BUDGET: AnnouncementBudget = { takeover: 1_000, other: 100 }

/**
 * A reminder is the first frame for an address that was ours before, and that nobody has claimed. A follow-up is a request to the router or
 * the first update, without which some clients do not move. A repetition is any further frame.
 */
type WaitingFrame = 'reminder' | 'follow-up' | 'repetition'

/** The ARP frames of a link's port, which a switch counts whatever their purpose. */
export interface PortBudget {
  roomAt(link: string, frame: WaitingFrame): number
  count(link: string, now: number): void
}

export interface RouterFacts {
  routerOf(link: string, address: Ip): Ip | undefined
  /** The router gets a request from this address only if it has fewer entries because of this node. */
  maxEntries(link: string, address: Ip): number
  /** No leaf with a cache lies between the nodes of the link. */
  readonly isPlain?: ((link: string) => boolean) | undefined
}

const AT_ONCE = Number.NEGATIVE_INFINITY
const NEVER = Number.POSITIVE_INFINITY
const UNLIMITED_PORT: PortBudget = { roomAt: () => AT_ONCE, count() {} }
const NO_ROUTERS: RouterFacts = { routerOf: () => undefined, maxEntries: () => 0 }
/** The first frames of more addresses exceed the limit of a port anyway, even if half of them are of IPv6. */
const FEW_ADDRESSES = 24

type Frame =
  | Announcement
  /** `address` is the router's, and the sender is the node's own. The answer goes to `hearRouter`. */
  | { readonly form: 'router-probe'; readonly address: Ip }

export type DueAnnouncement = Frame & { readonly link: string }

/** The router answers the node's own probes on the link, but not the requests from this address. */
export interface IgnoredRequest {
  readonly link: string
  readonly address: Ip
  readonly router: Ip
}

/** `now` in ms, never going back. */
export interface AnnouncementSchedule {
  /** Begins, or begins again: clients may have a wrong entry for the address. One that waits for its first frame keeps its place. */
  start(link: string, address: Ip): void
  /** The same for an address that clients should know already. Its first frame may wait for the port's budget. */
  remind(link: string, address: Ip): void
  /** Another machine claims the address, so clients have a wrong entry: its next first frame goes before those of other addresses. */
  noteLanClaim(link: string, address: Ip): void
  /** One round, soon; if the address is being announced anyway, its next one. An unanswered request to the router is repeated too. */
  refresh(link: string, address: Ip, now: number): void
  /** The same with the frames of a first round, because the router and other leaves may have a wrong entry too. */
  correct(link: string, address: Ip, now: number): void
  /** A machine has answered a request from the address. Returns whether that is an awaited answer of its router. */
  acknowledge(link: string, router: Ip, address: Ip, now: number): boolean
  hearRouter(link: string, router: Ip, now: number): void
  /** Ends the requests to all other routers of the link. */
  keepRouters(link: string, gateways: readonly Ip[]): void
  listIgnored(): readonly IgnoredRequest[]
  stop(link: string, address: Ip): void
  stopLink(link: string): void
  /** The frames to send now. They count as sent, and so do all but the first of an address on a link that may not repeat. */
  due(now: number, mayRepeat?: (link: string) => boolean): readonly DueAnnouncement[]
  /** The time for the next call of `due`, possibly in the past; undefined: nothing is waiting. */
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
  /** With a router it follows the routed schedule. */
  router: Ip | undefined
  /** The number of rounds that have begun. */
  round: number
  roundStart: number
  /** The frames that are left of this round. */
  forms: readonly AnnouncementForm[]
  /** Clients may have a wrong entry, so the next round has the frames of a first one. */
  isNew: boolean
  /** Its first frame was sent. */
  isRepeated: boolean
  /** The queue in which it waits for its first frame. */
  waitsIn: Queue<ScheduledAnnouncement> | undefined
  /** Removed from its queue when it reaches the front. */
  stopped: boolean
}

/** Returns false if the frame is a repetition that was held back. */
type Send = (frame: Frame, isRepetition: boolean) => boolean

/** The next frame of a queue, and its due time. */
interface Step {
  readonly at: number
  take(send: Send, now: number): void
}

class LinkSchedule {
  readonly requests = new Map<Ip, RouterRequests>()
  readonly #link: string
  readonly #port: PortBudget
  readonly #routers: RouterFacts
  readonly #takeoverRate: RateLimit
  readonly #otherRate: RateLimit
  readonly #running = new Map<Ip, ScheduledAnnouncement>()
  readonly #claimedOnLan = new Set<Ip>() // by another machine, since the last request of ours
  // A beacon is in one queue at a time, and each queue is in the order of its due times.
  readonly #first = createQueue<ScheduledAnnouncement>() // nothing sent yet
  readonly #urgent = createQueue<ScheduledAnnouncement>() // the same, for claimed addresses
  readonly #reminders = createQueue<ScheduledAnnouncement>() // the same, for addresses that were ours before
  readonly #updates = createQueue<ScheduledAnnouncement>() // the first update is next
  readonly #begun = createQueue<ScheduledAnnouncement>() // another frame of this round is next
  readonly #rounds = createQueue<ScheduledAnnouncement>() // waits for its next round

  constructor(link: string, budget: AnnouncementBudget, port: PortBudget, routers: RouterFacts) {
    this.#link = link
    this.#port = port
    this.#routers = routers
    this.#takeoverRate = createRateLimit(budget.takeover, Math.max(1, budget.takeover * BURST_SECONDS))
    this.#otherRate = createRateLimit(budget.other, Math.max(1, budget.other * BURST_SECONDS))
  }

  start(address: Ip, isReminder = false): void {
    const waitsIn = this.#running.get(address)?.waitsIn
    const unclaimed = isReminder && waitsIn !== this.#first ? this.#reminders : this.#first
    const queue = this.#claimedOnLan.has(address) ? this.#urgent : unclaimed
    if (waitsIn !== queue) queue.push(this.#replace(address, { round: 0, roundStart: 0, isNew: true, waitsIn: queue }))
  }

  noteLanClaim(address: Ip): void {
    this.#claimedOnLan.add(address)
    if (this.#running.get(address)?.waitsIn !== undefined) this.start(address)
  }

  refresh(address: Ip, isNew: boolean, now: number): void {
    if (!isNew) for (const requests of this.requests.values()) requests.repeat(address, now)
    const known = this.#running.get(address)
    if (known !== undefined) {
      known.isRepeated = false
      known.isNew ||= isNew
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

  sharesBudget = (address: Ip): boolean => this.#running.size <= FEW_ADDRESSES && familyOf(address) === 'ipv4'

  /** Nothing runs and the budget is full again: a link that flaps has no more of it than another. */
  isIdle(now: number): boolean {
    for (const [router, requests] of this.requests) if (requests.isIdle(now)) this.requests.delete(router)
    const isRested = this.#takeoverRate.forgottenAt() <= now && this.#otherRate.forgottenAt() <= now
    return isRested && this.#running.size + this.#claimedOnLan.size + this.requests.size === 0
  }

  sendDue(now: number, send: Send): void {
    const drain = (list: () => readonly Step[], rate: RateLimit): void => {
      const next = (): Step | undefined => (rate.readyAt() <= now ? list().find(({ at }) => at <= now) : undefined)
      for (let step = next(); step !== undefined && rate.take(now); step = next()) step.take(send, now)
    }
    drain(this.#listFirstSteps, this.#takeoverRate)
    drain(this.#listOtherSteps, this.#otherRate)
  }

  wakeAt(): number {
    const earliest = (steps: readonly Step[], rate: RateLimit): number =>
      Math.max(rate.readyAt(), Math.min(...steps.map(({ at }) => at)))
    return Math.min(earliest(this.#listFirstSteps(), this.#takeoverRate), earliest(this.#listOtherSteps(), this.#otherRate))
  }

  // The next frames, in the order of their priority

  #listFirstSteps = (): readonly Step[] => {
    const queue = [this.#urgent, this.#first].find((one) => head(one) !== undefined)
    if (queue !== undefined) return this.#stepOf(queue, () => AT_ONCE)
    return this.#stepOf(this.#reminders, ({ address }) => this.#whenRoom(address, AT_ONCE, 'reminder'))
  }

  #listOtherSteps = (): readonly Step[] => {
    const requests = [...this.requests.values()]
    const limitedUntil = Math.max(...requests.map(({ limitsUntil }) => limitsUntil))
    const stepAfter = (ms: number, queue: Queue<ScheduledAnnouncement>, frame: WaitingFrame): readonly Step[] =>
      this.#stepOf(queue, ({ address, roundStart }) => this.#whenRoom(address, Math.max(limitedUntil, roundStart + ms), frame))
    const startOf = (queue: Queue<ScheduledAnnouncement>): number => head(queue)?.roundStart ?? NEVER
    const isRoundOlder = startOf(this.#rounds) + ROUND_INTERVAL_MS < startOf(this.#begun) // In a tie, a round is finished first.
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
    const [{ router }, next] = [requests, requests.next()]
    if (next === undefined) return []
    const { address, at } = next
    const take: Step['take'] = (send, now) => {
      if (address !== undefined) requests.noteRequest(address, send({ form: 'router-request', address, router }, true), now)
      else if (send({ form: 'router-probe', address: router }, false)) requests.noteProbe(now)
    }
    return [{ at: this.#whenRoom(router, at, address === undefined ? 'repetition' : 'follow-up'), take }]
  }

  #whenRoom(address: Ip, at: number, frame: WaitingFrame): number {
    return this.sharesBudget(address) ? Math.max(at, this.#port.roomAt(this.#link, frame)) : at
  }

  // One beacon

  #sendNext(announcement: ScheduledAnnouncement, send: Send, now: number): void {
    const beginsRound = announcement.forms.length === 0
    const isNew = beginsRound && announcement.isNew
    const [form = 'request', ...left] = beginsRound ? this.#beginRound(announcement, now) : announcement.forms
    const { address, router, isRepeated } = announcement
    if (form !== 'update') send({ form, address }, isRepeated || form === 'reply')
    else if (router !== undefined) send({ form, address, router }, true)
    announcement.isRepeated ||= beginsRound
    announcement.forms = left
    if (isNew && left[0] === 'update') this.#updates.push(announcement)
    else if (left.length > 0) this.#begun.push(announcement)
    else if (announcement.round < ROUNDS || announcement.isNew) this.#rounds.push(announcement)
    else this.#running.delete(address)
  }

  /** Returns the frames of the round. */
  #beginRound(announcement: ScheduledAnnouncement, now: number): readonly AnnouncementForm[] {
    const { address, isNew, round } = announcement
    if (isNew) announcement.router = this.#tellRouter(address, now)
    this.#claimedOnLan.delete(address)
    announcement.round++
    announcement.roundStart = now
    announcement.isNew = false
    announcement.waitsIn = undefined
    // Nodes behind one leaf cannot tell that IPv4 clients behind another one need updates. In IPv6 only the nodes' own leaves learn from them.
    const isPlain =
      announcement.router === undefined || (familyOf(address) === 'ipv6' && this.#routers.isPlain?.(this.#link) === true)
    const schedules = isPlain ? PLAIN_SCHEDULES : ROUTED_SCHEDULES
    return schedules[familyOf(address)][isNew ? 0 : round] ?? []
  }

  /** Returns the router if the address gets updates. One of IPv6 creates an entry too, so it has the same bound as the requests. */
  #tellRouter(address: Ip, now: number): Ip | undefined {
    const router = this.#routers.routerOf(this.#link, address)
    if (router === undefined) return undefined
    const requests = this.requests.get(router) ?? new RouterRequests(router)
    this.requests.set(router, requests)
    const hasRoom = requests.begin(address, this.#routers.maxEntries(this.#link, address), now)
    return hasRoom || familyOf(address) === 'ipv4' ? router : undefined
  }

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

/** The first that was not stopped. */
function head(queue: Queue<ScheduledAnnouncement>): ScheduledAnnouncement | undefined {
  let announcement = queue.peek()
  while (announcement?.stopped) {
    queue.skip()
    announcement = queue.peek()
  }
  return announcement
}
