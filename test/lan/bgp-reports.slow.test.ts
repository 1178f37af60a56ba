/** Users of MetalLB have reported these situations. */
import assert from 'node:assert/strict'
import { bgpAdvertisement, bgpPeer, nodeObjects, peerWithBfd, WEB_ROUTE, WEB_ROUTE6 } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { assertTime, clusterTest } from '@clarion/lab/bgp/suite'
import { epoch } from '@clarion/lab/instruments/epoch'
import { ipBatch } from '@clarion/lab/machine/run'

clusterTest('reported situations', 'bird', 1, async (cluster, t) => {
  const { lan } = cluster
  const n1 = lan.node('n1')
  const selectors = { nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': 'n1' } }] }
  cluster.write('peers', [...peerWithBfd(300, selectors), bgpPeer({ peerAddress: ROUTER.ip6 }, 'six')])
  cluster.write('advertisement', [bgpAdvertisement({ peers: ['tor', 'six'] })])
  const router = await cluster.startRouter('bird')
  cluster.startSpeaker(n1)

  await t.test('an advertisement that names all peers reaches each, with the origin IGP', async () => {
    await becomes(() => [WEB_ROUTE, WEB_ROUTE6].flatMap((prefix) => lan.nextHops(prefix)), [n1.ip, n1.ip6])
    assert.match(router.command('show route all'), /BGP.origin: IGP/)
  })

  await t.test('a label that comes back brings the routes back', async () => {
    const [node, ...others] = nodeObjects(n1)
    cluster.write('n1', [{ ...node, metadata: { name: 'n1' } }, ...others])
    await lan.routedTo(WEB_ROUTE, [])
    cluster.write('n1', nodeObjects(n1))
    await lan.routedTo(WEB_ROUTE, [n1])
  })

  await t.test('a node whose card was disabled announces again', async () => {
    await becomes(router.bfdUp, 1)
    ipBatch(n1.ns, ['link set eth0 down'])
    await lan.routedTo(WEB_ROUTE, [])
    ipBatch(n1.ns, ['link set eth0 up'])
    const upAt = epoch()
    await lan.routedTo(WEB_ROUTE, [n1])
    assertTime('card enabled → route', epoch() - upAt, 3_000)
  })

  await t.test('a restarted router gets the routes within seconds', async () => {
    await cluster.startRouter('bird')
    const startedAt = epoch()
    await lan.routedTo(WEB_ROUTE, [n1])
    assertTime('router started → route', epoch() - startedAt, 10_000)
  })

  await t.test('a copy of a peer is refused, and the session stays', async () => {
    const log = cluster.watchLog(n1)
    cluster.write('copy', [bgpPeer({}, 'copy')])
    await becomes(() => log.all({ level: 'error' }).some((text) => text.includes('copy')), true)
    assert.deepEqual([lan.nextHops(WEB_ROUTE), log.all({ event: 'peerAdded' })], [[n1.ip], []])
    cluster.write('copy', [])
  })

  await t.test('a router with AS numbers of two octets gets a longer one in AS4_PATH', async () => {
    cluster.write('peers', [bgpPeer({ myASN: 4_200_000_001, connectTime: '1s' })])
    cluster.write('advertisement', [bgpAdvertisement()])
    const old = await cluster.startRouter('bird', (config) => config.replace('as 4200000001;', 'as 23456; capabilities off;'))
    await becomes(() => old.paths(WEB_ROUTE).map(({ asPath }) => asPath), ['4200000001'])
  })
})
