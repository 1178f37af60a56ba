/** These tests print how long sessions and failovers take, and repeat the failovers twenty times. */

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { cutNode, drainNode, flowsDuring } from '@clarion/lab/bgp/events'
import { bgpPeer, peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { settleBfd } from '@clarion/lab/bgp/routers'
import { assertTime, clusterTest } from '@clarion/lab/bgp/suite'
import { epoch } from '@clarion/lab/instruments/epoch'
import { percentile } from '@clarion/lab/judges/measure'
import { occupyCores } from '@clarion/lab/machine/busy-cores'
import { freeze } from '@clarion/lab/machine/processes'
import { pathInLab } from '@clarion/lab/path-in-lab'

const RUNS = 20
/** FRR refuses connections for four seconds after it has read a configuration. */
const FRR_HOLDS_MS = 4_500
const SESSIONS = [
  { name: 'IPv4', spec: {}, goalMs: 2_000 },
  { name: 'IPv6', spec: { peerAddress: ROUTER.ip6 }, goalMs: 2_000 },
  { name: 'unnumbered', spec: { peerAddress: undefined, interface: 'eth0' }, goalMs: 1_000 },
]

for (const kind of ['bird', 'frr'] as const)
  clusterTest('a session and its BFD come up in time', kind, 1, async (cluster) => {
    const n1 = cluster.lan.node('n1')
    for (const { name, spec, goalMs } of SESSIONS) {
      cluster.write('peers', peerWithBfd(300, spec))
      await cluster.startRouter(kind, (config) =>
        config.replaceAll('<interface-to-n1-eth0>', 'eth0').replace('<link-local-address-of-n1>', 'fe80::ff:fe00:11'),
      )
      await sleep(FRR_HOLDS_MS)
      const speaker = cluster.startSpeaker(n1)
      const log = cluster.watchLog(n1)
      const { at } = await log.next({ event: 'peerAdded' })
      assertTime(`${name}: established`, (await log.next({ event: 'sessionUp' })).at - at, goalMs)
      assertTime(`${name}: BFD up`, (await log.next({ msg: 'BFD session up' })).at - at, 3_000)
      await speaker.kill()
    }
  })

clusterTest('the speaker gives a frozen router up after the hold time', 'bird', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  cluster.write('peers', [bgpPeer({ holdTime: '3s' })])
  const router = await cluster.startRouter('bird')
  cluster.startSpeaker(n1)
  const log = cluster.watchLog(n1)
  await log.next({ event: 'sessionUp' })
  const [thaw, frozenAt] = [freeze(router.program), epoch()]
  assertTime('given up', (await log.next({ reason: 'HoldTimerExpired' })).at - frozenAt, 3_300)
  thaw()
})

clusterTest('cuts with BFD at 50 ms × 3', 'frr', 2, async (cluster) => {
  const { lan } = cluster
  cluster.write('peers', peerWithBfd(50, { enableGracefulRestart: true }))
  const router = await cluster.startRouter('frr')
  for (const node of lan.nodes) cluster.startSpeaker(node)
  await cluster.startEchoes()
  const spans: number[] = []
  while (spans.length < RUNS) {
    await becomes(() => [router.bfdUp(), lan.nextHops(WEB_ROUTE).length], [2, 2])
    spans.push((await cutNode(cluster, lan.node('n2'))).lossMs)
  }
  assertTime(`median loss of ${spans.map(Math.round).join(' ')}`, percentile(spans, 0.5), 250)
})

for (const externalTrafficPolicy of ['Cluster', 'Local'])
  clusterTest(`drains with policy ${externalTrafficPolicy} lose nothing`, 'frr', 2, async (cluster) => {
    const { lan } = cluster
    cluster.write('peers', [bgpPeer({ connectTime: '1s' })])
    cluster.write('web', serviceObjects('web', [WEB_IP], lan.nodes, { externalTrafficPolicy }))
    await cluster.startRouter('frr')
    for (const node of lan.nodes) cluster.startSpeaker(node)
    await cluster.startEchoes()
    await lan.routedTo(WEB_ROUTE, lan.nodes)
    for (let run = 1; run <= RUNS; run++) {
      const { lost, answersByNode } = await drainNode(cluster, lan.node('n2'))
      assert.deepEqual([run, lost, Object.keys(answersByNode).sort()], [run, 0, ['n1', 'n2']])
    }
  })

// The loops starve FRR too, which can pause for 150 ms. So this test uses the manual's 100 ms, and not 50 ms.
clusterTest('BFD at 100 ms × 3 survives a blocked main thread, and two busy loops on each core', 'frr', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  cluster.write('peers', peerWithBfd(100))
  const router = await cluster.startRouter('frr')
  const speaker = cluster.startSpeaker(n1, {
    nodeFlags: ['--import', pathInLab('cluster/block-main.mjs')],
  })
  await cluster.startEchoes()
  await settleBfd(router)
  const log = cluster.watchLog(n1)
  const { lost } = await flowsDuring(cluster, async () => {
    const loops = [occupyCores(cluster.lifetime), occupyCores(cluster.lifetime)]
    speaker.signal('SIGUSR2')
    await sleep(2_000)
    await Promise.all(loops.map((end) => end()))
  })
  await speaker.stop(30_000) // The main thread writes the worker's log when it runs again.
  assert.deepEqual([lost, log.all({ msg: 'BFD session down' })], [0, []])
})
