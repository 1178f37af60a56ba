/** The speaker's tests need these beside core's sample views: a cluster's facts and health, a link, and a log. */

import type { ClusterFacts, ClusterHealth } from '@clarion/cluster'
import type { ConfigObjects, ServiceView } from '@clarion/core'
import type { Mac } from '@clarion/inet'
import type { Link } from '@clarion/link/rules'
import type { Log } from '@clarion/program'
import { service } from '../../../../core/src/announce/testing/sample-facts.ts'
import { ip } from '../../../../inet/src/testing/addresses.ts'

export const ETH0: Link = {
  index: 2,
  name: 'eth0',
  mac: '02:00:00:00:00:02' as Mac,
  up: true,
  carrier: true,
  loopback: false,
  broadcast: true,
  noArp: false,
  master: undefined,
  parent: undefined,
  kind: undefined,
  mtu: 1500,
  addresses: [],
  gateways: [],
}

/** One pool, and one advertisement that names eth1. */
export const WHOLE: ConfigObjects = {
  pools: [{ name: 'web', labels: new Map(), spec: { addresses: ['192.0.2.0/24'], autoAssign: true, avoidBuggyIPs: false } }],
  l2Advertisements: [
    {
      name: 'all',
      labels: new Map(),
      spec: { ipAddressPools: [], ipAddressPoolSelectors: [], nodeSelectors: [], serviceSelectors: [], interfaces: ['eth1'] },
    },
  ],
  bgp: undefined,
}
export const NO_POOLS: ConfigObjects = { ...WHOLE, pools: [] }
export const NO_ADVERTISEMENTS: ConfigObjects = { ...WHOLE, l2Advertisements: [] }
export const NOTHING: ConfigObjects = { pools: [], l2Advertisements: [], bgp: undefined }

export const WELL: ClusterHealth = { stale: [], emptied: [] }

/** The CRDs of these kinds do not exist. */
export const missing = (...kinds: readonly string[]): ClusterHealth => ({
  stale: kinds.map((kind) => ({ kind, why: 'Missing' as const, message: 'not there', since: 0 })),
  emptied: [],
})

export const clusterFacts = (more: Partial<ClusterFacts> = {}): ClusterFacts => ({
  services: new Map(),
  endpoints: new Map(),
  namespaces: new Map(),
  reservations: new Map(),
  quotas: new Map(),
  nodes: new Map(),
  claims: new Map(),
  speakers: new Map(),
  announced: new Map(),
  config: WHOLE,
  gossipSecret: undefined,
  complete: true,
  faults: [],
  ...more,
})

export const servedService = (name: string, address: string): ServiceView =>
  service({ namespace: 'shop', name, ips: [ip(address)], allocatedFromPool: 'web' })

/** `warned`: every warning's message. */
export function quietLog(): Log & { readonly warned: readonly string[] } {
  const warned: string[] = []
  const nothing = () => {}
  return { debug: nothing, info: nothing, warn: (msg) => warned.push(msg), error: nothing, warned }
}
