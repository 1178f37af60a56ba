/**
 * Tells the worker which IPs the controller has marked as new, and reports those that the worker declines in this node's ConfigurationState
 * (core, new-ips.ts). A mark is sent before the table has its IP, and its end after the table has lost it, so that a declined IP is not
 * announced in between.
 */
import {
  advertisementsOf,
  type Decline,
  evaluateNodes,
  findNewIps,
  isRouted,
  poolOfAll,
  type ServiceKey,
  type ServiceView,
  WITHHOLD_WITHIN_MS,
} from '@clarion/core'
import { type Ip, ipToInt, type Mac } from '@clarion/inet'
import type { FromWorker } from '../../protocol.ts'
import type { AnnouncerHost, AnnouncerOptions } from '../announcer.ts'
import type { NodeReport } from '../node-report.ts'
import type { AnnouncementDecision } from './decider.ts'
import type { Observed } from './observed.ts'
import type { TableFeed } from './table-feed.ts'

/** The marks are searched for expired ones this often, and sent again if the gossip members have changed. */
const SWEEP_MS = 1_000
/** The ConfigurationState lists at most so many declined IPs. Further ones follow when the controller has replaced those. */
const MAX_REPORTED = 100

interface NewIpFeedOptions extends AnnouncerOptions, Pick<AnnouncerHost, 'config'> {
  readonly observed: Pick<Observed, 'members'>
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  readonly table: Pick<TableFeed, 'whenSent'>
  readonly nodeReport: NodeReport
}

interface MarkedIp {
  /** The Services that have marked the IP. There are several if they share it. */
  readonly services: Set<ServiceKey>
  /** The time of the latest mark, in milliseconds since the epoch. */
  at: number
  declinedTo?: readonly Mac[]
}

export class NewIpFeed {
  readonly #options: NewIpFeedOptions
  readonly #byService = new Map<ServiceKey, readonly Ip[]>()
  readonly #byIp = new Map<Ip, MarkedIp>()
  #haveMembersChanged = false
  #cancelSweep: (() => void) | undefined
  #cancelReport: (() => void) | undefined

  constructor(options: NewIpFeedOptions) {
    this.#options = options
  }

  /** Follows the marks of these Services, or of all. It must be called after the decisions, and before their changes go to the table. */
  pass(keys: Iterable<ServiceKey> = [...this.#options.cluster.facts.services.keys(), ...this.#byService.keys()]): void {
    for (const key of keys) this.#follow(key)
    if (this.#byService.size === 0) return
    this.#cancelSweep ??= this.#options.clock.after(SWEEP_MS, this.#sweep)
  }

  receive(message: FromWorker): void {
    // The members decide which speaker probes, and whether all can decline.
    if (message.type === 'joined' || message.type === 'member') this.#haveMembersChanged = true
    if (message.type !== 'declined') return
    const marked = this.#byIp.get(message.address)
    if (marked === undefined) return
    marked.declinedTo = message.macs
    this.#options.log.warn('new IP declined', { ip: message.address, macs: message.macs, services: [...marked.services] })
    this.#reportSoon()
  }

  stop(): void {
    this.#cancelSweep?.()
    this.#cancelReport?.()
  }

  #follow(key: ServiceKey): void {
    const service = this.#options.cluster.facts.services.get(key)
    const before = this.#byService.get(key) ?? []
    if (service?.newIps === undefined && before.length === 0) return
    const ips = service === undefined ? [] : this.#mark(service)
    if (ips.length > 0) this.#byService.set(key, ips)
    else this.#byService.delete(key)
    for (const ip of before) if (!ips.includes(ip)) this.#unmark(ip, key)
  }

  /** Sends the worker the Service's new IPs, and returns them. There are none unless layer 2 alone would announce them. */
  #mark(service: ServiceView): readonly Ip[] {
    const { node, cluster, decisions, observed, lbClass, ignoreExcludeLB, send } = this.#options
    const { key, newIps: mark } = service
    const now = this.#wallNow()
    const ips = findNewIps(service, WITHHOLD_WITHIN_MS, now)
    const [config, decision] = [this.#options.config(), decisions().get(key)]
    if (mark === undefined || ips.length === 0 || config === undefined || decision === undefined) return []
    const lacksEndpoints = 'why' in decision && decision.why === 'NoEndpoints'
    const pool = 'candidates' in decision || lacksEndpoints ? poolOfAll(service, config.pools) : undefined
    if (pool === undefined || isRouted(service, pool.name, config)) return []

    const { services, endpoints, nodes } = cluster.facts
    const facts = { services, endpoints, nodes, config, lbClass, ignoreExcludeLB }
    const advertisements = advertisementsOf(service, pool.name, facts)
    if (advertisements.length === 0) return []
    // Any living node that the advertisements select is on the right LAN, wherever the pods will run.
    const whyOut = evaluateNodes({ ...service, onlyLocalEndpoints: false }, advertisements, facts)
    const living = lacksEndpoints ? (observed.members() ?? []).flatMap((name) => nodes.get(name) ?? []) : []
    const probers = living.flatMap((member) => (whyOut(member) === undefined ? member.name : [])).sort()

    for (const address of ips) {
      const marked = this.#byIp.get(address) ?? { services: new Set(), at: mark.at }
      this.#byIp.set(address, marked)
      marked.services.add(key)
      marked.at = Math.max(marked.at, mark.at)
      const isProber = probers.length > 0 && probers[Number(ipToInt(address) % BigInt(probers.length))] === node
      send({ type: 'new-address', address, mark: { forMs: marked.at + WITHHOLD_WITHIN_MS - now, isProber } })
    }
    return ips
  }

  #unmark(address: Ip, key: ServiceKey): void {
    const { table, clock, send } = this.#options
    const marked = this.#byIp.get(address)
    marked?.services.delete(key)
    if (marked === undefined || marked.services.size > 0) return
    // The entry ends together with the worker's mark. If another Service gets the IP before that, the worker does not decline it again.
    const end = (): void => {
      if (this.#byIp.get(address) !== marked || marked.services.size > 0) return
      this.#byIp.delete(address)
      if (marked.declinedTo !== undefined) this.#reportSoon()
      send({ type: 'new-address', address, mark: undefined })
    }
    clock.after(0, () => table.whenSent(end)) // The table gets the changes of this pass only after this call.
  }

  #sweep = (): void => {
    const { services } = this.#options.cluster.facts
    const now = this.#wallNow()
    const hasExpired = (service?: ServiceView) => !service || findNewIps(service, WITHHOLD_WITHIN_MS, now).length === 0
    this.#cancelSweep = undefined
    const due = [...this.#byService.keys()].filter((key) => this.#haveMembersChanged || hasExpired(services.get(key)))
    this.#haveMembersChanged = false
    this.pass(due)
  }

  /** All changes in one turn of the event loop share one write. */
  #reportSoon(): void {
    this.#cancelReport ??= this.#options.clock.after(0, () => {
      this.#cancelReport = undefined
      const declines = [...this.#byIp].flatMap(([ip, { declinedTo: macs, at }]): [Ip, Decline][] =>
        macs ? [[ip, { macs, at }]] : [],
      )
      void this.#options.nodeReport.write({ declines: new Map(declines.slice(0, MAX_REPORTED)) })
    })
  }

  #wallNow(): number {
    const { wallNow, clock } = this.#options
    return wallNow?.() ?? clock.now()
  }
}
