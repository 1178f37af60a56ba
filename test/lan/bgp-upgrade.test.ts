/** BGP speakers move from the last release to this one and back, node by node, while a client behind the router counts its losses. */
import assert from 'node:assert/strict'
import { restartSpeaker } from '@clarion/lab/bgp/events'
import { bgpPeer, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { DIST } from '@clarion/lab/cluster/programs'
import { earlierRelease, whyNoRelease } from '@clarion/lab/cluster/release'

clusterTest('a rolling update', 'bird', 2, async (cluster, t) => {
  const missing = whyNoRelease()
  if (missing !== undefined) return t.skip(missing)
  const { lan } = cluster
  const earlier = earlierRelease(console.log).dist
  cluster.write('peers', [bgpPeer({ enableGracefulRestart: true })])
  // Only our controller ever writes the folder, so the last release must find all that it needs in our files.
  await cluster.startController().log.message('config loaded', { within: 30_000 })
  await cluster.startRouter('bird')
  for (const node of lan.nodes) cluster.startSpeaker(node, { dist: earlier })
  await cluster.startEchoes()
  await lan.routedTo(WEB_ROUTE, lan.nodes)

  for (const [name, dist] of Object.entries({ 'to this release': DIST, 'and back': earlier }))
    await t.test(name, async () => {
      for (const node of lan.nodes) {
        assert.equal((await restartSpeaker(cluster, node, 'update', 0, dist)).lost, 0)
        await lan.routedTo(WEB_ROUTE, lan.nodes)
      }
    })
})
