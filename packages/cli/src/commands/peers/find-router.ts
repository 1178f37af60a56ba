import type { ClusterFacts } from '@clarion/cluster'
import {
  type BgpPeerView,
  type Configuration,
  familyOfPeer,
  findIdlePeers,
  isForPeer,
  matchesAny,
  NO_BGP,
  type NodeView,
  nameNodes,
  readConfig,
} from '@clarion/core'
import { type ClusterConnection, refuseUnknownPeers } from '@clarion/diagnosis'
import { BITS, type Cidr, cidrOf, cidrText, type Family, familyOf, type Ip, ipFromInt, ipToInt, parseIp } from '@clarion/inet'
import { BGP_KINDS } from '@clarion/kinds'
import { CommandRefused } from '@clarion/program'
import type { Neighbor, Router } from './router.ts'

type RouterFacts = Pick<ClusterFacts, 'nodes' | 'sessions'>

/** Collects the sessions and prefixes of one router. `names` are its BGPPeers, and an empty list means all of them. */
export function findRouter({ facts, unread }: ClusterConnection, names: readonly string[]): Router {
  const [missing] = [...BGP_KINDS, 'Node'].flatMap((kind) => unread.get(kind) ?? [])
  if (missing !== undefined) throw new CommandRefused(`The ${missing.unread} objects cannot be listed: ${missing.message}.`)
  const result = readConfig(facts.config, { nodes: facts.nodes })
  const [fault] = 'faults' in result ? result.faults : result.bgpFaults.map(nameNodes)
  if ('faults' in result || fault !== undefined) throw new CommandRefused(`The configuration is refused: ${fault?.message}.`)
  const { bgp } = result.config
  if (bgp === undefined || bgp.peers.length === 0) throw new CommandRefused('There is no BGPPeer.')
  refuseUnknownPeers(
    names,
    bgp.peers.map(({ name }) => name),
  )
  const peers = bgp.peers.filter(({ name }) => names.length === 0 || names.includes(name))
  if (names.length === 0) refuseSeveralRouters(peers)
  return describeRouter(peers, result.config, facts, findIdlePeers(result.config, facts.nodes))
}

/** Describes the router of these peers. `idlePeers` are those that get no routes. */
export function describeRouter(
  peers: readonly BgpPeerView[],
  config: Configuration,
  facts: RouterFacts,
  idlePeers: readonly BgpPeerView[] = [],
): Router {
  const sessions = peers.map((peer) => ({
    peer,
    bfd: config.bgp?.bfdProfiles.find(({ name }) => name === peer.bfdProfile),
    nodes: findNeighbors(peer, facts),
    lacksRoutes: idlePeers.includes(peer),
  }))
  return { sessions, prefixes: listPrefixes(peers, config) }
}

/** Refuses peers that have two addresses of one family. One IPv4 and one IPv6 address may belong to the same router. */
function refuseSeveralRouters(peers: readonly BgpPeerView[]): void {
  const addresses = new Set(peers.flatMap(({ at }) => ('address' in at ? at.address : [])))
  if (addresses.size === new Set([...addresses].map(familyOf)).size) return
  throw new CommandRefused(
    `The BGPPeers have several addresses. Name those of one router: ${peers.map(({ name }) => name).join(', ')}.`,
  )
}

/**
 * Lists the CIDRs of the pools that these peers get. A CIDR at the edge of a range can be narrower than the aggregated route, which the
 * router must accept too, so each CIDR is widened to the aggregation length.
 */
export function listPrefixes(peers: readonly BgpPeerView[], { pools, bgp = NO_BGP }: Configuration): readonly Cidr[] {
  const advertisements = bgp.advertisements.filter((advertisement) => peers.some((peer) => isForPeer(advertisement, peer)))
  const prefixes = advertisements.flatMap(({ pools: poolNames, aggregationLength: ipv4, aggregationLengthV6: ipv6 }) =>
    pools
      .flatMap(({ name, cidrs }) => (poolNames.has(name) ? cidrs : []))
      .map(({ family, first, length }) => cidrOf(family, first, Math.min(length, { ipv4, ipv6 }[family]))),
  )
  return [...new Map(prefixes.map((prefix) => [cidrText(prefix), prefix])).values()]
}

function findNeighbors(peer: BgpPeerView, { nodes, sessions }: RouterFacts): readonly Neighbor[] {
  const selectedNodes = [...nodes.values()]
    .filter(({ labels }) => matchesAny(peer.nodeSelectors, labels))
    .sort((a, b) => a.name.localeCompare(b.name))
  return selectedNodes.map((node) => {
    const [gateway = ''] = sessions?.get(node.name)?.find((report) => report.peer === peer.name)?.gateways ?? []
    const family = familyOfPeer(peer)
    // An unnumbered peer has no family, and a link-local gateway has a zone, as in fe80::1%eth0.
    if (family === undefined || gateway.includes('%')) {
      const address = nearestAddress(node, 'ipv4', undefined) ?? nearestAddress(node, 'ipv6', undefined)
      return { name: node.name, address, isLinkLocal: true }
    }
    const router = 'address' in peer.at ? peer.at.address : parseIp(gateway)
    return { name: node.name, address: nearestAddress(node, family, router) }
  })
}

/**
 * Guesses the node's source address for the session: the one that shares the longest prefix with the router's. If the router's
 * address is unknown, it takes the node's first one.
 */
function nearestAddress({ networks = [] }: NodeView, family: Family, router: Ip | undefined): Ip | undefined {
  const distance = ({ first }: Cidr) => (router === undefined ? 0n : first ^ ipToInt(router))
  const nodeAddresses = networks.filter((network) => network.family === family && network.length === BITS[family])
  const [nearest] = nodeAddresses.sort((a, b) => Number(distance(a) - distance(b)))
  return nearest && ipFromInt(nearest.first, nearest.family)
}
