/** Passes the reports of the worker to the log, the metrics, the Service's events and its ServiceL2Status. On change only. */

import type { ClusterFacts } from '@clarion/cluster'
import type { Effect, ServiceKey } from '@clarion/core'
import type { Ip } from '@clarion/inet'
import { type Clock, type Log, lastingLog } from '@clarion/program'
import type { FromWorker, OwnerChange } from '../../protocol.ts'
import type { AnsweredFor, SpeakerMetrics } from '../metrics.ts'
import { AnnouncedHere } from './announced-here.ts'
import type { AnnouncementDecision } from './decider.ts'
import { FormerOwners, type FormerOwnersOptions } from './former-owners.ts'
import { createWorkerLog } from './worker-log.ts'

export interface ReporterOptions extends Pick<FormerOwnersOptions, 'absentNodes' | 'isAlone'> {
  readonly node: string
  readonly clock: Clock
  readonly log: Log
  readonly metrics: SpeakerMetrics
  readonly facts: ClusterFacts
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  /** Links that answer for an address now. */
  readonly interfaces: (address: Ip) => readonly string[]
  /** Why an address came to this node from another one. */
  readonly lastMove: (address: Ip) => string | undefined
  /** Why no node answers for a Service, if this speaker reports it. */
  readonly unanswered: (service: ServiceKey) => string | undefined
  readonly reportUnanswered: (reasons: ReadonlyMap<ServiceKey, string>) => Promise<void>
  readonly perform: (effect: Effect) => Promise<void>
}

export interface Reporter {
  owners(changes: readonly OwnerChange[]): void
  /** The answering links of these changed. */
  answering(addresses: Iterable<Ip>): void
  /** The reason why no node answers for it changed. */
  unanswered(service: ServiceKey): void
  /** The decisions changed: an address may be announced for other Services. */
  decided(decisions: readonly AnnouncementDecision[]): void
  /** Deletes this node's ServiceL2Status objects and reasons: it answers for nothing any more. */
  end(): Promise<void>
  other(message: Exclude<FromWorker, { type: 'owners' | 'answering' | 'left' }>): void
}

export function createReporter({
  node,
  clock,
  log,
  metrics,
  facts,
  decisions,
  interfaces,
  lastMove,
  unanswered,
  reportUnanswered,
  absentNodes,
  isAlone,
  perform,
}: ReporterOptions): Reporter {
  const lasting = lastingLog(log, clock)
  const logWorker = createWorkerLog({ clock, log, lasting, metrics })
  const here = new AnnouncedHere(node)
  const standingIn = new Set<Ip>()
  const servicesAt = (address: Ip) => (here.holds(address) && !standingIn.has(address) ? here.letting(address) : [])
  const formerOwners = new FormerOwners({ clock, servicesAt, interfaces, absentNodes, isAlone, perform })
  /** Services whose status waits for the links on which they are answered. */
  const unsaid = new Set<ServiceKey>()
  const statuses = new Map<ServiceKey, string>()
  /** Why no node answers, for Services without a status. */
  const reasons = new Map<ServiceKey, string>()
  let cancelReasons: (() => void) | undefined
  const announcing = `announcing from node "${node}" with protocol "layer2"`

  const gained = ({ address, service, before, because, member, link, standsInFor, waitedFor }: OwnerChange) => {
    const fields = {
      ip: address,
      service,
      because,
      ...(member === undefined ? {} : { member }),
      ...(link && { interface: link }),
      ...(waitedFor && { waitedFor }),
    }
    if (standsInFor !== undefined) log.info('standing in', { op: 'announce', ...fields, owner: node })
    else if (before === undefined || before === node)
      log.info('announcing', { op: 'announce', ...fields, owner: node, others: others(service) })
    else log.info('took over', { op: 'announce', ...fields, from: before, owner: node })
    here.hold(address, true)
  }

  /** The worker sees only that the address is gone, or that another node has it. The decision about the Service may know why. */
  const whyWithdrawn = (service: ServiceKey, seen: string): string => {
    const decision = decisions().get(service)
    if (decision !== undefined && 'why' in decision) return decision.why
    return seen === 'AnotherHolds' && decision?.terminating?.includes(node) ? 'PodsTerminating' : seen
  }

  const lost = ({ address, service, owner, silent, because, member }: OwnerChange) => {
    log.info('withdrawn', {
      op: 'withdraw',
      ip: address,
      service,
      reason: whyWithdrawn(service, silent ?? because),
      ...(member === undefined ? {} : { member }),
      newOwner: silent === undefined ? owner : undefined,
    })
    here.hold(address, false)
  }

  const endStandIn = ({ address, service, because, member }: OwnerChange) => {
    const remedy = because === 'StandInIgnored' ? STAND_IN_REMEDY : undefined
    log.warn('stand-in ended', { op: 'announce', ip: address, service, reason: because, member, remedy })
    writeStatuses(here.letting(address))
  }

  /** The same node answers as before, on other links. */
  const shifted = ({ address, service, owner, because, member, link, holders = new Map() }: OwnerChange) => {
    const fields = { ip: address, service, reason: because, ...(member && { member }), ...(link && { interface: link }) }
    const level = owner === node ? 'info' : 'debug'
    log[level]('announced on other interfaces', { op: 'announce', ...fields, holders: Object.fromEntries(holders) })
  }

  /** Records which Services are announced from here since the last call, or no more, and returns them. */
  const settle = (): readonly ServiceKey[] =>
    here.news().map(({ service, before, now }) => {
      const gains = now.filter((address) => !before.includes(address))
      if (gains.length > 0 && gains.length === now.length) assigned(service)
      return service
    })

  /** A ServiceL2Status exists exactly while this node answers: that is what it means to tools made for MetalLB. */
  const writeStatuses = (services: Iterable<ServiceKey>) => {
    for (const service of services) {
      const links = [...new Set((here.all.get(service) ?? []).flatMap(interfaces))].sort()
      const why = unanswered(service)
      noteReason(service, links.length > 0 ? undefined : why)
      if (links.length > 0) writeStatus(service, links, why)
      else if (statuses.delete(service)) void perform({ do: 'delete-l2-status', service, node }) // an empty one means every interface
    }
  }

  /** The reasons of one turn of the loop share a write. */
  const noteReason = (service: ServiceKey, why: string | undefined) => {
    if (reasons.get(service) === why) return
    if (why === undefined) reasons.delete(service)
    else reasons.set(service, why)
    cancelReasons ??= clock.after(0, () => {
      cancelReasons = undefined
      void reportUnanswered(new Map(reasons))
    })
  }

  /** Event nodeAssigned, when the first address of a Service is announced from this node (MetalLB records it each time; here on change). */
  const assigned = (service: ServiceKey) => {
    const uid = facts.services.get(service)?.uid
    if (uid === undefined) return
    void perform({ do: 'record-event', service, uid, type: 'Normal', reason: 'nodeAssigned', message: announcing })
  }

  /** Unlike MetalLB's, it leaves out addresses that are announced on no link. */
  function* answeredFor(): Iterable<AnsweredFor> {
    for (const [service, ips] of here.all) for (const ip of ips) if (interfaces(ip).length > 0) yield { service, ip }
  }

  /** Event announceFailed. */
  const missing = (ip: Ip, interfaces: readonly string[], isNowhere: boolean) => {
    const sentence = `the interfaces specified by LB IP "${ip}" doesn't exist in assigned node "${node}" with protocol "layer2"`
    log.error('interface missing', { event: 'announceFailed', ip, interfaces, nowhere: isNowhere, error: sentence })
    for (const service of isNowhere ? here.letting(ip) : []) {
      const uid = facts.services.get(service)?.uid
      if (uid !== undefined)
        void perform({ do: 'record-event', service, uid, type: 'Warning', reason: 'announceFailed', message: sentence })
    }
  }

  /** The speaker that asked counts it. The holder records the event announcementIgnored after enough announcements without an effect. */
  const ignored = ({ address, holder, mac, link, times }: Extract<FromWorker, { type: 'announcement-ignored' }>) => {
    lasting.warn('announcement ignored', { ip: address, holder, mac, interface: link, times })
    if (holder !== node) return metrics.announcementIgnored()
    const message = `another machine (${mac}) still answers for "${address}" after ${times} announcements from node "${node}"`
    for (const service of here.sharing(address)) {
      const uid = facts.services.get(service)?.uid
      if (uid !== undefined)
        void perform({ do: 'record-event', service, uid, type: 'Warning', reason: 'announcementIgnored', message })
    }
  }

  const others = (service: ServiceKey) => {
    const decision = decisions().get(service)
    if (decision === undefined || 'why' in decision) return []
    const running = decision.candidates.filter((n) => n !== node).map((n) => ({ node: n, why: 'NotOwner' }))
    return [...running, ...decision.outOfTheRunning]
  }

  const writeStatus = (service: ServiceKey, interfaces: readonly string[], why: string | undefined) => {
    const [address] = here.all.get(service) ?? []
    const move = address && lastMove(address)
    const text = [...interfaces, why, move].join()
    if (statuses.get(service) === text) return
    statuses.set(service, text)
    void perform({ do: 'write-l2-status', service, node, interfaces, unanswered: why, lastMove: move })
  }

  /** A node that stays the owner has a move only if its stand-in ends, or if it replaces a silent node on another LAN. */
  const isMove = ({ address, owner, before, standsInFor, silentMs }: OwnerChange): boolean => {
    if (owner !== before) return owner === node || before === node
    return owner === node && (silentMs !== undefined || (standingIn.has(address) && standsInFor === undefined))
  }

  metrics.announced(answeredFor)
  return {
    owners(changes) {
      for (const change of changes) {
        if (isMove(change)) metrics.moved(change.because, change.silentMs)
        const isAnswered = change.owner === node && change.silent === undefined
        const stoodIn = standingIn.delete(change.address)
        if (isAnswered && change.standsInFor !== undefined) standingIn.add(change.address)
        if (isAnswered) formerOwners.noteTakeover(change)
        if (isAnswered && !here.holds(change.address)) gained(change)
        else if (!isAnswered && here.holds(change.address)) lost(change)
        else if (stoodIn && change.standsInFor === undefined) endStandIn(change)
        else if (change.silent !== undefined)
          log.debug('not announced', { op: 'announce', ip: change.address, service: change.service, reason: change.silent })
        else if (change.owner === change.before) shifted(change)
        else
          log.debug('owner changed', {
            ip: change.address,
            service: change.service,
            owner: change.owner,
            before: change.before,
            reason: change.because,
          })
      }
      for (const service of settle()) unsaid.add(service)
    },
    answering(addresses) {
      for (const ip of addresses) for (const service of here.letting(ip)) unsaid.add(service)
      writeStatuses(unsaid)
      unsaid.clear()
    },
    unanswered: (service) => writeStatuses([service]),
    decided(those) {
      for (const decision of those) here.note(decision)
      writeStatuses(new Set([...settle(), ...those.map(({ service }) => service)]))
    },
    async end() {
      const services = [...statuses.keys()]
      statuses.clear()
      formerOwners.stop()
      const hasReasons = reasons.size > 0 || cancelReasons !== undefined
      cancelReasons?.()
      const deletions = services.map((service) => perform({ do: 'delete-l2-status', service, node }))
      await Promise.all([...deletions, hasReasons && reportUnanswered(new Map())])
    },
    other(message) {
      if (message.type === 'counters') formerOwners.deleteDue(message.counters)
      if (message.type === 'member' && message.change === 'lost')
        for (const address of [...here.all.values()].flat()) formerOwners.note(address, [])
      if (message.type === 'announcement-ignored') ignored(message)
      else if (message.type === 'interface-missing') missing(message.address, message.interfaces, message.nowhere)
      else logWorker(message)
    },
  }
}

const STAND_IN_REMEDY =
  'a client repeated its request. Unless it was arping, a switch or router drops these answers: set --stand-in-during-updates=false'
