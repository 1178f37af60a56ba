import { describe, expect, test } from '@jest/globals'
import {
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { PLAIN } from '../../output/paint.ts'
import { compareClusters } from './compare.ts'
import { overlay, takenOver } from './overlay.ts'
import { renderPlan } from './render.ts'

const LAN = poolYaml('lan', '192.0.2.128/30')
const ALL = advertisementYaml('all')
const NODES = nodeYaml('n1') + nodeYaml('n2')
const WEB = serviceYaml('web', { ip: '192.0.2.128' }) + endpointsYaml('web', 'n1', 'n2')
const LIVE = LAN + ALL + NODES + WEB
const OPTIONS = {
  cluster: 'the cluster',
  namespace: 'other',
  folder: 'f',
  lbClass: undefined,
  ignoreExcludeLB: false,
  unread: new Map(),
  now: Date.parse('2026-01-01T00:00:00Z'), // The Services of the cluster are young.
}

const planned = async (live: string, folder: string, prune = false) => {
  const [cluster, manifests] = await Promise.all([testCluster(live), testCluster(folder)])
  return compareClusters(cluster.facts, overlay(cluster.facts, manifests.facts, prune), OPTIONS)
}
const takeover = async (live: string) => {
  const { facts } = await testCluster(live)
  return compareClusters(facts, takenOver(facts), { ...OPTIONS, folder: null })
}
const offline = async (folder: string) => compareClusters(undefined, (await testCluster(folder)).facts, OPTIONS)

describe('plan', () => {
  test('manifests that are applied already change nothing', async () => {
    expect(await planned(LIVE, LIVE)).toMatchObject({ changes: [], unchanged: 1, faults: [] })
    expect(await planned(LIVE, '')).toMatchObject({ changes: [], unchanged: 1 })
  })

  test('given, lost and refused addresses, with the announcing node', async () => {
    const folder = poolYaml('lan', '192.0.2.129/32') + serviceYaml('new', { day: '02' }) + serviceYaml('next', { day: '03' })
    const report = await planned(LIVE, folder)
    expect(renderPlan(report, PLAIN)).toBe(`\
SERVICE     CHANGE    FROM          TO            ANNOUNCED BY   WHY
shop/next   Refused   -             -             -              PoolsExhausted
shop/web    Lost      192.0.2.128   -             -              PoolsExhausted
shop/new    Given     -             192.0.2.129   n1             -

PoolsExhausted: no available IPs
  Fix: add IPv4 addresses to a pool that assigns automatically, or release some: \`clarion pools -o wide\` lists their Services
Warning: Service shop/new ends with no address if the edits take effect in another order: apply them in steps, and plan each step
The addresses of these Services depend on the order of events: shop/next
3 of 3 Services affected, 2 negatively.
`)
  })

  test('the remedy of each, if two Services get no address with the same words', async () => {
    const ofShop = poolYaml('lan', '192.0.2.128/32', ', serviceAllocation: {namespaces: [shop]}')
    const other = serviceYaml('other').replace('namespace: shop', 'namespace: lab')
    const text = renderPlan(await planned(ofShop + ALL + WEB, serviceYaml('new') + other), PLAIN)
    expect(text.match(/Fix: \w+/g)).toEqual(['Fix: let', 'Fix: add'])
  })

  test('a new Service gets a free address, behind those that wait already, however old its manifest is', async () => {
    const { changes } = await planned(LIVE + serviceYaml('waits', { day: '05' }), serviceYaml('new', { day: '01' }))
    const to = expect.any(String)
    const routed = { from: false, to: false }
    expect(changes).toEqual([
      {
        service: 'shop/new',
        change: 'Given',
        from: [],
        to: ['192.0.2.130'],
        node: { from: null, to },
        routed,
        no: null,
        problem: null,
      },
      {
        service: 'shop/waits',
        change: 'Given',
        from: [],
        to: ['192.0.2.129'],
        node: { from: null, to },
        routed,
        no: null,
        problem: null,
      },
    ])
  })

  test('an address that its own manifest requests is its owner’s wish', async () => {
    const asks = serviceYaml('web', { annotations: "metallb.io/loadBalancerIPs: '192.0.2.130'" })
    expect((await planned(LIVE, asks)).changes).toMatchObject([{ change: 'Moved', to: ['192.0.2.130'], problem: null }])
  })

  test('a new request that is refused without a loss causes a warning', async () => {
    const asks = serviceYaml('web', { annotations: "metallb.io/loadBalancerIPs: '192.0.2.130/32'" })
    expect(await planned(LIVE, asks)).toMatchObject({
      changes: [],
      warnings: [expect.stringContaining('(RequestInvalid): write')],
    })
  })

  test('a deleted pool takes the address, which the guard would block', async () => {
    const uid = (await testCluster(LIVE)).facts.services.get('shop/web')?.uid
    const spec = { address: '192.0.2.128', pool: 'lan', holders: [{ namespace: 'shop', name: 'web', uid }] }
    const metadata = { name: 'v4-192-0-2-128', uid: 'claim' }
    const claims = {
      [metadata.name]: JSON.stringify({ apiVersion: 'clarion.dev/v1alpha1', kind: 'AddressClaim', metadata, spec }),
    }
    const [cluster, manifests] = await Promise.all([testCluster(LIVE, {}, [], claims), testCluster(ALL)])
    const report = compareClusters(cluster.facts, overlay(cluster.facts, manifests.facts, true), OPTIONS)
    const inOther = expect.stringContaining('annotate namespace other ')
    expect(report.changes).toMatchObject([
      { service: 'shop/web', change: 'Held', problem: 'LosesAddress', no: { why: 'MassReleaseHeld', remedy: inOther } },
    ])
    expect(report.hold).toContain('1 of 1 Services would lose their addresses')
  })

  test('a deleted advertisement, or one that selects no node, ends the announcement', async () => {
    expect((await planned(LIVE, LAN, true)).changes).toMatchObject([
      { change: 'Silenced', problem: 'NobodyAnnounces', no: { why: 'NoMatchingAdvertisement' } },
    ])
    const nowhere = advertisementYaml('all', 'nodeSelectors: [{matchLabels: {rack: z}}]')
    expect((await planned(LIVE, nowhere)).changes).toMatchObject([{ change: 'Silenced', no: { why: 'NoCandidate' } }])
  })

  test('an advertisement for other nodes moves it to them', async () => {
    const other = advertisementYaml('all', 'nodeSelectors: [{matchLabels: {kubernetes.io/hostname: n1}}]')
    expect((await planned(LIVE, other)).changes).toMatchObject([
      { change: 'Handed', node: { from: 'n2', to: 'n1' }, problem: null },
    ])
  })

  test('the address stays on its node when one that ranks better becomes eligible, unless the speakers fail back by the hash', async () => {
    const onN1 = advertisementYaml('all', 'nodeSelectors: [{matchLabels: {kubernetes.io/hostname: n1}}]')
    const [{ facts }, edit] = await Promise.all([testCluster(LAN + onN1 + NODES + WEB), testCluster(ALL)])
    const after = overlay(facts, edit.facts, false)
    const byHash = { ...OPTIONS, movePolicy: { failback: 'ByHash', movesOnCordon: false } } as const
    expect(compareClusters(facts, after, OPTIONS).changes).toMatchObject([{ change: 'Widened', node: { from: 'n1', to: 'n1' } }])
    expect(compareClusters(facts, after, byHash).changes).toMatchObject([{ change: 'Handed', node: { from: 'n1', to: 'n2' } }])
  })

  test('the node that reports the address counts, and not the first one by the hash', async () => {
    const onN1 = advertisementYaml('all', 'nodeSelectors: [{matchLabels: {kubernetes.io/hostname: n1}}]')
    const [cluster, edit] = await Promise.all([testCluster(LIVE), testCluster(onN1)])
    const facts = { ...cluster.facts, announced: new Map([['shop/web', [{ node: 'n1', interfaces: ['eth0'] }]]]) }
    expect(compareClusters(facts, overlay(facts, edit.facts, false), OPTIONS).changes).toEqual([])
  })

  const ON_N2 = 'nodeSelectors: [{matchLabels: {kubernetes.io/hostname: n2}}]'
  const RESTRICTED = LAN + advertisementYaml('dmz', `interfaces: [eth1], ${ON_N2}`) + NODES + WEB

  test.each([
    ['', 'on more interfaces (all of them) and by more nodes (n1).'],
    ['interfaces: [eth1]', 'by more nodes (n1).'],
    [`interfaces: [eth1, eth2], ${ON_N2}`, 'on more interfaces (eth2).'],
  ])('a second advertisement with {%s} undoes a restriction', async (spec, places) => {
    expect(await planned(RESTRICTED, advertisementYaml('pin', spec))).toMatchObject({
      changes: [{ change: 'Widened', problem: null }],
      warnings: [expect.stringContaining(`the IP of shop/web can then be announced ${places}`)],
    })
  })

  test('a repeated or a new restriction widens nothing', async () => {
    const same = advertisementYaml('all', `interfaces: [eth1], ${ON_N2}`)
    for (const live of [RESTRICTED, LIVE]) expect(await planned(live, same)).toMatchObject({ changes: [], warnings: [] })
  })

  test('an address that was not announced before is no problem of the change', async () => {
    expect((await planned(LAN + NODES + WEB, serviceYaml('new'))).changes).toMatchObject([
      { service: 'shop/new', change: 'Given', problem: 'NobodyAnnounces' },
    ])
  })

  test('a Service of another load balancer keeps its address', async () => {
    const theirs = serviceYaml('vpn', { spec: ', loadBalancerClass: tailscale', ip: '100.64.0.9' })
    expect((await planned(LIVE + theirs, '')).changes).toEqual([])
    expect((await takeover(LIVE + theirs)).changes).toEqual([])
    expect((await offline(LIVE + theirs)).changes).toEqual([])
    const leaves = serviceYaml('web', { spec: ', loadBalancerClass: tailscale' })
    expect((await planned(LIVE, leaves)).changes).toMatchObject([{ service: 'shop/web', change: 'Lost' }])
  })

  test('in place of ServiceLB of K3s: the remedy does not add addresses of nodes to a pool', async () => {
    const node = `---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{type: InternalIP, address: 192.0.2.11}]}}\n`
    expect((await takeover(LAN + ALL + node + serviceYaml('web', { ip: '192.0.2.11' }))).changes).toMatchObject([
      { change: 'Moved', no: { why: 'OutsideEveryPool', remedy: expect.stringMatching(/^stop the other load balancer/) } },
    ])
  })

  test('manifests with faults give only the faults', async () => {
    const report = await planned(LIVE, poolYaml('bad', '192.0.2.300/32'))
    expect(report.faults).toEqual([expect.stringContaining('IPAddressPool/bad')])
    expect(renderPlan(report, PLAIN)).toMatch(/^The configuration would be refused/)
    expect((await planned(LIVE, 'kind: [')).faults).toHaveLength(1)
  })

  describe('BGP objects', () => {
    const peer = (name: string, spec: string) =>
      `---\n{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: ${name}, namespace: metallb-system}, spec: {${spec}}}\n`
    const wrong = peer('tor', 'myASN: 0, peerASN: 64512, peerAddress: 192.0.2.1')
    const message = expect.stringMatching(/^BGPPeer\/tor, spec\.myASN: /)

    test('are reported separately, and change nothing else', async () => {
      const report = await planned(LIVE, wrong)
      expect(report).toMatchObject({ faults: [], bgpFaults: [message], changes: [], unchanged: 1 })
      expect(renderPlan(report, PLAIN)).toMatch(/^The BGP objects would be refused.*\n {2}BGPPeer\/tor/)
      expect((await offline(LAN + ALL + wrong)).bgpFaults).toEqual([message])
    })

    test('with a fault that exists already, or is fixed, are no problem of the folder', async () => {
      const already = expect.stringMatching(/^in the cluster: BGPPeer\/tor/)
      expect(await planned(LIVE + wrong, serviceYaml('new'))).toMatchObject({ bgpFaults: [], warnings: [already] })
      const mended = peer('tor', 'myASN: 64513, peerASN: 64512, peerAddress: 192.0.2.1')
      const idle = expect.stringMatching(/^no BGPAdvertisement gives BGPPeer tor a route/)
      expect(await planned(LIVE + wrong, mended)).toMatchObject({ bgpFaults: [], warnings: [idle] })
    })

    test('with a fault that spreads to more nodes are a problem of the folder', async () => {
      const inRack = (name: string) => `---\n{apiVersion: v1, kind: Node, metadata: {name: ${name}, labels: {rack: b}}}\n`
      const ofRack = peer('tor', 'myASN: 0, peerASN: 64512, peerAddress: 192.0.2.1, nodeSelectors: [{matchLabels: {rack: b}}]')
      const live = LIVE + inRack('n3')
      expect((await planned(live, ofRack)).bgpFaults).toEqual([expect.stringMatching(/\(this affects only n3\)$/)])
      expect((await planned(live + ofRack, ofRack)).bgpFaults).toEqual([])
      expect((await planned(live + ofRack, wrong)).bgpFaults).toEqual([message])
    })

    test('are checked beside those of the cluster, and not at all if these may not be read', async () => {
      const other = peer('other', 'myASN: 64513, peerASN: 64512, peerAddress: 192.0.2.1')
      const same = peer('same', 'myASN: 64513, peerASN: 64512, peerAddress: 192.0.2.1')
      expect((await planned(LIVE + other, same)).bgpFaults).toEqual([expect.stringMatching(/other/)])
      const [cluster, folder] = await Promise.all([testCluster(LIVE), testCluster(wrong)])
      const after = overlay(cluster.facts, folder.facts, false)
      const unread = new Map([['BGPPeer', { unread: 'BGPPeer', why: 'Forbidden', message: 'no' } as const]])
      expect(compareClusters(cluster.facts, after, { ...OPTIONS, unread })).toMatchObject({ bgpFaults: [], warnings: [] })
    })
  })

  describe('routes', () => {
    const object = (kind: string, spec: string) =>
      `---\n{apiVersion: metallb.io/v1beta1, kind: ${kind}, metadata: {name: tor, namespace: metallb-system}, spec: {${spec}}}\n`
    const peer = (more = '') =>
      object('BGPPeer', `myASN: 64512, peerASN: 64513, peerAddress: 192.0.2.1, holdTime: 9s, keepaliveTime: 3s${more}`)
    const BGP = peer() + object('BGPAdvertisement', '')
    const ROUTED = LAN + NODES + WEB + BGP
    const nodeAt = (ip: string) =>
      `---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{address: ${ip}}]}}\n`
    const NO_NODE = peer(', nodeSelectors: [{matchLabels: {rack: z}}]')

    test('announce a Service, also after the move and offline', async () => {
      expect((await takeover(ROUTED)).changes).toEqual([])
      expect(renderPlan(await planned(ROUTED, serviceYaml('new')), PLAIN)).toMatch(/shop\/new +Given +- +192.0.2.129 +BGP +-\n/)
      expect((await offline(LAN + BGP + serviceYaml('new'))).changes).toMatchObject([{ problem: null }])
    })
    test('end with their last peer, and stay if the edit is refused', async () => {
      expect((await planned(ROUTED, NO_NODE)).changes).toMatchObject([{ change: 'Silenced', no: { why: 'NoPeer' } }])
      expect((await planned(ROUTED + ALL, NO_NODE)).changes).toEqual([])
      expect((await planned(ROUTED, peer(', bfdProfile: unknown'))).changes).toEqual([])
    })
    test('count as sent if the peers may not be read, and not with --bgp=false', async () => {
      const { facts } = await testCluster(LAN + NODES + serviceYaml('new') + object('BGPAdvertisement', 'communities: [unread]'))
      const unread = new Map([['BGPPeer', { unread: 'BGPPeer', why: 'Forbidden', message: 'no' } as const]])
      const problem = (isBgpOff: boolean) =>
        compareClusters(undefined, facts, { ...OPTIONS, unread, isBgpOff }).changes[0]?.problem
      expect([problem(false), problem(true)]).toEqual([null, 'NobodyAnnounces'])
    })
    test.each([
      ['203.0.113.11', LAN + ALL, ['IPAddressPool/lan loses BGP routes']],
      ['192.0.2.11', LAN + ALL, []],
      ['192.0.2.11', LAN + BGP, ['IPAddressPool/lan is announced only by BGP afterwards']],
      ['203.0.113.11', LAN + BGP, []],
    ])('with a node at %s, the loss of one protocol is named if clients depend on it (%#)', async (ip, left, expected) => {
      const { warnings } = await planned(LAN + ALL + BGP + WEB + nodeAt(ip), left, true)
      expect(warnings.filter((one) => one.includes('and lies')).map((one) => one.split(',')[0])).toEqual(expected)
    })
  })

  test('offline: the folder alone, with everything new', async () => {
    const report = await offline(LAN + ALL + serviceYaml('web') + serviceYaml('six', { spec: ', ipFamilies: [IPv6]' }))
    expect(report.changes).toMatchObject([
      { service: 'shop/six', change: 'Refused', problem: 'GetsNoAddress' },
      { service: 'shop/web', change: 'Given', to: ['192.0.2.128'], problem: null, node: { to: null } },
    ])
    expect((await offline(LAN + serviceYaml('web'))).changes).toMatchObject([{ change: 'Given', problem: 'NobodyAnnounces' }])
  })

  describe('without a folder: Clarion replaces MetalLB', () => {
    const byBgp = (spec: string) =>
      `---\n{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: tor, namespace: metallb-system}, spec: {${spec}}}\n`
    const six = (ip: string) => serviceYaml('six', { ip, spec: ', ipFamilies: [IPv6]' }) + endpointsYaml('six', 'n1')

    test('no address moves', async () => {
      const report = await takeover(LIVE + serviceYaml('waits', { spec: ', loadBalancerClass: other' }))
      expect(report).toMatchObject({ changes: [], unchanged: 1, faults: [], hold: null })
    })
    test('addresses that only BGP announces lose their announcement if the BGP objects have faults', async () => {
      const routed =
        poolYaml('routed', '198.51.100.0/24') + serviceYaml('out', { ip: '198.51.100.7' }) + endpointsYaml('out', 'n1')
      const l2 = advertisementYaml('all', 'ipAddressPools: [lan]')
      const report = await takeover(LAN + l2 + NODES + WEB + routed + byBgp('peers: [gone], communities: [unknown]'))
      expect(report).toMatchObject({
        changes: [{ service: 'shop/out', change: 'Silenced', problem: 'NobodyAnnounces', no: { why: 'OnlyBGPAdvertised' } }],
        unchanged: 1,
      })
      expect((await takeover(LIVE + byBgp(''))).changes).toEqual([])
    })
    test('IPv6 ones too', async () => {
      const report = await takeover(LIVE + poolYaml('six', '2001:db8::/112') + six('2001:db8::5'))
      expect(report.changes).toEqual([])
    })
    test('Services that are not announced or wait already are no problem of the change', async () => {
      const mute =
        serviceYaml('mute', { ip: '192.0.2.129' }) + serviceYaml('waits', { annotations: "metallb.io/address-pool: 'none'" })
      expect(await takeover(LAN + NODES + WEB + mute)).toMatchObject({ changes: [], unchanged: 3 })
    })
    test('a faulty configuration is refused, because there is no earlier valid one', async () => {
      expect(renderPlan(await takeover(LIVE + poolYaml('bad', '192.0.2.300/32')), PLAIN)).toMatch(
        /^Clarion would refuse the configuration, and neither assign nor announce addresses until it is fixed:\n {2}IPAddressPool\/bad/,
      )
    })
  })
})
