/** A client behind the router counts its losses while nodes fail or leave. `npm run bench -- bgp` measures the times. */
import assert from 'node:assert/strict'
import { cutNode, drainNode, flowsDuring, restartSpeaker } from '@clarion/lab/bgp/events'
import { bgpAdvertisement, bgpPeer, nodeObjects, peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { run } from '@clarion/lab/machine/run'

const IS_LONG = process.env.CLARION_LONG !== undefined
const BFD_MS = 300
const LOCAL = { externalTrafficPolicy: 'Local' }

for (const kind of IS_LONG ? (['frr', 'bird'] as const) : (['frr'] as const)) {
  clusterTest('failover', kind, 2, async (cluster, t) => {
    const { lan } = cluster
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    cluster.write('peers', peerWithBfd(BFD_MS, { enableGracefulRestart: true }))
    const router = await cluster.startRouter(kind)
    for (const node of lan.nodes) cluster.startSpeaker(node)
    await cluster.startEchoes()
    await lan.routedTo(WEB_ROUTE, lan.nodes)

    await t.test('BFD takes a cut node out, although it has graceful restart', async () => {
      await becomes(router.bfdUp, 2)
      const { lost, lossMs, answersByNode } = await cutNode(cluster, n2)
      assert.deepEqual(Object.keys(answersByNode).sort(), ['n1', 'n2'])
      assert.ok(lost > 0 && lossMs < 4 * 3 * BFD_MS, `${lost} lost in ${lossMs} ms`)
    })

    await t.test('a cordoned node gets traffic only when all are cordoned', async () => {
      const { lost } = await flowsDuring(cluster, async () => {
        cluster.write('n1', nodeObjects(n1, { isCordoned: true }))
        await lan.routedTo(WEB_ROUTE, [n2])
        cluster.write('n2', nodeObjects(n2, { isCordoned: true }))
        await lan.routedTo(WEB_ROUTE, lan.nodes)
      })
      for (const node of lan.nodes) cluster.write(node.name, nodeObjects(node))
      assert.equal(lost, 0)
    })

    await t.test('a drain loses nothing, also with policy Local', async () => {
      cluster.write('web', serviceObjects('web', [WEB_IP], lan.nodes, LOCAL))
      await becomes(() => router.paths(WEB_ROUTE).map(({ med }) => med), [0, 0])
      assert.equal((await drainNode(cluster, n2)).lost, 0)
    })

    if (kind === 'frr')
      await t.test('link bandwidth weighs the nodes by their pods', async () => {
        cluster.write('web', serviceObjects('web', [WEB_IP], [n1, n2, n2, n2], LOCAL))
        cluster.write('advertisement', [bgpAdvertisement({}, { 'clarion.dev/bandwidth-per-endpoint': '100' })])
        const weightOf = (ip: string) =>
          Number(RegExp(`${ip} .*weight (\\d+)`).exec(run('ip', ['-n', lan.router.ns, 'route']))?.[1])
        await becomes(() => Math.round(weightOf(n2.ip) / weightOf(n1.ip)), 3)
      })

    await t.test('the only announcing speaker is updated or killed without loss', async () => {
      cluster.write('web', serviceObjects('web', [WEB_IP], [n2], LOCAL))
      if (kind === 'bird') {
        cluster.write('peers', [bgpPeer({ enableGracefulRestart: true })]) // BIRD offers either BFD or restarts.
        await cluster.startRouter(kind)
      }
      await lan.routedTo(WEB_ROUTE, [n2])
      assert.equal((await restartSpeaker(cluster, n2, 'update')).lost, 0)
      for (const pauseMs of IS_LONG ? [1_000, 10_000] : [0])
        assert.equal((await restartSpeaker(cluster, n2, 'kill', pauseMs)).lost, 0)
    })
  })
}
