/** Edits after which an IP goes dark, or leaves an interface. test/plan/wire-edits.ts compares such predictions with running speakers. */
import { describe, expect, test } from '@jest/globals'
import {
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { compareClusters } from './compare.ts'
import type { ComparisonOptions } from './comparison-options.ts'
import { overlay } from './overlay.ts'

const LAN = poolYaml('lan', '192.0.2.128/30')
const WEB = serviceYaml('web', { ip: '192.0.2.128' })
const PODS = endpointsYaml('web', 'n1')
const N1 = nodeYaml('n1')
const on = (...names: readonly string[]) => advertisementYaml('lan', `interfaces: [${names}]`)
const having = (...names: readonly string[]) => ({ links: new Map([['n1', names.map((name) => ({ name, carrier: true }))]]) })
const OPTIONS = { cluster: '', namespace: '', folder: 'f', lbClass: undefined, ignoreExcludeLB: false, unread: new Map() }

async function plan(live: string, edit: string, options: Partial<ComparisonOptions> = {}, answersOn?: readonly string[]) {
  const [{ facts }, manifests] = await Promise.all([testCluster(live), testCluster(edit)])
  const before = { ...facts, announced: new Map(answersOn && [['shop/web', [{ node: 'n1', interfaces: answersOn }]]]) }
  return compareClusters(before, overlay(before, manifests.facts, false), { ...OPTIONS, ...options })
}

const silenced = (why: string) => [{ service: 'shop/web', change: 'Silenced', problem: 'NobodyAnnounces', no: { why } }]

describe('an edit of spec.interfaces', () => {
  const LIVE = LAN + N1 + WEB + PODS

  test('fails if the nodes have none of the interfaces', async () => {
    const report = await plan(LIVE + on('eth0'), on('eth2'), having('eth0', 'eth1'))
    expect(report).toMatchObject({ changes: silenced('InterfaceMissing'), warnings: [] })
  })

  test.each([on('eth0'), advertisementYaml('lan')])('fails if no speaker confirms any that is left', async (present) => {
    expect((await plan(LIVE + present, on('eth2'), {}, ['eth0'])).changes).toMatchObject(silenced('InterfaceUnconfirmed'))
  })

  test('passes in the two steps that this failure advises', async () => {
    expect((await plan(LIVE + on('eth0'), on('eth0', 'eth1'), {}, ['eth0'])).changes).toMatchObject([{ problem: null }])
    expect(await plan(LIVE + on('eth0', 'eth1'), on('eth1'), {}, ['eth0', 'eth1'])).toMatchObject({
      changes: [{ change: 'Narrowed', problem: null }],
      warnings: [expect.stringContaining('shop/web is then no longer announced on eth0,')],
    })
  })

  test('changes nothing if it adds or removes a name that no node has', async () => {
    expect(await plan(LIVE + on('eth0'), on('eth0', 'eth2'), having('eth0'))).toMatchObject({ changes: [], warnings: [] })
    expect(await plan(LIVE + on('eth0', 'eth2'), on('eth0'), having('eth0'))).toMatchObject({ changes: [], warnings: [] })
  })

  test('is not what a Service makes that requests a pool on another interface', async () => {
    const pools = poolYaml('dmz', '198.51.100.0/30') + advertisementYaml('dmz', 'ipAddressPools: [dmz], interfaces: [eth1]')
    const live = LIVE + pools + advertisementYaml('lan', 'ipAddressPools: [lan], interfaces: [eth0]')
    const report = await plan(live, serviceYaml('web', { annotations: 'metallb.io/address-pool: dmz' }), {}, ['eth0'])
    expect(report.changes).toMatchObject([{ change: 'Moved', problem: null }])
    expect(report.warnings.join()).not.toContain('no longer announced')
  })

  test('says what it has assumed, if no speaker has reported anything', async () => {
    expect(await plan(LIVE + on('eth0'), on('eth2'))).toMatchObject({
      changes: [{ change: 'Narrowed' }],
      unchecked: [expect.stringContaining('have the interface eth2')],
    })
  })
})

describe('an IP of another load balancer that enters a pool', () => {
  const ALL = advertisementYaml('lan')
  const EXCLUDED = nodeYaml('n1', ", node.kubernetes.io/exclude-from-external-load-balancers: ''")
  const WITHOUT_SPEAKER = '---\n{apiVersion: v1, kind: Node, metadata: {name: n2, labels: {rack: b}}}\n'
  const ON_RACK_B = advertisementYaml('lan', 'nodeSelectors: [{matchLabels: {rack: b}}]')

  test('changes nothing if a node will answer', async () => {
    expect(await plan(N1 + WEB + PODS, LAN + ALL)).toMatchObject({ changes: [], warnings: [] })
  })

  test.each([
    ['the exclusion label', EXCLUDED + WEB + PODS, ALL, 'NoCandidate'],
    ['a selector that matches nothing', N1 + WEB + PODS, ON_RACK_B, 'NoCandidate'],
    ['a node without a speaker', N1 + WITHOUT_SPEAKER + WEB + PODS, ON_RACK_B, 'NoSpeaker'],
    ['a missing advertisement', N1 + WEB + PODS, '', 'NoMatchingAdvertisement'],
    ['a missing interface', N1 + WEB + PODS, on('eth2'), 'InterfaceMissing'],
    ['a lack of pods', N1 + WEB + endpointsYaml('web'), ALL, 'NoEndpoints'],
    ['a lack of EndpointSlices', N1 + WEB, ALL, 'NoEndpoints'],
  ])('fails the plan for %s', async (_, live, advertisement, why) => {
    expect((await plan(live, LAN + advertisement, having('eth0'))).changes).toMatchObject(silenced(why))
  })

  test('of a Gateway is not advised to move a pod that it does not have', async () => {
    const gateway = serviceYaml('web', { ip: '192.0.2.128', spec: ', externalTrafficPolicy: Local' })
    const { changes } = await plan(N1 + gateway + PODS.replace('nodeName: n1, ', ''), LAN + ALL)
    expect(changes).toMatchObject([{ no: { remedy: expect.stringMatching(/^set externalTrafficPolicy: Cluster/) } }])
  })

  test('needs no advertisement if another program goes on announcing it', async () => {
    expect((await plan(WEB + PODS, LAN, { isLeftToOthers: true })).changes).toEqual([])
  })

  test('is not one that returns to its pool without pods', async () => {
    const held = serviceYaml('web', { ip: '192.0.2.128', annotations: 'metallb.io/ip-allocated-from-pool: lan' })
    expect((await plan(N1 + held + endpointsYaml('web'), LAN + ALL)).changes).toEqual([])
  })
})
