/** Each kind of session, between a built speaker and FRR or BIRD. The router's own table and kernel judge. */
import assert from 'node:assert/strict'
import type { BgpCluster } from '@clarion/lab/bgp/bgp-cluster'
import { bgpAdvertisement, bgpPeer, peerWithBfd, secretObject, WEB_ROUTE, WEB_ROUTE6 } from '@clarion/lab/bgp/objects'
import { becomes, ROUTER } from '@clarion/lab/bgp/routed-lan'
import type { RouterKind } from '@clarion/lab/bgp/routers'
import { clusterTest } from '@clarion/lab/bgp/suite'

const [N1, N1_SIX, N1_LINK_LOCAL] = ['192.0.2.11', '2001:db8:1::11', 'fe80::ff:fe00:211']
const PATH = { nextHop: N1, asPath: '64512', med: 0, localPref: 100, communities: '' }
const PLACEHOLDERS: Readonly<Record<string, string>> = {
  '<password>': 's3cret',
  '<router-as>': '64500',
  '<interface-to-n1>': 'n1-up_2',
  '<interface-to-n1-up_2>': 'n1-up_2',
  '<link-local-address-of-n1>': N1_LINK_LOCAL,
}
const SOON = { connectTime: '1s' }

/** Starts a router for these peers. `setting` is added to its neighbours. */
async function peerWith(cluster: BgpCluster, kind: RouterKind, peers: readonly object[], setting = '') {
  await cluster.stopRouter()
  cluster.write('peers', peers)
  return cluster.startRouter(kind, (config) =>
    config.replaceAll(/<\S+?>/g, (word) => PLACEHOLDERS[word] ?? word).replace(/passive.*/, `$&\n ${setting}`),
  )
}

for (const kind of ['bird', 'frr'] as const) {
  clusterTest('sessions', kind, 1, async (cluster, t) => {
    const { lan } = cluster
    const n1 = lan.node('n1')
    const nextHops = () => [WEB_ROUTE, WEB_ROUTE6].map((prefix) => lan.nextHops(prefix).join())
    cluster.startSpeaker(n1)

    await t.test('both families over IPv4; attributes, aggregates and BFD times change without a reset', async () => {
      const peer = { ...SOON, dualStackAddressFamily: true }
      const router = await peerWith(cluster, kind, peerWithBfd(1_000, peer))
      await becomes(nextHops, [N1, N1_SIX])
      await becomes(router.bfdUp, 1)
      assert.deepEqual(router.paths(WEB_ROUTE), [PATH])
      const log = cluster.watchLog(n1)
      cluster.write('peers', peerWithBfd(1_200, peer))
      const annotations = { 'clarion.dev/med': '30', 'clarion.dev/as-path-prepend': '2' }
      cluster.write('advertisement', [
        bgpAdvertisement({ aggregationLength: 25, communities: ['large:1:2:3', '65000:1'] }, annotations),
      ])
      await becomes(
        () => router.paths('203.0.113.0/25'),
        [{ ...PATH, asPath: '64512 64512 64512', med: 30, communities: '65000:1 1:2:3' }],
      )
      await becomes(nextHops, ['', N1_SIX])
      await becomes(() => /1200ms|1\.200/.test(router.command(kind === 'frr' ? 'show bfd peers' : 'show bfd sessions')), true)
      assert.deepEqual(log.all({ event: 'sessionDown' }), [])
    })
    cluster.write('advertisement', [bgpAdvertisement({ localPref: 200 })])

    await t.test('both families over IPv6, iBGP, a password from a Secret; a route refresh', async () => {
      const secret = secretObject('tor', { password: 's3cret\n' }, 'kubernetes.io/basic-auth')
      const peer = {
        ...SOON,
        peerASN: 64_512,
        peerAddress: ROUTER.ip6,
        dualStackAddressFamily: true,
        passwordSecret: { name: 'tor' },
      }
      const router = await peerWith(cluster, kind, [secret, ...peerWithBfd(1_000, peer)])
      await becomes(nextHops, [N1_SIX, N1_SIX])
      await becomes(router.bfdUp, 1)
      assert.deepEqual(router.paths(WEB_ROUTE6), [{ ...PATH, nextHop: N1_SIX, asPath: '', localPref: 200 }])
      const shown = () => router.command(kind === 'frr' ? 'show bgp neighbors' : 'show protocols all "clarion_n1_*"')
      const updates = () => Number(/(?:Import updates:|Updates: +\d+) +(\d+)/.exec(shown())?.[1])
      const before = updates()
      router.command(kind === 'frr' ? `clear bgp ipv4 unicast ${N1_SIX} in` : 'reload in "clarion_n1_*"')
      await becomes(() => updates() > before, true)
      assert.ok(cluster.speaker(n1).log.lines.every(({ text }) => !text.includes('s3cret')))
    })

    await t.test('unnumbered on the last card, with any external AS and a password', async () => {
      const peer = {
        ...SOON,
        peerAddress: undefined,
        interface: 'up_2',
        peerASN: undefined,
        dynamicASN: 'external',
        password: 's3cret',
      }
      const router = await peerWith(cluster, kind, peerWithBfd(1_000, peer))
      await becomes(nextHops, [N1_LINK_LOCAL, N1_LINK_LOCAL])
      await becomes(router.bfdUp, 1)
    })

    await t.test('multihop, with passive BFD', async () => {
      const peers = peerWithBfd(1_000, { ...SOON, peerAddress: ROUTER.farIp, ebgpMultiHop: true }, { passiveMode: true })
      const router = await peerWith(cluster, kind, peers)
      await becomes(nextHops, [N1, ''])
      await becomes(router.bfdUp, 1)
    })

    await t.test('TTL security, and a local AS of four octets', async () => {
      const setting = kind === 'frr' ? `neighbor ${N1} ttl-security hops 1` : 'ttl security on;'
      const router = await peerWith(cluster, kind, peerWithBfd(1_000, { ...SOON, localASN: 4_200_000_001 }), setting)
      await becomes(() => router.paths(WEB_ROUTE), [{ ...PATH, asPath: '4200000001' }])
      await becomes(router.bfdUp, 1)
    })

    await t.test('a router without capabilities, which then shuts the session down with a text', async () => {
      const setting = kind === 'frr' ? `neighbor ${N1} dont-capability-negotiate` : 'capabilities off;'
      const router = await peerWith(cluster, kind, [bgpPeer(SOON)], setting)
      await becomes(() => router.paths(WEB_ROUTE), [PATH])
      const log = cluster.watchLog(n1)
      if (kind === 'frr') router.command('configure', 'router bgp', `neighbor ${N1} shutdown message until noon`)
      else router.command('disable "clarion_n1_*" "until noon"')
      await log.next({ reason: 'ShutDownByPeer', detail: 'the router sent 6/2 administrative shutdown: "until noon"' })
    })
  })
}
