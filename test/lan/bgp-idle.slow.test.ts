/** n1 runs BFD with its default times, and n2 at 50 ms. A busy machine can pause a router for 150 ms, so the losses of n2 are only printed. */
import assert from 'node:assert/strict'
import { describe } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { bgpPeer, metallbObject, peerWithBfd, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'

const onNode = (name: string) => ({ nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': name } }] })

describe('ten idle minutes', { concurrency: true }, () => {
  for (const kind of ['bird', 'frr'] as const)
    clusterTest('BFD loses no session', kind, 2, async (cluster) => {
      const { lan } = cluster
      cluster.write('peers', [
        metallbObject('BFDProfile', 'default', {}),
        bgpPeer({ bfdProfile: 'default', ...onNode('n1') }, 'default'),
        ...peerWithBfd(50, onNode('n2')),
      ])
      const router = await cluster.startRouter(kind)
      for (const node of lan.nodes) cluster.startSpeaker(node)
      await lan.routedTo(WEB_ROUTE, lan.nodes)
      await sleep(3_000) // FRR may reset a new session once.
      await becomes(router.bfdUp, 2)
      const [usual, fast] = [cluster.watchLog(lan.node('n1')), cluster.watchLog(lan.node('n2'))]
      await sleep(600_000)
      const [here, there] = ['BfdTimeExpired', 'BfdDownAtPeer'].map((reason) => fast.all({ reason }).length)
      console.log(`  figures: at 50 ms the speaker declared ${here} losses, and ${kind} ${there}`)
      assert.deepEqual([...usual.all({ event: 'sessionDown' }), ...usual.all({ msg: 'BFD session down' })], [])
      await becomes(router.bfdUp, 2)
    })
})
