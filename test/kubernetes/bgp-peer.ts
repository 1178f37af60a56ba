/** Clarion with the pool `routed`, and a real BIRD as its peer. */
import { type Router, startRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { ipBatch } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { ROOT } from '../../scripts/tools.ts'
import type { KubeCluster } from './cluster.ts'
import { openClusterHelm } from './helm.ts'
import { openShell } from './shell.ts'

export const POOL = '203.0.113.16/28'
export const PASSWORD = 'only-for-this-test'

export async function installWithPeer(cluster: KubeCluster, peerAddress: string, speaker: object = {}): Promise<void> {
  const peer = { myASN: 64512, peerASN: 64500, peerAddress, bfdProfile: 'tor', passwordSecret: { name: 'tor' } }
  const values = {
    speaker,
    addressPools: { routed: { spec: { addresses: [POOL] } } },
    bgpAdvertisements: { routed: { spec: { ipAddressPools: ['routed'] } } },
    bfdProfiles: { tor: {} },
    bgpPeers: { tor: { spec: peer } },
  }
  await cluster.kubectl(`create namespace ${NAMESPACE}`)
  const secret = `--type=kubernetes.io/basic-auth --from-literal=password=${PASSWORD}`
  await cluster.kubectl(`-n ${NAMESPACE} create secret generic tor ${secret}`)
  const helm = openClusterHelm(cluster, NAMESPACE)
  await helm(`install clarion ${ROOT}/charts/clarion --wait --timeout 100s --values -`, JSON.stringify(values))
}

/** The watcher becomes the router. It sends no redirects, so that the client cannot go around it. */
export async function startBird(cluster: KubeCluster, ownConfig?: string): Promise<Router> {
  const { watcher, client } = cluster.lan
  setSysctl(watcher.ns, 'ipv4/ip_forward', 1)
  for (const link of ['all', 'eth0']) setSysctl(watcher.ns, `ipv4/conf/${link}/send_redirects`, 0)
  ipBatch(client.ns, [`route add ${POOL} via ${watcher.ip}`])
  const config = ownConfig ?? (await openShell(cluster)('clarion peers --router-config bird'))
  return startRouter('bird', watcher, config.replace('<password>', PASSWORD), cluster.lifetime)
}
