import { FixtureApi, parseObjects } from '@clarion/lab/sim/api/fixture-api'
import { describe, expect, test } from '@jest/globals'
import { stringify } from 'yaml'
import type { ClusterConnection } from '../../../../diagnosis/src/cluster/connection.ts'
import type { InstalledProgram } from '../../../../diagnosis/src/cluster/installation.ts'
import {
  advertisementYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import type { NodeFailure } from '../../../../diagnosis/src/prediction/outage.ts'
import { ENDPOINT_SLICE_CONTROLLER } from '../../../../diagnosis/src/prediction/read-backends.ts'
import { PLAIN } from '../../output/paint.ts'
import { type NodeFailureOptions, planNodeFailure } from './node-failure.ts'

const LOCAL = ', externalTrafficPolicy: Local'
const MARKING = { 'mark-pods-of-lost-nodes': 'true', 'report-lost-nodes': 'true' }
const CONTROL_PLANE = ", node-role.kubernetes.io/control-plane: ''"
const onlyOn = (node: string) => `nodeSelectors: [{matchLabels: {kubernetes.io/hostname: ${node}}}]`
const ON_TWO = advertisementYaml('one', onlyOn('n1')) + advertisementYaml('two', onlyOn('n2'))
const ONE_POD = ', selector: {statefulset.kubernetes.io/pod-name: web-0}'
const DAEMON_SET = `---\n{apiVersion: apps/v1, kind: DaemonSet, metadata: {namespace: shop}, spec: {template: {metadata: {labels: {a: b}}}}}`
const SHARED = { claims: new Map([['192.0.2.130', { holders: [{ service: 'shop/web' }, { service: 'shop/dns' }] }]]) }
const N9 = `---\n{apiVersion: v1, kind: Node, metadata: {name: n9}, status: {addresses: [{type: InternalIP, address: 192.0.2.9}]}}`

const UPDATING = `---\n{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: web, namespace: shop}, spec: {podManagementPolicy: Parallel}, status: {replicas: 2}}`
const FIVE = { n1: '', n2: '', n3: '', n4: '', n5: '' }
const speakersOf = (nodes: object, stopped?: string) =>
  new Map(Object.keys(nodes).map((node) => [node, { node, state: 'ready', isStopped: node === stopped }]))

interface Setting {
  pods?: readonly string[]
  spec?: string
  hints?: (node: string) => object
  nodes?: Record<string, string>
  advertised?: string
  flags?: Record<string, string>
  controllers?: readonly string[]
  isClarion?: boolean
  more?: string
  /** It changes the text of the Service's slice. */
  edit?: readonly [RegExp, string]
  /** These nodes run MetalLB's speaker. */
  metallb?: readonly string[]
  labels?: Record<string, string>
  connection?: Partial<ClusterConnection>
  /** It replaces facts that Clarion's programs report. */
  reported?: object
}

function sliceYaml(name: string, pods: readonly string[], hints?: Setting['hints']): string {
  const endpoints = pods.map((nodeName) => ({
    addresses: ['192.0.2.9'],
    nodeName,
    targetRef: { kind: 'Pod', name: `web-${nodeName}`, uid: nodeName },
    hints: hints?.(nodeName),
  }))
  const metadata = {
    name,
    namespace: 'shop',
    labels: { 'kubernetes.io/service-name': name, 'endpointslice.kubernetes.io/managed-by': ENDPOINT_SLICE_CONTROLLER },
  }
  return `---\n${stringify({ apiVersion: 'discovery.k8s.io/v1', kind: 'EndpointSlice', metadata, addressType: 'IPv4', endpoints })}`
}

const bgp = (peer: string) => `---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: all, namespace: metallb-system}, spec: {}}
---
{apiVersion: metallb.io/v1beta1, kind: BFDProfile, metadata: {name: fast, namespace: metallb-system}, spec: {transmitInterval: 100}}
---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system},
  spec: {myASN: 64512, peerASN: 64500, peerAddress: 192.0.2.1${peer}}}
`

async function plan(setting: Setting, nodeFailure: string | true = true) {
  const { pods = ['n1', 'n2'], nodes = { n1: '', n2: '', n3: '' }, controllers = ['n2', 'n3'], isClarion = true } = setting
  const manifests = [
    poolYaml('lan', '192.0.2.128/28'),
    setting.advertised ?? advertisementYaml('lan'),
    ...Object.entries(nodes).map(([name, labels]) => nodeYaml(name, labels)),
    serviceYaml('web', { ip: '192.0.2.130', spec: setting.spec ?? '' }),
    sliceYaml('web', pods, setting.hints).replace(...(setting.edit ?? [/^/, ''])),
    setting.more ?? '',
  ].join('')
  const flags = new Map(Object.entries({ 'ml-labels': 'app=metallb', ...setting.flags }))
  const program = (role: string) => (node: string) =>
    ({
      role,
      node,
      isClarion: isClarion && !setting.metallb?.includes(node),
      labels: setting.labels ?? {},
      flags,
      env: new Map(),
    }) as unknown as InstalledProgram
  const programs = [...Object.keys(nodes).map(program('speaker')), ...controllers.map(program('controller'))]
  const { client } = new FixtureApi(parseObjects(manifests))
  const cluster = await testCluster(manifests, { client, installation: { programs, isKnown: true }, ...setting.connection })
  Object.defineProperties(cluster.facts, Object.getOwnPropertyDescriptors(setting.reported ?? {}))
  const answer = await planNodeFailure(cluster, { nodeFailure, strict: true, ignoreExcludeLB: false } as NodeFailureOptions)
  const [row] = (answer.value as { services: NodeFailure[] }).services
  return { ...row, code: answer.code, text: answer.text(PLAIN) }
}

describe('the worst loss of a node', () => {
  const sameNode = (name: string) => ({ forNodes: [{ name }] })
  const all = ['n1', 'n2', 'n3']
  const three = { n1: CONTROL_PLANE, n2: CONTROL_PLANE, n3: CONTROL_PLANE }
  const byBgp = (peer: string) => ({ spec: LOCAL, advertised: bgp(peer), isClarion: false })
  test.each<[string, Setting, string, number, RegExp | null]>([
    ['Local on two nodes', { spec: LOCAL }, 'BackWithinSecond', 1, null],
    ['Local in a cluster of two', { spec: LOCAL, nodes: { n1: CONTROL_PLANE, n2: '' } }, 'BackWithinSecond', 1, null],
    [
      'Local without heartbeats',
      { spec: LOCAL, flags: { 'fast-failure-detection': 'false' } },
      'BackAfterGossip',
      7,
      /fast-failure/,
    ],
    ['Local with MetalLB', { spec: LOCAL, isClarion: false }, 'BackAfterGossip', 7, /Clarion’s speakers/],
    [
      'Local with slow gossip',
      { spec: LOCAL, isClarion: false, flags: { 'ml-wan-config': 'true' } },
      'CannotTell',
      Infinity,
      /speakers/,
    ],
    ['Local without gossip', { spec: LOCAL, isClarion: false, flags: { 'ml-labels': '' } }, 'CannotTell', Infinity, /speakers/],
    ['the same node, with a pod on each', { pods: all, hints: sameNode }, 'BackWithinSecond', 1, null],
    ['the defaults', {}, 'ShareFailsUntilNoticed', 50, /^set externalTrafficPolicy: Local/],
    ['early marking', { flags: MARKING }, 'ShareFailsUntilMarked', 3, /Local/],
    ['early marking on three control planes', { flags: MARKING, nodes: three }, 'ShareFailsUntilMarked', 21, /Local/],
    [
      'pods on the only control plane',
      { flags: MARKING, nodes: { n1: CONTROL_PLANE, n2: '', n3: '' } },
      'ShareFailsUntilNodeReturns',
      Infinity,
      /Local/,
    ],
    ['pods on one of two control planes', { nodes: { ...three, n2: '' } }, 'ShareFailsUntilNodeReturns', Infinity, /Local/],
    [
      'publishNotReadyAddresses',
      { flags: MARKING, spec: ', publishNotReadyAddresses: true' },
      'ShareFailsUntilNodeReturns',
      Infinity,
      /Local/,
    ],
    ['one pod', { pods: ['n2'] }, 'DownUntilPodReplaced', 350, /^run its pods on two nodes(?!.*Local)/],
    [
      'one pod on the control plane',
      { pods: ['n1'], nodes: { n1: CONTROL_PLANE, n2: '' } },
      'DownUntilNodeReturns',
      Infinity,
      /two nodes/,
    ],
    ['one eligible node', { advertised: advertisementYaml('lan', onlyOn('n3')) }, 'NoOtherNode', Infinity, /second node/],
    ['a StatefulSet', { pods: ['n2'], edit: [/web-n/, 'web-'] }, 'DownUntilNodeReturns', Infinity, /^run its pods/],
    ['a longer ordinal', { pods: ['n2'], edit: [/web-n/, 'web-1'] }, 'DownUntilNodeReturns', Infinity, /^run its pods/],
    ['a random name with digits', { pods: ['n2'], edit: [/web-n/, 'web-4567'] }, 'DownUntilPodReplaced', 350, /^run its pods/],
    ['one pod and Local', { pods: ['n2'], spec: LOCAL }, 'DownUntilPodReplaced', 350, /^run(?!.*Local)/],
    ['one pod and a shared IP', { pods: ['n2'], reported: SHARED }, 'DownUntilPodReplaced', 350, /^run(?!.*Local)/],
    ['a shared IP', { reported: SHARED }, 'ShareFailsUntilNoticed', 50, /^turn on marking/],
    [
      'a shared IP and pods everywhere',
      { pods: all, reported: SHARED },
      'ShareFailsUntilNoticed',
      50,
      /^set trafficDistribution/,
    ],
    [
      'more labels than a DaemonSet',
      { pods: ['n2'], spec: ', selector: {a: b, c: d}', more: DAEMON_SET },
      'DownUntilPodReplaced',
      350,
      /^run/,
    ],
    ['one pod by its name', { pods: ['n2'], spec: ONE_POD }, 'DownUntilNodeReturns', Infinity, /^it selects one pod(?!.*Local)/],
    [
      'a DaemonSet',
      { pods: ['n2'], spec: ', selector: {a: b}', more: DAEMON_SET },
      'DownUntilNodeReturns',
      Infinity,
      /DaemonSet/,
    ],
    ['beside a DaemonSet', { pods: ['n2'], spec: ', selector: {a: c}', more: DAEMON_SET }, 'DownUntilPodReplaced', 350, /^run/],
    ['its own slice', { edit: [/.*managed-by.*/, ''] }, 'ShareFailsUntilNodeReturns', Infinity, /^set .*Local/],
    ['its own slice and Local', { edit: [/.*managed-by.*/, ''], spec: LOCAL }, 'BackWithinSecond', 1, null],
    ['its own Endpoints', { edit: [/-controller/, 'mirroring-controller'] }, 'ShareFailsUntilNodeReturns', Infinity, /Local/],
    ['a node’s address', { edit: [/.*(managed-by|nodeName).*/g, ''], more: N9 }, 'DownUntilNodeReturns', Infinity, null],
    ['the slice of an operator', { edit: [/endpointslice-controller/, 'operator'] }, 'CannotTell', Infinity, /Local/],
    [
      'hints on one pod',
      { pods: all, hints: (n) => (n === 'n3' ? {} : sameNode(n)), advertised: ON_TWO },
      'ShareFailsUntilNoticed',
      50,
      /Local/,
    ],
    ['MetalLB on n1', { spec: LOCAL, metallb: ['n1'] }, 'BackAfterGossip', 7, /speakers/],
    ['MetalLB on n2', { spec: LOCAL, metallb: ['n2'] }, 'BackAfterGossip', 7, /speakers/],
    ['no pod', { pods: [] }, 'NotAnnounced', 0, null],
    ['BGP', byBgp(''), 'BackAfterHoldTime', 30, /bfdProfile/],
    ['BGP and the policy Cluster', { ...byBgp(', bfdProfile: fast'), spec: '' }, 'ShareFailsUntilNoticed', 50, /Local/],
    [
      'an aggregate, which would draw traffic to nodes without a pod',
      { isClarion: false, advertised: bgp(', bfdProfile: fast').replace('spec: {}', 'spec: {aggregationLength: 28}') },
      'ShareFailsUntilNoticed',
      50,
      /^turn on marking/,
    ],
    ['BGP with a short hold time', byBgp(', holdTime: 9s'), 'BackAfterHoldTime', 9, /bfdProfile/],
    ['BGP without a hold time', byBgp(', holdTime: 0s'), 'ShareFailsUntilNodeReturns', Infinity, /bfdProfile/],
    ['BGP with BFD', byBgp(', bfdProfile: fast'), 'BackAfterBFD', 0.3, null],
    ['BGP whose sessions are not up', { ...byBgp(''), isClarion: true }, 'NotAnnounced', 0, null],
    ['a refused configuration', { more: poolYaml('twin', '192.0.2.128/28') }, 'CannotTell', Infinity, null],
  ])('%s', async (_, setting, outcome, seconds, remedy) => {
    const expected = { outcome, seconds, remedy: remedy && expect.stringMatching(remedy), code: seconds > 2 ? 1 : 0 }
    expect(await plan(setting)).toMatchObject(expected)
  })

  test.each([
    ['', 'asPathPrepend: 3', 64_500, [1, 0]],
    ['', 'asPathPrepend: 3', 64_512, [0.5, 0.5]],
    ['', 'localPref: 200', 64_512, [0, 1]],
    ['', 'localPref: 50', 64_512, [1, 0]],
    ['', 'localPref: 200', 64_500, [0.5, 0.5]],
    ['', 'aggregationLength: 28', 64_500, [1, 0]],
    ["clarion.dev/med: '10'", '', 64_500, [1, 0]],
  ])('n2 sends its route with %s%s to AS %i', async (annotation, field, as, shares) => {
    const advertised = `${bgp('')
      .replace('spec: {}', `spec: {${onlyOn('n1')}}`)
      .replace('64500', `${as}`)}---
{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, spec: {${onlyOn('n2')}, ${field}},
  metadata: {name: two, namespace: metallb-system, annotations: {${annotation}}}}\n`
    const rows = await Promise.all(['n1', 'n2'].map((node) => plan({ ...byBgp(''), advertised }, node)))
    expect(rows.map(({ share, why }) => (why?.includes('faults') ? why : share))).toEqual(shares)
  })

  test.each([
    ['n1', 'n2', 'n3'],
    ['n1', 'n3', 'n2'],
    ['n2', 'n1', 'n3'],
  ])('%s reports that it owns the IP, and %s waits for its CNI, so %s takes over', async (owner, waiting, next) => {
    const announced = new Map([['shop/web', [{ node: owner, interfaces: [] }, { node: next }]]])
    const setting = {
      spec: LOCAL,
      pods: all,
      reported: { announced, health: new Map([[waiting, { reason: 'WaitsForCNIAgent', effect: 'RanksLast' }]]) },
    }
    expect((await plan(setting, owner)).why).toBe(`${next} takes the IP`)
    expect((await plan(setting, next)).outcome).toBe('Unaffected')
  })

  test('a node without a pod of its own sends to all pods, despite the hints', async () => {
    const advertised = advertisementYaml('lan', onlyOn('n3'))
    expect(await plan({ hints: sameNode, advertised }, 'n1')).toMatchObject({ outcome: 'ShareFailsUntilNoticed', share: 0.5 })
    expect(await plan({ hints: sameNode, advertised, pods: all }, 'n1')).toMatchObject({ outcome: 'Unaffected' })
  })

  test('hints for zones send everything to the dead pod of the zone', async () => {
    const zone = (name: string) => `, topology.kubernetes.io/zone: ${name}`
    const hints = (node: string) => ({ forZones: [{ name: node === 'n1' ? 'a' : 'b' }] })
    const setting = {
      hints,
      nodes: { n1: zone('a'), n2: zone('b'), n3: zone('a') },
      advertised: advertisementYaml('lan', onlyOn('n3')),
    }
    expect([(await plan(setting, 'n1')).share, (await plan(setting, 'n2')).share]).toEqual([1, 0])
  })
})

test.each([
  [['n1', 'n2', 'n3'], { outcome: 'ShareFailsUntilNoticed', seconds: 15, share: 1 / 3, remedy: null }],
  [['n1', 'n2'], { outcome: 'DownUntilNodeReturns', remedy: 'run three control planes' }],
  [['n1'], { outcome: 'DownUntilNodeReturns', remedy: 'run three control planes' }],
])('the Service of API servers on %j is never advised to change its policy', async (pods, expected) => {
  const slice = sliceYaml('kubernetes', pods).replace(/.*managed-by.*/, '')
  const more = (serviceYaml('kubernetes', { ip: '192.0.2.131' }) + slice).replaceAll('namespace: shop', 'namespace: default')
  const nodes = { n1: '', n2: '', n3: '', ...Object.fromEntries(pods.map((node) => [node, CONTROL_PLANE])) }
  expect(await plan({ more, nodes }, 'n1')).toMatchObject({ service: 'default/kubernetes', ...expected })
})

describe('early marking cannot act, and the policy Local would leave no node to announce', () => {
  const base = { flags: MARKING, advertised: advertisementYaml('lan', onlyOn('n3')) }
  test.each<[Setting, RegExp, RegExp]>([
    [{ flags: {} }, /is off/, /turn on marking pods NotReady: apply clarion-marking/],
    [{ flags: {}, labels: { 'app.kubernetes.io/instance': 'lb' } }, /is off/, /markPodsOfLostNodes/],
    [{ metallb: ['n2'] }, /do not report/, /--report-lost-nodes/],
    [{ nodes: { n1: '', n3: '' } }, /three speakers/, /PreferSameNode/],
    [{ reported: { blockedNodes: ['n1'] } }, /cannot probe/, /port 7946/],
    [{ edit: [/kind: Pod/g, 'kind: Other'] }, /no pods to mark/, /PreferSameNode/],
    [{ controllers: ['n1'] }, /only controller/, /two controllers/],
    [{ flags: { 'mark-pods-of-lost-nodes': 'true' } }, /do not report/, /--report-lost-nodes/],
    [{ flags: { ...MARKING, 'mark-pods-in': 'blog, mail' } }, /namespace/, /add shop/],
    [{ more: UPDATING, edit: [/web-n/g, 'web-'] }, /spares web-1 during its update/, /finish or undo/],
    [{ nodes: FIVE, reported: { speakers: speakersOf(FIVE, 'n5') } }, /so many speakers/, /repair the speakers/],
    [{ more: sliceYaml('admin', ['n1']) }, /spares web-n1/, /PreferSameNode/],
  ])('%j', async (setting, why, remedy) => {
    expect(await plan({ ...base, ...setting }, 'n1')).toMatchObject({
      outcome: 'ShareFailsUntilNoticed',
      why: expect.stringMatching(why),
      remedy: expect.stringMatching(remedy),
    })
  })
})

test('a node that is off for repair does not keep marking from acting', async () => {
  const { n5: _, ...nodes } = FIVE
  const more = `---\n{apiVersion: v1, kind: Node, metadata: {name: n5}, status: {conditions: [{type: Ready, status: Unknown}]}}`
  const setting = { flags: MARKING, nodes, more, reported: { speakers: speakersOf(FIVE) } }
  expect(await plan(setting, 'n1')).toMatchObject({ outcome: 'ShareFailsUntilMarked' })
})

test('a node without the IP and without pods is not called harmless', async () => {
  const { outcome, text } = await plan({ spec: LOCAL }, 'n3')
  expect([outcome, /no outage/i.test(text)]).toEqual(['Unaffected', false])
  expect(text).toMatch(/not affected directly.*own pods are judged, not those behind them/s)
})

test('the table names the worst node, and its fix stands below', async () => {
  expect((await plan({ pods: ['n1', 'n2', 'n2', 'n2'] })).text.split('\n').slice(0, 4)).toEqual([
    'SERVICE    DEAD NODE   CLIENTS SEE               WHY                                                       FIX',
    'shop/web   n2          75% fail for about 50 s   its dead pods stay in use: marking pods NotReady is off   1',
    '',
    expect.stringMatching(/^Fix 1: set externalTrafficPolicy: Local in the Service/),
  ])
})

test('it says what it may not read, and refuses an unknown node', async () => {
  const unread = new Map([['Node', { unread: 'Node', why: 'Forbidden', message: '' } as const]])
  expect(await plan({ connection: { unread } })).toMatchObject({ outcome: 'CannotTell', why: 'Nodes cannot be listed', code: 1 })
  await expect(plan({}, 'n9')).rejects.toThrow('There is no node n9')
})
