/**
 * Lists the routes that each node sends, for the commands. It runs the speakers' own rules (route-service.ts) for every node. A cluster can
 * have a thousand nodes and ten thousand Services, so nodes that the rules cannot tell apart share their results.
 */
import type { Family } from '@clarion/inet'
import { isExcluded, matchesAny } from '../announce/candidates.ts'
import type { AnnounceFacts } from '../announce/facts.ts'
import { type BgpAdvertisementView, type BgpPeerView, isForPeer, NO_BGP, takesFamily } from '../config/bgp/bgp-config.ts'
import type { NodeView, ServiceKey } from '../facts.ts'
import type { Sessions } from './reach.ts'
import { type Advertised, advertiseService, peersOn, routeOnNode } from './route-service.ts'

/** A route that a node wants to send because of one Service. Several Services can share a prefix. */
interface WantedRoute {
  readonly service: ServiceKey
  readonly prefix: string
  readonly family: Family
  /** As in `Offer`. Routers prefer the nodes with the lowest number. */
  readonly lowered: number
}

/** The routes of one node, by the name of the peer. */
type WantedRoutes = ReadonlyMap<string, readonly WantedRoute[]>

/** Returns a function that lists the routes that a node wants to send, whether its sessions are up or not. */
export function createWantedRoutes(facts: AnnounceFacts): (node: NodeView) => WantedRoutes {
  const bgp = facts.config.bgp ?? NO_BGP
  const advertised = [...facts.services.keys()].flatMap((key) => {
    const result = advertiseService(facts, key)
    return 'why' in result ? [] : result
  })
  const ofAllNodes = advertised.filter(({ service }) => !service.onlyLocalEndpoints)
  const localByNode = groupByServingNode(advertised, facts)
  const settings = new Map(bgp.advertisements.map((advertisement) => [advertisement, describeSettings(advertisement)]))
  const shared = new Map<string, readonly (readonly WantedRoute[])[]>()

  return (node) => {
    const peers = peersOn(bgp, node)
    if (peers.length === 0) return new Map()
    const selecting = bgp.advertisements.filter(({ nodeSelectors }) => matchesAny(nodeSelectors, node.labels))
    const route = (services: readonly Advertised[]) => routeToEachPeer(facts, services, { node, peers, selecting })
    // Names do not count, so that racks share a result although each has its own peers and advertisements.
    const describePeer = (peer: BgpPeerView) => [
      takesFamily(peer, 'ipv4'),
      takesFamily(peer, 'ipv6'),
      selecting.flatMap((advertisement) => (isForPeer(advertisement, peer) ? settings.get(advertisement) : [])),
    ]
    const { unschedulable, networkUnavailable, mayNotForward, isShuttingDown } = node
    const state = [isExcluded(node, facts.ignoreExcludeLB), unschedulable, networkUnavailable, mayNotForward, isShuttingDown]
    const likeness = JSON.stringify([state, peers.map(describePeer)])
    const common = shared.get(likeness) ?? route(ofAllNodes)
    shared.set(likeness, common)
    const local = route(localByNode.get(node.name) ?? [])
    return new Map(peers.map(({ name }, i) => [name, join(common[i], local[i])]))
  }
}

/** Keeps the identity of a shared list if nothing is added, so that callers can skip one that they have seen. */
const join = (common: readonly WantedRoute[] = [], local: readonly WantedRoute[] = []): readonly WantedRoute[] =>
  local.length === 0 ? common : [...common, ...local]

/** Describes all of an advertisement that matters once its nodes and peers are known. */
function describeSettings({ name: _name, peers: _peers, nodeSelectors: _nodes, ...settings }: BgpAdvertisementView): string {
  return JSON.stringify(settings, (_, value: unknown) => (value instanceof Set ? [...value] : value))
}

interface NodeSetUp {
  readonly node: NodeView
  readonly peers: readonly BgpPeerView[]
  readonly selecting: readonly BgpAdvertisementView[]
}

/** Returns a list for each of the node's peers, in their order. */
function routeToEachPeer(
  facts: AnnounceFacts,
  services: readonly Advertised[],
  { node, peers, selecting }: NodeSetUp,
): readonly (readonly WantedRoute[])[] {
  const byPeer = new Map(peers.map(({ name }): [string, WantedRoute[]] => [name, []]))
  const ownFacts = { ...facts, config: { ...facts.config, bgp: { ...(facts.config.bgp ?? NO_BGP), peers } } }
  const own = new Set(selecting)
  for (const service of services) {
    // A node without its pod network is compared with the others, so it needs all peers and advertisements.
    const routed = node.networkUnavailable
      ? routeOnNode(facts, service, node)
      : routeOnNode(ownFacts, { ...service, advertisements: service.advertisements.filter((one) => own.has(one)) }, node)
    if ('why' in routed) continue
    for (const { prefix, family, lowered, peers: names } of routed.offers)
      for (const name of names) byPeer.get(name)?.push({ service: routed.service, prefix, family, lowered })
  }
  return [...byPeer.values()]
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

export interface SentRoute extends WantedRoute {
  readonly peer: string
}

/** Returns those of a node's wanted routes that its sessions carry. */
export function listSentRoutes(node: NodeView, wanted: WantedRoutes, sessions: Sessions): readonly SentRoute[] {
  const sent: SentRoute[] = []
  for (const { peer, families } of sessions.get(node.name) ?? []) {
    for (const { service, prefix, family, lowered } of wanted.get(peer) ?? [])
      if (families.includes(family)) sent.push({ service, prefix, family, lowered, peer })
  }
  return sent
}
