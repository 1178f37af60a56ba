import type { PoolView } from '../../facts.ts'
import { type ConfigFault, faultAt, quote } from '../fault.ts'
import type { BgpObjects, ConfigObject, IPAddressPoolSpec } from '../objects.ts'
import { readBfdProfiles } from './bfd-profiles.ts'
import { poolEntries, readBgpAdvertisements } from './bgp-advertisements.ts'
import type { BgpConfig } from './bgp-config.ts'
import { readBgpPeers } from './bgp-peers.ts'
import { readCommunities } from './communities.ts'
import { findDoubts } from './doubts.ts'
import { FaultScope } from './fault-scope.ts'
import { type Nodes, Placement } from './local-pref.ts'

interface BgpContext {
  readonly written: readonly ConfigObject<IPAddressPoolSpec>[]
  readonly nodes: Nodes
  /** Only the faults and warnings that count on this node are wanted. While it is unknown, all are. */
  readonly node: string | undefined
  readonly before: BgpConfig | undefined
}

/** The BGP configuration in force, and the faults of the objects. If these count on all nodes, it is `before`, or else NO_BGP. */
export function readBgp(
  objects: BgpObjects,
  pools: readonly PoolView[],
  { written, nodes, node, before }: BgpContext,
): { readonly bgp: BgpConfig; readonly faults: readonly ConfigFault[]; readonly warnings: readonly ConfigFault[] } {
  const own = [...nodes].filter(([name]) => name === node)
  const placement = new Placement(own.length > 0 ? new Map(own) : nodes)
  const { bfdProfiles, faults: profileFaults } = readBfdProfiles(objects.bfdProfiles)
  const { aliases, faults: communityFaults } = readCommunities(objects.communities)
  const { peers, ...saidOfPeers } = readBgpPeers(objects.peers, placement)
  const { advertisements, ...saidOfAdvertisements } = readBgpAdvertisements(objects.advertisements, {
    pools,
    entries: poolEntries(written),
    peers: new Set(objects.peers.map(({ name }) => name)),
    aliases,
    placement,
  })
  const bgp: BgpConfig = { advertisements, peers, bfdProfiles }
  const faults = [
    ...profileFaults,
    ...communityFaults,
    ...saidOfPeers.faults,
    ...unknownProfiles(bgp),
    ...saidOfAdvertisements.faults,
    ...echoWithIpv6(bgp, pools, placement),
  ]
  const warnings = [...saidOfPeers.warnings, ...saidOfAdvertisements.warnings, ...findDoubts(bgp, placement)]
  const scope = new FaultScope(objects, bgp, faults, placement)
  const locate = (said: readonly ConfigFault[]) =>
    said.map((fault) => scope.locate(fault)).filter((fault) => own.length === 0 || fault.nodes === undefined)
  return { bgp: scope.configInForce(before), faults: locate(faults), warnings: own.length === 0 ? warnings : locate(warnings) }
}

/** A session with BFD must not run without it; the profile may come later. */
function unknownProfiles({ peers, bfdProfiles }: BgpConfig): readonly ConfigFault[] {
  const known = new Set(bfdProfiles.map(({ name }) => name))
  return peers.flatMap(({ name, bfdProfile }) => {
    if (bfdProfile === undefined || known.has(bfdProfile)) return []
    const place = { object: `BGPPeer/${name}`, field: 'spec.bfdProfile' }
    return [faultAt(place, 'ProfileUnknown', bfdProfile, `referencing non existing bfd profile ${quote(bfdProfile)}`)]
  })
}

/** BFD's echo mode works only with IPv4: a peer that gets IPv6 routes cannot use it. */
function echoWithIpv6(
  { peers, bfdProfiles, advertisements }: BgpConfig,
  pools: readonly PoolView[],
  placement: Placement,
): readonly ConfigFault[] {
  const echo = new Set(bfdProfiles.filter(({ echoMode }) => echoMode).map(({ name }) => name))
  const watched = peers.filter(({ bfdProfile }) => bfdProfile !== undefined && echo.has(bfdProfile))
  if (watched.length === 0) return []
  const ipv6 = new Set(pools.filter(({ cidrs }) => cidrs.some(({ family }) => family === 'ipv6')).map(({ name }) => name))
  const telling = advertisements.flatMap(({ name, pools, peers, nodeSelectors }) => {
    const pool = [...pools].find((one) => ipv6.has(one))
    return pool === undefined ? [] : [{ name, pool, peers: new Set(peers), nodeSelectors }]
  })
  return watched.flatMap(({ name, bfdProfile = '', nodeSelectors }) => {
    const forPeer = telling.filter(({ peers }) => peers.size === 0 || peers.has(name))
    const by = forPeer.find((one) => placement.share(one.nodeSelectors, nodeSelectors)) ?? forPeer[0]
    if (by === undefined) return []
    const what = `the profile has echo mode, and IPv6 addresses of IPAddressPool/${by.pool} are advertised to this peer by BGPAdvertisement/${by.name}`
    const fault = faultAt({ object: `BGPPeer/${name}`, field: 'spec.bfdProfile' }, 'EchoWithIPv6', bfdProfile, what)
    return { ...fault, nodes: placement.commonNodes(by.nodeSelectors, nodeSelectors) }
  })
}
