/** What the chart renders for the values and tools that people have. Nothing runs here but helm. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { after, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { openLifetime } from '@clarion/lab/machine/lifetime'
import { parse } from 'yaml'
import { controllerFlags } from '../../../packages/controller/src/flags.ts'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { speakerFlags } from '../../../packages/speaker/src/flags.ts'
import { CHART } from '../../../scripts/generate/chart/render-chart.ts'
import { ROOT } from '../../../scripts/tools.ts'
import { openHelm, writeChart } from '../kubernetes/helm.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { envOf, MANIFEST, podOf } from '../support/manifest.ts'
import { REFUSED_VALUES, WARNED_VALUES } from './chart-values.ts'

const FIELDS = { 'metadata.namespace': NAMESPACE, 'metadata.name': 'pod', 'spec.nodeName': 'n1', 'status.podIP': '192.0.2.11' }
const METALLB_SERVED = ['--api-versions', 'metallb.io/v1beta1/IPAddressPool']
const ALL_SERVED = [...METALLB_SERVED, '--api-versions', 'clarion.dev/v1alpha1/AddressClaim']

describe('the chart', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  const lifetime = openLifetime()
  const helm = openHelm(NAMESPACE, lifetime)
  after(() => lifetime.end())
  const render = (values: PlainObject, more: readonly string[] = []) => helm.template('clarion', values, more)

  test('has the pods of kustomize/base, apart from the names and defaults of MetalLB’s chart', async () => {
    const readinessProbe = { initialDelaySeconds: 0, periodSeconds: 5 }
    const objects = await render({
      prometheus: { scrapeAnnotations: true },
      controller: {
        readinessProbe: { ...readinessProbe, periodSeconds: 1, failureThreshold: 15 },
        serviceAccount: { name: 'controller' },
        securityContext: { fsGroup: null },
      },
      speaker: { readinessProbe, serviceAccount: { name: 'speaker' }, secretName: 'memberlist' },
    })
    for (const kind of ['Deployment', 'DaemonSet'])
      assert.deepEqual(describeWorkload(findKind(objects, kind)), describeWorkload(findKind(MANIFEST, kind)))
  })

  test('gives a new speaker time to listen before the next one stops, also without stand-ins', async () => {
    const speakers = findKind(await render({ speaker: { standInDuringUpdates: false } }), 'DaemonSet')
    assert.equal(at(speakers, 'spec', 'minReadySeconds'), 2)
  })

  test('turns the metrics off with port 0, and takes each revisionHistoryLimit', async () => {
    const limit = { revisionHistoryLimit: 0 }
    const prometheus = { metricsPort: 0, scrapeAnnotations: true, prometheusRule: { enabled: true } }
    const objects = await render({ prometheus, networkpolicies: { enabled: true }, controller: limit, speaker: limit })
    assert.doesNotMatch(JSON.stringify(objects), /"(containerPort|port)":0|prometheus\.io\/scrape|ClarionMetricsAbsent/)
    for (const kind of ['Deployment', 'DaemonSet']) {
      assert.partialDeepStrictEqual(readFlags(findKind(objects, kind)), { port: 0 })
      assert.equal(at(findKind(objects, kind), 'spec', 'revisionHistoryLimit'), 0)
    }
  })

  test('passes timing and extra flags to the programs, and an extra flag wins', async () => {
    const objects = await render({
      controller: { extraArgs: ['--log-level=debug'] },
      speaker: { failoverReturnAfter: 5, announceEvery: 0, extraArgs: ['--join', '192.0.2.12'] },
    })
    assert.partialDeepStrictEqual(readFlags(findKind(objects, 'Deployment')), { 'log-level': 'debug' })
    const expected = { 'failover-return-after': 5, 'announce-every': 0, join: ['192.0.2.12'] }
    assert.partialDeepStrictEqual(readFlags(findKind(objects, 'DaemonSet')), expected)
  })

  test('under MetalLB’s name takes its interval, and refuses its tag unless the release has that tag', async () => {
    const renamed = openHelm(NAMESPACE, lifetime, undefined, writeChart('metallb', lifetime, 'registry.example/clarion:v0.10.0'))
    const speakers = findKind(await renamed.template('metallb', { speaker: { gratuitousARPInterval: 60 } }), 'DaemonSet')
    assert.equal(textAt(speakers, 'metadata', 'name'), 'metallb-speaker')
    assert.partialDeepStrictEqual(readFlags(speakers), { 'announce-every': 60 })
    await assert.rejects(renamed.template('metallb', { speaker: { image: { tag: 'v0.15.3' } } }), /names a version of MetalLB/)
  })

  test('with the values of the reference is a second release, which has only ordinary pools', async () => {
    const reference = readFileSync(`${ROOT}/docs/reference/chart-values.md`, 'utf8')
    const objects = await render(parse(/## Pools in the values.*?```yaml(.*?)```/s.exec(reference)?.[1] ?? ''), ALL_SERVED)
    assert.deepEqual(
      objects.map(({ kind }) => kind),
      ['IPAddressPool', 'L2Advertisement'],
    )
    assert.doesNotMatch(JSON.stringify(objects), /helm\.sh\/hook/)
  })

  test('binds the permission to mark in the namespaces of applications too, and nowhere else', async () => {
    const listBound = (objects: readonly PlainObject[]) =>
      objects
        .filter((object) => textAt(object, 'roleRef', 'name')?.endsWith('-mark-pods'))
        .map((object) => textAt(object, 'metadata', 'namespace') ?? 'all')
    const marking = { enabled: true, clusterIPNamespaces: ['b', 'c'] }
    const objects = await render({ markPodsOfLostNodes: { ...marking, namespaces: ['a', 'b'] } })
    assert.deepEqual(listBound(objects), ['a', 'b', 'c'])
    assert.partialDeepStrictEqual(readFlags(findKind(objects, 'Deployment')), { 'mark-cluster-ip-pods-in': ['b', 'c'] })
    assert.deepEqual(listBound(await render({ markPodsOfLostNodes: marking })), ['all'])
  })

  test('with the example for production has all that early marking needs, and stand-ins', async () => {
    const own = { markPodsOfLostNodes: { namespaces: ['a', 'b'] }, speaker: { memberlist: { mlBindPort: 7000 } } }
    const objects = await render(own, ['--values', `${CHART}/values-production.yaml`])
    const controller = findKind(objects, 'Deployment')
    assert.partialDeepStrictEqual(readFlags(controller), { 'mark-pods-of-lost-nodes': true, 'mark-pods-in': ['a', 'b'] })
    assert.partialDeepStrictEqual(readFlags(findKind(objects, 'DaemonSet')), {
      'report-lost-nodes': true,
      'stand-in-during-updates': true,
      'move-on-cordon': false,
    })
    assert.equal(at(controller, 'spec', 'replicas'), 2)
    assert.partialDeepStrictEqual(podOf(controller).spec.topologySpreadConstraints, [{ whenUnsatisfiable: 'DoNotSchedule' }])
    assert.partialDeepStrictEqual(findKind(objects, 'NetworkPolicy').spec, { egress: [{ ports: [{ port: 7000 }] }] })
  })

  test('accepts numbers and booleans where MetalLB’s chart does', async () => {
    const objects = await render({
      tls: { curvePreferences: 29 },
      speaker: { labels: { tier: 1, critical: true } },
      prometheus: { rbacPrometheus: false, podMonitor: { enabled: true, interval: 30 } },
    })
    const labels = at(findKind(objects, 'DaemonSet'), 'spec', 'template', 'metadata', 'labels')
    assert.partialDeepStrictEqual(labels, { tier: '1', critical: 'true' })
    assert.partialDeepStrictEqual(findKind(objects, 'PodMonitor').spec, { podMetricsEndpoints: [{ interval: '30s' }] })
  })

  test('without speakers has no account or rights for them, and no alert that is true for every Service', async () => {
    const objects = await render({ speaker: { enabled: false }, prometheus: { prometheusRule: { enabled: true } } })
    assert.equal(JSON.stringify(objects).match(/clarion[-:]speaker|pod-lister|clarion-bgp|ClarionServiceNot\w+/g), null)
    assert.match(JSON.stringify(findKind(objects, 'PrometheusRule')), /ClarionServicePending/)
  })

  const netbox = { url: 'https://netbox.example', tokenSecret: 'netbox-token', pools: ['lan'] }
  for (const [bgp, readable, others = {}] of [
    [{}, ['clarion-memberlist', 'all']],
    [{ passwordSecrets: ['a', 'b'] }, ['clarion-memberlist', 'a', 'b']],
    [{ passwordSecrets: [] }, ['clarion-memberlist']],
    [{ ignore: true }, ['clarion-memberlist']],
    [{ ignore: true }, ['clarion-memberlist'], { netbox }],
    [{ passwordSecrets: ['a'] }, ['clarion-memberlist', 'a'], { netbox }],
  ] as const) {
    test(`with bgp: ${JSON.stringify(bgp)} and [${Object.keys(others)}] lets speakers read the Secrets ${readable}`, async () => {
      const objects = await render({ bgp, ...others })
      const bindings = objects.filter(({ subjects }) => JSON.stringify(subjects ?? []).includes('"clarion-speaker"'))
      const bound = bindings.map((one) => textAt(one, 'roleRef', 'name'))
      const rules = objects.filter((one) => bound.includes(textAt(one, 'metadata', 'name'))).flatMap(({ rules }) => rules ?? [])
      const names = rules
        .filter((rule) => String(at(rule, 'resources')).includes('secrets'))
        .flatMap((rule) => at(rule, 'resourceNames') ?? 'all')
      assert.deepEqual(names, readable)
      assert.partialDeepStrictEqual(readFlags(findKind(objects, 'DaemonSet')), { bgp: !('ignore' in bgp) })
    })
  }

  test('rendered for a cluster with frr-k8s warns, because it cannot see the peers', async () => {
    const { out } = await helm.run('template', 'clarion', {}, ['--api-versions', 'frrk8s.metallb.io/v1beta1'])
    assert.match(out, /^# Warning: The cluster has frr-k8s/m)
  })

  test('with crds.enabled=false stops on a cluster that has only MetalLB’s CRDs, and the remedy adds the others', async () => {
    const crds = { enabled: false }
    await assert.rejects(render({ crds }, METALLB_SERVED), /addressclaims\.clarion\.dev.*Set crds\.clarion=true/)
    const groupsOf = (objects: readonly PlainObject[]) => objects.flatMap((one) => textAt(one, 'spec', 'group') ?? [])
    const own = groupsOf(MANIFEST).filter((group) => group === 'clarion.dev')
    // Argo CD would prune the CRDs if the next rendering left them out.
    for (const served of [METALLB_SERVED, ALL_SERVED])
      assert.deepEqual(groupsOf(await render({ crds: { ...crds, clarion: true } }, served)), own)
    assert.deepEqual(groupsOf(await render({ crds }, ALL_SERVED)), [])
  })

  for (const [configurationHook, served, isHook, policy] of [
    ['never', ALL_SERVED, false, 'Fail'],
    ['never', [], false, 'Fail'],
    ['auto', ALL_SERVED, false, 'Fail'],
    ['auto', [], true, 'Ignore'],
  ] as const) {
    test(`rendered by Argo CD with ${configurationHook}, ${served.length > 0 ? 'after' : 'before'} the CRDs, has the policy ${policy}`, async () => {
      const objects = await render(
        { configurationHook, addressPools: { lan: { spec: { addresses: ['192.0.2.0/28'] } } } },
        served,
      )
      assert.equal(at(findKind(objects, 'IPAddressPool'), 'metadata', 'annotations', 'helm.sh/hook') !== undefined, isHook)
      assert.partialDeepStrictEqual(findKind(objects, 'ValidatingWebhookConfiguration').webhooks, [
        { name: 'ipaddresspoolvalidationwebhook.metallb.io', failurePolicy: policy },
      ])
    })
  }

  test('passes the settings for GitOps to the controller', async () => {
    const objects = await render({ controller: { backupAnnotation: false, releaseDelaySeconds: 900 } })
    assert.partialDeepStrictEqual(readFlags(findKind(objects, 'Deployment')), {
      'backup-annotation': false,
      'release-delay-seconds': 900,
    })
  })

  for (const [what, values, why] of REFUSED_VALUES) test(`refuses ${what}`, () => assert.rejects(render(values), why))

  for (const [what, values, expected] of WARNED_VALUES) {
    test(`warns about ${what}, in the rendered text and in the notes`, async () => {
      const { out, said } = await helm.run('install', 'clarion', values, ['--dry-run=client'])
      const [comment, note = '', ...others] = out.match(/^(# )?Warning: .*/gm) ?? []
      assert.deepEqual([comment, others], [`# ${note}`, []], said)
      assert.ok(note.includes(expected), note)
    })
  }
})

const findKind = (objects: readonly PlainObject[], kind: string): PlainObject =>
  objects.find((one) => one.kind === kind) ?? assert.fail(`there is no ${kind}`)

/** The flags as the program reads them from its arguments and its environment. */
function readFlags(workload: PlainObject): object {
  const { container } = podOf(workload)
  const read = workload.kind === 'Deployment' ? controllerFlags : speakerFlags
  const parsed = read('1.2.3', [container.args].flat().map(String), envOf(container, FIELDS))
  if ('exit' in parsed) assert.fail(parsed.text)
  assert.deepEqual(parsed.warnings, [])
  return parsed.values
}

/** A workload with the defaults of Kubernetes, and without the fields that contain the name of the release. */
function describeWorkload(workload: PlainObject): object {
  const { spec, container } = podOf(workload)
  const probes = ['startupProbe', 'livenessProbe', 'readinessProbe'].map((name) => [
    name,
    Object.assign({ initialDelaySeconds: 0, successThreshold: 1 }, container[name]),
  ])
  return {
    rollout: ['replicas', 'revisionHistoryLimit', 'minReadySeconds', 'updateStrategy'].map((key) => at(workload, 'spec', key)),
    annotations: at(workload, 'spec', 'template', 'metadata', 'annotations'),
    pod: { ...spec, containers: [spec.containers].flat().length },
    container: {
      ...container,
      ...Object.fromEntries(probes),
      image: textAt(container, 'image')?.split('/').at(-1),
      args: null,
      env: null,
    },
    flags: { ...readFlags(workload), deployment: null, 'ml-labels': null },
  }
}
