/** Helm installs Clarion with a BGP peer, and a client reaches a Service only by the routes that a real BIRD has learnt. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { type Router, startRouter, whyNoRouter } from '@clarion/lab/bgp/routers'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import { ipBatch } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { ROOT } from '../../scripts/tools.ts'
import { answerers, curl, waitForAddress } from './clarion.ts'
import { type KubeCluster, openCluster } from './cluster.ts'
import { openClusterHelm } from './helm.ts'
import { WEB_IMAGE } from './images.ts'
import { openShell } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const POOL = '203.0.113.16/28'
const PASSWORD = 'only-for-this-test'
const skip = whyNoKubelets() ?? whyNoRouter('bird') ?? false

async function installWithPeer(cluster: KubeCluster, peerAddress: string): Promise<void> {
  const peer = { myASN: 64512, peerASN: 64500, peerAddress, bfdProfile: 'tor', passwordSecret: { name: 'tor' } }
  const values = {
    addressPools: { routed: { spec: { addresses: [POOL] } } },
    bgpAdvertisements: { routed: {} },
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
async function startBird(cluster: KubeCluster): Promise<Router> {
  const { watcher, client } = cluster.lan
  setSysctl(watcher.ns, 'ipv4/ip_forward', 1)
  for (const link of ['all', 'eth0']) setSysctl(watcher.ns, `ipv4/conf/${link}/send_redirects`, 0)
  ipBatch(client.ns, [`route add ${POOL} via ${watcher.ip}`])
  const config = await openShell(cluster)('clarion peers --router-config bird')
  return startRouter('bird', watcher, config.replace('<password>', PASSWORD), cluster.lifetime)
}

describe('a Service behind a router, installed by Helm', { skip, timeout: 600_000 }, () => {
  let cluster: KubeCluster
  let router: Router
  let address: string
  const listNextHops = () => new Set(router.paths(`${address}/32`).map(({ nextHop }) => nextHop))
  const fetchPage = () => curl(cluster.lan.client, `http://${address}/`).catch(() => '')

  before(async () => {
    cluster = await openCluster('nftables')
    await cluster.kubectl(`create deployment web --image=${WEB_IMAGE}`)
    await cluster.kubectl('expose deployment web --type=LoadBalancer --port=80')
    await installWithPeer(cluster, cluster.lan.watcher.ip)
    router = await startBird(cluster)
    address = await waitForAddress(cluster.kubectl, 'web')
  })
  after(() => cluster?.end())

  test('all nodes are next hops, with a password and BFD, and the client gets a page', async () => {
    await becomes(listNextHops, new Set(cluster.lan.nodes.map(({ ip }) => ip)))
    await becomes(router.bfdUp, cluster.nodes.length)
    await eventually('a page', async () => (await fetchPage()).startsWith('web-'))
    await cluster.kubectl('wait --for=condition=clarion.dev/Announced service/web')
    assert.deepEqual(await answerers(cluster, address), [])
  })

  test('with the policy Local only the node of the pod is, and the pod sees the address of the client', async () => {
    await cluster.kubectl('patch service web -p {"spec":{"externalTrafficPolicy":"Local"}}')
    await becomes(listNextHops, new Set([await cluster.kubectl('get pods -o jsonpath={.items[0].status.hostIP}')]))
    await eventually('a page', async () => (await fetchPage()).endsWith(` ${cluster.lan.client.ip}\n`))
  })

  test('the route ends with the last pod', async () => {
    await cluster.kubectl('scale deployment web --replicas=0')
    await becomes(listNextHops, new Set())
  })
})
