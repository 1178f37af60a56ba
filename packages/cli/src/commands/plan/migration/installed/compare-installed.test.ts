import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { mergePatch, type PlainObject } from '@clarion/kinds'
import { describe, expect, test } from '@jest/globals'
import { parse } from 'yaml'
import { readVersion } from '../migration.ts'
import { findReleaseFiles } from '../release-files.ts'
import { compareSets, type SourceChange } from '../source/compare-sets.ts'
import { listCheckedSteps } from '../testing/shellcheck.ts'
import { type Comparison, compareInstalled } from './compare-installed.ts'
import { buildKustomization, buildSnapshot, parseImage, toYaml } from './files.ts'
import { ROLES, type Role, viewBase, viewInstalled } from './installed.ts'
import { LAST_APPLIED } from './objects.ts'

const files = findReleaseFiles()
const base = viewBase()
const { namespace } = base
const GOSSIPS = { name: 'METALLB_ML_BIND_ADDR', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'status.podIP' } } }
const OF_CHART = { 'app.kubernetes.io/instance': 'lb', 'app.kubernetes.io/component': 'speaker' }
const FRR = { name: 'reloader', image: 'mirror/frr:9' }

interface Edits {
  readonly metadata?: PlainObject
  readonly labels?: PlainObject
  readonly spec?: PlainObject
  readonly pod?: PlainObject
  readonly main?: PlainObject
  readonly sidecar?: PlainObject
}

const object = (kind: string, name: string, content: PlainObject): PlainObject =>
  mergePatch({ apiVersion: 'v1', kind, metadata: { name } }, content)

function workload(
  role: Role,
  { metadata = {}, labels = { app: 'metallb', component: role }, spec, pod, main, sidecar }: Edits,
): PlainObject {
  const isSpeaker = role === 'speaker'
  const containers = [
    ...(sidecar ? [sidecar] : []),
    { name: role, image: `metallb/${role}`, env: isSpeaker ? [GOSSIPS] : [], ...main },
  ]
  const tolerations = isSpeaker
    ? [{ effect: 'NoSchedule', key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }]
    : []
  const template = { metadata: { labels }, spec: { containers, tolerations, dnsPolicy: 'ClusterFirst', ...pod } }
  return object(isSpeaker ? 'DaemonSet' : 'Deployment', role, {
    metadata,
    spec: { selector: { matchLabels: labels }, template, ...spec },
  })
}

const speaker = (edits: Edits = {}) => workload('speaker', edits)
const controller = (edits: Edits = {}) => workload('controller', edits)
function compare(...objects: readonly PlainObject[]): SourceChange {
  const live = viewInstalled(namespace, objects)
  const inventory = { source: undefined, helm: undefined, objects: live.objects, unread: new Map() }
  return compareSets(compareInstalled(live, base, [], 128), inventory, ROLES)
}
/** An exclamation mark stands for a difference that breaks clients. */
const summarize = ({ differences }: Comparison) =>
  differences.map(({ why, severity }) => why + (severity === 'Warning' ? '' : '!')).join(' ')
const kustomize = (comparison: Comparison) => toYaml(buildKustomization(comparison, files))
const commandsOf = (comparison: SourceChange) =>
  listCheckedSteps(comparison, { files, hasBgpPeers: false }).steps.flatMap(({ commands }) => commands)

const withVariable = (variable: PlainObject) => speaker({ main: { env: [GOSSIPS, variable] } })
const withKeyFrom = (name: string, key: string) =>
  withVariable({ name: 'METALLB_ML_SECRET_KEY', valueFrom: { secretKeyRef: { name, key } } })
const limited = (limits: PlainObject): Edits => ({ main: { resources: { limits } } })
const mounting = (mountPath: string, ...args: readonly string[]): Edits => ({
  main: { args, volumeMounts: [{ name: 'v', mountPath }] },
  pod: { volumes: [{ name: 'v', secret: { secretName: 'own' } }] },
})
const CERTIFICATES = '/tmp/k8s-webhook-server/serving-certs'
const hook = (group: string, to = namespace) => ({
  name: `hook.${group}`,
  clientConfig: { caBundle: 'old', service: { namespace: to } },
  rules: [{ apiGroups: [group] }],
})
const hooks = (name: string, ...webhooks: readonly PlainObject[]) => object('ValidatingWebhookConfiguration', name, { webhooks })
const USUAL_HOOKS = hooks('metallb-webhook-configuration', hook('metallb.io'))
const policy = (spec: PlainObject) => object('NetworkPolicy', 'p', { spec: { policyTypes: ['Ingress'], ...spec } })
const opening = (port: PlainObject) => policy({ ingress: [{ ports: [port] }] })
const bound = (name: string) =>
  object('RoleBinding', 'pod-lister', {
    roleRef: { kind: 'Role', name: 'pod-lister' },
    subjects: [{ kind: 'ServiceAccount', name }],
  })
const WITHOUT_WEBHOOK = controller({ main: { args: ['--webhook-mode=disabled'] } })

test.each<[string, ...PlainObject[]]>([
  ['plain workloads', speaker(), controller(), USUAL_HOOKS, bound('speaker')],
  ['the usual gossip key in a variable', withKeyFrom('memberlist', 'secretkey')],
  ['the flags of the manifest 0.15', controller({ main: { args: ['--port=7472', '--tls-min-version=VersionTLS12'] } })],
  ['a variable for FRR', withVariable({ name: 'METALLB_BGP_TYPE', value: 'frr' })],
  [
    'FRR that kubectl has applied',
    speaker({ sidecar: FRR, metadata: { annotations: { [LAST_APPLIED]: JSON.stringify(speaker({ sidecar: FRR })) } } }),
  ],
  ['FRR that Flux has applied', speaker({ sidecar: FRR, metadata: { labels: { 'kustomize.toolkit.fluxcd.io/name': 'lb' } } })],
  [
    'what the values of a chart keep',
    speaker({ labels: OF_CHART, pod: { nodeSelector: { a: 'b' } }, ...limited({ memory: '1Gi' }) }),
  ],
  ['a certificate that MetalLB made', controller(mounting(CERTIFICATES))],
  ['webhooks of others', speaker(), hooks('other', hook('frrk8s.metallb.io'), hook('metallb.io', 'policies'))],
  ['a policy for other pods', controller(), policy({ podSelector: { matchLabels: { app: 'web' } } })],
  ['a policy for egress', controller(), policy({ policyTypes: ['Egress'] })],
  ['a port that is open by name', controller(), policy({}), opening({ port: 'webhook-server' })],
  ['a port that is open by range', controller(), opening({ port: 9000, endPort: 9443 })],
  ['a port that is open by number', controller(), opening({ port: 9443 })],
  [
    'one open port among others',
    controller(),
    policy({ ingress: [{ ports: [{ port: 1 }] }, { ports: [{ port: 2 }, { port: 9443 }] }] }),
  ],
  [
    'webhooks that Helm replaces',
    speaker({ labels: OF_CHART }),
    mergePatch(hooks('lb', hook('metallb.io')), { metadata: { annotations: { 'meta.helm.sh/release-name': 'lb' } } }),
  ],
  ['sources that reach the webhook today', controller(), policy({ ingress: [{ from: [{ ipBlock: {} }] }] })],
  ['a workload that has moved', speaker({ main: { image: 'clarion', args: ['--bgp'] }, pod: { tolerations: [] } })],
])('no difference: %s', (_, ...objects) => expect(summarize(compare(...objects))).toBe(''))

test.each<[string, string, ...PlainObject[]]>([
  ['OtherPlacement!', 'tolerations","value":[]', speaker({ pod: { tolerations: [] } })],
  ['OtherPlacement!', 'affinity","value":{"nodeAffinity"', speaker({ pod: { affinity: { nodeAffinity: {} } } })],
  ['OtherPlacement', '{"a":"b"}', controller({ pod: { nodeSelector: { a: 'b' } } })],
  [
    'OtherPlacement',
    'podAntiAffinity',
    speaker({ pod: { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } } } }),
  ],
  ['FlagDropped', 'VersionTLS12', controller({ main: { args: ['--tls-min-version=VersionTLS12'] } })],
  ['OtherName!', '"resourceNames":["edge"]', controller({ metadata: { name: 'edge' } })],
  ['OtherPodSetting', 'ofTomorrow","value":1', speaker({ pod: { ofTomorrow: 1 } })],
  ['OtherName!', 'name","value":"edge"', speaker({ metadata: { name: 'edge' } })],
  ['OtherSelector!', '/spec/selector","value":{"app":"lb"', controller({ labels: { app: 'lb', component: 'controller' } })],
  ['OtherRollout', 'replicas","value":2', controller({ spec: { replicas: 2 } })],
  ['OtherResources', '"limits":{"cpu":"1","memory":"128Mi"}', speaker(limited({ cpu: '1', memory: '128Mi' }))],
  ['OtherResources', '{"requests":{"memory":"128Mi"},"limits":{"cpu":"50m"}}', controller(limited({ cpu: '50m' }))],
  ['LimitTooLow!', '"limits":{"memory":"144Mi"}', speaker(limited({ memory: '127Mi' }))],
  ['LimitTooLow', '"limits":{}', speaker(limited({ cpu: '999m' }))],
  ['OtherGossipKey!', '"METALLB_ML_SECRET_NAME","value":"own"', withKeyFrom('own', 'secretkey')],
  ['OtherGossipKey!', '[{"key":"k","path":"secretkey"}]', withKeyFrom('memberlist', 'k')],
  [
    'OtherGossipKey! FlagDropped',
    '{"name":"memberlist","secret":{"secretName":"own"}}',
    speaker(mounting('/key', '--ml-secret-key-path=/key/')),
  ],
  ['NoGossip', '"METALLB_ML_BIND_ADDR","value":""', speaker({ main: { env: [] } })],
  [
    'OtherEnvironment',
    '"KUBERNETES_SERVICE_PORT","value":"7445"',
    withVariable({ name: 'KUBERNETES_SERVICE_PORT', value: '7445' }),
  ],
  ['OtherEnvironment', 'envFrom', speaker({ main: { envFrom: [{ secretRef: { name: 'own' } }] } })],
  ['OtherContainers', '"secretName":"own"', speaker(mounting('/etc/metrics'))],
  ['OtherContainers', 'initContainers","value":[{"name":"tune"', speaker({ pod: { initContainers: [{ name: 'tune' }] } })],
  [
    'OtherVolume FlagDropped',
    '{"name":"cert","secret":{"secretName":"own"}}',
    controller(mounting(CERTIFICATES, '--disable-cert-rotation')),
  ],
  [
    'OtherInterfaces!',
    '[wan]',
    speaker(),
    object('ConfigMap', 'metallb-excludel2', { data: { 'excludel2.yaml': 'announcedInterfacesToExclude: [wan]' } }),
  ],
  ['FlagDropped!', '--ml-bindport=7947', withVariable({ name: 'METALLB_ML_BIND_PORT', value: '7947' })],
  ['FlagDropped', 'startupProbe/httpGet/port","value":1700', speaker({ main: { args: ['--health-probe-port', '1700'] } })],
  ['FlagDropped', '/webhooks","value":[]', WITHOUT_WEBHOOK, policy({})],
  ['WebhookEnforced', '/0/failurePolicy","value":"Ignore"', controller(), object('Service', 'metallb-webhook-service', {})],
  [
    'WebhookEnforced',
    '/5/failurePolicy","value":"Ignore"',
    controller(),
    { ...USUAL_HOOKS, webhooks: [{ ...hook('metallb.io'), failurePolicy: 'Ignore' }] },
  ],
  ['OtherContainers', 'containers/-","value":{"name":"logs"', speaker({ sidecar: { name: 'logs', image: 'frr.example/logs' } })],
  ['OtherBinding!', '"pod-lister-clarion"', speaker(), mergePatch(bound('speaker'), { roleRef: { name: 'own' } })],
  [
    'OtherBinding',
    '"namespace":"dmz"',
    speaker(),
    { ...bound('speaker'), subjects: [{ kind: 'ServiceAccount', name: 'speaker', namespace: 'dmz' }] },
  ],
  ['OtherBinding', '"name":"monitor"', speaker(), bound('monitor')],
  ['OtherBinding!', '"name":"own"', speaker({ pod: { serviceAccountName: 'own' } }), bound('own')],
])('%s puts %s into the kustomization', (summary, text, ...objects) => {
  expect(summarize(compare(...objects))).toBe(summary)
  expect(kustomize(compare(...objects))).toContain(text)
})

test.each<[string, ...PlainObject[]]>([
  ['ContainersStay', speaker({ sidecar: FRR, metadata: { annotations: { [LAST_APPLIED]: '*{' } } })],
  ['ContainersStay!', speaker({ main: { name: 'metallb' } })],
  ['WorkloadStays!', speaker({ metadata: { name: 'dmz' } }), speaker()],
  ['OtherRollout', speaker({ spec: { updateStrategy: { type: 'OnDelete' } } })],
  ['OtherSecurityContext', speaker({ main: { securityContext: { privileged: true } } })],
  ['OtherGossipKey!', withVariable({ name: 'METALLB_ML_SECRET_KEY', value: 'hidden' })],
  ['FlagRefused', speaker({ main: { args: ['--enable-pprof'] } })],
  ['FlagDropped', speaker({ labels: OF_CHART, main: { args: ['--lb-class=lan'] } })],
  ['WebhookClosed', controller(), opening({ port: 9120 }), opening({ port: 9444 }), opening({ protocol: 'UDP' })],
  ['FlagDropped WebhookClosed', WITHOUT_WEBHOOK, USUAL_HOOKS, policy({ ingress: [{ from: [{ podSelector: {} }] }] })],
])('%s leaves the kustomization as it is', (summary, ...objects) => {
  expect(summarize(compare(...objects))).toBe(summary)
  expect(kustomize(compare(...objects))).toBe(kustomize(compare()))
})

test.each(['HTTPS_PROXY', 'METALLB_ML_SECRET_KEY'])('no message has the value of %s', (name) => {
  const [difference] = compare(withVariable({ name, value: 'hidden' })).differences
  expect(difference?.message).not.toContain('hidden')
})

test.each([
  ['API_TOKEN', 'hidden'],
  ['HTTPS_PROXY', 'http://me:hidden@proxy.example'],
])('a password in %s is named, but not shown', (name, value) => {
  const { differences } = compare(withVariable({ name, value }))
  expect(differences.at(-1)).toMatchObject({ why: 'PasswordInFile', message: expect.stringContaining(name) })
  expect(differences.at(-1)?.message).not.toContain('hidden')
})

test.each([
  ['--port=7472', undefined],
  ['--tls-min-version=VersionTLS12', undefined],
  ['--port=9130', 'set the Helm value prometheus.metricsPort=9130'],
  ['--log-level=debug', 'set the Helm value speaker.logLevel="debug"'],
  ['--ignore-exclude-lb', 'set the Helm value speaker.ignoreExcludeLB=true'],
  ['--metrics-cert-dir=/etc/metrics', 'if you need it, set tls.speakerMetricsTLSSecret in your Helm values'],
  ['--enable-pprof', 'make sure that speaker.extraArgs of your Helm values does not set it'],
])('the fix for %s of a chart: %s', (flag, remedy) =>
  expect(compare(speaker({ labels: OF_CHART, main: { args: [flag] } })).differences[0]?.remedy).toBe(remedy),
)

test('only MetalLB’s webhooks leave a shared configuration', () =>
  expect(commandsOf(compare(speaker(), hooks('shared', hook('metallb.io'), hook('apps'))))).toContain(
    `kubectl patch ValidatingWebhookConfiguration/shared --patch '{"webhooks":[{"name":"hook.metallb.io","$patch":"delete"}]}'`,
  ))

describe('the owner', () => {
  const image = { 'f:spec': { 'f:template': { 'f:spec': { 'f:containers': { 'k:{"name":"speaker"}': { 'f:image': {} } } } } } }
  const writtenBy = (manager: string, fieldsV1: PlainObject = image) =>
    speaker({ metadata: { managedFields: [{ manager, fieldsV1 }] } })
  const ownedBy = (kind: string, name = 'lb') => speaker({ metadata: { ownerReferences: [{ kind, name }] } })
  const chart = speaker({ labels: OF_CHART, metadata: { labels: { 'helm.sh/chart': 'metallb' } } })

  test.each<[string, boolean, boolean, ...PlainObject[]]>([
    ['manifest', false, true, writtenBy('kubectl-client-side-apply')],
    ['manifest', false, true, writtenBy('k3s', { 'f:status': {} })],
    ['manifest', true, true, writtenBy('Terraform')],
    ['Argo CD', false, false, writtenBy('argocd-controller')],
    ['other', true, false, ownedBy('Platform')],
    ['k0s', true, false, speaker({ metadata: { labels: { 'k0s.k0sproject.io/stack': 'lb' } } })],
    ['k0s', true, false, chart, object('Chart', 'addon', { spec: { releaseName: 'lb', namespace } })],
    [
      'K3s or RKE2',
      true,
      false,
      speaker({ metadata: { annotations: { 'objectset.rio.cattle.io/owner-gvk': 'k3s.cattle.io/v1, Kind=Addon' } } }),
    ],
    ['K3s or RKE2', true, false, chart, object('HelmChart', 'lb', { spec: { targetNamespace: namespace } })],
    ['Helm', false, false, chart, object('HelmChart', 'lb', { spec: { targetNamespace: 'other' } })],
  ])('%s: warning %s, kubectl applies %s', (manager, isWarned, isApplied, ...objects) => {
    const comparison = compare(...objects)
    expect([comparison.owner?.manager, summarize(comparison), commandsOf(comparison).includes('kubectl apply -k .')]).toEqual([
      manager,
      isWarned ? 'OtherOwner' : '',
      isApplied,
    ])
  })

  test('the operator stops before anything is deleted', () => {
    const operator = controller({ metadata: { name: 'metallb-operator-manager' }, labels: { app: 'operator' } })
    expect(commandsOf(compare(ownedBy('MetalLB'), operator, hooks('operator', hook('metallb.io')))).slice(3, 7)).toEqual([
      'kubectl -n metallb-system scale Deployment/metallb-operator-manager --replicas=0',
      'kubectl -n metallb-system delete metallbs.metallb.io/lb --cascade=orphan',
      'kubectl delete ValidatingWebhookConfiguration/operator',
      'kubectl apply -k .',
    ])
  })

  test('its name stays one word in a shell', () => {
    const name = "a'; echo $(echo b) `echo c`"
    const command = commandsOf(compare(ownedBy('MetalLB', name))).find((one) => one.includes('orphan'))
    expect(execFileSync('sh', ['-c', `kubectl() { printf %s "$4"; }; ${command}`], { encoding: 'utf8' })).toBe(
      `metallbs.metallb.io/${name}`,
    )
  })
})

describe('the steps', () => {
  const commandsBack = (comparison: SourceChange) =>
    listCheckedSteps(comparison, { files, hasBgpPeers: false }).stepsBack.flatMap(({ commands }) => commands)
  const ROLLOUT = ['Deployment/controller', 'DaemonSet/speaker'].map((one) => `kubectl -n metallb-system rollout status ${one}`)

  test('save MetalLB before they replace it, and overwrite no file', () =>
    expect(commandsOf(compare(speaker(), controller(), USUAL_HOOKS))).toEqual([
      '(umask 077; set -o noclobber; clarion plan --kustomization -n metallb-system > kustomization.yaml)',
      '(umask 077; set -o noclobber; clarion plan --snapshot -n metallb-system > metallb-snapshot.yaml)',
      'kubectl apply set-last-applied --create-annotation -f metallb-snapshot.yaml',
      'kubectl apply -k .',
      ...ROLLOUT.map(() => expect.stringContaining('does not run Clarion')),
      ...ROLLOUT,
    ]))

  test('stop the controller before they lead back', () =>
    expect(commandsBack(compare(speaker(), controller(), USUAL_HOOKS))).toEqual([
      'kubectl -n metallb-system scale Deployment/controller --replicas=0',
      'clarion leave --yes -n metallb-system',
      'kubectl apply -f metallb-snapshot.yaml',
      ...ROLLOUT,
      expect.stringMatching(/^clarion leave .* && kubectl .* delete .* ValidatingAdmissionPolicy\/clarion-secrets /),
    ]))

  test('delete on the way back what the snapshot does not overwrite', () =>
    expect(commandsBack(compare(controller(), policy({}))).filter((one) => one.includes('delete'))).toEqual([
      'kubectl delete --ignore-not-found ValidatingWebhookConfiguration/metallb-webhook-configuration',
      expect.stringContaining('--ignore-not-found'),
      'kubectl -n metallb-system delete NetworkPolicy/clarion-webhook',
    ]))

  test('open only the port of the webhook, and only for the controller', () =>
    expect(commandsOf(compare(controller(), policy({}))).join()).toContain(
      `"spec":{"podSelector":{"matchLabels":{"app":"metallb","component":"controller"}},"ingress":[{"ports":[{"port":9443}]}]}}' | kubectl apply -f -`,
    ))
})

test('every command goes to the cluster that the plan has read', () => {
  const { steps, stepsBack } = listCheckedSteps(compare(controller(), policy({})), {
    files,
    hasBgpPeers: false,
    kubeconfig: 'my file',
    context: 'edge',
  })
  for (const command of [...steps, ...stepsBack].flatMap(({ commands }) => commands))
    expect(command).toContain("'--kubeconfig=my file' --context=edge")
})

test('the snapshot leaves out what others write', () => {
  const metadata = { resourceVersion: '7', labels: { app: 'metallb', team: 'net' }, annotations: { a: 'b' } }
  const text = toYaml(buildSnapshot(compare({ ...speaker({ metadata }), status: {} }, USUAL_HOOKS, policy({}))))
  expect(text).not.toContain('caBundle')
  expect(parse(text).items.slice(1)).toEqual([speaker({ metadata: { labels: { app: 'metallb' } } })])
})

test.each<[readonly string[], boolean, string, RegExp]>([
  [[], false, './clarion.yaml', /Put clarion.yaml from the release/],
  [[], true, './clarion.yaml', /curl -fsSLO https:..files.example.clarion.yaml.*image published.example/],
  [['clarion.yaml', 'kustomize/base/speaker.yaml'], true, './clarion.yaml', /^(?!.*curl).*image file.example.lb:1/],
  [['manifests/clarion.yaml'], false, './manifests/clarion.yaml', /image file.example/],
  [['kustomize/base/speaker.yaml', 'kustomize/base/name-references.yaml'], true, 'kustomize/base', /image published.example/],
])('in a folder with %j, published: %s', (paths, isPublished, resource, words) => {
  const folder = mkdtempSync(join(tmpdir(), 'clarion-files-'))
  for (const path of paths.map((one) => join(folder, one))) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, '  image: file.example/lb:1\n')
  }
  const publication = { files: 'https://files.example', image: 'published.example/lb', manual: undefined }
  const files = findReleaseFiles(folder, isPublished ? publication : undefined)
  rmSync(folder, { recursive: true })
  expect(JSON.stringify(listCheckedSteps(compare(speaker()), { files, hasBgpPeers: false }))).toMatch(words)
  expect(buildKustomization(compare(), files, 'mirror')).toMatchObject({
    resources: [resource],
    images: [{ newName: 'mirror', ...(paths.length > 0 && { name: 'file.example/lb' }) }],
  })
})

test('the image can have a port, a tag or a digest', () => {
  const digest = `sha256:${'0'.repeat(64)}`
  for (const [suffix, more] of [
    ['', {}],
    [':1.0', { newTag: '1.0' }],
    [`@${digest}`, { digest }],
  ] as const)
    expect(parse(toYaml(buildKustomization(compare(), files, parseImage(`host:5000/lb${suffix}`)))).images).toEqual([
      { name: 'localhost/clarion', newName: 'host:5000/lb', ...more },
    ])
  for (const text of ['', 'a b', 'https://host/lb']) expect(() => parseImage(text)).toThrow('must name an image')
})

test.each([
  ['speaker:v1.6.0', 'v0.16.1', '0.16.1'],
  ['speaker:v0.14.9', 'v0.16.1', '0.14.9'],
  ['speaker:v1.0.0', '', '1.0.0'],
  ['speaker:main', '', null],
])('the image %s with the label "%s" is MetalLB %s', (image, label, version) => expect(readVersion(image, label)).toBe(version))
