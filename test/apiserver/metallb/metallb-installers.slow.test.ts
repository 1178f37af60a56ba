/** `clarion plan` meets MetalLB's objects as installers leave them, and kubectl runs its steps. No pod runs here. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import type { Migration } from '../../../packages/cli/src/commands/plan/report.ts'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { openPageFolder, type PageFolder } from '../../handbook/folder.ts'
import { readCommands } from '../../kubernetes/shell.ts'
import { writeChart } from '../kubernetes/helm.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type ApiServerLane, openLane } from '../support/lane.ts'
import { listOf } from '../support/stage.ts'
import { manifestFile } from './manifest.ts'
import { METALLB_VERSION, metallbModule, OLD_METALLB_VERSION, whyNoMetalLB } from './module.ts'
import { copyCommands, omitSpared } from './printed-steps.ts'

const ODD_TEXT = "it's $(odd) `text`\nresources: [none]\u2028# yes"
const EDITED = `namespace: edge
resources: [metallb.yaml, more.yaml]
labels: [{pairs: {team: 'on'}, includeSelectors: true}]
patches:
  - patch: |
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: speaker, namespace: metallb-system}
      spec:
        template:
          spec:
            priorityClassName: system-cluster-critical
            nodeSelector: {edge: 'yes'}
            tolerations: [{key: dedicated, operator: Exists}]
            volumes: [{name: memberlist, secret: {secretName: own-key}}, {name: logs, emptyDir: {}}]
            containers:
              - {name: shipper, image: shipper, volumeMounts: [{name: logs, mountPath: /logs}]}
              - name: speaker
                args: [--port=9130, --lb-class=example.com/edge, --ml-bindport=7947]
                resources: {limits: {cpu: 100m, memory: 100Mi}}
  - target: {kind: DaemonSet}
    patch: |
      - {op: test, path: /spec/template/spec/containers/1/name, value: speaker}
      - op: replace
        path: /spec/template/spec/containers/1/ports
        value:
          - {name: metricshttps, containerPort: 9130, hostPort: 9130}
          - {name: memberlist-tcp, containerPort: 7947, hostPort: 7947}
          - {name: memberlist-udp, containerPort: 7947, hostPort: 7947, protocol: UDP}
  - target: {kind: Deployment}
    patch: |
      - {op: replace, path: /metadata/name, value: edge-controller}
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --lb-class=example.com/edge}
  - target: {kind: ValidatingWebhookConfiguration}
    patch: '[{"op": "replace", "path": "/metadata/name", "value": "validating-webhook-configuration"}]'
  - target: {kind: RoleBinding, name: pod-lister}
    patch: '[{"op": "replace", "path": "/roleRef/name", "value": "own-role"}]'
`
const DENY = '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}'

describe('clarion plan and MetalLB’s installers', {
  skip: whyNoKubectl() ?? whyNoMetalLB() ?? false,
  timeout: HUNG_AFTER_MS,
}, () => {
  let lane: ApiServerLane
  let lifetime: Lifetime
  let folder: PageFolder
  const shell = async (script: string): Promise<string> => {
    const { printed, code } = await folder.run(script)
    assert.equal(code, 0, `${script}\n${printed}`)
    return printed
  }
  const get = async (kinds: string): Promise<readonly PlainObject[]> =>
    listOf(JSON.parse(await shell(`kubectl get -A ${kinds} -o json`)))
  const readMigration = async (): Promise<Migration> => JSON.parse(await shell('clarion plan -o json')).migration
  const runSteps = (commands: readonly string[]) => shell(commands.filter((one) => !one.includes('rollout status')).join('\n'))
  /** The plan finds an installation by its pods. */
  const createPods = async () => {
    for (const one of await get('deployments,daemonsets')) {
      const { metadata, spec } = at(one, 'spec', 'template') as { metadata: PlainObject; spec: PlainObject }
      await lane.admin('POST', `/api/v1/namespaces/${textAt(one, 'metadata', 'namespace')}/pods`, {
        metadata: { ...metadata, generateName: 'pod-' },
        spec,
      })
    }
  }
  const readContent = async () => (await get('deployments,daemonsets,networkpolicies,services')).map(({ spec }) => spec)
  const assertNoWarning = async () => {
    const { differences, steps } = await readMigration()
    assert.deepEqual(differences, [])
    assert.notEqual(steps.length, 0)
  }

  beforeEach(async () => {
    lane = await openLane({ bare: true })
    lifetime = openLifetime()
    folder = openPageFolder(lane.server.kubeconfig('admin'), lifetime, { withinMs: 180_000 })
  })
  afterEach(async () => {
    lifetime?.end()
    await lane?.end()
  })

  for (const version of [METALLB_VERSION, OLD_METALLB_VERSION] as const) {
    test(`the manifests of ${version} cause no warning, and the manual’s commands replace them`, async () => {
      const module = await metallbModule(console.log, version)
      for (const mode of ['native', 'frr'] as const) {
        await shell(`kubectl apply -f ${manifestFile(module, mode)}`)
        await createPods()
        await assertNoWarning()
      }
      await runSteps(
        readCommands('docs/from-metallb.md', 'Migrate a manifest installation').map((one) =>
          one.replace('--kustomization', '$& --image registry.example/clarion'),
        ),
      )
      const images = await shell('kubectl get -A deployments,daemonsets -o jsonpath={..image}')
      assert.match(images, /^(registry\.example\/clarion:\S+ ?){2}$/)
      const again = await folder.run('clarion plan --snapshot')
      assert.deepEqual([again.code, /already runs Clarion/.test(again.printed)], [2, true])
    })

    test(`the chart of ${version} causes no warning, gets no kustomization, and returns by the steps`, async () => {
      const { source } = await metallbModule(console.log, version)
      await shell(`helm install lb ${join(source, 'charts', 'metallb')} -n networking --create-namespace`)
      await createPods()
      await assertNoWarning()
      assert.equal((await folder.run('clarion plan --kustomization')).code, 2)

      const listObjects = () =>
        shell('kubectl get -A -o name crds,clusterroles,roles,deployments,daemonsets,validatingadmissionpolicies')
      const before = await listObjects()
      const printed = await shell('clarion plan')
      assert.doesNotMatch(printed, /^Warning/m)
      await runSteps([`install -D -t release/charts ${writeChart('metallb', lifetime)}`, ...copyCommands(printed, 'To migrate:')])
      assert.match(
        await shell('kubectl get -A deployments,daemonsets -o jsonpath={..image}'),
        /^(registry\.example\/clarion:\S+ ?){2}$/,
      )
      await runSteps([`FORMER_CHART=${join(source, 'charts', 'metallb')}`, ...copyCommands(printed, 'To go back:')])
      assert.equal(omitSpared(await listObjects(), before), before)
    })
  }

  test('the steps keep every edit, remove FRR and an old webhook, and lead back to the same objects', async () => {
    folder.write('kustomization.yaml', EDITED)
    folder.write('more.yaml', DENY)
    await shell(`cp ${manifestFile(await metallbModule(console.log), 'frr')} metallb.yaml
      kubectl apply --server-side --field-manager=installer -k . && rm kustomization.yaml`)
    const note = { spec: { template: { metadata: { annotations: { 'example.com/note': ODD_TEXT } } } } }
    await lane.admin('PATCH', '/apis/apps/v1/namespaces/edge/daemonsets/speaker', note, 'application/merge-patch+json')
    await createPods()
    const before = await readContent()
    const { printed, code } = await folder.run('clarion plan')
    assert.equal(code, 1, printed)

    await runSteps(copyCommands(printed, 'To migrate:'))
    const ofSpeaker = (path: string) => shell(`kubectl -n edge get daemonset speaker -o 'jsonpath={.spec.template.${path}}'`)
    for (const [path, expected] of Object.entries({
      'metadata.annotations.example\\.com/note': ODD_TEXT,
      'spec.containers[*].name': 'speaker shipper',
      'spec.initContainers': '',
      'spec.nodeSelector.edge': 'yes',
      'spec.tolerations[*].key': 'dedicated',
      'spec.priorityClassName': 'system-cluster-critical',
      'spec.volumes[*].secret.secretName': 'own-key',
      'spec.volumes[*].configMap.name': 'metallb-excludel2 metallb-memberlist-config',
      'spec.containers[0].resources.limits': '{"memory":"144Mi"}',
      'spec.containers[0].ports[*].containerPort': '9130 7947 7947',
      'spec.containers[0].args[2:]': '--lb-class=example.com/edge --port=9130 --ml-bindport=7947',
    }))
      assert.equal(await ofSpeaker(path), expected, path)
    const names = async (kinds: string) => (await get(kinds)).map((one) => textAt(one, 'metadata', 'name'))
    assert.deepEqual(await names('deployments,validatingwebhookconfigurations,networkpolicies'), [
      'edge-controller',
      'metallb-webhook-configuration',
      'clarion-webhook',
      'deny',
    ])
    await shell(`kubectl -n edge auth can-i list ipaddresspools --as=system:serviceaccount:edge:speaker
      kubectl -n edge auth can-i get deployment/edge-controller --as=system:serviceaccount:edge:controller`)
    assert.doesNotMatch(await shell('kubectl kustomize .'), /: metallb-system$/m)

    await runSteps(copyCommands(printed, 'To go back:'))
    assert.deepEqual(await readContent(), before)
    assert.deepEqual(await names('validatingwebhookconfigurations'), ['validating-webhook-configuration'])
  })

  test('names missing permissions, and then prints no steps and no kustomization', async () => {
    await shell(`kubectl apply -f ${manifestFile(await metallbModule(console.log))} -f kustomize/base/rbac-view.yaml
      kubectl create clusterrolebinding viewers --clusterrole=clarion-view --group=system:authenticated
      kubectl -n ${NAMESPACE} create rolebinding viewers --role=clarion-view --group=system:authenticated`)
    await createPods()
    const plan = `clarion plan --kubeconfig ${lane.server.kubeconfig('viewer')}`
    const printed = await shell(plan)
    assert.match(printed, /^Not checked: MetalLB's DaemonSet objects: .*forbidden/m)
    assert.doesNotMatch(printed, /kubectl apply|HelmChart/)
    assert.equal((await folder.run(`${plan} --kustomization`)).code, 2)
  })
})
