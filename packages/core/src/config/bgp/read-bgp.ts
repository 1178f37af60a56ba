/**
 * Reads the four kinds of BGP objects together, for read-config.ts. A "fault" is an error, and fault-scope.ts limits each to the nodes that
 * use the faulty object.
 */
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
  /** The pools as the operator wrote them. */
  readonly written: readonly ConfigObject<IPAddressPoolSpec>[]
  /** The cluster's nodes, against which node selectors are resolved. The map is empty if they are not known. */
  readonly nodes: Nodes
  /** The node of the speaker that reads. Only problems that affect it are returned. If it is undefined or not among `nodes`, all are. */
  readonly node: string | undefined
  /** The last valid BGP configuration. */
  readonly before: BgpConfig | undefined
}

/**
 * Parses the BGP objects, and returns the configuration in force with all problems. If the errors affect all nodes, the configuration is
 * `before`, or else NO_BGP.
 */
export function readBgp(
  objects: BgpObjects,
  pools: readonly PoolView[],
  { written, nodes, node, before }: BgpContext,
): { readonly bgp: BgpConfig; readonly faults: readonly ConfigFault[]; readonly warnings: readonly ConfigFault[] } {
  // A speaker looks only at its own node.
  const ownNode = [...nodes].filter(([name]) => name === node)
  const placement = new Placement(ownNode.length > 0 ? new Map(ownNode) : nodes)
  const { bfdProfiles, faults: profileFaults } = readBfdProfiles(objects.bfdProfiles)
  const { aliases, faults: communityFaults } = readCommunities(objects.communities)
  const { peers, ...peerProblems } = readBgpPeers(objects.peers, placement)
  const { advertisements, ...advertisementProblems } = readBgpAdvertisements(objects.advertisements, {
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
    ...peerProblems.faults,
    ...unknownProfiles(bgp),
    ...advertisementProblems.faults,
    ...echoWithIpv6(bgp, pools, placement),
  ]
  const warnings = [...peerProblems.warnings, ...advertisementProblems.warnings, ...findDoubts(bgp, placement)]
  const scope = new FaultScope(objects, bgp, faults, placement)
  // A located problem has no `nodes` if it affects all. For a speaker, "all" is its own node, so it keeps exactly those problems.
  const locate = (problems: readonly ConfigFault[]) =>
    problems.map((fault) => scope.locate(fault)).filter((fault) => ownNode.length === 0 || fault.nodes === undefined)
  return {
    bgp: scope.configInForce(before),
    faults: locate(faults),
    warnings: ownNode.length === 0 ? warnings : locate(warnings),
  }
}

/**
 * Reports peers whose BFDProfile does not exist. That is an error although the profile may come later, because the session must not run
 * without BFD.
 */
function unknownProfiles({ peers, bfdProfiles }: BgpConfig): readonly ConfigFault[] {
  const known = new Set(bfdProfiles.map(({ name }) => name))
  return peers.flatMap(({ name, bfdProfile }) => {
    if (bfdProfile === undefined || known.has(bfdProfile)) return []
    const place = { object: `BGPPeer/${name}`, field: 'spec.bfdProfile' }
    return [faultAt(place, 'ProfileUnknown', bfdProfile, `referencing non existing bfd profile ${quote(bfdProfile)}`)]
  })
}

/** Reports peers that get IPv6 routes and use BFD's echo mode, which works only with IPv4. */
function echoWithIpv6(
  { peers, bfdProfiles, advertisements }: BgpConfig,
  pools: readonly PoolView[],
  placement: Placement,
): readonly ConfigFault[] {
  const echo = new Set(bfdProfiles.filter(({ echoMode }) => echoMode).map(({ name }) => name))
  const echoPeers = peers.filter(({ bfdProfile }) => bfdProfile !== undefined && echo.has(bfdProfile))
  if (echoPeers.length === 0) return []
  const ipv6 = new Set(pools.filter(({ cidrs }) => cidrs.some(({ family }) => family === 'ipv6')).map(({ name }) => name))
  const ipv6Advertisements = advertisements.flatMap(({ name, pools, peers, nodeSelectors }) => {
    const pool = [...pools].find((poolName) => ipv6.has(poolName))
    return pool === undefined ? [] : [{ name, pool, peers: new Set(peers), nodeSelectors }]
  })
  return echoPeers.flatMap(({ name, bfdProfile = '', nodeSelectors }) => {
    const forPeer = ipv6Advertisements.filter(({ peers }) => peers.size === 0 || peers.has(name))
    // Without a common node, the fault is still returned, but with an empty list of affected nodes.
    const by = forPeer.find((advertisement) => placement.haveCommonNode(advertisement.nodeSelectors, nodeSelectors)) ?? forPeer[0]
    if (by === undefined) return []
    const what = `the profile has echo mode, and IPv6 addresses of IPAddressPool/${by.pool} are advertised to this peer by BGPAdvertisement/${by.name}`
    const fault = faultAt({ object: `BGPPeer/${name}`, field: 'spec.bfdProfile' }, 'EchoWithIPv6', bfdProfile, what)
    return { ...fault, nodes: placement.commonNodes(by.nodeSelectors, nodeSelectors) }
  })
}
