import { CILIUM_IPAM } from '@clarion/core'
import type { ApiClient } from '@clarion/kube'
import { FixtureApi } from '@clarion/lab/sim/api/fixture-api'
import { describe, expect, test } from '@jest/globals'
import { readCalicoRouters } from '../../cluster/read-neighbours.ts'
import { ifRead } from '../../cluster/reading.ts'
import {
  AT,
  advertisementYaml,
  endpointsYaml,
  nodeYaml,
  poolYaml,
  SETTINGS,
  serviceYaml,
  testCluster,
} from '../../cluster/testing/test-cluster.ts'
import { gatherEvidence, NOT_INSPECTED } from '../../evidence/evidence.ts'
import { explainService } from '../../explain/explain-service.ts'
import { describeConflict } from '../../reports/address-faults.ts'
import { isProblem } from '../finding.ts'
import { runChecks } from '../run-checks.ts'
import { checkKubeRouterPeers, checkNeighbours } from './neighbours.ts'

const LAN = poolYaml('lan', '192.0.2.128/25') + nodeYaml('n1') + nodeYaml('n2')
const PEER = `---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system}, spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.1}}
`

const daemonSet = (name: string, labels: object, container: object = {}, tolerations: object[] = []) => ({
  metadata: { name, namespace: 'metallb-system', labels },
  spec: { template: { metadata: { labels }, spec: { containers: [container], tolerations } } },
})
const speakers = (container: object, tolerations: object[] = []) =>
  daemonSet('speaker', { app: 'metallb', component: 'speaker' }, container, tolerations)
const KUBE_PROXY = daemonSet('kube-proxy', {})
const CILIUM = daemonSet('cilium', { 'k8s-app': 'cilium' })

/** The API server has these answers, by the last word of the path, has no other kinds of a CNI, and forbids the rest. */
async function open(manifests: string, bodies: Record<string, object>, lbClass?: string) {
  const request = async ({ path }: { path: string }) => {
    const body = bodies[path.replace(/\?.*/, '').split('/').at(-1) ?? '']
    const status = /cilium\.io|projectcalico/.test(path) ? 404 : 403
    return body === undefined ? { ok: false, status, message: 'forbidden' } : { ok: true, body }
  }
  const cluster = await testCluster(manifests, {
    client: { request } as unknown as ApiClient,
    settings: { ...SETTINGS, lbClass },
  })
  return gatherEvidence(cluster, NOT_INSPECTED)
}

async function report(items: object[], data?: object, manifests = '', lbClass?: string) {
  const evidence = await open(
    LAN + manifests,
    { nodes: { items: [] }, daemonsets: { items }, ...(data && { 'cilium-config': { data } }) },
    lbClass,
  )
  const findings = [...checkNeighbours(evidence), ...checkKubeRouterPeers(evidence)]
  return findings.map(({ level, message, remedy }) => `${level}: ${message}; ${remedy}`).join('\n')
}
const NOTHING = /^$/

test('objects that may not be read are skipped', async () => {
  const evidence = await open(LAN, {})
  expect(checkNeighbours(evidence)).toMatchObject([{ level: 'skipped' }])
  expect(await report([CILIUM])).toMatch(/^skipped: Cilium is not checked: forbidden/)
})

test('the load balancer of K3s is in the way unless Clarion has a class', async () => {
  const items = [daemonSet('svclb-traefik-1', { 'svccontroller.k3s.cattle.io/svcname': 'traefik' })]
  expect(await report(items)).toMatch(/^problem: .*traefik.*--disable=servicelb/)
  expect(await report(items, undefined, '', 'example.com/lan')).toMatch(NOTHING)
})

describe('kube-router', () => {
  const router = (tag: string, args: string) =>
    daemonSet('kube-router', {}, { image: `example/kube-router${tag}`, args: args.split(' ') })
  const MISSING = /^problem: .*the pool lan.*--loadbalancer-ip-range/

  test.each([
    [':v2.8.0', '', MISSING],
    [':v2.10.1', '--loadbalancer-ip-range=192.0.2.128/26', MISSING],
    ['', '--loadbalancer-ip-range=::/0', MISSING],
    [':v2.8.0', '--loadbalancer-ip-range=192.0.2.192/26,198.51.100.0/24 --loadbalancer-ip-range 192.0.2.128/26', NOTHING],
    [':v2.8.0', '--strict-external-ip-validation=false', NOTHING],
    [':v2.8.0', '--run-service-proxy=false', NOTHING],
    [':v2.7.1', '', NOTHING],
  ])('%s with "%s"', async (tag, args, expected) => expect(await report([router(tag, args), KUBE_PROXY])).toMatch(expected))

  test('must not serve the health port of kube-proxy', async () => {
    expect(await report([router(':v2.7.1', '')], undefined, PEER)).toMatch(NOTHING)
    expect(await report([router(':v2.7.1', '--health-port=10256')])).toMatch(/^note: .*before it has any rule/)
  })

  test.each([
    [
      '--peer-router-ips=192.0.2.2,192.0.2.1',
      /^problem: BGPPeer tor and kube-router's --peer-router-ips both name 192.0.2.1\b.*$/,
    ],
    ['--peer-router-ips=192.0.2.2', NOTHING],
    ['--peer-router-ips=192.0.2.1 --run-router=false', NOTHING],
  ])('as the pod network with "%s"', async (args, expected) =>
    expect(await report([router('', `--run-service-proxy=false ${args}`)], undefined, PEER)).toMatch(expected),
  )

  test.each([
    [{ 'kube-router.io/peer.ips': '192.0.2.1' }, 1],
    [{ 'kube-router.io/peers': '- remoteip: 192.0.2.2\n- password: c2VjcmV0\n  remoteip: 192.0.2.1\n' }, 1],
    [{ 'kube-router.io/peers': '[{"remoteip":"192.0.2.1","password":"c2VjcmV0"}]' }, 1],
    [{ 'kube-router.io/peers': '- {remoteip: 192.0.2.2, localip: 192.0.2.1}', 'kube-router.io/peer.ips': '192.0.2.1' }, 0],
  ])('with the annotations %j of a Node', async (annotations, problems) => {
    const nodes = { items: [{ metadata: { annotations }, spec: {} }] }
    const evidence = await open(LAN + PEER, { nodes, daemonsets: { items: [router(':v2.7.1', '')] } })
    expect(checkKubeRouterPeers(evidence).filter(isProblem)).toHaveLength(problems)
    expect(JSON.stringify(evidence.neighbours)).not.toContain('c2VjcmV0')
  })
})

test.each(['crd.projectcalico.org/v1', 'projectcalico.org/v3'])('Calico’s peers are found in %s', async (apiVersion) => {
  const { client } = new FixtureApi([
    { apiVersion, kind: 'BGPPeer', metadata: { name: 'rack' }, spec: { peerIP: '192.0.2.1:179' } },
  ])
  expect(await readCalicoRouters(client)).toEqual([{ setting: 'BGPPeer rack', address: '192.0.2.1' }])
})

describe('Cilium', () => {
  test.each([
    [{ devices: 'eth0' }, /^problem: .*add 100 to bpf.vlanBypass/],
    [{}, /^skipped: .*add 100 to bpf.vlanBypass/],
    [{ devices: 'eth+' }, NOTHING],
    [{ devices: 'eth0', 'vlan-bpf-bypass': '7 100' }, NOTHING],
    [{ devices: 'eth0', 'vlan-bpf-bypass': '0' }, NOTHING],
  ])('with %j and a VLAN', async (data, expected) =>
    expect(await report([CILIUM], data, advertisementYaml('all', 'interfaces: [eth0.100]'))).toMatch(expected),
  )

  test('with its host firewall', async () =>
    expect(await report([CILIUM], { 'enable-host-firewall': 'true' })).toMatch(/^problem: .*drops heartbeats/))

  test('must not serve the health port of kube-proxy, unless speakers do not wait', async () => {
    const data = { 'kube-proxy-replacement-healthz-bind-address': '0.0.0.0:10256' }
    expect(await report([CILIUM], { 'kube-proxy-replacement': 'true' }, PEER)).toMatch(NOTHING)
    expect(await report([CILIUM], data)).toMatch(/^note: Cilium .*before it has any rule/)
    expect(await report([CILIUM, speakers({ args: ['--wait-for-proxy=false'] })], data)).toMatch(NOTHING)
  })

  test.each([
    [{}, [], NOTHING],
    [{ 'set-cilium-node-taints': undefined }, [], /^note: .*operator.setNodeTaints=true/],
    [{ 'agent-not-ready-taint-key': 'example.com/cilium' }, [], /^note: .*example.com.*agentNotReadyTaintKey/],
    [{}, ['--wait-for-proxy=false'], /^note: .*Remove that flag/],
  ])('must set the taint that speakers wait for: %j, %j', async (data, args, expected) => {
    const usual = { 'agent-not-ready-taint-key': 'node.cilium.io/agent-not-ready', 'set-cilium-node-taints': 'true' }
    const set = Object.entries({ ...usual, ...data }).filter(([, value]) => value !== undefined)
    expect(await report([CILIUM, speakers({ args })], Object.fromEntries(set))).toMatch(expected)
  })

  const openCilium = (data: object, manifests = LAN, lbClass?: string) => {
    const named = { items: [{ metadata: { name: 'team' } }] }
    const objects = { ciliumloadbalancerippools: named, ciliuml2announcementpolicies: named }
    return open(manifests, { daemonsets: { items: [CILIUM] }, 'cilium-config': { data }, ...objects }, lbClass)
  }

  test.each([
    [{}, undefined, ['other-allocator', 'waiting after other-allocator']],
    [{ 'default-lb-service-ipam': 'none' }, undefined, ['waiting']],
    [{ 'enable-lb-ipam': 'false' }, undefined, ['waiting']],
    [{}, 'example.com/lan', []],
  ])('with a pool, %j and the class %s', async (data, lbClass, expected) => {
    const evidence = await openCilium(data, LAN + advertisementYaml('all') + serviceYaml('web'), lbClass)
    const problems = runChecks(evidence).filter(isProblem)
    expect(problems.map(({ kind, causes: [cause] }) => (cause ? `${kind} after ${cause.kind}` : kind))).toEqual(expected)
  })

  test('explain blames it for an IP outside the pools, and does not advise adding that IP to one', async () => {
    const web = serviceYaml('web', { ip: '198.51.100.7' }) + endpointsYaml('web', 'n1')
    const known = await openCilium({}, LAN + advertisementYaml('all') + web)
    const announcedCondition = { status: 'False', reason: 'NoSpeakerAnnounces', message: '' }
    Object.assign(known.connection.facts.services.get('shop/web') ?? {}, { announcedCondition })
    const { decision, announcement } = await explainService('shop/web', known.connection, AT, { known })
    expect([decision.no, announcement.no]).toMatchObject([
      { why: 'MassReleaseHeld' },
      { why: 'IPNotAllowed', remedy: CILIUM_IPAM.remedy },
    ])
  })

  test.each([
    ['true', /CiliumL2AnnouncementPolicy team leave this Service out$/],
    ['false', /^on n2, run: ip address show.*take it out of the pool$/],
  ])('with announcements %s, and a second node that answers', async (isOn, expected) => {
    const { neighbours } = await openCilium({ 'enable-l2-announcements': isOn })
    expect(describeConflict('192.0.2.128', { mac: '', node: 'n2' }, ifRead(neighbours)).remedy).toMatch(expected)
  })
})

test('the DaemonSet wants a speaker on a node unless a taint keeps it away', async () => {
  const taints = [
    { key: 'CriticalAddonsOnly', value: 'true', effect: 'NoExecute' },
    { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
  ]
  const nodes = { items: [{ metadata: { name: 'server' }, spec: { taints } }] }
  const judge = async (others: string, tolerations: object[] = []) => {
    const manifests = `${others}---\n{apiVersion: v1, kind: Node, metadata: {name: server}}\n`
    const evidence = await open(manifests, { nodes, daemonsets: { items: [speakers({}, tolerations)] } })
    return runChecks(evidence)
      .filter(({ kind, remedy }) => kind.endsWith('speaker') && remedy !== null)
      .map(({ name, level }) => name ?? level)
  }
  expect(await judge(LAN)).toEqual([])
  expect(await judge(nodeYaml('n1'))).toEqual(['warning']) // No second speaker is left.
  expect(await judge(LAN, [{ key: 'CriticalAddonsOnly', operator: 'Exists' }])).toEqual(['server'])
})
