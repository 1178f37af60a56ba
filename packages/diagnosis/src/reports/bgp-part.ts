/** Which node sends the routes of a Service to which peer: the speakers' own rules, joined with the sessions that they report. */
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

/** undefined: no BGPAdvertisement is known to cover the Service. */
export function bgpPart(
  view: ServiceView,
  connection: ClusterConnection,
  { config, bgpFaults }: Pick<Decided, 'config' | 'bgpFaults'>,
  health = believedHealth(connection.facts),
): BgpPart | undefined {
  const { facts, unread } = connection
  const sessions = facts.sessions && believedSessions(facts.sessions, facts.speakers)
  const pool = config && poolOfAll(view, config.pools)
  const covered = config && pool && coverage(view, pool.name, { ...config, l2Advertisements: [] })
  const isBlind = sessions === undefined || unread.has('Node') || unread.has('EndpointSlice')
  if (config === undefined || covered?.by !== 'OnlyBGP' || isBlind) return readCondition(view)
  // A speaker that obeys the exclude label reports that it sends nothing.
  const known = { ...toAnnounceFacts(connection, config), nodes: nodesAsReported(facts, health), ignoreExcludeLB: true }
  const reach = createReach(known, sessions)(view.key)
  const waits = believedWaits(facts)
  const adviseOn = ({ name }: NodeView): string => {
    const [verdict, wait] = [health.get(name), waits.get(name)]
    return verdict ? describeHealth(verdict).remedy : wait ? bgpWords(wait).remedy : ''
  }
  const sorted = [...known.nodes.values()].sort((a, b) => a.name.localeCompare(b.name))
  const refusing = new Set(bgpFaults.flatMap((fault) => fault.nodes ?? []))
  const verdict = 'sentTo' in reach ? { sentTo: reach.sentTo, no: null } : { sentTo: [], no: reasonOf(reach.why) }
  // Nodes that refuse the BGP objects may send by the last valid ones, which only the controller knows.
  const ofController = refusing.size > 0 && verdict.no !== null ? readCondition(view) : undefined
  return {
    ...(ofController ?? verdict),
    warning: view.onlyLocalEndpoints ? findStrayTraffic(view, known) : null,
    advertisements: covered.advertisements,
    routes: sorted.flatMap((node) =>
      refusing.has(node.name) ? noRoutes(node, 'BGPConfigRefused') : routesOf(view.key, node, known, sessions, adviseOn(node)),
    ),
  }
}

const reasonOf = (why: string) => ({ why, ...bgpWords(why) })

/** Why nodes without an endpoint get traffic for a Service of policy Local, which they drop. */
function findStrayTraffic({ key, ips }: ServiceView, facts: AnnounceFacts): BgpPart['warning'] {
  const sharing = [...facts.services.values()].filter((other) => other.ips.some((ip) => ips.includes(ip)))
  const isDrawnTo = (node: NodeView) => sharing.some((other) => 'offers' in routeService(facts, other.key, node))
  const decisions = Array.from(facts.nodes.values(), (node) => ({ node, routed: routeService(facts, key, node) }))
  if (decisions.some(({ node, routed }) => 'why' in routed && routed.why === 'NoLocalEndpoints' && isDrawnTo(node)))
    return reasonOf('SharedAddressLocal')
  return decisions.some(({ routed }) => 'offers' in routed && lacksHostRoute(routed)) ? reasonOf('AggregateOnly') : null
}

/** Many accounts may not list BGPPeers, because they can have passwords. The controller's verdict is in the Service. */
function readCondition(view: ServiceView): BgpPart | undefined {
  const sentTo = peersInCondition(view)?.split(', ') ?? []
  const refusal = whyUnsentInCondition(view) ?? null
  return sentTo.length === 0 && refusal === null
    ? undefined
    : { sentTo, no: refusal, warning: null, advertisements: [], routes: [] }
}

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
