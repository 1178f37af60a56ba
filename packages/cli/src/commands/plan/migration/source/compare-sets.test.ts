import { gzipSync } from 'node:zlib'
import { mergePatch, type PlainObject } from '@clarion/kinds'
import type { ApiAnswer, ApiRequest } from '@clarion/kube'
import { describe, expect, test } from '@jest/globals'
import { compareInstalled } from '../installed/compare-installed.ts'
import { buildKustomization, toYaml } from '../installed/files.ts'
import { findMainWorkload, ROLES, type Role, viewBase, viewInstalled } from '../installed/installed.ts'
import { anyObject, nameOf } from '../installed/objects.ts'
import { findReleaseFiles } from '../release-files.ts'
import { listCheckedSteps } from '../testing/shellcheck.ts'
import { compareSets, type SourceChange } from './compare-sets.ts'
import { viewHelmRelease } from './helm-release.ts'
import { readInventory } from './read-inventory.ts'
import { CRD, findSource } from './source.ts'

const files = findReleaseFiles()
const base = viewBase()
const { namespace } = base
const HELM = { annotations: { 'meta.helm.sh/release-name': 'lb', 'meta.helm.sh/release-namespace': namespace } }
const FLUX = { labels: { 'kustomize.toolkit.fluxcd.io/name': 'lb', 'kustomize.toolkit.fluxcd.io/namespace': 'flux' } }
const ARGO = { annotations: { 'argocd.argoproj.io/tracking-id': 'lb:apps/DaemonSet:metallb-system/speaker' } }
const K0S = { labels: { 'k0s.k0sproject.io/stack': 'lb' } }

const object = (kind: string, name: string, marks: PlainObject = {}): PlainObject => ({
  apiVersion: kind.endsWith('Pool') ? 'metallb.io/v1beta1' : 'v1',
  kind,
  metadata: { name, ...marks },
})
const pool = (marks: PlainObject, annotations: PlainObject = {}) =>
  object('IPAddressPool', 'lan', mergePatch(marks, { annotations }))

interface Setting {
  readonly objects?: readonly PlainObject[]
  readonly pod?: PlainObject
  readonly main?: PlainObject
  readonly name?: string
  readonly record?: PlainObject
  readonly running?: readonly Role[]
  readonly unread?: ReadonlyMap<string, string>
}

const rendered = (folder: string, kind: string, name: string) =>
  `---\n# Source: ${folder}/templates/a.yaml\nkind: ${kind}\nmetadata: {name: ${name}}\n`
const pack = (record: PlainObject) => ({ data: { release: btoa(gzipSync(JSON.stringify(record)).toString('base64')) } })

/** With Helm's marks the speakers come from a chart, and otherwise from a manifest. */
function compare(marks: PlainObject, setting: Setting = {}): SourceChange {
  const isChart = marks === HELM
  const {
    objects = [],
    name = isChart ? 'lb-metallb-speaker' : 'speaker',
    record = {},
    running = ROLES,
    unread = new Map(),
  } = setting
  const labels = isChart
    ? { 'app.kubernetes.io/instance': 'lb', 'app.kubernetes.io/component': 'speaker' }
    : { app: 'metallb', component: 'speaker' }
  const template = {
    metadata: { labels },
    spec: { containers: [{ name: 'speaker', image: 'metallb', ...setting.main }], ...setting.pod },
  }
  const live = viewInstalled(namespace, [
    { ...object('DaemonSet', name, marks), spec: { selector: { matchLabels: labels }, template } },
  ])
  const compared = compareInstalled(live, base, [], 128)
  const workload = anyObject.parse(findMainWorkload(live)?.object)
  const usual = {
    version: 7,
    chart: { metadata: { name: 'former', version: '1.0.0' } },
    manifest: rendered('former', 'DaemonSet', name),
  }
  const helm = isChart ? viewHelmRelease(pack(mergePatch(usual, record)), workload) : undefined
  const source = compared.owner && findSource(workload, compared.owner.manager)
  return compareSets(compared, { source, helm, objects: objects.map((one) => anyObject.parse(one)), unread }, running)
}

const deletionsOf = ({ differences }: SourceChange) => differences.filter(({ why }) => why === 'ObjectsDeleted')
const commandsOf = (change: SourceChange) =>
  listCheckedSteps(change, { files, hasBgpPeers: false, context: 'edge' })
    .steps.flatMap(({ commands }) => commands)
    .join('\n')

test.each<[string, PlainObject, ...PlainObject[]]>([
  ['IPAddressPool.metallb.io/lan helm.sh/resource-policy=keep', HELM, pool(HELM)],
  ['Namespace/metallb-system Secret/key helm.sh', HELM, object('Namespace', namespace, HELM), object('Secret', 'key', HELM)],
  ['/addresspools.metallb.io ', HELM, object(CRD, 'addresspools.metallb.io', HELM), object('AddressPool', 'old')],
  ['/widgets.example.com ', HELM, object(CRD, 'widgets.example.com', HELM)],
  ['lan kustomize.toolkit.fluxcd.io/prune=disabled', FLUX, pool(FLUX)],
  ['Namespace/metallb-system kustomize', FLUX, object('Namespace', namespace)],
  ['/ipaddresspools.metallb.io kustomize', FLUX, object(CRD, 'ipaddresspools.metallb.io')],
  ['sync-options=Prune=false', ARGO, pool({}, { 'argocd.argoproj.io/tracking-id': 'lb:metallb.io/IPAddressPool:a/lan' })],
  ['sync-options=Validate=false,Prune=false', ARGO, pool(ARGO, { 'argocd.argoproj.io/sync-options': 'Validate=false' })],
])('the steps annotate %s', (words, marks, ...objects) => {
  const change = compare(marks, { objects })
  expect(deletionsOf(change).map(({ severity }) => severity)).toEqual(['BreaksClients'])
  expect(commandsOf(change)).toContain(words)
})

test.each<[string, PlainObject, ...PlainObject[]]>([
  ['kubectl', {}, pool({}), object('Namespace', namespace)],
  ['objects outside the release', HELM, pool({}), object(CRD, 'ipaddresspools.metallb.io')],
  ['a release of the same name elsewhere', HELM, pool(HELM, { 'meta.helm.sh/release-namespace': 'other' })],
  ['a pool that is kept already', ARGO, pool(ARGO, { 'argocd.argoproj.io/sync-options': 'Validate=false, Prune=false' })],
  ['objects that Clarion has too', FLUX, object('Namespace', namespace, FLUX), object('Secret', 'metallb-webhook-cert', FLUX)],
  ['what only MetalLB needs', HELM, object('Secret', 'webhook-server-cert', HELM), object(CRD, 'addresspools.metallb.io', HELM)],
  ['the CRDs of other programs in Git', FLUX, object(CRD, 'widgets.example.com', FLUX)],
  ['CRDs that Argo CD does not track', ARGO, object(CRD, 'ipaddresspools.metallb.io')],
])('nothing is lost: %s', (_, marks, ...objects) => expect(deletionsOf(compare(marks, { objects }))).toEqual([]))

test('without an annotation against pruning, the fix is the operator’s', () =>
  expect(deletionsOf(compare(K0S, { objects: [pool(K0S)] }))).toMatchObject([{ remedy: 'keep each in the source', first: [] }]))

test('the way back deletes no object that exists today, or might', () => {
  const added = compare({}, { objects: [object('Role', 'clarion-view')], unread: new Map([['Secret', 'forbidden']]) }).added.map(
    nameOf,
  )
  expect(added.filter((one) => /clarion-view|^Secret/.test(one))).toEqual(['ClusterRole/clarion-view'])
})

test.each([
  [{}, true],
  [ARGO, true],
  [FLUX, false],
])('the way back deletes the added roles unless the tool prunes them: %j', (marks, deletes) => {
  const { stepsBack } = listCheckedSteps(compare(marks), { files, hasBgpPeers: false })
  expect(stepsBack.flatMap((one) => one.commands).some((command) => /delete .*ClusterRole/i.test(command))).toBe(deletes)
})

test.each([[{}], [HELM], [FLUX], [ARGO]])(
  'the way back leaves what a newer MetalLB may need, and ends with one leave: %j',
  (marks) => {
    const commands = listCheckedSteps(compare(marks), { files, hasBgpPeers: false }).stepsBack.flatMap((one) => one.commands)
    expect(commands.at(-1)).toContain('addressclaims.clarion.dev')
    expect(commands.at(-1)).not.toMatch(/metallb\.io|webhook-(cert|service)|excludel2/)
    expect(commands.at(-2)).not.toContain('leave')
  },
)

test.each([
  [{ 9: 'failed', 10: 'deployed' }, 10],
  [{ 9: 'deployed', 10: 'failed' }, undefined],
  [{ 9: 'deployed', 10: 'pending-upgrade' }, undefined],
])('of the revisions %j, the plan trusts %s', async (revisions, trusted) => {
  const record = {
    chart: { metadata: { name: 'former', version: '1' } },
    manifest: rendered('former', 'DaemonSet', 'lb-metallb-speaker'),
  }
  const items = Object.entries(revisions).map(([version, status]) => ({
    metadata: { labels: { version, status } },
    ...pack({ ...record, version: Number(version) }),
  }))
  const request = async ({ path }: ApiRequest): Promise<ApiAnswer> => ({
    ok: true,
    body: path.includes('superseded') ? { items } : object('Any', 'any'),
  })
  expect((await readInventory({ request }, compare(HELM))).helm?.revision).toBe(trusted)
})

test.each([
  ['metallb', 'crds', []],
  ['metallb', 'metallb', undefined],
  ['platform', 'metallb', undefined],
])('a record without comments, of the chart %s that depends on %s', (name, needed, dependency) => {
  const workload = anyObject.parse(object('DaemonSet', 'speaker', { labels: { 'helm.sh/chart': 'metallb-0.15.2_1' } }))
  const chart = { metadata: { name, version: '0.15.2+1', dependencies: [{ name: needed }] } }
  expect(viewHelmRelease(pack({ version: 1, chart, manifest: JSON.stringify(workload) }), workload)?.dependency).toEqual(
    dependency,
  )
})

test('a missing controller stays missing, and so do its webhooks', () => {
  const kustomization = toYaml(buildKustomization(compare({}, { running: ['speaker'] }), files))
  expect(kustomization.match(/\$patch: delete/g)).toHaveLength(2)
  expect(compare(HELM, { running: ['speaker'] }).values).toHaveProperty(['controller.enabled'], false)
})

test.each([
  [false, undefined],
  [true, 'lb'],
  [undefined, 'lb'],
])('a Kustomization with prune: %s has the source %s', async (prune, name) => {
  const request = async ({ path }: ApiRequest): Promise<ApiAnswer> => ({
    ok: true,
    body: { ...object('Any', 'any'), spec: path.endsWith('/flux/kustomizations/lb') ? { prune } : {} },
  })
  expect((await readInventory({ request }, compare(FLUX))).source?.name).toBe(name)
})

describe('the values of a release', () => {
  const pod = { nodeSelector: { uplink: 'wired' } }
  const main = { args: ['--lb-class=lan'] }
  const limited = { resources: { limits: { memory: '64Mi' } } }

  test.each<[PlainObject, number, Setting]>([
    [{}, 0, { pod: { nodeSelector: { 'kubernetes.io/os': 'linux' }, tolerations: [{ key: 'node-role.kubernetes.io/master' }] } }],
    [{}, 0, { pod, main, record: { config: { speaker: pod, loadBalancerClass: 'lan' } } }],
    [{ 'speaker.nodeSelector': pod.nodeSelector }, 1, { pod, record: { chart: { values: { speaker: pod } } } }],
    [{ 'speaker.tolerations': [{ key: 'edge' }] }, 1, { pod: { tolerations: [{ key: 'edge' }] } }],
    [{ 'speaker.secretName': 'own' }, 1, { pod: { volumes: [{ name: 'memberlist', secret: { secretName: 'own' } }] } }],
    [{ 'speaker.resources.limits': { memory: '144Mi' } }, 1, { main: limited }],
    [{ loadBalancerClass: 'lan' }, 1, { main }],
    [{ fullnameOverride: 'edge' }, 1, { name: 'edge-speaker' }],
    [{ 'speaker.image': null }, 0, { record: { config: { speaker: { image: { tag: 'v0.15.2' } } } } }],
    [{ 'crds.enabled': false, 'crds.clarion': true }, 0, { objects: [object(CRD, 'ipaddresspools.metallb.io')] }],
  ])('gain %j, with %i differences', (gained, count, setting) => {
    const { values, differences } = compare(HELM, setting)
    expect([values, differences.length]).toEqual([gained, count])
  })

  test('stay with a parent chart, as its objects do', () => {
    const manifest = [
      rendered('parent/charts/metallb', 'DaemonSet', 'lb-metallb-speaker'),
      rendered('parent/charts/metallb', 'Secret', 'key'),
      rendered('parent', 'IPAddressPool', 'lan'),
    ].join('')
    const record = { manifest, chart: { values: { metallb: { speaker: pod } } } }
    const change = compare(HELM, { pod, record, objects: [pool(HELM), object('Secret', 'key', HELM)] })
    expect(deletionsOf(change)[0]?.message).toContain('would delete Secret/key if')
    expect(JSON.stringify(listCheckedSteps(change, { files, hasBgpPeers: false }))).toContain(
      'would lose its values, IPAddressPool/lan.',
    )
    expect(commandsOf(change)).toMatch(/--kube-context=edge .*yaml "\$\{PARENT_CHART/)
  })

  test('override the defaults of a parent chart', () => {
    const record = {
      manifest: rendered('parent/charts/metallb', 'DaemonSet', 'lb-metallb-speaker'),
      chart: { values: { metallb: { loadBalancerClass: 'default', speaker: pod } } },
      config: { metallb: { loadBalancerClass: 'lan' } },
    }
    expect(compare(HELM, { record }).helm?.values).toEqual({ loadBalancerClass: 'lan', speaker: pod })
  })

  test('are compared with the saved file before the upgrade', () =>
    expect(commandsOf(compare(HELM))).toMatch(
      /get values lb --revision=7 -o yaml \| cmp - metallb-values.yaml && helm .* upgrade lb /,
    ))

  test('that cannot be read lead to no upgrade command', () =>
    expect(commandsOf(compare(HELM, { record: { manifest: 7 } }))).not.toContain('helm'))
})
