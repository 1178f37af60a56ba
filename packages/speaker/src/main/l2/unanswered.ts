/**
 * Finds the Services that no node answers for, and the reason. As a rule one speaker reports each Service: the owner, which alone knows why
 * it does not answer, or, if there is no owner, the living speaker that comes first by the election's hash. A node that has the IP on an interface
 * reports it too (`whyLeftToKernel`).
 *
 * A decision (decider.ts) has the Service's candidate nodes, or, with the field `why`, the reason why it is not announced. `observed` has
 * the worker's reports, and statuses.ts writes the results.
 */

import type { ClusterFacts } from '@clarion/cluster'
import {
  elect,
  inElectionOrder,
  interfacesOn,
  ownFault,
  type Rank,
  type ServiceKey,
  type Unanswered,
  unanswered,
  unansweredText,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { Clock, Log } from '@clarion/program'
import type { AnnouncementDecision } from './decider.ts'
import type { Observed } from './observed.ts'

/** The time between checks. A reason is reported only when two checks in a row find it, because a planned move is over by then. */
const CHECK_AFTER_MS = 2_500
/** A reason is reported for at most this many Services. `clarion explain` still shows it for the others. */
const MAX_UNANSWERED = 1_000

const REMOVE_FROM_LINK =
  'remove the address from that interface if a former load balancer has left it there, and otherwise take it out of the pool'

const hasIp = ({ addresses }: Link, ip: Ip): boolean => addresses.some((own) => own.ip === ip)

export interface UnansweredOptions {
  readonly node: string
  readonly rank: Rank
  readonly clock: Clock
  readonly log: Log
  readonly facts: Pick<ClusterFacts, 'services' | 'speakers' | 'nodes'>
  readonly decisions: () => ReadonlyMap<ServiceKey, AnnouncementDecision>
  readonly configLoaded: () => boolean
  /** Whether only BGPAdvertisements cover the Service. Layer 2 has nothing to report about it then. */
  readonly isLeftToBgp?: (service: ServiceKey, pool: string) => boolean
  readonly observed: Pick<Observed, 'members' | 'heardNodes' | 'links' | 'interfaces' | 'owner' | 'conflict'>
  /** Whether gossip is on. If it is off, every node with a speaker pod counts as alive. */
  readonly gossip: boolean
}

export interface UnansweredServices {
  /** Schedules a check of all Services, because the reasons may have changed. */
  markDirty(): void
  /** Why no node answers for a Service with this decision. */
  why(decision: AnnouncementDecision): Unanswered | undefined
  /** Returns the reason as a message for the Service's status, if this speaker is the one that reports it. */
  text(service: ServiceKey): string | undefined
  /** Sets the only listener. It is called for each Service whose `text` has changed. */
  onChange(listener: (service: ServiceKey) => void): void
}

export function createUnanswered(options: UnansweredOptions): UnansweredServices {
  const { node, rank, clock, log, facts, decisions, configLoaded, observed, gossip } = options
  /** The messages that this speaker reports now, and below them the messages that the last check found. */
  const reported = new Map<ServiceKey, string>()
  let foundLastTime: ReadonlyMap<ServiceKey, string> = new Map()
  let isDue = false
  let changed = (_: ServiceKey): void => {}

  const markDirty = () => {
    if (isDue) return
    isDue = true
    clock.after(CHECK_AFTER_MS, checkAll)
  }

  /** Returns why this node itself does not answer for the Service, or undefined if it answers or knows no reason. */
  const findOwnFault = (decision: AnnouncementDecision): Parameters<typeof unanswered>[2] => {
    if (!configLoaded()) return { node, why: 'ConfigNotLoaded' }
    if ('why' in decision || decision.ips.some((ip) => observed.interfaces(ip).length > 0)) return undefined
    const { counting } = observed.links()
    const self = facts.nodes.get(node)
    const interfaces = self === undefined ? 'all' : interfacesOn(decision, self)
    const [reported] = decision.ips.flatMap((ip) => observed.owner(ip)?.ownFault ?? [])
    const why = ownFault(interfaces, counting) ?? reported
    if (why === undefined) return undefined
    if (why === 'AddressConflict')
      return { node, why, machines: [...new Set(decision.ips.flatMap((ip) => observed.conflict(ip)?.mac ?? []))] }
    return { node, why, ...(why === 'InterfaceMissing' && interfaces !== 'all' && { interfaces }) }
  }

  const livingSpeakers = (): ReadonlySet<string> =>
    new Set(
      gossip
        ? [...(observed.members() ?? []), ...(observed.heardNodes() ?? [])]
        : [node, ...Array.from(facts.speakers.values(), (speaker) => speaker.node)],
    )
  /**
   * Returns the owner that the worker has reported, or else the first living candidate, which must then say why it does not answer. Returns
   * undefined if the Service is not announced, or has no living candidate.
   */
  const ownerOf = (decision: AnnouncementDecision, alive: ReadonlySet<string>) => {
    if ('why' in decision) return undefined
    const [reportedOwner] = decision.ips.flatMap((ip) => observed.owner(ip)?.owner ?? [])
    return reportedOwner ?? elect(decision.candidates, alive)
  }

  /**
   * Explains an address that has no owner because it is configured on an interface of this node. Heartbeats name one address of their
   * interface, and nodes that hear them do not take it on that LAN. Only this node knows the interface, so it reports the case.
   */
  const whyLeftToKernel = (decision: AnnouncementDecision): Unanswered | undefined => {
    if ('why' in decision) return undefined
    const [message] = decision.ips.flatMap((ip) => {
      if (observed.owner(ip)?.owner) return []
      const link = observed.links().counting.find((candidate) => hasIp(candidate, ip))
      return link ? `node ${node} has ${ip} on its interface ${link.name}, so the other nodes do not answer for it` : []
    })
    return message === undefined ? undefined : { why: 'AddressConflict', message, remedy: REMOVE_FROM_LINK }
  }

  const why = (decision: AnnouncementDecision): Unanswered | undefined => {
    const alive = livingSpeakers()
    const owner = ownerOf(decision, alive)
    const own = !configLoaded() || owner === node ? findOwnFault(decision) : undefined
    return unanswered(decision, owner === undefined ? alive : new Set([owner, ...alive]), own) ?? whyLeftToKernel(decision)
  }

  /** Whether this speaker, among all speakers, is the one that reports why the Service is unanswered. */
  const isReporterOf = (service: ServiceKey, decision: AnnouncementDecision): boolean => {
    const [address] = facts.services.get(service)?.ips ?? []
    if (address === undefined || ('why' in decision && decision.why === 'OtherClass')) return false
    if ('why' in decision && 'pool' in decision && options.isLeftToBgp?.(service, decision.pool)) return false
    const alive = livingSpeakers()
    const first = ownerOf(decision, alive) ?? inElectionOrder(address, [...alive], rank)[0]
    return node === first || whyLeftToKernel(decision) !== undefined
  }

  /**
   * Reports each reason that the previous check found too, and schedules another check for new ones. Returns the reasons found, at most
   * MAX_UNANSWERED.
   */
  const reportLastingReasons = (): ReadonlyMap<ServiceKey, string> => {
    const found = new Map<ServiceKey, string>()
    for (const [service, decision] of decisions()) {
      const reason = isReporterOf(service, decision) ? why(decision) : undefined
      if (reason === undefined) continue
      const text = unansweredText(reason)
      found.set(service, text)
      if (found.size === MAX_UNANSWERED) break
      if (text === reported.get(service)) continue
      if (text !== foundLastTime.get(service)) {
        markDirty()
        continue
      }
      reported.set(service, text)
      log.info('no node answers', { op: 'announce', service, reason: reason.why, error: reason.message, remedy: reason.remedy })
      changed(service)
    }
    return found
  }

  const clearReason = (service: ServiceKey): void => {
    reported.delete(service)
    changed(service)
    const decision = decisions().get(service)
    const isAnswered = decision !== undefined && why(decision) === undefined
    if (isAnswered) log.info('a node answers again', { op: 'announce', service, owner: ownerOf(decision, livingSpeakers()) })
  }

  const checkAll = () => {
    isDue = false
    const found = reportLastingReasons()
    for (const service of reported.keys()) if (!found.has(service)) clearReason(service)
    foundLastTime = found
  }

  /** Returns the reported message, but only while the Service is still unanswered, so that it disappears before the next check. */
  const text = (service: ServiceKey): string | undefined => {
    const decision = reported.has(service) ? decisions().get(service) : undefined
    return decision && why(decision) && reported.get(service)
  }

  return { markDirty, why, text, onChange: (listener) => (changed = listener) }
}
