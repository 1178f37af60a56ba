/**
 * Follows which Services this node announces, and passes the worker's reports on to the log, the metrics, events and statuses.
 *
 * The worker first reports the owner of an address (`owners`), and a moment later the interfaces on which this node answers (`answering`).
 * A stand-in answers with the MAC of a node whose speaker is absent. A link owner is the node that is elected for an address on one LAN.
 */
import type { ClusterFacts } from '@clarion/cluster'
import type { ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { FromWorker, OwnerChange } from '../../protocol.ts'
import { type AnnouncerOptions, recordEvent } from '../announcer.ts'
import type { AnsweredFor } from '../metrics.ts'
import type { AnnouncedHere } from './announced-here.ts'
import type { AnnouncementDecision } from './decider.ts'
import { FormerOwners, type FormerOwnersOptions } from './former-owners.ts'
import { logEndOfStandIn, logGain, logLoss, logOtherChange } from './owner-log.ts'
import type { Statuses } from './statuses.ts'
import { createWorkerLog } from './worker-log.ts'

interface ReporterOptions extends Pick<AnnouncerOptions, 'node' | 'log' | 'metrics'>, Omit<FormerOwnersOptions, 'servicesAt'> {
  readonly facts: ClusterFacts
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  /** The addresses that this node answers for, and their Services. This class keeps it up to date. */
  readonly here: AnnouncedHere
  readonly statuses: Pick<Statuses, 'review'>
}

export class Reporter {
  readonly #options: ReporterOptions
  readonly #logWorker: (message: FromWorker) => void
  readonly #formerOwners: FormerOwners
  /** The addresses for which this node is a stand-in. */
  readonly #standingIn = new Set<Ip>()
  /** The status of these Services waits until the worker reports the links that answer. */
  readonly #awaitingLinks = new Set<ServiceKey>()

  constructor(options: ReporterOptions) {
    const { here, metrics } = options
    const servicesAt = (address: Ip) =>
      here.holds(address) && !this.#standingIn.has(address) ? here.eligibleServicesAt(address) : []
    this.#options = options
    this.#logWorker = createWorkerLog(options)
    this.#formerOwners = new FormerOwners({ ...options, servicesAt })
    metrics.announced(() => this.#listAnswered())
  }

  receive(message: FromWorker): void {
    if (message.type === 'owners') {
      for (const change of message.changes) this.#changeOwner(change)
      for (const service of this.#takeChangedServices()) this.#awaitingLinks.add(service)
    }
    if (message.type === 'answering') this.#reviewLinks(message.addresses.keys())
    if (message.type === 'counters') this.#formerOwners.deleteDue(message.counters)
    // The lost node may have left statuses for any Service that this node announces.
    if (message.type === 'member' && message.change === 'lost')
      for (const address of [...this.#options.here.all.values()].flat()) this.#formerOwners.note(address, [])
    if (message.type === 'interface-missing') this.#warnOfMissingInterface(message)
    if (message.type === 'announcement-ignored') this.#warnOfIgnoredAnnouncement(message)
    this.#logWorker(message)
  }

  /** Takes new decisions, and updates the statuses. A decision can change for which Services an address of this node is announced. */
  noteDecisions(decisions: readonly AnnouncementDecision[]): void {
    const { here, statuses } = this.#options
    for (const decision of decisions) here.note(decision)
    const decided = decisions.map(({ service }) => service)
    for (const service of new Set([...this.#takeChangedServices(), ...decided])) statuses.review(service)
  }

  stop(): void {
    this.#formerOwners.stop()
  }

  #changeOwner(change: OwnerChange): void {
    const { node, log, metrics, decisions, here, statuses } = this.#options
    const { address, standsInFor } = change
    // `ownFault` is set if this node is the owner but cannot answer.
    const answers = change.owner === node && change.ownFault === undefined
    const wasStandingIn = this.#standingIn.delete(address)
    const endsStandIn = wasStandingIn && standsInFor === undefined
    if (answers && standsInFor !== undefined) this.#standingIn.add(address)
    if (answers) this.#formerOwners.noteTakeover(change)
    if (isMove(node, change, endsStandIn)) metrics.moved(change.because, change.silentMs)
    if (answers !== here.holds(address)) {
      const logChange = answers ? logGain : logLoss
      logChange(log, node, change, decisions().get(change.service))
      here.hold(address, answers)
      return
    }
    if (endsStandIn) logEndOfStandIn(log, change)
    else logOtherChange(log, node, change)
    // This node goes on answering, but its status names the node that gets the traffic, which may have changed.
    if (wasStandingIn || this.#standingIn.has(address))
      for (const service of here.eligibleServicesAt(address)) statuses.review(service)
  }

  #reviewLinks(addresses: Iterable<Ip>): void {
    const { here, statuses } = this.#options
    for (const address of addresses) for (const service of here.eligibleServicesAt(address)) this.#awaitingLinks.add(service)
    for (const service of this.#awaitingLinks) statuses.review(service)
    this.#awaitingLinks.clear()
  }

  /** Returns the Services whose addresses on this node have changed since the last call, and records an Event on each that is new here. */
  #takeChangedServices(): readonly ServiceKey[] {
    const message = `announcing from node "${this.#options.node}" with protocol "layer2"`
    return this.#options.here.takeChanges().map(({ service, before, now }) => {
      const isNewHere = now.length > 0 && !now.some((address) => before.includes(address))
      if (isNewHere) recordEvent(this.#options, { service, type: 'Normal', reason: 'nodeAssigned', message })
      return service
    })
  }

  #warnOfMissingInterface({ address: ip, interfaces, nowhere }: Extract<FromWorker, { type: 'interface-missing' }>): void {
    const { node, log, here } = this.#options
    const message = `the interfaces specified by LB IP "${ip}" doesn't exist in assigned node "${node}" with protocol "layer2"`
    log.error('interface missing', { event: 'announceFailed', ip, interfaces, nowhere, error: message })
    if (nowhere) this.#warn(here.eligibleServicesAt(ip), 'announceFailed', message)
  }

  /**
   * Reports that another machine still answers for an address after it was announced. If this node is the link owner, it records an Event:
   * the worker reports only after several announcements without effect. Otherwise this node was the one that probed, and counts the case
   * in a metric.
   */
  #warnOfIgnoredAnnouncement({ address, linkOwner, mac, times }: Extract<FromWorker, { type: 'announcement-ignored' }>): void {
    const { node, metrics, here } = this.#options
    const message = `another machine (${mac}) still answers for "${address}" after ${times} announcements from node "${node}"`
    if (linkOwner === node) this.#warn(here.sharing(address), 'announcementIgnored', message)
    else metrics.announcementIgnored()
  }

  #warn(services: readonly ServiceKey[], reason: string, message: string): void {
    for (const service of services) recordEvent(this.#options, { service, type: 'Warning', reason, message })
  }

  /** Yields the series of `metallb_speaker_announced`. Unlike MetalLB, it leaves out addresses that are announced on no interface. */
  *#listAnswered(): Iterable<AnsweredFor> {
    const { here, interfaces } = this.#options
    for (const [service, ips] of here.all) for (const ip of ips) if (interfaces(ip).length > 0) yield { service, ip }
  }
}

/**
 * Whether a change counts as a move to or from this node, for the metrics. If this node stays the owner, it counts only when its stand-in
 * ends, or when it replaces a silent node on another LAN.
 */
function isMove(node: string, { owner, before, silentMs }: OwnerChange, endsStandIn: boolean): boolean {
  if (owner !== before) return owner === node || before === node
  return owner === node && (endsStandIn || silentMs !== undefined)
}
