/**
 * Builds the BGP part of an explanation: which node sends a Service's routes to which peer. It runs the speakers' rules, and
 * joins the result with the sessions that they report.
 */
import {
  type AnnounceFacts,
  believedHealth,
  believedSessions,
  believedWaits,
  bgpWords,
  coverage,
  createReach,
  describeHealth,
  lacksHostRoute,
  type NodeView,
  nodesAsReported,
  peersInCondition,
  poolOfAll,
  routeService,
  type ServiceKey,
  type ServiceView,
  type Sessions,
  whyNotSent,
  whyUnsentInCondition,
} from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import type { Decided } from '../cluster/decide.ts'
import { toAnnounceFacts } from '../cluster/decide.ts'
import type { BgpPart, RoutePart } from './explanation.ts'

/** Returns undefined if no BGPAdvertisement is known to cover the Service. */
export function bgpPart(
  service: ServiceView,
  connection: ClusterConnection,
  { config, bgpFaults }: Pick<Decided, 'config' | 'bgpFaults'>,
  health = believedHealth(connection.facts),
): BgpPart | undefined {
  const { facts, unread } = connection
  // `believedSessions` shows the sessions of a stopped speaker as down. `poolOfAll` finds the pool with all the Service's IPs.
  const sessions = facts.sessions && believedSessions(facts.sessions, facts.speakers)
  const pool = config && poolOfAll(service, config.pools)
  // `coverage` would stop at a matching L2Advertisement. Without them, 'OnlyBGP' means that a BGPAdvertisement matches.
  const covered = config && pool && coverage(service, pool.name, { ...config, l2Advertisements: [] })
  const lacksObjects = sessions === undefined || unread.has('Node') || unread.has('EndpointSlice')
  if (config === undefined || covered?.by !== 'OnlyBGP' || lacksObjects) return readCondition(service)
  // The label exclude-from-external-load-balancers is ignored here, because a speaker that obeys it reports that it sends
  // nothing.
  const announceFacts = { ...toAnnounceFacts(connection, config), nodes: nodesAsReported(facts, health), ignoreExcludeLB: true }
  const reach = createReach(announceFacts, sessions)(service.key)
  const waits = believedWaits(facts)
  const adviseOn = ({ name }: NodeView): string => {
    const nodeHealth = health.get(name)
    if (nodeHealth) return describeHealth(nodeHealth).remedy
    const wait = waits.get(name)
    return wait ? bgpWords(wait).remedy : ''
  }
  const sortedNodes = [...announceFacts.nodes.values()].sort((a, b) => a.name.localeCompare(b.name))
  const refusingNodes = new Set(bgpFaults.flatMap((fault) => fault.nodes ?? []))
  const verdict = 'sentTo' in reach ? { sentTo: reach.sentTo, no: null } : { sentTo: [], no: reasonOf(reach.why) }
  // Nodes that refuse the BGP objects may send by the last valid ones, which only the controller knows.
  const fromCondition = refusingNodes.size > 0 && verdict.no !== null ? readCondition(service) : undefined
  return {
    ...(fromCondition ?? verdict),
    warning: service.onlyLocalEndpoints ? findStrayTraffic(service, announceFacts) : null,
    advertisements: covered.advertisements,
    routes: sortedNodes.flatMap((node) =>
      refusingNodes.has(node.name)
        ? noRoutes(node, 'BGPConfigRefused')
        : routesOf(service.key, node, announceFacts, sessions, adviseOn(node)),
    ),
  }
}

const reasonOf = (why: string) => ({ why, ...bgpWords(why) })

/**
 * Warns if nodes without an endpoint can get traffic for a Service with externalTrafficPolicy: Local, and so drop it. Either they
 * announce another Service on the same IP, or the Service has only an aggregated route, which any other node may send too.
 */
function findStrayTraffic({ key, ips }: ServiceView, facts: AnnounceFacts): BgpPart['warning'] {
  const sharing = [...facts.services.values()].filter((other) => other.ips.some((ip) => ips.includes(ip)))
  const attractsTraffic = (node: NodeView) => sharing.some((other) => 'offers' in routeService(facts, other.key, node))
  const decisions = Array.from(facts.nodes.values(), (node) => ({ node, routed: routeService(facts, key, node) }))
  if (decisions.some(({ node, routed }) => 'why' in routed && routed.why === 'NoLocalEndpoints' && attractsTraffic(node)))
    return reasonOf('SharedAddressLocal')
  return decisions.some(({ routed }) => 'offers' in routed && lacksHostRoute(routed)) ? reasonOf('AggregateOnly') : null
}

/** Reads the controller's verdict from the Service's condition. Many accounts may not list BGPPeers, which can have passwords. */
function readCondition(service: ServiceView): BgpPart | undefined {
  const refusal = whyUnsentInCondition(service)
  return refusal === undefined ? readSentRoutes(service) : { sentTo: [], no: refusal, ...NO_DETAILS }
}

/** Returns the peers that the Service's condition names as getting its routes, if any. */
export function readSentRoutes(service: ServiceView): BgpPart | undefined {
  const peers = peersInCondition(service)
  if (peers === undefined) return undefined
  return { sentTo: peers.names, ...(peers.omitted > 0 && { unnamedPeers: peers.omitted }), no: null, ...NO_DETAILS }
}

const NO_DETAILS = { warning: null, advertisements: [], routes: [] } as const

const noRoutes = ({ name }: NodeView, why: string): readonly RoutePart[] => [
  { node: name, peer: null, prefixes: [], standing: why, remedy: bgpWords(why).remedy },
]

function routesOf(
  key: ServiceKey,
  node: NodeView,
  facts: AnnounceFacts,
  sessions: Sessions,
  remedyOfNode: string,
): readonly RoutePart[] {
  const routed = routeService(facts, key, node)
  if ('why' in routed) return noRoutes(node, routed.why)
  return routed.peers.map((peer) => {
    const offers = routed.offers.filter(({ peers }) => peers.includes(peer))
    const why = whyNotSent(routed, peer, node, sessions)
    const standing = why ?? (offers.every(({ lowered }) => lowered > 0) ? 'SentLowered' : 'Sent')
    const prefixes = [...new Set(offers.map(({ prefix }) => prefix))]
    const gateways = sessions.get(node.name)?.find((report) => report.peer === peer)?.gateways
    return {
      node: node.name,
      peer,
      ...(gateways && { gateways }),
      prefixes,
      standing,
      remedy: why === undefined ? remedyOfNode : bgpWords(why).remedy,
    }
  })
}
