/** Nodes with two uplinks, and routers that decide before the MED. The router's kernel judges. */
import { bgpPeer, metallbObject, nodeObjects, peerWithBfd, serviceObjects, WEB_IP, WEB_ROUTE } from '@clarion/lab/bgp/objects'
import { addUplink, becomes, linkLocalOn, portOf, UPLINKS } from '@clarion/lab/bgp/routed-lan'
import { clusterTest } from '@clarion/lab/bgp/suite'
import { ipBatch } from '@clarion/lab/machine/run'

const IS_LONG = process.env.CLARION_LONG !== undefined
const SOON = { connectTime: '1s' }

clusterTest('two uplinks', 'frr', 1, async (cluster, t) => {
  const { lan } = cluster
  const n1 = lan.node('n1')
  const [, profile = {}] = peerWithBfd(1_000)
  const spec = { ...SOON, peerAddress: undefined, bfdProfile: 'fast' }
  cluster.write('peers', [profile, ...UPLINKS.map((uplink, i) => bgpPeer({ ...spec, interface: uplink }, `tor${i}`))])
  const ports = UPLINKS.map((uplink) => portOf(n1, uplink))
  // The first port advertises only zeros, as RouterOS does.
  const zeros = `interface ${ports[0]}\n ipv6 nd ra-lifetime 0\n ipv6 nd ra-hop-limit 0\nexit\n`
  const withPorts = (config: string) => zeros + config.replaceAll(/<interface-to-(\S+)>/g, '$1')
  const router = await cluster.startRouter('frr', withPorts)
  cluster.startSpeaker(n1)
  const linkLocals = UPLINKS.map((uplink) => linkLocalOn(n1, uplink))
  const settled = (nextHops: readonly string[]) => becomes(() => [lan.nextHops(WEB_ROUTE), router.bfdUp()], [nextHops, 2])

  await t.test('each has a session and BFD', () => settled(linkLocals))

  await t.test('both come back on an uplink that is made anew', async () => {
    const log = cluster.watchLog(n1)
    ipBatch(n1.ns, ['link delete up_2'])
    await log.next({ event: 'sessionDown', peer: 'tor1' })
    addUplink(lan.router, n1, 'up_2')
    await log.next({ msg: 'BFD session up', peer: 'tor1' })
    await settled(linkLocals)
  })

  await t.test('a /31 and a /30 peer over IPv4, as between two FRRs', async () => {
    await cluster.stopRouter()
    ipBatch(n1.ns, ['address add 198.19.0.1/31 dev up_1', 'address add 198.19.0.6/30 dev up_2'])
    ipBatch(lan.router.ns, [`address add 198.19.0.0/31 dev ${ports[0]}`, `address add 198.19.0.5/30 dev ${ports[1]}`])
    const numbered = await cluster.startRouter('frr', withPorts)
    await becomes(() => [lan.nextHops(WEB_ROUTE), numbered.bfdUp()], [['198.19.0.1', '198.19.0.6'], 2])
  })
})

/** Each case makes the router prefer n1 as strongly as an advertisement can. */
const PREFERENCES = {
  'internal peers, by localPref': {
    asns: [64_500, 64_500],
    active: { localPref: 2_147_483_647 },
    standby: { localPref: 1 },
    notes: {},
  },
  'internal peers, by MED': { asns: [64_500, 64_500], active: {}, standby: {}, notes: { 'clarion.dev/med': '4000000000' } },
  'one AS, by MED': { asns: [64_512, 64_512], active: {}, standby: {}, notes: { 'clarion.dev/med': '4000000000' } },
  'an AS for each node, by prepends': {
    asns: [64_512, 64_513],
    active: {},
    standby: {},
    notes: { 'clarion.dev/as-path-prepend': '10' },
  },
}

for (const kind of IS_LONG ? (['bird', 'frr'] as const) : (['bird'] as const)) {
  clusterTest('a lowered route loses at a router that ignores 65535:0', kind, 2, async (cluster, t) => {
    const { lan } = cluster
    const [n1, n2] = [lan.node('n1'), lan.node('n2')]
    const only = (name: string) => ({ nodeSelectors: [{ matchLabels: { 'kubernetes.io/hostname': name } }] })
    cluster.write('web', serviceObjects('web', [WEB_IP], lan.nodes))
    for (const node of lan.nodes) cluster.startSpeaker(node)
    for (const [name, { asns, active, standby, notes }] of Object.entries(PREFERENCES))
      await t.test(name, async () => {
        await cluster.stopRouter()
        cluster.write(
          'peers',
          lan.nodes.map((node, i) => bgpPeer({ ...SOON, ...only(node.name), myASN: asns[i] }, `tor-${node.name}`)),
        )
        cluster.write('advertisement', [
          metallbObject('BGPAdvertisement', 'active', { ...only('n1'), ...active }),
          metallbObject('BGPAdvertisement', 'standby', { ...only('n2'), ...standby }, notes),
        ])
        const router = await cluster.startRouter(kind, (config) => config.replace(/.*bgp_community.*/, ''))
        await becomes(() => [router.paths(WEB_ROUTE).length, lan.nextHops(WEB_ROUTE)], [2, [n1.ip]])
        cluster.write('n1', nodeObjects(n1, { isCordoned: true }))
        await becomes(() => [router.paths(WEB_ROUTE).length, lan.nextHops(WEB_ROUTE)], [2, [n2.ip]])
        cluster.write('n1', nodeObjects(n1))
      })
  })
}
