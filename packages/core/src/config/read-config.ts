import type { Configuration } from '../facts.ts'
import { isForPeer } from './bgp/bgp-config.ts'
import { readBgp } from './bgp/read-bgp.ts'
import { type ClusterNetworks, poolsInCluster } from './cluster-networks.ts'
import { type ConfigFault, faultAt, sortFaults } from './fault.ts'
import { readL2Advertisements } from './l2-advertisements.ts'
import type { ConfigObjects } from './objects.ts'
import { readPools } from './pools.ts'

/** Node selectors are compared with the nodes; without any, nothing is proved to be apart. */
export interface Beside extends ClusterNetworks {
  /** The last valid one: its BGP part stays where the new BGP objects have faults. */
  readonly before?: Configuration | undefined
  /** The speaker of this node reads: it judges only the BGP objects that apply to it. */
  readonly node?: string | undefined
}

export type ConfigRead = {
  readonly bgpFaults: readonly ConfigFault[]
  readonly warnings: readonly ConfigFault[]
} & ({ readonly config: Configuration } | { readonly faults: readonly ConfigFault[] })

/**
 * The operator's objects as one configuration, or all their faults. One fault refuses the whole, and the last valid configuration stays in
 * force; but a BGP fault refuses only the BGP part, on the nodes that it affects. The order of the objects does not change the result.
 */
export function readConfig(objects: ConfigObjects, beside: Beside = {}): ConfigRead {
  const { nodes = new Map(), node, before } = beside
  const { pools: written, faults: poolFaults, warnings: poolWarnings } = readPools(objects.pools)
  const { pools, warnings: clusterWarnings } = poolsInCluster(written, beside)
  const {
    advertisements: l2Advertisements,
    faults: l2Faults,
    warnings: l2Warnings,
  } = readL2Advertisements(objects.l2Advertisements, pools)
  const read = objects.bgp && readBgp(objects.bgp, pools, { written: objects.pools, nodes, node, before: before?.bgp })
  const bgpFaults = sortFaults(read?.faults ?? [])
  const faults = sortFaults([...poolFaults, ...l2Faults])
  const said = [...poolWarnings, ...clusterWarnings, ...l2Warnings, ...(read?.warnings ?? [])]
  if (faults.length > 0) return { faults, bgpFaults, warnings: sortFaults(said) }
  const config: Configuration = { pools, l2Advertisements, bgp: read?.bgp ?? before?.bgp }
  return { config, warnings: sortFaults([...said, ...unannouncedPools(config)]), bgpFaults }
}

/** A warning for each pool whose addresses are announced for no Service. Without BGP objects these pools are unknown. */
function unannouncedPools({ pools, l2Advertisements, bgp }: Configuration): readonly ConfigFault[] {
  if (bgp === undefined) return []
  const byL2 = new Set(l2Advertisements.flatMap((advertisement) => [...advertisement.pools]))
  const withPeer = bgp.advertisements.filter((advertisement) => bgp.peers.some((peer) => isForPeer(advertisement, peer)))
  return pools.flatMap(({ name }) => {
    if (byL2.has(name)) return []
    const place = { object: `IPAddressPool/${name}`, field: 'metadata.name' }
    if (withPeer.some((advertisement) => advertisement.pools.has(name))) return []
    const byBgp = bgp.advertisements.find((advertisement) => advertisement.pools.has(name))
    if (byBgp === undefined) {
      return [faultAt(place, 'PoolNotAdvertised', name, 'no valid advertisement covers it: no node answers for its addresses')]
    }
    const what = `only BGP advertisements cover it (BGPAdvertisement/${byBgp.name}), and there is no BGPPeer for them`
    return [faultAt(place, 'PoolOnlyBGPAdvertised', name, what)]
  })
}
