/** The same objects give a router the same routes from Clarion's speaker on n1 as from MetalLB's FRR mode on n2. */
import assert from 'node:assert/strict'
import { bgpAdvertisement, metallbObject, peerWithBfd, WEB_IP, WEB_IP6, WEB_ROUTE, WEB_ROUTE6 } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { openBgpStage, whyNoFrrMode } from './bgp-stage.ts'

const ADVERTISEMENTS = [
  metallbObject('Community', 'names', { communities: [{ name: 'rack', value: '65000:7' }] }),
  bgpAdvertisement({ localPref: 150, communities: ['rack', 'large:1:2:3'] }),
  metallbObject('BGPAdvertisement', 'same-routes', { localPref: 150, communities: ['65000:1'], peers: ['tor'] }),
  metallbObject('BGPAdvertisement', 'aggregates', { aggregationLength: 24, aggregationLengthV6: 64 }),
  metallbObject('BGPAdvertisement', 'other-peer', { aggregationLength: 25, aggregationLengthV6: 65, peers: ['spine'] }),
  metallbObject('BGPAdvertisement', 'other-nodes', {
    aggregationLength: 26,
    aggregationLengthV6: 66,
    nodeSelectors: [{ matchLabels: { rack: '9' } }],
  }),
]
const PREFIXES = [WEB_ROUTE, WEB_ROUTE6, '203.0.113.0/24', '2001:db8:f::/64']

clusterTest("the routes of MetalLB's FRR mode", 'bird', 2, async (cluster, t) => {
  const reason = whyNoFrrMode()
  if (reason !== undefined) return t.skip(reason)
  const { lan, lifetime } = cluster
  const stage = await openBgpStage(lan, lifetime)
  t.after(() => stage.lane.end())
  stage.apply(ADVERTISEMENTS)
  await stage.addService('four', WEB_IP)
  await stage.addService('six', WEB_IP6)
  await stage.startSpeaker('clarion', lan.node('n1'))
  await stage.startSpeaker('frr', lan.node('n2'))
  for (const spec of [{}, { localASN: 64_999 }, { peerASN: 64_512 }])
    await t.test(`a peer with ${JSON.stringify(spec)}`, async () => {
      const peers = peerWithBfd(1_000, { dualStackAddressFamily: true, connectTime: '1s', ...spec })
      cluster.write('peers', peers)
      stage.apply(peers)
      const router = await cluster.startRouter('bird')
      await lan.routedTo(WEB_ROUTE, lan.nodes)
      await becomes(() => PREFIXES.map((prefix) => lan.nextHops(prefix).length), [2, 2, 2, 2])
      for (const prefix of PREFIXES) {
        const [one, other] = router.paths(prefix).map(({ nextHop: _, ...attributes }) => attributes)
        assert.deepEqual(one, other, prefix)
      }
      assert.match(router.command('show route where source = RTS_BGP count'), /Total: 8 of/)
    })
})
