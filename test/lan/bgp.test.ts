/** The main path of BGP on real sockets. It needs no root. */
import assert from 'node:assert/strict'
import { peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'

clusterTest('the route follows the endpoints, and ends with the speaker', 'bird', 1, async (cluster) => {
  const { lan } = cluster
  const n1 = lan.node('n1')
  cluster.write('peers', peerWithBfd(1_000))
  const router = await cluster.startRouter('bird')
  const speaker = cluster.startSpeaker(n1)
  await becomes(() => [router.bfdUp(), lan.nextHops(WEB_ROUTE)], [1, [n1.ip]])
  for (const nodes of [[], [n1]]) {
    cluster.write('web', serviceObjects('web', [WEB_IP], nodes))
    await lan.routedTo(WEB_ROUTE, nodes)
  }
  await speaker.stop()
  await lan.routedTo(WEB_ROUTE, [])
  assert.match(router.command('show protocols all'), /the speaker of node n1 stops/)
})
