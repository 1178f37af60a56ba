/**
 * Sends the announcements (gratuitous ARP and its IPv6 equivalent) when rules/announcement-schedule.ts and rules/refresh.ts say so.
 *
 * An address is announced in several rounds, of one to three frames each. A router in its subnet also gets an ARP or NDP request that is
 * sent from the address, and its answer acknowledges the move (rules/router-requests.ts). Links are identified by name.
 */
import { familyOf, type Ip } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import { encodeAnnouncement } from '../rules/announcement.ts'
import type {
  AnnouncementBudget,
  AnnouncementSchedule,
  DueAnnouncement,
  IgnoredRequest,
  RouterFacts,
} from '../rules/announcement-schedule.ts'
import { createAnnouncementSchedule, DEFAULT_BUDGET } from '../rules/announcement-schedule.ts'
import { requestFrom } from '../rules/question.ts'
import { createRefresh, type Refresh } from '../rules/refresh.ts'
import { RouterPrefixes } from '../rules/router-prefixes.ts'
import { findRouter, MAX_ROUTER_ENTRIES, PROBE_MS } from '../rules/router-requests.ts'
import { isReady, type ResponderView } from './link-socket.ts'
import { DUMMY_IP } from './neighbour.ts'
import type { QuestionOptions, Questions } from './questions.ts'

/** Periodic refreshes may use this share of a link's budget for repetitions. */
const REFRESH_SHARE = 1 / 4
/** One refresh of an address takes up to this many frames. */
const REFRESH_FRAMES = 2
const NOT_DUE = Number.POSITIVE_INFINITY

export interface AnnouncementOptions extends Pick<QuestionOptions, 'clock' | 'port'> {
  readonly budget?: AnnouncementBudget
  readonly maxRouterEntries?: RouterFacts['maxEntries']
  /** The period in which each address should be announced again. If it is undefined, addresses are announced only after events. */
  readonly refreshMs?: number | undefined
  /**
   * Whether announcements may be repeated on the link. If not, only their first frame is sent, because we may not have heard a better
   * owner.
   */
  readonly mayRepeat?: (link: string) => boolean
  /** Whether no EVPN leaf with a cache lies between the nodes of the link. Its router then gets no router solicitations. */
  readonly isPlain?: (link: string) => boolean
  /**
   * Whether the link has no IPv4 address, and its router answers probes from the placeholder DUMMY_IP (neighbour.ts). Such a link otherwise
   * probes from 0.0.0.0.
   */
  readonly answersDummy?: (link: string, router: Ip) => boolean
  readonly onAnnounced: (address: Ip, link: string) => void
}

export class Announcements {
  readonly schedule: AnnouncementSchedule
  /** Cancels the pending call of `sendDue`. */
  cancelTimer = (): void => {}
  readonly #options: AnnouncementOptions
  readonly #view: ResponderView
  readonly #questions: Questions
  readonly #refresh: Refresh | undefined
  readonly #prefixes = new RouterPrefixes((link) => this.#view.sockets.get(link)?.ipv6.link)
  #wakeAt = NOT_DUE

  constructor(options: AnnouncementOptions, view: ResponderView, questions: Questions) {
    const { budget = DEFAULT_BUDGET, refreshMs, port, isPlain, maxRouterEntries = () => MAX_ROUTER_ENTRIES } = options
    this.#options = options
    this.#view = view
    this.#questions = questions
    const routerOf: RouterFacts['routerOf'] = (name, address) => {
      const link = view.sockets.get(name)?.ipv4.link
      return link && findRouter(link, address)
    }
    this.schedule = createAnnouncementSchedule(budget, port, { routerOf, isPlain, maxEntries: maxRouterEntries })
    const perSecond = (budget.other * REFRESH_SHARE) / REFRESH_FRAMES
    this.#refresh = refreshMs === undefined ? undefined : createRefresh(view.table, { periodMs: refreshMs, perSecond })
  }

  /** Queues all rounds for an address that this node has taken. The caller must then call `sendSoon` or `sendDue`. */
  start(link: string, address: Ip): void {
    if (this.#mayAnnounce(link, address)) this.schedule.start(link, address)
  }

  /**
   * Announces the address again in all rounds, because clients may have cached a wrong MAC. Without a `link`, it does so on all links. The
   * schedule calls this a reminder: unlike after a takeover, the first frame may wait for the port's ARP budget.
   */
  repeat(address: Ip, link?: string): void {
    for (const name of this.#listLinks(address, link)) this.schedule.remind(name, address)
    this.sendSoon()
  }

  /**
   * Announces the address in one more round, with the frames of a first round, which the schedule calls a correction. Where the address is
   * being announced anyway, its next round serves for that.
   */
  repeatOnce(address: Ip, link?: string): void {
    for (const name of this.#listLinks(address, link)) this.schedule.correct(name, address, this.#options.clock.now())
    this.sendSoon()
  }

  /**
   * Announces the addresses again whose router is a gateway that was not `known` before. DHCP and router advertisements bring the default
   * route some seconds after the carrier.
   */
  tellNewRouters(link: Link, known: readonly Ip[], addresses: readonly Ip[]): void {
    const withNew = { ...link, gateways: link.gateways.filter((gateway) => !known.includes(gateway)) }
    for (const address of addresses)
      if (findRouter(withNew, address) !== undefined && this.#mayAnnounce(link.name, address))
        this.schedule.correct(link.name, address, this.#options.clock.now())
  }

  /** Handles an answer to a request that we sent from the address. Returns whether it is the router's awaited acknowledgement. */
  acknowledge(link: string, router: Ip, address: Ip): boolean {
    this.#prefixes.hearAnswer(link, router, address)
    const isAwaited = this.schedule.acknowledge(link, router, address, this.#options.clock.now())
    if (isAwaited) this.sendSoon()
    return isAwaited
  }

  /** Returns the addresses whose requests a living router ignores, which suggests an anti-spoofing filter. */
  listIgnored = (): readonly IgnoredRequest[] => this.schedule.listIgnored().filter(this.#prefixes.isKnownToRouter)

  /** Sends the due frames, and sleeps until the next ones. */
  sendDue = (): void => {
    const { clock, mayRepeat = () => true } = this.#options
    this.cancelTimer()
    for (const address of this.#refresh?.due(clock.now()) ?? [])
      for (const link of this.#listLinks(address).filter(mayRepeat)) this.schedule.refresh(link, address, clock.now())
    for (const due of this.schedule.due(clock.now(), mayRepeat)) this.#send(due)
    const refreshAt = this.#view.isQuiet ? undefined : this.#refresh?.wakeAt()
    this.#wakeAt = Math.min(this.schedule.wakeAt() ?? NOT_DUE, refreshAt ?? NOT_DUE)
    this.cancelTimer = this.#wakeAt === NOT_DUE ? () => {} : clock.after(Math.max(0, this.#wakeAt - clock.now()), this.sendDue)
  }

  /**
   * Sends the due frames now, unless the timer fires within a millisecond anyway. Thousands of addresses may change in one turn of the
   * event loop.
   */
  sendSoon(): void {
    if (this.#wakeAt > this.#options.clock.now() + 1) this.sendDue()
  }

  #send(due: DueAnnouncement): void {
    const { link, address } = due
    const socket = this.#view.sockets.get(link)?.[familyOf(address)]
    if (socket === undefined) return
    if (due.form === 'router-probe') void this.#probeRouter(link, address)
    else if (socket.send(encodeAnnouncement(due, socket.link.mac))) this.#options.onAnnounced(address, link)
  }

  /**
   * Probes the router from the node's own address or DUMMY_IP. If it answers, the requests that it has not acknowledged are sent again. If
   * it keeps ignoring an address, it is also probed from our own address in that prefix, because it may merely lack the prefix
   * (rules/router-prefixes.ts). The answers to those probes arrive in `acknowledge`.
   */
  async #probeRouter(link: string, router: Ip): Promise<void> {
    const sender = this.#options.answersDummy?.(link, router) ? DUMMY_IP : undefined
    const answers = await this.#questions.whoHas([router], link, sender)
    if (!answers.has(router)) return
    this.schedule.hearRouter(link, router, this.#options.clock.now())
    this.sendSoon()
    const probeOptions = { link, waitMs: PROBE_MS, counts: () => false }
    for (const source of this.#prefixes.listUnproven(link, router, this.schedule.listIgnored()))
      void this.#questions.probe([router], { ...probeOptions, frameOf: ({ mac }) => requestFrom(source, mac, router) })
  }

  /** A leaving speaker announces nothing. Nor does a stand-in, which answers with an absent node's MAC so that clients stay there. */
  #mayAnnounce = (link: string, address: Ip): boolean => !this.#view.isQuiet && this.#view.standInOf(address, link) === undefined

  /** Returns the links on which the address may be announced now. With `only`, no other link is considered. */
  #listLinks(address: Ip, only?: string): readonly string[] {
    const ready = [...this.#view.sockets].flatMap(([name, linkSockets]) => (isReady(linkSockets[familyOf(address)]) ? name : []))
    return ready.filter(
      (name) => (only ?? name) === name && this.#view.answersOn(name, address) && this.#mayAnnounce(name, address),
    )
  }
}
