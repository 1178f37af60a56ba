/**
 * Which routes each node sends to which router, for `peers`, `owners --node` and the page. The routes follow from the objects, and the
 * sessions and the nodes' health from the speakers' reports. A router may still filter a route, which no speaker can see.
 */
import {
  believedSessions,
  type Configuration,
  createWantedRoutes,
  listSentRoutes,
  nodesAsReported,
  type SentRoute,
} from '@clarion/core'
import type { ClusterConnection } from '../cluster/connection.ts'
import { toAnnounceFacts } from '../cluster/decide.ts'

export type RoutesOfNode = (node: string) => readonly SentRoute[]

/** Returns undefined if an object that the routes depend on cannot be read. A node that is not ready sends none, as far as we know. */
export function findSentRoutes(connection: ClusterConnection, config: Configuration | undefined): RoutesOfNode | undefined {
  const { facts, unread } = connection
  if (config?.bgp === undefined || facts.sessions === undefined || unread.has('Node') || unread.has('EndpointSlice'))
    return undefined
  const sessions = believedSessions(facts.sessions, facts.speakers)
  const nodes = nodesAsReported(facts)
  // The label exclude-from-external-load-balancers is ignored here, because a speaker that obeys it reports that it sends no family.
  const wantedBy = createWantedRoutes({ ...toAnnounceFacts(connection, config), nodes, ignoreExcludeLB: true })
  return (name) => {
    const node = nodes.get(name)
    const hasSession = sessions.get(name)?.some(({ families }) => families.length > 0)
    return node === undefined || node.notReady || !hasSession ? [] : listSentRoutes(node, wantedBy(node), sessions)
  }
}

export interface RouteCount {
  readonly sent: number
  /** How many of them the router should use only if no other node sends them, as during a drain. */
  readonly lowered: number
}

/** Counts a node's prefixes by peer. A prefix of several Services is lowered only if each of them lowers it. */
export function countRoutes(routes: readonly SentRoute[]): ReadonlyMap<string, RouteCount> {
  const countsOf = (ofPeer: readonly SentRoute[]): RouteCount => {
    const sent = new Set(ofPeer.map(({ prefix }) => prefix)).size
    const preferred = new Set(ofPeer.flatMap(({ prefix, lowered }) => (lowered === 0 ? prefix : []))).size
    return { sent, lowered: sent - preferred }
  }
  return new Map(
    Array.from(
      Map.groupBy(routes, ({ peer }) => peer),
      ([peer, ofPeer]) => [peer, countsOf(ofPeer)],
    ),
  )
}

/** The routes of one prefix and Service that a node sends. */
export interface CarriedRoute {
  readonly prefix: string
  readonly service: string
  /** The peers that send the node traffic for the prefix, because no other node gives them a better route. */
  readonly usedBy: readonly string[]
  /** The peers that have the node's route only as a last resort. */
  readonly sparedBy: readonly string[]
}

/** Lists the routes of one node, and compares each with those that the other nodes send to the same peer. */
export function listCarriedRoutes(node: string, nodes: Iterable<string>, routesOf: RoutesOfNode): readonly CarriedRoute[] {
  const own = routesOf(node)
  const hasLowered = own.some(({ lowered }) => lowered > 0)
  const ownBest = findBest([own])
  const best = hasLowered ? findBest(Iterator.from(nodes).map(routesOf)) : ownBest
  const isUsed = (route: SentRoute): boolean => ownBest.get(keyOf(route)) === best.get(keyOf(route))
  const listPeers = (routes: readonly SentRoute[]): readonly string[] => [...new Set(routes.map(({ peer }) => peer))].sort()
  return [...Map.groupBy(own, ({ prefix, service }) => `${service} ${prefix}`).values()].flatMap((routes) => {
    const { used = [], spared = [] } = Object.groupBy(routes, (route) => (isUsed(route) ? 'used' : 'spared'))
    return routes
      .slice(0, 1)
      .map(({ prefix, service }) => ({ prefix, service, usedBy: listPeers(used), sparedBy: listPeers(spared) }))
  })
}

const keyOf = ({ peer, prefix }: SentRoute): string => `${peer} ${prefix}`

/** Returns the least `lowered` with which each peer gets each prefix. */
function findBest(routesByNode: Iterable<readonly SentRoute[]>): ReadonlyMap<string, number> {
  const best = new Map<string, number>()
  for (const routes of routesByNode) {
    for (const route of routes) best.set(keyOf(route), Math.min(route.lowered, best.get(keyOf(route)) ?? route.lowered))
  }
  return best
}
