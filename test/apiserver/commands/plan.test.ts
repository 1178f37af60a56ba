/** `clarion plan` at a real API server: both refuse the same manifests, and the plan finds the installation. */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import type { PlanReport } from '../../../packages/cli/src/commands/plan/report.ts'
import { KINDS } from '../../../packages/kinds/src/kinds.ts'
import { type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { ACCEPTED, nameOfTry, REFUSED_OBJECTS } from '../install/crd-cases.ts'
import { askKubectl } from '../kubernetes/ask-kubectl.ts'
import { FRR_K8S_CRD } from '../migration/former-objects.ts'
import { kubeconfigText } from '../support/apiserver.ts'
import { clarion } from '../support/clarion.ts'
import { type ApiServerLane, eventually, openLane } from '../support/lane.ts'

const SERVICES = '/api/v1/namespaces/default/services'
const APPLY = 'application/apply-patch+yaml'

const service = (name: string, { metadata, ...spec }: PlainObject & { metadata?: PlainObject } = {}): PlainObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, ...metadata },
  spec: { type: 'LoadBalancer', ports: [{ port: 80 }], ...spec },
})
const pool = (name: string, addresses: string): PlainObject => ({
  apiVersion: 'metallb.io/v1beta1',
  kind: 'IPAddressPool',
  metadata: { name, namespace: 'networking' },
  spec: { addresses: [addresses] },
})

const each = (field: string, ...values: readonly PlainObject[string][]) => values.map((value) => ({ [field]: value }))
const PORTS: readonly PlainObject[] = [
  ...each('port', 0, 65_535, 65_536, '80'),
  ...each('protocol', '', 'tcp', 'SCTP', 'HTTP'),
  ...each('targetPort', 0, 70_000, '', '8080', 'http', 'a-name-that-is-too-long'),
  ...each('name', '', 'HTTP', 'a_b', 'a-name-that-is-not-too-long'),
]
const SECOND_PORTS: readonly PlainObject[] = [
  { port: 81 },
  { name: 'a', port: 81 },
  { name: 'b' },
  { name: 'b', protocol: 'UDP' },
]
const NEW_SERVICES: readonly PlainObject[] = [
  ...PORTS.map((port) => ({ ports: [{ port: 80, ...port }] })),
  ...SECOND_PORTS.map((port) => ({
    ports: [
      { name: 'a', port: 80 },
      { port: 80, ...port },
    ],
  })),
  ...each('ports', [], null),
  ...each('type', '', 'loadbalancer'),
  ...each('externalTrafficPolicy', '', 'local', 'Local'),
  ...each('internalTrafficPolicy', '', 'Local'),
  ...each('sessionAffinity', '', 'Cookie'),
  ...each('clusterIP', '', 'None', 'auto'),
  ...each('loadBalancerIP', '', 'nonsense'),
  ...each('loadBalancerClass', '', 'lan', 'example.com/lan', 'a/b/c'),
  ...each('loadBalancerSourceRanges', ['192.0.2.1'], [' 192.0.2.0/24']),
  ...each('externalIPs', ['192.0.2.1'], ['192.0.2.0/24']),
  ...each('ipFamilyPolicy', '', 'PreferDualStack', 'RequireDualStack'),
  ...each('ipFamilies', ['IPv6'], ['IPv4', 'IPv6'], ['IPv4', 'IPv4']),
  ...each('selector', { app: 'a b' }, { app: '' }),
  ...each('metadata', { namespace: '' }, { labels: { chart: 'a+b' } }, { labels: { 'A.io/b': 'c' } }),
  ...each('metadata', { annotations: { 'A.io/b': 'c d' } }, { annotations: { 'a b': 'c' } }),
]
const EDITS: readonly PlainObject[] = [
  ...each('loadBalancerClass', 'example.com/lan'),
  ...each('clusterIP', '', '192.0.2.1'),
  ...each('ipFamilies', ['IPv4'], ['IPv6']),
  ...each('type', 'NodePort'),
]

describe('clarion plan at an API server', { timeout: HUNG_AFTER_MS }, () => {
  let lane: ApiServerLane
  const folder = mkdtempSync(join(tmpdir(), 'clarion-plan-'))
  /** Its context has the namespace of SERVICES, because the manifests name none. */
  const kubeconfig = join(folder, 'kubeconfig')
  const run = (...words: readonly string[]) => clarion(words, { KUBECONFIG: kubeconfig })
  const plan = async (...words: readonly string[]): Promise<PlanReport> =>
    JSON.parse((await run('plan', '-o', 'json', ...words)).printed)
  /** Each manifest takes one line. */
  const write = (manifests: readonly object[]): string => {
    writeFileSync(join(folder, 'all.yaml'), manifests.map((one) => `--- ${JSON.stringify(one)}\n`).join(''))
    return join(folder, 'all.yaml')
  }
  const refusedByPlan = async (manifests: readonly object[]): Promise<readonly boolean[]> => {
    const { faults } = await plan('-f', write(manifests))
    return manifests.map((_, i) => faults.some((fault) => fault.includes(`all.yaml:${i + 1}: `)))
  }
  const installSpeaker = async (namespace: string, args: readonly string[], mode = 'native') => {
    await lane.admin('POST', '/api/v1/namespaces', { metadata: { name: namespace } })
    await lane.admin('POST', `/api/v1/namespaces/${namespace}/pods`, {
      metadata: { name: 'speaker', labels: { component: 'speaker' } },
      spec: {
        containers: [{ name: 'speaker', image: 'metallb/speaker', args, env: [{ name: 'METALLB_BGP_TYPE', value: mode }] }],
      },
    })
  }

  before(async () => {
    lane = await openLane()
    writeFileSync(kubeconfig, kubeconfigText(lane.server.url, lane.server.certificate, lane.server.token('admin'), 'default'))
    await lane.admin('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', FRR_K8S_CRD)
  })
  after(async () => {
    rmSync(folder, { recursive: true })
    await lane?.end()
  })

  test('refuses the same new and edited Services as the server', async () => {
    const created = NEW_SERVICES.map((spec, i) => service(`new${i}`, spec))
    const edited = EDITS.map((spec, i) => service(`old${i}`, spec))
    const statuses: number[] = []
    for (const one of created) statuses.push((await lane.ask('POST', `${SERVICES}?dryRun=All`, one)).status)
    for (const one of edited) {
      const name = textAt(one, 'metadata', 'name') ?? ''
      await lane.admin('POST', SERVICES, service(name))
      statuses.push((await lane.ask('PATCH', `${SERVICES}/${name}?dryRun=All&fieldManager=a&force=true`, one, APPLY)).status)
    }
    const refused = await refusedByPlan([...created, ...edited])
    const differing = [...NEW_SERVICES, ...EDITS].filter((_, i) => refused[i] !== (statuses[i] ?? 0) >= 400)
    assert.deepEqual(differing, [])
    assert.ok(refused.includes(true) && refused.includes(false))
  })

  test('refuses the objects that crds.test.ts sees the server refuse, in every version', async () => {
    const tries = [...ACCEPTED, ...REFUSED_OBJECTS.map(([one]) => one)].filter(({ of }) => of !== 'addressclaims')
    const manifests = tries.map(({ of, version, spec }, i) => {
      const [kind, { apiVersion }] = Object.entries(KINDS).find(([, { plural }]) => plural === of) ?? assert.fail(of)
      return {
        apiVersion: version ? `metallb.io/${version}` : apiVersion,
        kind,
        metadata: { name: `o${i}`, namespace: NAMESPACE },
        spec,
      }
    })
    const refused = await refusedByPlan(manifests)
    assert.deepEqual(tries.filter((one, i) => refused[i] === ACCEPTED.includes(one)).map(nameOfTry), [])
  })

  test('reads namespace and class from the pods, and names the flags that the move drops; options win', async () => {
    await installSpeaker('networking', ['--log-level=info', '-lb-class', 'example.com/lan', '--ignore-exclude-lb'])
    await lane.admin('POST', '/apis/metallb.io/v1beta1/namespaces/networking/ipaddresspools', pool('lan', '192.0.2.128/32'))
    await lane.admin('POST', SERVICES, service('web', { loadBalancerClass: 'example.com/lan' }))
    const given = ({ changes }: PlanReport) => changes.map(({ service, to }) => `${service} ${to}`)
    const report = await plan()
    assert.deepEqual(given(report), ['default/web 192.0.2.128'])
    const dropped = report.warnings.flatMap((warning) => /^flag (\S+) of MetalLB's speaker is dropped/.exec(warning)?.[1] ?? [])
    assert.deepEqual(dropped, ['--lb-class=example.com/lan', '--ignore-exclude-lb'])
    assert.match((await run('explain', 'web')).printed, /192\.0\.2\.128 of pool lan/)
    assert.deepEqual(given(await plan('-n', NAMESPACE)), [])
    assert.deepEqual(given(await plan('--lb-class', '')), ['default/old0 192.0.2.128'])
  })

  test('warns if a pool gets addresses before another one gives them up', async () => {
    const pools = [pool('dmz', '192.0.2.128/31'), pool('lan', '192.0.2.130/32')]
    const isWarned = async (manifests: readonly object[]) =>
      (await plan('-f', write(manifests))).warnings.some((one) => one.startsWith('the webhook refuses IPAddressPool/dmz'))
    assert.deepEqual([await isWarned(pools), await isWarned(pools.toReversed())], [true, false])
  })

  test('names MetalLB’s version, its manager, and the section of the manual', async () => {
    const labels = { component: 'speaker' }
    const chart = { 'helm.sh/chart': 'metallb-0.15.3', 'app.kubernetes.io/version': 'v0.15.3' }
    const operator = { apiVersion: 'metallb.io/v1beta1', kind: 'MetalLB', name: 'metallb', uid: 'u' }
    const [pods, daemonSets] = ['/api/v1/namespaces/found/pods', '/apis/apps/v1/namespaces/found/daemonsets']
    await installSpeaker('found', [])
    assert.equal((await plan('-n', 'found')).migration?.manager, null)
    await lane.admin('DELETE', `${pods}?gracePeriodSeconds=0`)
    for (const [tag, metadata, writer, expected] of [
      [':v0.13.9', {}, 'kubectl', /0\.13\.9 \(manifest\).*#migrate-a-manifest-installation\n/],
      [':v0.12.1', {}, 'kubectl', /#migrate-from-another-load-balancer\n/],
      [`@sha256:${'0'.repeat(64)}`, { labels: chart }, 'helm', /0\.15\.3 \(Helm\).*#migrate-a-helm-release\n/],
      [
        ':v0.14.9',
        { labels: { ...chart, 'helm.toolkit.fluxcd.io/name': 'lb' } },
        'helm',
        /0\.14\.9 \(Flux\).*#migrate-with-flux/,
      ],
      [':v0.16.10', {}, 'kubectl', /0\.16\.10 \(manifest\)/],
      [':v0.16.2', { labels: chart }, 'argocd-controller', /\(Argo CD\).*-or-argo-cd\n/],
      [':v0.16.1', { labels: chart, ownerReferences: [operator] }, 'manager', /\(operator\).*#migrate-other-installations\n/],
    ] as const) {
      const spec = {
        automountServiceAccountToken: false,
        containers: [{ name: 'speaker', image: `registry.example:5000/metallb/speaker${tag}` }],
      }
      const template = { metadata: { name: 'speaker', labels }, spec }
      await lane.admin('POST', pods, template)
      await lane.admin('POST', `${daemonSets}?fieldManager=${writer}`, {
        metadata: { name: 'speaker', ...metadata },
        spec: { selector: { matchLabels: labels }, template },
      })
      const { printed } = await run('plan', '-n', 'found')
      assert.match(printed, expected)
      assert.equal(/^Warning: MetalLB \S+ is newer than/m.test(printed), tag === ':v0.16.10')
      for (const path of [pods, daemonSets]) await lane.admin('DELETE', path)
    }
  })

  test('does not guess between two installations', async () => {
    await installSpeaker('second', [])
    const { code, complained } = await run('plan')
    assert.equal(code, 2)
    assert.match(complained, /Choose one: --namespace networking --lb-class example.com\/lan, or --namespace second\./)
    assert.equal((await plan('--lb-class', 'example.com/lan')).changes.length, 1)
  })

  const warningsIn = async (namespace: string) => (await plan('-n', namespace)).warnings.join('\n')
  const create = (namespace: string, apiVersion: string, kind: string, name: string, spec: PlainObject) =>
    lane.admin('POST', `/apis/${apiVersion}/namespaces/${namespace}/${kind.toLowerCase()}s`, {
      apiVersion,
      kind,
      metadata: { name },
      spec,
    })

  test('asks for a localPref towards internal peers of the native mode', async () => {
    await create('second', 'metallb.io/v1beta2', 'BGPPeer', 'tor', { myASN: 64_512, peerASN: 64_512, peerAddress: '192.0.2.1' })
    for (const [name, spec] of Object.entries({ unset: {}, set: { localPref: 100 }, external: { peers: ['other'] } }))
      await create('second', 'metallb.io/v1beta1', 'BGPAdvertisement', name, spec)
    assert.deepEqual((await warningsIn('second')).match(/\w+(?=: set spec.localPref)/g), ['unset'])
  })

  test('asks to remove preferredNodeSelectors while MetalLB’s speakers run', async () => {
    const preferredNodeSelectors = [{ weight: 1, preference: {} }]
    await create('second', 'metallb.io/v1beta1', 'L2Advertisement', 'edge', { preferredNodeSelectors })
    assert.match(await warningsIn('second'), /^L2Advertisement\/edge: remove spec.preferredNodeSelectors until/m)
  })

  test('names the fields and kinds of a later MetalLB that are in use', async () => {
    const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
    const path = '/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties'
    const added = ['colour', 'unused'].map((name) => ({ op: 'add', path: `${path}/${name}`, value: { type: 'string' } }))
    const kubectl = askKubectl(lane.server)
    kubectl(['patch', 'crd', 'l2advertisements.metallb.io', '--type=json', '-p', JSON.stringify(added)])
    await lane.admin('POST', crds, {
      metadata: { name: 'gadgets.metallb.io' },
      spec: { ...FRR_K8S_CRD.spec, group: 'metallb.io', names: { kind: 'Gadget', plural: 'gadgets' } },
    })
    kubectl(['wait', '--for=condition=Established', 'crd/gadgets.metallb.io'])
    const later = (kind: string, name: string, spec: PlainObject) => create('second', 'metallb.io/v1beta1', kind, name, spec)
    await eventually('the new kind to be served', () => later('Gadget', 'new', { on: true }).then(Boolean, () => false))
    await later('L2Advertisement', 'plain', {})
    await later('L2Advertisement', 'blue', { colour: 'blue' })
    await later('BGPAdvertisement', 'spare', { asPathPrepend: 3, localPref: 100 })
    assert.deepEqual((await warningsIn('second')).match(/^.*(Clarion's CRDs|this kind).*/gm)?.sort(), [
      'Gadget new: Clarion does not read this kind',
      "L2Advertisement blue: Clarion's CRDs do not have spec.colour, so the migration would drop it",
    ])
  })

  test('names bgpextras of the FRR mode', async () => {
    await installSpeaker('frr', [], 'frr')
    assert.doesNotMatch(JSON.stringify(await plan('-n', 'frr')), /bgpextras/)
    await lane.admin('POST', '/api/v1/namespaces/frr/configmaps', {
      metadata: { name: 'bgpextras' },
      data: { extras: 'ip forwarding' },
    })
    assert.match(await warningsIn('frr'), /^ConfigMap\/bgpextras: /m)
  })

  test('names handwritten FRRConfigurations, and the sessions that frr-k8s keeps', async () => {
    await installSpeaker('frr-k8s', [], 'frr-k8s')
    const ofNode = {
      nodeSelector: { matchLabels: { 'kubernetes.io/hostname': 'n1' } },
      bgp: { routers: [{ asn: 64_512, neighbors: [{ address: '192.0.2.1' }] }] },
    }
    for (const name of ['metallb-n1', 'metallb-mine'])
      await create('frr-k8s', 'frrk8s.metallb.io/v1beta1', 'FRRConfiguration', name, ofNode)
    assert.match(
      await warningsIn('frr-k8s'),
      /^frr-k8s keeps its sessions.*\nFRRConfiguration\/metallb-mine: not written by MetalLB.*\n.*metallb-mine: remove the routers/m,
    )
  })
})
