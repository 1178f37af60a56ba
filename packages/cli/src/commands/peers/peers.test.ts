import type { SessionReport } from '@clarion/core'
import type { ClusterConnection } from '@clarion/diagnosis'
import { cidrText } from '@clarion/inet'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { describe, expect, test } from '@jest/globals'
import { checkSessions } from '../../../../diagnosis/src/checks/cluster/sessions.ts'
import { checkCalico } from '../../../../diagnosis/src/checks/settings/shared-router.ts'
import { statusesOf } from '../../../../diagnosis/src/cluster/statuses.ts'
import {
  AT,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  serviceYaml,
  testCluster,
} from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { gatherEvidence, NOT_INSPECTED } from '../../../../diagnosis/src/evidence/evidence.ts'
import { explainService } from '../../../../diagnosis/src/explain/explain-service.ts'
import { ownerReports } from '../../../../diagnosis/src/reports/owners.ts'
import { peerReports } from '../../../../diagnosis/src/reports/peers.ts'
import { PLAIN } from '../../output/paint.ts'
import { renderExplanation } from '../explain/render.ts'
import { answerOwners, renderOwners } from '../owners.ts'
import { findRouter } from './find-router.ts'
import { renderPeers } from './peers.ts'
import { routerConfig } from './router-config.ts'

const yaml = (version: string, kind: string, name: string, spec: string) =>
  `---\n{apiVersion: metallb.io/${version}, kind: ${kind}, metadata: {name: ${name}, namespace: metallb-system}, spec: {${spec}}}\n`
const peer = (name: string, address: string) =>
  yaml('v1beta2', 'BGPPeer', name, `myASN: 1, peerASN: 2, peerAddress: ${address}, password: hunter2`)
const ROUTED =
  poolYaml('routed', '203.0.113.0-203.0.113.4') +
  yaml('v1beta1', 'BGPAdvertisement', 'all', 'aggregationLength: 30') +
  peer('tor', '192.0.2.1')
const NODES = nodeYaml('n1') + nodeYaml('n2') + nodeYaml('n3')
const UP: SessionReport = {
  peer: 'tor',
  established: true,
  reason: 'Established',
  families: ['ipv4'],
  detail: '',
  since: Date.parse(AT) - 5_000,
}
const DOWN: SessionReport = { ...UP, established: false, reason: 'ShutDownByPeer', families: [], detail: 'back\u001b soon' }

async function withSessions(more = '', nodes = NODES) {
  const cluster = await testCluster(ROUTED + nodes + more)
  Object.assign(cluster.facts, {
    sessions: new Map([
      ['n1', [UP]],
      ['n2', [DOWN]],
    ]),
  })
  return cluster
}

test('peers shows each session, and the remedy for each reason', async () => {
  const cluster = await withSessions()
  const reports = peerReports(cluster, [], AT)
  expect(
    renderPeers(reports, PLAIN),
  ).toContain(`PEER   NODE   STATE     SINCE   SENDS   ROUTES   LOWERED   REASON              DETAIL
tor    n1     Up        5s      ipv4    0        0         -                   -
tor    n2     Down      5s      -       0        0         ShutDownByPeer      back? soon
tor    n3     Unknown   -       -       -        -         NoSessionReported   -

ShutDownByPeer: the router has shut the session down
Fix: enable the neighbour at the router
`)
  expect(JSON.stringify(reports)).not.toContain('hunter2')
  expect(() => peerReports(cluster, ['tro'], AT)).toThrow('There is no BGPPeer tro: did you mean tor?')
})

test('the session of a crashed speaker is down, although its report says otherwise', async () => {
  const cluster = await withSessions(
    '',
    `---
apiVersion: v1
kind: Pod
metadata: {name: speaker-n1, namespace: metallb-system, labels: {app: metallb, component: speaker}}
spec: {nodeName: n1}
status: {podIP: 192.0.2.11, containerStatuses: [{name: speaker, state: {waiting: {reason: CrashLoopBackOff}}}]}
`,
  )
  expect(peerReports(cluster, [], AT).sessions[0]).toMatchObject({
    node: 'n1',
    state: 'Down',
    problem: { why: 'SpeakerStopped' },
  })
  const announced = new Map([['shop/web', ['n1', 'n2'].map((node) => ({ node, interfaces: ['eth0'] }))]])
  expect(statusesOf('shop/web', { ...cluster.facts, announced }).map(({ node }) => node)).toEqual(['n2'])
})

test('doctor names the sessions that are down', async () => {
  expect(checkSessions(await gatherEvidence(await withSessions(), NOT_INSPECTED))).toMatchObject([
    { level: 'problem', line: expect.stringMatching(/^BGPPeer tor on n2: /) },
  ])
})

test('a router gets the nearest address of each node, and a filter that takes the aggregates', async () => {
  const node =
    '---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, status: {addresses: [{address: 10.0.0.1}, {address: 192.0.2.11}]}}\n'
  const cluster = await testCluster(ROUTED + peer('other', '192.0.2.2') + node)
  expect(() => findRouter(cluster, [])).toThrow('Name those of one router: other, tor.')
  const { sessions, prefixes } = findRouter(cluster, ['tor'])
  expect(sessions).toMatchObject([{ nodes: [{ name: 'n1', address: '192.0.2.11' }] }])
  expect(prefixes.map(cidrText)).toEqual(['203.0.113.0/30', '203.0.113.4/30'])
})

test('explain shows the routes of each node, and asks for no L2Advertisement', async () => {
  const web = serviceYaml('web', { ip: '203.0.113.1', spec: ', externalTrafficPolicy: Local' }) + endpointsYaml('web', 'n1', 'n2')
  const explanation = await explainService('shop/web', await withSessions(web), AT)
  expect(explanation).toMatchObject({ announcement: { no: null }, bgp: { sentTo: ['tor'], warning: { why: 'AggregateOnly' } } })
  const text = renderExplanation(explanation, PLAIN)
  expect(text).toMatch(/n1 +tor +203\.0\.113\.0\/30 +Sent .*\n +n2 +tor .* ShutDownByPeer .*\n +n3 .* NoLocalEndpoints/)
  expect(text).not.toContain('L2Advertisement')
})

test('explain warns the Service whose shared address goes to a node without its endpoints', async () => {
  const local = { ip: '203.0.113.1', spec: ', externalTrafficPolicy: Local' }
  const endpoints = endpointsYaml('web', 'n1', 'n2') + endpointsYaml('dns', 'n2')
  const cluster = await withSessions(serviceYaml('web', local) + serviceYaml('dns', local) + endpoints)
  const warningOf = async (name: string) => (await explainService(name, cluster, AT)).bgp?.warning?.why
  expect([await warningOf('shop/dns'), await warningOf('shop/web')]).toEqual(['SharedAddressLocal', 'AggregateOnly'])
})

test('without the right to list peers, explain and owners read the condition', async () => {
  const announcedCondition = { status: 'True', reason: 'Announced', message: 'sent by BGP to tor' }
  const web = serviceYaml('web', { ip: '203.0.113.1' })
  const unread = new Map([['BGPPeer', { unread: 'BGPPeer', why: 'Forbidden', message: 'no' } as const]])
  const cluster = await testCluster(ROUTED + NODES + web, { unread })
  Object.assign(cluster.facts.services.get('shop/web') ?? {}, { announcedCondition })
  expect((await explainService('shop/web', cluster, AT)).bgp?.sentTo).toEqual(['tor'])
  const owners = renderOwners(await ownerReports(cluster, AT), PLAIN)
  expect(owners).toMatch(/sent by BGP to tor\n$/)
  expect(owners).not.toContain('nobody')
})

const GATEWAY = `---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: gw, namespace: metallb-system, annotations: {clarion.dev/default-gateway: ipv4}}
spec: {myASN: 1, peerASN: 2, interface: gateway-ipv4}
`

test('peers, explain and the configuration of a router follow the reported gateways', async () => {
  const node = (name: string) =>
    `---\n{apiVersion: v1, kind: Node, metadata: {name: ${name}}, status: {addresses: [{address: 10.0.0.1}, {address: 192.0.2.11}]}}\n`
  const web = serviceYaml('web', { ip: '203.0.113.1' }) + endpointsYaml('web', 'n1')
  const cluster = await withSessions(GATEWAY + web, node('n1') + node('n2'))
  Object.assign(cluster.facts, { sessions: new Map([['n1', [{ ...UP, peer: 'gw', gateways: ['192.0.2.9'] }]]]) })
  expect(renderPeers(peerReports(cluster, ['gw'], AT), PLAIN)).toMatch(/gw +n1 +Up .* gateway 192\.0\.2\.9\n/)
  expect(renderExplanation(await explainService('shop/web', cluster, AT), PLAIN)).toMatch(/n1 +gw \(192\.0\.2\.9\) .* Sent/)
  expect(findRouter(cluster, ['gw']).sessions).toMatchObject([{ nodes: [{ address: '192.0.2.11' }, { address: '10.0.0.1' }] }])
})

test('doctor finds a gateway that Calico names too, and asks for a passive router', async () => {
  const cluster = await withSessions(GATEWAY)
  const { client } = new FixtureApi([{ kind: 'BGPPeer', metadata: { name: 'rack' }, spec: { peerIP: '192.0.2.9' } }])
  Object.assign(cluster, { client })
  Object.assign(cluster.facts, { sessions: new Map([['n1', [{ ...UP, peer: 'gw', gateways: ['192.0.2.9'] }]]]) })
  expect(JSON.stringify(checkCalico(await gatherEvidence(cluster, NOT_INSPECTED)))).toMatch(
    /BGPPeer gw and Calico's BGPPeer rack both name 192\.0\.2\.9.*passive/,
  )
})

test('explain shows the routes of healthy nodes beside a node with a faulty peer', async () => {
  const faulty = yaml('v1beta2', 'BGPPeer', 'b', 'myASN: 1, peerAddress: 192.0.2.2, nodeSelectors: [{matchLabels: {rack: b}}]')
  const inRack = '---\n{apiVersion: v1, kind: Node, metadata: {name: n2, labels: {rack: b}}}\n'
  const web = serviceYaml('web', { ip: '203.0.113.1' }) + endpointsYaml('web', 'n1')
  const explanation = await explainService('shop/web', await withSessions(faulty + web, nodeYaml('n1') + inRack), AT)
  expect(explanation.bgp).toMatchObject({ sentTo: ['tor'], routes: [{ standing: 'Sent' }, { standing: 'BGPConfigRefused' }] })
  expect(explanation.notes).toContainEqual(expect.stringContaining('(this affects only n2)'))
})

describe('the routes of each node', () => {
  const HOST_ROUTES = poolYaml('routed', '203.0.113.0/28') + peer('tor', '192.0.2.1') + peer('spare', '192.0.2.2')
  const toTor = yaml('v1beta1', 'BGPAdvertisement', 'all', 'peers: [tor]')
  const CORDONED = '---\n{apiVersion: v1, kind: Node, metadata: {name: n1}, spec: {unschedulable: true}}\n'
  const SERVICES = [
    serviceYaml('web', { ip: '203.0.113.1' }) + endpointsYaml('web', 'n2'),
    serviceYaml('ingress', { ip: '203.0.113.2', spec: ', externalTrafficPolicy: Local' }) + endpointsYaml('ingress', 'n1'),
  ]

  async function drained(services = SERVICES, ofN2 = UP) {
    const cluster = await testCluster(HOST_ROUTES + toTor + CORDONED + nodeYaml('n2') + services.join(''))
    const sessions = new Map(Object.entries({ n1: UP, n2: ofN2 }).map(([node, tor]) => [node, [tor, { ...UP, peer: 'spare' }]]))
    Object.assign(cluster.facts, { sessions })
    return cluster
  }
  const renderLoad = async (cluster: ClusterConnection) => (await answerOwners(cluster, 'n1')).text(PLAIN)

  test('are counted, and a peer without any is named', async () => {
    const cluster = await drained()
    const { sessions, notes } = peerReports(cluster, [], AT)
    expect(sessions.map(({ peer, node, routes }) => [peer, node, routes?.sent, routes?.lowered].join(' '))).toEqual([
      'spare n1 0 0',
      'spare n2 0 0',
      'tor n1 2 1',
      'tor n2 1 0',
    ])
    expect(notes).toEqual([expect.stringMatching(/^no BGPAdvertisement gives BGPPeer spare a route/)])
    expect(checkSessions(await gatherEvidence(cluster, NOT_INSPECTED))).toMatchObject([{ level: 'warning', name: 'spare' }])
    expect(['spare', 'tor'].map((name) => routerConfig('frr', findRouter(cluster, [name])).includes('No BGPAdv'))).toEqual([
      true,
      false,
    ])
  })

  test('show that a drained node still carries a Local Service', async () => {
    expect(await renderLoad(await drained())).toContain(`ROUTE            SERVICE        USED BY   LAST RESORT OF
203.0.113.1/32   shop/web       -         tor
203.0.113.2/32   shop/ingress   tor       -

Node n1 carries 1 route by BGP.
`)
  })

  test('show that it is empty, unless no other node has a session', async () => {
    const [web = ''] = SERVICES
    expect(await renderLoad(await drained([web]))).toContain('Node n1 carries no traffic.')
    expect(await renderLoad(await drained([web], DOWN))).toContain('Node n1 carries 1 route by BGP.')
  })

  test('are not guessed by a user who may not list the BGPPeers', async () => {
    const unread = new Map([['BGPPeer', { unread: 'BGPPeer', message: 'forbidden' }]]) as unknown as ClusterConnection['unread']
    const cluster = { ...(await drained()), unread }
    expect(await renderLoad(cluster)).toContain('Node n1 may carry traffic. Its BGP routes are not known')
    expect(peerReports(cluster, [], AT).sessions.map(({ routes }) => routes)).toEqual([null, null, null, null])
  })

  test('are refused for an unknown node', async () => {
    await expect(answerOwners(await drained(), 'm1')).rejects.toThrow('There is no Node m1')
  })
})

test('a router that has refused the default hold time is a warning, and no fault', async () => {
  const cluster = await withSessions()
  Object.assign(cluster.facts, { sessions: new Map([['n1', [{ ...UP, reason: 'DefaultHoldTimeRefused' }]]]) })
  expect(checkSessions(await gatherEvidence(cluster, NOT_INSPECTED))).toMatchObject([
    { level: 'warning', remedy: expect.stringContaining('spec.holdTime') },
  ])
})
