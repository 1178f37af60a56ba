/** Sessions and routes stay through events that should not concern a router. */
import assert from 'node:assert/strict'
import { restartSpeaker } from '@clarion/lab/bgp/events'
import { bgpPeer, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { eventually } from '@clarion/lab/machine/eventually'

clusterTest('a peer with a new name keeps its session and its route', 'bird', 1, async (cluster) => {
  const { lan } = cluster
  cluster.write('peers', [bgpPeer()])
  const router = await cluster.startRouter('bird')
  cluster.startSpeaker(lan.node('n1'))
  await lan.routedTo(WEB_ROUTE, lan.nodes)
  const shown = () => router.command('show protocols all "clarion_*"').match(/ up +\S+|Import (updates|withdraws): +\d+/g)
  const [before, text] = [shown(), cluster.clarion('peers', '--router-config', 'bird')]
  assert.equal(before?.length, 3)

  cluster.write('peers', [bgpPeer({}, 'top-of-rack')])
  await eventually('the new name', async () => /^top-of-rack +n1 +Up +\S+ +ipv4 +1 +0 /m.test(cluster.clarion('peers')))
  assert.deepEqual(shown(), before)
  const protocolsOf = (config: string) => config.match(/^protocol bgp \w+/gm)
  assert.deepEqual(protocolsOf(cluster.clarion('peers', '--router-config', 'bird')), protocolsOf(text))
})

clusterTest('a router that refuses the default hold time keeps the routes of an updated speaker', 'bird', 2, async (cluster) => {
  const { lan } = cluster
  const peer = { enableGracefulRestart: true, connectTime: '1s' }
  const countWarnings = () => cluster.clarion('peers').match(/ Up .* DefaultHoldTimeRefused /g)?.length ?? 0
  cluster.write('peers', [bgpPeer(peer)])
  await cluster.startRouter('bird', (config) => config.replace('passive on;', '$& min hold time 60;'))
  for (const node of lan.nodes) cluster.startSpeaker(node)
  await cluster.startEchoes()
  await eventually('both sessions to show the warning', async () => countWarnings() === 2)

  for (const node of lan.nodes) {
    assert.equal((await restartSpeaker(cluster, node, 'update')).lost, 0)
    await eventually('the warning to stay', async () => countWarnings() === 2)
    assert.deepEqual(
      cluster.speaker(node).log.lines.filter(({ fields }) => fields.reason === 'HoldTimeRefused'),
      [],
    )
  }
  cluster.write('peers', [bgpPeer({ ...peer, holdTime: '60s' })])
  await eventually(
    'the fix to end the warning',
    async () => cluster.clarion('peers').match(/ Up .* - +graceful restart$/gm)?.length === 2,
  )
})
