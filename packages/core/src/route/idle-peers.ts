/** Finds the BGPPeers whose sessions come up and carry nothing, as when a second router is missing from an advertisement's spec.peers. */
import { type BgpAdvertisementView, type BgpPeerView, isForPeer, NO_BGP, takesFamily } from '../config/bgp/bgp-config.ts'
import { type Nodes, Placement } from '../config/bgp/local-pref.ts'
import type { Configuration } from '../facts.ts'

/** Returns the peers that no advertisement gives a route, whichever Services exist. A peer that selects no node has no session, and is left out. */
export function findIdlePeers({ pools, bgp = NO_BGP }: Configuration, nodes: Nodes): readonly BgpPeerView[] {
  const placement = new Placement(nodes)
  const poolsByName = new Map(pools.map((pool) => [pool.name, pool]))
  const givesRoutes = (advertisement: BgpAdvertisementView, peer: BgpPeerView): boolean =>
    isForPeer(advertisement, peer) &&
    advertisement.pools.values().some((name) => poolsByName.get(name)?.cidrs.some(({ family }) => takesFamily(peer, family))) &&
    (nodes.size === 0 || placement.haveCommonNode(advertisement.nodeSelectors, peer.nodeSelectors))
  const hasSessions = (peer: BgpPeerView): boolean => nodes.size === 0 || placement.nodesOf(peer.nodeSelectors).size > 0
  return bgp.peers.filter(
    (peer) => !bgp.advertisements.some((advertisement) => givesRoutes(advertisement, peer)) && hasSessions(peer),
  )
}
