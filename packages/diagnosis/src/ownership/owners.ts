/** Lists the owners of each IP: according to the speakers, or else to their ServiceL2Status objects. */
import type { ClusterFacts } from '@clarion/cluster'
import {
  type AddressState,
  type AnnouncingNode,
  answers,
  peersInCondition,
  readLastMove,
  type ServiceView,
  unservedInCondition,
  whyUnannouncedInCondition,
  writeFirstFew,
} from '@clarion/core'
import type { Ip } from '@clarion/inet'
import type { ClusterConnection } from '../cluster/connection.ts'
import { isHandled } from '../cluster/decide.ts'
import { statusesOf } from '../cluster/statuses.ts'
import { type Answering, namesOwner } from './answering.ts'

export interface OwnerReport {
  readonly address: string
  readonly service: string
  /** The owner, or null if no node reports that it answers. */
  readonly node: string | null
  readonly interfaces: readonly string[]
  readonly since: string | null
  /** The reason for the last change of owner, or why there is none. `member` is the other node that was involved. */
  readonly because: string | null
  readonly member: string | null
  /** The node whose speaker restarts. Meanwhile `node` answers with that node's MAC, so that traffic stays there. */
  readonly standsInFor: string | null
  /**
   * The source of the row: a speaker's reply, or a ServiceL2Status. An IP without an owner has `bgp` if it is sent to routers and
   * no status reports a fault in layer 2, and otherwise `nobody`.
   */
  readonly from: 'speaker' | 'status' | 'bgp' | 'nobody'
}

/**
 * Returns the node that receives the traffic. If the speaker of n1 restarts, n2 may answer ARP with the MAC address of n1. The
 * report then has n2 as `node` and n1 as `standsInFor`, and the result is n1.
 */
export const nodeWithTraffic = ({ node, standsInFor }: OwnerReport): string | null => standsInFor ?? node

export interface OwnerSources {
  readonly answering: Answering
  /** Whether a ServiceL2Status is ignored for this IP, because clients do not reach its node, or its speaker has told us all its IPs. */
  readonly isOverruled: (status: AnnouncingNode, address: Ip) => boolean
}

/** Returns a row per Service, IP and answering node. If no node is known to answer, the row has no node. */
export function listOwners(connection: ClusterConnection, sources: OwnerSources): readonly OwnerReport[] {
  const { facts } = connection
  const services = [...facts.services.values()].filter((service) => isHandled(service, connection))
  return services.flatMap((service) => service.ips.flatMap((ip) => ownersOf(ip, service, sources, facts))).sort(byServiceThenNode)
}

/** Returns the rows of one IP. If two nodes answer for it, both are shown, because the user must see that. */
function ownersOf(address: Ip, service: ServiceView, sources: OwnerSources, facts: ClusterFacts): readonly OwnerReport[] {
  const { key } = service
  const reports = sources.answering.get(address) ?? []
  const fromSpeakers = reports.map((report): OwnerReport => {
    const { owner: node, interfaces, since, because, member, standsInFor = null } = report
    return { address, service: key, node, interfaces, since, because, member, standsInFor, from: 'speaker' }
  })
  const statuses = statusesOf(key, facts)
  const fromStatuses = statuses
    .filter((status) => answers(status) && !sources.isOverruled(status, address))
    .filter((status) => fitsReports(status, reports) && !isLeftBehind(status, statuses, facts))
    .map(({ node, interfaces = [], lastMove, standsInFor = null }): OwnerReport => {
      const { because = null, member = null } = readLastMove(lastMove) ?? {}
      return { address, service: key, node, interfaces, since: null, because, member, standsInFor, from: 'status' }
    })
  const owners = [...fromSpeakers, ...fromStatuses]
  return owners.length > 0 ? owners : [reportUnowned(address, service, facts)]
}

/**
 * A node without power cannot delete its status, and gossip needs seconds to miss the node. So if speakers answer for the IP, a status
 * counts only if one of them knows its node as the owner on another link.
 */
function fitsReports({ node }: AnnouncingNode, reports: readonly AddressState[]): boolean {
  if (reports.some(({ owner }) => owner === node)) return false
  return reports.length === 0 || reports.some((report) => namesOwner(report, node))
}

/**
 * A NotReady node may be dead and have left its status behind, or it may still answer without its kubelet. So its status counts until
 * another speaker reports that the Service is unanswered.
 */
const isLeftBehind = ({ node }: AnnouncingNode, statuses: readonly AnnouncingNode[], { nodes }: ClusterFacts): boolean =>
  nodes.get(node)?.notReady === true && statuses.some((other) => other.node !== node && !answers(other))

/** Builds the row of an IP without a layer 2 owner. It is either sent to routers by BGP, or not announced. */
function reportUnowned(address: string, service: ServiceView, facts: ClusterFacts): OwnerReport {
  const unowned = { address, service: service.key, node: null, interfaces: [], since: null, member: null, standsInFor: null }
  // BGP may send only one IP of a dual-stack Service. The Service's condition then names the other one.
  const unsent = unservedInCondition(service).find(({ ip, why }) => ip === address && why !== 'NoEndpoints')
  if (unsent !== undefined) return { ...unowned, because: unsent.why, from: 'nobody' }
  const peers = peersInCondition(service)
  // A status with `unanswered` shows that layer 2 should announce the IP too, and fails.
  const isOnlyRouted = peers !== undefined && !statusesOf(service.key, facts).some(({ unanswered }) => unanswered !== undefined)
  if (isOnlyRouted) return { ...unowned, because: `sent by BGP to ${writeFirstFew(peers, ', ')}`, from: 'bgp' }
  return { ...unowned, because: whyUnannouncedInCondition(service), from: 'nobody' }
}

function byServiceThenNode(a: OwnerReport, b: OwnerReport): number {
  const [x, y] = a.service === b.service ? [a.node ?? '', b.node ?? ''] : [a.service, b.service]
  return Number(x > y) - Number(x < y)
}
