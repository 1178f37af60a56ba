/** Sessions that cannot come up or fall silent, and sessions under load. These tests wait for real timers. */

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { cutNode, restartSpeaker } from '@clarion/lab/bgp/events'
import { bgpPeer, manyServices, peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import { settleBfd } from '@clarion/lab/bgp/routers'
import { assertTime, clusterTest, startScriptedPeer } from '@clarion/lab/bgp/suite'
import { epoch } from '@clarion/lab/instruments/epoch'
import { freeze } from '@clarion/lab/machine/processes'
import { ipBatch } from '@clarion/lab/machine/run'
import { setSysctl } from '@clarion/lab/network/topology'
import { pathInLab } from '@clarion/lab/path-in-lab'

const SECOND_ADDRESS = '192.0.2.111'
const MISTAKES: Readonly<Record<string, object>> = {
  NoRoute: { peerAddress: '192.0.2.99' },
  ConnectionRefused: { peerPort: 1_179 },
  SourceAddressMissing: { sourceAddress: '192.0.2.99' },
  InterfaceMissing: { vrf: 'red' },
  NoRouterHeard: { peerAddress: undefined, interface: 'eth0' },
  ClosedBeforeOpen: { sourceAddress: SECOND_ADDRESS },
  OwnASNRefused: { myASN: 64_999 },
  NoAnswer: { password: 'wrong' },
  PeerASNWrong: { peerASN: 64_999 },
}

for (const kind of ['bird', 'frr'] as const) {
  clusterTest('each mistake has its reason', kind, 1, async (cluster, t) => {
    const n1 = cluster.lan.node('n1')
    ipBatch(n1.ns, [`address add ${SECOND_ADDRESS}/24 dev eth0`])
    cluster.write('peers', [bgpPeer()])
    await cluster.startRouter(kind, (config) =>
      config
        .replace('export none;', '$& import limit 5 action restart;')
        .replace(/( +neighbor \S+) activate/, '$&\n$1 maximum-prefix 5'),
    )
    cluster.startSpeaker(n1)
    const log = cluster.watchLog(n1)
    for (const [reason, spec] of Object.entries(MISTAKES))
      await t.test(reason, async () => {
        cluster.write('peers', [bgpPeer(spec, reason.toLowerCase())])
        await log.next({ reason, peer: reason.toLowerCase() })
      })
    await t.test('PrefixLimitReached', async () => {
      cluster.write('peers', [bgpPeer()])
      cluster.write('many', manyServices(10, [n1]))
      assert.match((await log.next({ reason: 'PrefixLimitReached' })).text, kind === 'frr' ? /the limit is 5/ : /6\/1/)
    })
  })

  clusterTest('the hold timer takes a cut or frozen node out, although it has graceful restart', kind, 2, async (cluster) => {
    const { lan } = cluster
    cluster.write('peers', [bgpPeer({ holdTime: '3s', enableGracefulRestart: true })])
    await cluster.startRouter(kind, (config) => config.replace(/^router bgp.*/m, '$&\n bgp graceful-restart'))
    for (const node of lan.nodes) cluster.startSpeaker(node)
    await cluster.startEchoes()
    await lan.routedTo(WEB_ROUTE, lan.nodes)
    const log = cluster.watchLog(lan.node('n2'))
    const { lossMs } = await cutNode(cluster, lan.node('n2'))
    await log.next({ reason: 'HoldTimerExpired' })
    const [thaw, frozenAt] = [freeze(cluster.speaker(lan.node('n2'))), epoch()]
    await lan.routedTo(WEB_ROUTE, [lan.node('n1')])
    assertTime('frozen', epoch() - frozenAt, 3_100)
    assertTime('cut', lossMs, 3_100)
    thaw()
    await lan.routedTo(WEB_ROUTE, lan.nodes)
  })
}

/** A mistake at FRR, and the remedy that `clarion peers` names. */
const AT_ROUTER: Readonly<Record<string, readonly [mistake: string, remedy: string]>> = {
  ClosedBeforeOpen: ['neighbor 192.0.2.11 shutdown', 'no neighbor 192.0.2.11 shutdown'],
  CapabilityRefused: [
    'address-family ipv6\nneighbor 192.0.2.11 activate\naddress-family ipv4\nno neighbor 192.0.2.11 activate',
    'address-family ipv4\nneighbor 192.0.2.11 activate',
  ],
  RoleRequired: ['neighbor 192.0.2.11 local-role provider strict-mode', 'neighbor 192.0.2.11 local-role provider'],
  HoldTimeRefused: ['bgp minimum-holdtime 100', 'no bgp minimum-holdtime'],
}

clusterTest('each remedy at the router brings the session up', 'frr', 1, async (cluster, t) => {
  const { lan } = cluster
  const n1 = lan.node('n1')
  cluster.write('peers', [bgpPeer({ connectTime: '1s' })])
  const followRemedy = async (reason: string, edit: (config: string) => string, remedy: string) => {
    const router = await cluster.startRouter('frr', edit)
    const speaker = cluster.startSpeaker(n1)
    try {
      await cluster.watchLog(n1).next({ reason })
      router.command('configure', 'router bgp', ...remedy.split('\n'))
      await becomes(() => router.paths(WEB_ROUTE).length, 1)
    } finally {
      await speaker.kill()
    }
  }
  for (const [reason, [mistake, remedy]] of Object.entries(AT_ROUTER))
    await t.test(reason, () => followRemedy(reason, (config) => `${config}router bgp 64500\n${mistake}\n`, remedy))

  await t.test('NoOpen', () => {
    // The client stands between node and router.
    setSysctl(lan.client.ns, 'ipv4/ip_forward', 1)
    for (const name of ['all', 'eth0']) setSysctl(lan.client.ns, `ipv4/conf/${name}/send_redirects`, 0)
    ipBatch(lan.router.ns, [`route add ${n1.ip} via ${lan.client.ip}`])
    return followRemedy('NoOpen', (config) => config, 'neighbor 192.0.2.11 ebgp-multihop')
  })
})

clusterTest("a speaker that restarts within the router's detection time of BFD loses nothing", 'frr', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  cluster.write('peers', peerWithBfd(300, { enableGracefulRestart: true }))
  const slowerThanProfile = (config: string) => config.replaceAll('-interval 300', '-interval 3000')
  const router = await cluster.startRouter('frr', (config) => slowerThanProfile(config).replace(/.*update-source.*/, ''))
  cluster.startSpeaker(n1)
  await cluster.startEchoes()
  await cluster.lan.routedTo(WEB_ROUTE, [n1])
  for (let run = 0; run < 3; run++) {
    await settleBfd(router)
    assert.equal((await restartSpeaker(cluster, n1, 'kill')).lost, 0)
    const { log } = cluster.speaker(n1)
    await log.message('BFD session up', { within: 30_000 })
    await settleBfd(router)
    assert.deepEqual(
      log.lines.filter(({ fields }) => fields.event === 'sessionDown'),
      [],
    )
  }
})

clusterTest('BFD drops packets below the minimum TTL', 'bird', 1, async (cluster) => {
  const n1 = cluster.lan.node('n1')
  const requireTtl = (minimumTtl: number) =>
    cluster.write('peers', peerWithBfd(300, { peerAddress: ROUTER.ip6, ebgpMultiHop: true }, { minimumTtl }))
  requireTtl(64) // BIRD sends with this TTL.
  await cluster.startRouter('bird')
  cluster.startSpeaker(n1)
  const log = cluster.watchLog(n1)
  await log.next({ msg: 'BFD session up' })
  requireTtl(65)
  await log.next({ reason: 'BfdTimeExpired' })
})

clusterTest(
  'among 1,000 Services a flapping one moves only its route, and a blocked main thread no session',
  'bird',
  1,
  async (cluster) => {
    const { lan, lifetime } = cluster
    const n1 = lan.node('n1')
    cluster.write('peers', peerWithBfd(300, { holdTime: '3s' }))
    const router = await cluster.startRouter('bird')
    const listener = await startScriptedPeer(lan.client, 'listen', 0, lifetime)
    cluster.write('listener', [bgpPeer({ peerAddress: lan.client.ip, peerASN: 64_502 }, 'listener')])
    cluster.write('many', manyServices(999, [n1]))
    const speaker = cluster.startSpeaker(n1, {
      nodeFlags: ['--import', pathInLab('cluster/block-main.mjs')],
    })
    const log = cluster.watchLog(n1)
    await listener.log.message('update', { within: 60_000 }, ({ announced }) => String(announced) === '')
    await becomes(router.bfdUp, 1)
    const [since, changes] = [listener.log.mark(), 600]
    for (let change = 1; change <= changes; change++) {
      cluster.write('web', serviceObjects('web', [WEB_IP], change % 2 === 0 ? [n1] : []))
      if (change === changes / 2) speaker.signal('SIGUSR2')
      await sleep(100)
    }
    await lan.routedTo(WEB_ROUTE, [n1])
    const moved = listener.log.lines.slice(since).map(({ fields }) => `${fields.announced}${fields.withdrawn}`)
    assert.deepEqual([new Set(moved), log.all({ event: 'sessionDown' })], [new Set([WEB_ROUTE]), []])
    console.log(`  figures: ${moved.length} UPDATEs for ${changes} changes`)
    assert.ok(moved.length <= changes)
  },
)
