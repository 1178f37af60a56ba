/**
 * Decides which announcements are due on which link. After a takeover an address is announced in five rounds, at 0, 1.1, 2.2, 3.3 and 4.4 s.
 * Its router also gets a request from the address, which is repeated for up to a minute until it answers.
 *
 *     announcement.ts           which frames a round has
 *     announcement-queues.ts    which frame each address sends next
 *     router-requests.ts        when the router is asked again
 *     link-schedule.ts          which of these frames goes first on one link, and at what rate
 *
 * These files only plan: net/announcements.ts calls `due`, and sends the frames.
 */
import type { Ip } from '@clarion/inet'
import { type AnnouncementBudget, type Frame, LinkSchedule, type PortBudget, type RouterFacts } from './link-schedule.ts'

export { ROUND_INTERVAL_MS } from './announcement-queues.ts'
export type { AnnouncementBudget, PortBudget, RouterFacts } from './link-schedule.ts'

/** The default rates. They are limited because switches may limit ARP frames (docs/network.md#switches). */
export const DEFAULT_BUDGET: AnnouncementBudget = { takeover: 1_000, other: 100 }

const NEVER = Number.POSITIVE_INFINITY
const UNLIMITED_PORT: PortBudget = { roomAt: () => Number.NEGATIVE_INFINITY, count() {} }
const NO_ROUTERS: RouterFacts = { routerOf: () => undefined, maxEntries: () => 0 }

export type DueAnnouncement = Frame & { readonly link: string }

/** A router that answers the node's own probes on the link, but ignores the requests that are sent from this address. */
export interface IgnoredRequest {
  readonly link: string
  readonly address: Ip
  readonly router: Ip
}

/** The announcements of all links. `now` is in milliseconds, and must never go back. */
export interface AnnouncementSchedule {
  /** Starts announcing the address, or starts again from the first round. An address that is already in the right queue keeps its place. */
  start(link: string, address: Ip): void
  /** Like `start`, for an address that clients should know already. Its first frame may wait for the port's budget. */
  remind(link: string, address: Ip): void
  /** Records that another machine has claimed the address. Clients now have a wrong MAC, so its next first frame goes before all others. */
  noteLanClaim(link: string, address: Ip): void
  /**
   * Announces an idle address in one round, which begins 1.1 s from now. An address that is being announced gets no further round, but its
   * next one counts as the refresh, if it has one left. An unanswered request to the router is repeated.
   */
  refresh(link: string, address: Ip, now: number): void
  /**
   * Gives the address's next round the frames of a first round, because the router and other leaves may have a wrong MAC too. If no round
   * is left, it adds one, which for an idle address begins 1.1 s from now.
   */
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
  const scheduleOf = (link: string): LinkSchedule => {
    const schedule = links.get(link) ?? new LinkSchedule(link, budget, port, routers)
    links.set(link, schedule)
    return schedule
  }
  return {
    start: (link, address) => scheduleOf(link).queues.start(address),
    remind: (link, address) => scheduleOf(link).queues.remind(address),
    noteLanClaim: (link, address) => scheduleOf(link).queues.noteLanClaim(address),
    refresh: (link, address, now) => scheduleOf(link).refresh(address, now),
    correct: (link, address, now) => scheduleOf(link).queues.correct(address, now),
    acknowledge: (link, router, address, now) => links.get(link)?.requests.get(router)?.acknowledge(address, now) === true,
    hearRouter: (link, router, now) => links.get(link)?.requests.get(router)?.hearProbeAnswer(now),
    keepRouters(link, gateways) {
      for (const [router, requests] of links.get(link)?.requests ?? []) if (!gateways.includes(router)) requests.stopAll()
    },
    listIgnored: () =>
      [...links].flatMap(([link, { requests }]) =>
        [...requests].flatMap(([router, toRouter]) => toRouter.listIgnored().map((address) => ({ link, address, router }))),
      ),
    stop: (link, address) => links.get(link)?.stop(address),
    stopLink: (link) => links.get(link)?.stopAll(),
    due(now, mayRepeat = () => true) {
      const due: DueAnnouncement[] = []
      for (const [link, schedule] of links) {
        schedule.sendDue(now, (frame, { isRepetition }) => {
          if (isRepetition && !mayRepeat(link)) return false
          due.push({ link, ...frame })
          if (schedule.sharesBudget(frame.address)) port.count(link, now)
          return true
        })
        if (schedule.isIdle(now)) links.delete(link)
      }
      return due
    },
    wakeAt() {
      const at = links.values().reduce((earliest, schedule) => Math.min(earliest, schedule.wakeAt()), NEVER)
      return at === NEVER ? undefined : at
    },
  }
}
