/** Helm installs Clarion with a BGP peer, and a client reaches a Service only by the routes that a real BIRD has learnt. */
import assert from 'node:assert/strict'
import { after, afterEach, before, describe, test } from 'node:test'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { type Router, whyNoRouter } from '@clarion/lab/bgp/routers'
import { eventually } from '@clarion/lab/machine/eventually'
import { installWithPeer, startBird } from './bgp-peer.ts'
import { answerers, curl, waitForAddress } from './clarion.ts'
import { type KubeCluster, openCluster } from './cluster.ts'
import { WEB_IMAGE } from './images.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const skip = whyNoKubelets() ?? whyNoRouter('bird') ?? false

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
  afterEach(() => assertDoctorPasses(cluster))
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
