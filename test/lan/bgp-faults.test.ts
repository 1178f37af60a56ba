/** Peers that misbehave or are configured wrongly. Each costs at most its own session: a session with BIRD and layer 2 run beside them. */
import assert from 'node:assert/strict'
import { bgpPeer, manyServices, metallbObject, peerWithBfd, serviceObjects, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes } from '@clarion/lab/bgp/routed-lan'
import { birdAnnouncer, startRouter } from '@clarion/lab/bgp/routers'
import { clusterTest, startScriptedPeer } from '@clarion/lab/bgp/suite'
import { watchArp } from '@clarion/lab/instruments/instruments'
import type { LogLines } from '@clarion/lab/machine/log-lines'
import { ipBatch, run } from '@clarion/lab/machine/run'
import { residentMegabytes } from '@clarion/lab/machine/usage'
import { FAULTY_VECTORS } from '../../packages/bgp/src/testing/vectors.ts'

const IS_LONG = process.env.CLARION_LONG !== undefined
const PATIENCE = { within: 600_000 }
/** n1 is the first candidate for it. */
const ON_LAN = '192.0.2.129'
const ADDRESSES = FAULTY_VECTORS.map((_, i) => `192.0.2.${64 + i}`)
const ONLY_N1 = { nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': 'n1' } }] }
/** The million routes have 48 MB. */
const MAX_GROWTH_MB = 30

clusterTest('faulty peers', 'bird', 2, async (cluster, t) => {
  const { lan, lifetime } = cluster
  const n1 = lan.node('n1')
  ipBatch(
    lan.client.ns,
    ADDRESSES.map((ip) => `address add ${ip}/24 dev eth0`),
  )
  run('ip', ['netns', 'exec', n1.ns, 'sh', '-c', 'echo 4096 16384 65536 > /proc/sys/net/ipv4/tcp_wmem'])
  cluster.write('peers', peerWithBfd(300))
  cluster.write('many', manyServices(200, [n1]))
  cluster.write('layer2', [
    metallbObject('IPAddressPool', 'lan', { addresses: [`${ON_LAN}/32`] }),
    metallbObject('L2Advertisement', 'lan', { ipAddressPools: ['lan'] }),
    ...serviceObjects('lan', [ON_LAN], lan.nodes),
  ])
  await cluster.startRouter('bird')
  const arp = await watchArp(lan.watcher, [ON_LAN], 100, lifetime)
  const speaker = cluster.startSpeaker(n1, { nodeFlags: ['--max-semi-space-size=4'] })
  await arp.waitFor(({ mac }) => mac === n1.mac, 'an answer of n1', 60_000)
  cluster.startSpeaker(lan.node('n2'))
  await lan.routedTo(WEB_ROUTE, lan.nodes)
  const log = cluster.watchLog(n1)

  const withScript = async (script: string, count: number, peers: number, check: (lines: LogLines) => Promise<unknown>) => {
    const peer = await startScriptedPeer(lan.client, script, count, lifetime)
    const spec = { peerASN: 64_502, connectTime: '1s', ...ONLY_N1 }
    cluster.write(
      'scripted',
      ADDRESSES.slice(0, peers).map((peerAddress, i) => bgpPeer({ ...spec, peerAddress }, `${script}-${i}`)),
    )
    try {
      await check(peer.log)
    } finally {
      cluster.write('scripted', [])
      await peer.kill()
      await log.next({ event: 'peerRemoved', peer: `${script}-0` })
    }
  }
  const assertBounded = async (event: Promise<unknown>) => {
    const before = residentMegabytes(speaker)
    await event
    const growth = residentMegabytes(speaker) - before
    console.log(`  figures: ${growth} MB more`)
    assert.ok(growth < MAX_GROWTH_MB)
  }

  await t.test('a million routes are read and forgotten', () =>
    withScript('flood', 1_000_000, 1, (lines) =>
      assertBounded(lines.message('answer', PATIENCE, ({ answer }) => answer === '5/3')),
    ),
  )

  await t.test('a peer that reads nothing fills its socket, and no more', () =>
    withScript('deaf', IS_LONG ? 50_000 : 2_000, 1, async (lines) => {
      await assertBounded(lines.message('done', PATIENCE))
      assert.match(run('ip', ['netns', 'exec', n1.ns, 'ss', '-tno', 'dst', String(ADDRESSES[0])]), /persist/)
    }),
  )

  await t.test('each faulty message gets its NOTIFICATION, or is ignored', () =>
    withScript('faulty', 0, ADDRESSES.length, async (lines) => {
      for (const { meaning, answer = '5/3' } of FAULTY_VECTORS)
        assert.equal(
          (await lines.message('answer', PATIENCE, (fields) => fields.meaning === meaning)).fields.answer,
          answer,
          meaning,
        )
    }),
  )

  await t.test('fuzzed messages cause no exception', () =>
    withScript('fuzz', IS_LONG ? 10_000 : 200, ADDRESSES.length, async (lines) => {
      await lines.message('done', PATIENCE)
      const answers = new Set(lines.lines.map(({ fields }) => fields.answer))
      assert.ok(answers.size > 5 && !answers.has('6/0'), [...answers].join())
    }),
  )

  await t.test('the other session and the layer 2 address were not disturbed', () => {
    assert.deepEqual([...log.all({ event: 'sessionDown', peer: 'tor' }), ...log.all({ reason: 'InternalError' })], [])
    assert.deepEqual(new Set(arp.records().flatMap(({ ip, mac }) => (ip === ON_LAN ? mac : []))), new Set([n1.mac]))
  })
})

clusterTest("another daemon keeps its session and BFD's ports until it goes", 'bird', 1, async (cluster) => {
  const { lan, lifetime } = cluster
  const [n1, podRoute, second] = [lan.node('n1'), '203.0.113.192/26', '192.0.2.111']
  ipBatch(n1.ns, [`address add ${second}/24 dev eth0`])
  cluster.write('peers', [bgpPeer({}, 'tor', { 'clarion.dev/take-over': 'true' })])
  await cluster.startRouter('bird', (config) =>
    config.replace(/^protocol bgp \w+ (from \w+).*/m, `$&\nprotocol bgp second $1 { neighbor ${second} as 64512; }`),
  )
  const other = await startRouter('bird', n1, birdAnnouncer([podRoute], 'graceful restart on;'), lifetime)
  await lan.routedTo(podRoute, [n1])
  cluster.startSpeaker(n1)
  const log = cluster.watchLog(n1)
  await log.next({ reason: 'SessionHeldByAnother' })

  cluster.write('peers', peerWithBfd(300, { sourceAddress: second }))
  await log.next({ reason: 'BfdPortTaken' })
  await becomes(() => lan.nextHops(WEB_ROUTE), [second])

  cluster.write('peers', [bgpPeer({}, 'tor', { 'clarion.dev/take-over': 'true' })])
  await lan.routedTo(WEB_ROUTE, [])
  assert.deepEqual(lan.nextHops(podRoute), [n1.ip])
  await other.program.stop()
  await lan.routedTo(WEB_ROUTE, [n1])
})
