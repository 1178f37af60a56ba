/** Two clusters from one GitOps base share a router. Their BGPPeers, pools and nodes have equal names, but other AS numbers and ranges. */
import assert from 'node:assert/strict'
import type { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { bgpAdvertisement, bgpPeer, metallbObject, nodeObjects, peerWithBfd, serviceObjects } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import type { RouterKind } from '@clarion/lab/bgp/routers'
import { clusterTest } from '@clarion/lab/bgp/suite'

const EAST = { node: 'n1', myASN: 64_512, range: '203.0.113.0/28', ip: '203.0.113.1' }
const WEST = { node: 'n2', myASN: 64_513, range: '203.0.113.16/28', ip: '203.0.113.17' }
type Site = typeof EAST

/** Prints the router's text from a folder that has only this site's objects, in which its node is called n1. */
function printFor({ node, myASN, range }: Site, kind: RouterKind, cluster: BgpCluster): string {
  cluster.write('n1', nodeObjects({ ...cluster.lan.node(node), name: 'n1' }))
  cluster.write('n2', [])
  cluster.write('pool', [metallbObject('IPAddressPool', 'routed', { addresses: [range] })])
  cluster.write('peers', peerWithBfd(myASN === EAST.myASN ? 1_000 : 2_000, { myASN }))
  return cluster.clarion('peers', '--router-config', kind)
}

/** One folder stands for both clusters. Each node sends the routes of both pools, as a cluster with a mistyped range would. */
function runBoth(cluster: BgpCluster): void {
  const { nodes } = cluster.lan
  const peerOf = ({ node, myASN }: Site) =>
    bgpPeer({ myASN, connectTime: '1s', nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': node } }] }, node)
  for (const node of nodes) cluster.write(node.name, nodeObjects(node))
  cluster.write('pool', [metallbObject('IPAddressPool', 'routed', { addresses: [EAST.range, WEST.range] })])
  cluster.write('advertisement', [bgpAdvertisement()])
  cluster.write('peers', [EAST, WEST].map(peerOf))
  cluster.write(
    'web',
    [EAST, WEST].flatMap(({ node, ip }) => serviceObjects(node, [ip], nodes)),
  )
}

/** The first comment of BIRD's text says to have its first paragraph only once. */
const joinForBird = (first: string, second: string): string => first + second.slice(second.indexOf('\n\n'))

for (const kind of ['frr', 'bird'] as const) {
  for (const [first, second] of [
    [EAST, WEST],
    [WEST, EAST],
  ] as const) {
    clusterTest(
      `the text for ${second.node} leaves ${first.node} alone, and neither gets the other's pool`,
      kind,
      2,
      async (cluster) => {
        const { lan } = cluster
        const [firstText, secondText] = [printFor(first, kind, cluster), printFor(second, kind, cluster)]
        const router = await cluster.startRouter(kind, () => firstText)
        const nextHopsOf = ({ ip }: Site) => router.paths(`${ip}/32`).map(({ nextHop }) => nextHop)
        runBoth(cluster)
        for (const node of lan.nodes) cluster.startSpeaker(node)
        await becomes(() => nextHopsOf(first), [lan.node(first.node).ip])
        const log = cluster.watchLog(lan.node(first.node))

        router.load(kind === 'frr' ? secondText : joinForBird(firstText, secondText))
        await becomes(() => nextHopsOf(second), [lan.node(second.node).ip])
        assert.deepEqual(nextHopsOf(first), [lan.node(first.node).ip])
        assert.deepEqual(log.all({ event: 'sessionDown' }), [])
      },
    )
  }
}
