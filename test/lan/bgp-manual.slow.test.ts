/** The examples of docs/bgp.md do what the page says, at routers with the configuration that `clarion peers` prints for them. */
import assert from 'node:assert/strict'
import { cutNode, drainNode, restartSpeaker } from '@clarion/lab/bgp/events'
import { serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { parseAllDocuments } from 'yaml'
import { readExample } from '../handbook/example.ts'

/** Without graceful restart, a dead node's routes last this long. With it, stale routes would last 30 s more. */
const HOLD_MS = 9_000
const ROUTER_REACTS_MS = 3_000
const NEW_POD_STARTS_MS = 2_000
const NO_ADVERTISE = { frr: 'no-advertise', bird: '65535:65282' }

function readObjects(page: string, name: string): readonly { readonly kind: string }[] {
  const text = readExample(page, name).replace('192.0.2.1', ROUTER.ip)
  return parseAllDocuments(text).map((document) => document.toJS())
}

for (const kind of ['bird', 'frr'] as const)
  clusterTest('the examples of the manual', kind, 2, async (cluster, t) => {
    const { lan } = cluster
    const n2 = lan.node('n2')
    const files = Map.groupBy(readObjects('docs/bgp.md', 'bgp.yaml'), (object) =>
      object.kind === 'BGPAdvertisement' ? 'advertisement' : 'pool',
    )
    for (const [file, objects] of files) cluster.write(file, objects)
    cluster.write('web', serviceObjects('web', [WEB_IP], lan.nodes))
    const router = await cluster.startRouter(kind)
    for (const node of lan.nodes) cluster.startSpeaker(node)
    await cluster.startEchoes()
    await lan.routedTo(WEB_ROUTE, lan.nodes)

    await t.test('the routes of a dead node end with the hold time', async () => {
      const { lossMs } = await cutNode(cluster, n2)
      console.log(`  figures: ${kind} sends to a dead node for ${Math.round(lossMs)} ms`)
      assert.ok(lossMs > 0 && lossMs < HOLD_MS + ROUTER_REACTS_MS, `${lossMs} ms`)
    })

    await t.test('a node that is drained and switched off loses no datagram', async () => {
      assert.equal((await drainNode(cluster, n2)).lost, 0)
    })

    await t.test('the route stays while the speaker is updated', async () => {
      // With a second next hop, datagrams would survive the loss of the route, unlike TCP connections.
      cluster.write('web', serviceObjects('web', [WEB_IP], [n2], { externalTrafficPolicy: 'Local' }))
      await lan.routedTo(WEB_ROUTE, [n2])
      assert.equal((await restartSpeaker(cluster, n2, 'update', NEW_POD_STARTS_MS)).lost, 0)
    })

    await t.test('the host route and the aggregate arrive, each with its communities', async () => {
      cluster.write('advertisement', readObjects('docs/reference/bgp.md', 'aggregate.yaml'))
      const communitiesOf = (prefix: string) => router.paths(prefix).map(({ communities }) => communities)
      await becomes(() => communitiesOf('203.0.113.0/24'), ['64512:100 64512:1:2'])
      await becomes(() => communitiesOf(WEB_ROUTE), [NO_ADVERTISE[kind]])
    })
  })
