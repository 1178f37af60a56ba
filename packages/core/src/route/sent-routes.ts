/**
 * Lists the routes that each node sends, for the commands. It runs the speakers' own rules (route-service.ts) for every node. A cluster can
 * have a thousand nodes and ten thousand Services, so nodes that the rules cannot tell apart share their results.
 */
import { isExcluded, matchesAny } from '../announce/candidates.ts'
import type { AnnounceFacts } from '../announce/facts.ts'
import { NO_BGP } from '../config/bgp/bgp-config.ts'
import type { NodeView, ServiceKey } from '../facts.ts'
import type { Sessions } from './reach.ts'
import { type Advertised, advertiseService, peersOn, type Routed, routeOnNode } from './route-service.ts'

/** Returns a function that lists the Services for which a node wants to send routes, whether its sessions are up or not. */
export function createWantedRoutes(facts: AnnounceFacts): (node: NodeView) => readonly Routed[] {
  const bgp = facts.config.bgp ?? NO_BGP
  const advertised = [...facts.services.keys()].flatMap((key) => {
    const result = advertiseService(facts, key)
    return 'why' in result ? [] : result
  })
  const ofAllNodes = advertised.filter(({ service }) => !service.onlyLocalEndpoints)
  const localByNode = groupByServingNode(advertised, facts)
  const shared = new Map<string, readonly Routed[]>()

  return (node) => {
    const peers = peersOn(bgp, node)
    const selecting = new Set(bgp.advertisements.filter(({ nodeSelectors }) => matchesAny(nodeSelectors, node.labels)))
    // A node without its pod network is compared with the others, so it needs all peers and advertisements.
    const ownFacts = node.networkUnavailable ? facts : { ...facts, config: { ...facts.config, bgp: { ...bgp, peers } } }
    const route = (service: Advertised): readonly Routed[] => {
      const advertisements = node.networkUnavailable
        ? service.advertisements
        : service.advertisements.filter((one) => selecting.has(one))
      const routed = routeOnNode(ownFacts, { ...service, advertisements }, node)
      return 'why' in routed ? [] : [routed]
    }
    const { unschedulable, networkUnavailable, mayNotForward, isShuttingDown } = node
    const state = [isExcluded(node, facts.ignoreExcludeLB), unschedulable, networkUnavailable, mayNotForward, isShuttingDown]
    const likeness = JSON.stringify([state, peers.map(({ name }) => name), Array.from(selecting, ({ name }) => name)])
    const routes = shared.get(likeness) ?? ofAllNodes.flatMap(route)
    shared.set(likeness, routes)
    return [...routes, ...(localByNode.get(node.name) ?? []).flatMap(route)]
  }
}

/** Lists the Services with externalTrafficPolicy Local under each node that has one of their endpoints. */
function groupByServingNode(
  advertised: readonly Advertised[],
  { endpoints }: AnnounceFacts,
): ReadonlyMap<string, readonly Advertised[]> {
  const byNode = new Map<string, Advertised[]>()
  for (const local of advertised.filter(({ service }) => service.onlyLocalEndpoints)) {
    for (const node of new Set(endpoints.get(local.service.key)?.flatMap(({ servingNodes }) => servingNodes))) {
      const services = byNode.get(node) ?? []
      services.push(local)
      byNode.set(node, services)
    }
  }
  return byNode
}

/** A route that a node sends to a peer because of one Service. Several Services can share a prefix. */
export interface SentRoute {
  readonly service: ServiceKey
  readonly prefix: string
  readonly peer: string
  /** As in `Offer`. Routers prefer the nodes with the lowest number. */
  readonly lowered: number
}

/** Returns those of a node's wanted routes that its sessions carry. */
export function listSentRoutes(node: NodeView, wanted: readonly Routed[], sessions: Sessions): readonly SentRoute[] {
  const familiesByPeer = new Map(sessions.get(node.name)?.map(({ peer, families }) => [peer, families]))
  const sent: SentRoute[] = []
  for (const { service, offers } of wanted) {
    for (const { prefix, family, peers, lowered } of offers) {
      for (const peer of peers) if (familiesByPeer.get(peer)?.includes(family)) sent.push({ service, prefix, peer, lowered })
    }
  }
  return sent
}
