/** test/kubernetes runs these steps. The cases here are the installations that it does not have. */
import { spawnSync } from 'node:child_process'
import type { ApiRequest } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { nodeYaml, testCluster } from '../../../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import { compareInstalled } from '../installed/compare-installed.ts'
import { ROLES, viewBase, viewInstalled } from '../installed/installed.ts'
import { findReleaseFiles } from '../release-files.ts'
import { compareSets } from '../source/compare-sets.ts'
import { readFrrK8s } from '../source/read-frr-k8s.ts'
import { readInventory } from '../source/read-inventory.ts'
import { listCheckedSteps } from '../testing/shellcheck.ts'

const base = viewBase()
const PEERS = `---
{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: tor, namespace: metallb-system}, spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.1}}
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: {name: far, namespace: metallb-system}
spec: {myASN: 1, peerASN: 2, peerAddress: 192.0.2.2, nodeSelectors: [{matchLabels: {rack: far}}]}
`
const K0S = { labels: { 'k0s.k0sproject.io/stack': 'lb' } }

function daemonSet(name: string, marks: object, env: readonly object[] = []) {
  const labels = { component: name }
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'metallb', env }] } }
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name, ...marks },
    spec: { selector: { matchLabels: labels }, template },
  }
}

async function plan({
  namespace = base.namespace,
  ofMetalLB = {},
  ofFrrK8s = {},
  peers = PEERS,
  isForbidden = false,
  hidden = '',
} = {}) {
  const frr = daemonSet('frr-k8s', { namespace, ...ofFrrK8s })
  const neighbors = [{ address: '192.0.2.1' }, { address: '', interface: 'eth1' }, { interface: 'eth2\nclear bgp *' }]
  const items = ['n1', 'gone'].map((node) => ({
    metadata: { name: `metallb-${node}`, namespace },
    spec: { nodeSelector: { matchLabels: { 'kubernetes.io/hostname': node } }, bgp: { routers: [{ neighbors }] } },
  }))
  const bodies: Record<string, object> = {
    '/apis/frrk8s.metallb.io/v1beta1': {},
    '/apis/frrk8s.metallb.io/v1beta1/frrconfigurations': { metadata: {}, items },
    '/apis/apps/v1': { resources: [{ kind: 'DaemonSet' }] },
    [`/apis/apps/v1/namespaces/${namespace}/daemonsets`]: { metadata: {}, items: [frr] },
    [`/apis/apps/v1/namespaces/${namespace}/daemonsets/frr-k8s`]: frr,
  }
  const request = async ({ path }: ApiRequest) => {
    if (isForbidden && path.includes('frrconfigurations')) return { ok: false, status: 403, message: 'forbidden' } as never
    const body = bodies[path.replace(/\?.*/, '')]
    return { ok: body !== undefined, status: body ? 200 : 404, body } as never
  }
  const env = [
    { name: 'METALLB_BGP_TYPE', value: 'frr-k8s' },
    { name: 'FRRK8S_NAMESPACE', value: namespace },
  ]
  const compared = compareInstalled(viewInstalled(base.namespace, [daemonSet('speaker', ofMetalLB, env)]), base, [], 128)
  const inventory = await readInventory({ request }, compared)
  const { facts } = await testCluster(peers + nodeYaml('n1'))
  const connection = { facts, unread: new Map([[hidden, { message: 'forbidden' } as never]]) }
  const { frrK8s, unread } = await readFrrK8s({ request }, compared, inventory, connection)
  const { steps, stepsBack } = listCheckedSteps(compareSets(compared, inventory, ROLES, frrK8s), {
    files: findReleaseFiles(),
    hasBgpPeers: true,
    context: 'edge',
  })
  return { unread, text: [...steps, ...stepsBack].flatMap(({ text, commands }) => [text, ...commands]).join('\n') }
}

test('the steps wait only for the sessions that exist, in the chosen cluster', async () => {
  const { text } = await plan()
  expect(text.match(/^hand_\w+ .*/gm)).toEqual(['hand_over n1 tor', 'hand_back n1 192.0.2.1 eth1'])
  expect(text).toMatch(/delete .* metallb-gone\nRemove frr-k8s.*\n.* DaemonSet\/frr-k8s\n.*clarion doctor/)
  expect(text).not.toMatch(/kubectl (-n|get)/)
})

test.each([
  ['in another namespace', { namespace: 'routing' }],
  ['with its own release', { ofFrrK8s: { annotations: { 'meta.helm.sh/release-name': 'frr' } } }],
  ['of an operator', { ofFrrK8s: { ownerReferences: [{ kind: 'Network', name: 'cluster' }] } }],
  ['outside of MetalLB’s source', { ofMetalLB: K0S }],
])('an frr-k8s %s hands its sessions over, but is neither deleted nor restarted', async (_, setting) => {
  const { text } = await plan(setting)
  expect(text).toMatch(/hand_over n1.*frr-k8s stays because.*hand_back n1/s)
  expect(text).not.toMatch(/DaemonSet\/frr-k8s|on_frr delete/)
})

test('a tool without an annotation keeps frr-k8s in its source', async () => {
  expect((await plan({ ofMetalLB: K0S, ofFrrK8s: K0S })).text).toMatch(
    /Leave its objects in the source.*DaemonSet\/frr-k8s.*Take it out of the source/s,
  )
})

test('without peers there are no such steps, and no permission is missed', async () => {
  expect((await plan({ isForbidden: true })).unread).toHaveLength(1)
  for (const isForbidden of [false, true])
    expect(await plan({ peers: '', isForbidden })).toEqual({ unread: [], text: expect.not.stringMatching(/frr|OnDelete/) })
})

test.each(['Node', 'Pod'])('%s objects that cannot be read withhold the steps', async (hidden) => {
  expect((await plan({ hidden })).unread).toEqual(["the nodes of frr-k8s' sessions: forbidden"])
})

test.each([
  ['Clarion’s speaker is replaced', 'echo CLARION_X', 0, true],
  ['MetalLB’s speaker is left alone', 'echo METALLB_X', 0, false],
  ['a speaker that cannot be read ends the step', 'return 1', 1, false],
])('on the way back, %s', async (_, getSpeaker, status, isDeleted) => {
  const commands = (await plan()).text.match(/^(\w+\(\) |hand_back ).*/gm) ?? []
  const kubectl = `kubectl() { case "$*" in *jsonpath*) ${getSpeaker};; *vtysh*) echo 'BGP state = Established';; *) echo "$*";; esac; }`
  const result = spawnSync('sh', ['-c', [kubectl, ...commands].join(' &&\n')], { encoding: 'utf8', timeout: 10_000 })
  expect([result.status, /delete .*component=speaker/.test(result.stdout)]).toEqual([status, isDeleted])
})
