/** The chart with a real helm on a real API server: its objects are accepted, its refusals have a reason, and a release comes and goes. */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { stringify } from 'yaml'
import type { PlainObject } from '../../../packages/kinds/src/plain.ts'
import { at, textAt } from '../../../packages/kinds/src/plain.ts'
import { type Helm, openHelm } from '../kubernetes/helm.ts'
import { toolPath, whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type ApiServerLane, eventually, MERGE, METALLB_AT, openLane } from '../support/lane.ts'
import { envOf, podOf } from '../support/manifest.ts'
import { CONFIGURATION_VALUES, RENDERED } from './chart-values.ts'
import { OPERATOR_KINDS } from './operator-kinds.ts'

/** Fields that the cluster fills in. */
const ANY_FIELD = { 'metadata.namespace': '', 'metadata.name': '', 'spec.nodeName': '', 'status.podIP': '' }
const WORKLOADS = [
  ['deployments', 'controller'],
  ['daemonsets', 'speaker'],
] as const

describe('the chart', { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lane: ApiServerLane
  let lifetime: Lifetime
  let helm: Helm

  before(async () => {
    lane = await openLane({ bare: true })
    lifetime = openLifetime()
    helm = openHelm(NAMESPACE, lifetime, lane.server.kubeconfig('admin'))
  })
  after(async () => {
    lifetime?.end()
    await lane?.end()
  })

  describe('on an empty cluster', () => {
    test('one `helm install --wait` creates programs and pools', async () => {
      const installing = helm.run('install', 'clarion', CONFIGURATION_VALUES, [
        '--create-namespace',
        '--wait',
        '--timeout',
        '60s',
      ])
      await Promise.all([...WORKLOADS.map(([kind, program]) => makeReady(kind, program)), answered(installing)])
      const pool = await lane.admin('GET', `${METALLB_AT}/ipaddresspools/lan`)
      assert.deepEqual(at(pool, 'spec', 'addresses'), ['192.0.2.128/25'])
      assert.equal((await lane.ask('GET', '/apis/clarion.dev/v1alpha1/addressreservations/web')).status, 200)
    })

    test('the first upgrade changes a pool and lists the objects that it leaves; the next deletes the objects that are missing in the values', async () => {
      const uid = await uidOf('lan')
      const { l2Advertisements: _, ...rest } = CONFIGURATION_VALUES
      const values = { ...rest, addressPools: { lan: { spec: { addresses: ['192.0.2.0/24'] } } } }
      const { code, out, said } = await helm.run('upgrade', 'clarion', values)
      assert.equal(code, 0, said)
      assert.match(out, /removed from the values but still exist.*: L2Advertisement all, L2Advertisement lan\./)
      assert.equal(await uidOf('lan'), uid)
      const pool = await lane.admin('GET', `${METALLB_AT}/ipaddresspools/lan`)
      assert.deepEqual(at(pool, 'spec', 'addresses'), ['192.0.2.0/24'])
      await answered(helm.run('upgrade', 'clarion', { ...values, addressPools: {} }))
      assert.equal((await lane.ask('GET', `${METALLB_AT}/ipaddresspools/lan`)).status, 404)
    })

    test('a rollback to the installation creates its pools again', async () => {
      await answered(helm.run('upgrade', 'clarion', CONFIGURATION_VALUES))
      await answered(helm.run('rollback', 'clarion', undefined, ['1']))
      assert.equal((await lane.ask('GET', `${METALLB_AT}/ipaddresspools/lan`)).status, 200)
    })

    test('uninstalled, it leaves the kinds and all objects that others created', async () => {
      const mine = { metadata: { name: 'mine' }, spec: { addresses: ['198.51.100.0/24'] } }
      await lane.admin('POST', `${METALLB_AT}/ipaddresspools`, {
        apiVersion: 'metallb.io/v1beta1',
        kind: 'IPAddressPool',
        ...mine,
      })
      await answered(helm.run('uninstall', 'clarion'))
      assert.equal((await lane.ask('GET', `${METALLB_AT}/ipaddresspools/mine`)).status, 200)
      assert.equal((await lane.ask('GET', `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/clarion-controller`)).status, 404)
    })
  })

  test('the first upgrade of a client-side release, as Helm 3 makes it, refuses an edit that it would drop', async () => {
    const withPool = (range: string) => ({
      controller: { webhookMode: 'disabled' },
      addressPools: { early: { spec: { addresses: [range] } } },
    })
    const readRange = async () => at(await lane.admin('GET', `${METALLB_AT}/ipaddresspools/early`), 'spec', 'addresses')
    const [narrow, wide] = ['203.0.113.0/28', '203.0.113.0/27']
    await answered(helm.run('install', 'clarion', withPool(narrow), ['--server-side=false']))
    const { code, said } = await helm.run('upgrade', 'clarion', withPool(wide))
    assert.notEqual(code, 0)
    assert.match(said, /would leave these as they are: IPAddressPool early\./)

    await answered(helm.run('upgrade', 'clarion', withPool(narrow)))
    await answered(helm.run('upgrade', 'clarion', withPool(wide)))
    assert.deepEqual(await readRange(), [wide])
    await answered(helm.run('uninstall', 'clarion'))
  })

  test('with NetBox, speakers may read only the passwords that the BGPPeers of the values and of the cluster name', async () => {
    const peerWith = (secret: string, peerAddress: string) => ({
      spec: { myASN: 64_512, peerASN: 64_500, peerAddress, passwordSecret: { name: secret } },
    })
    await lane.admin('POST', `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`, {
      apiVersion: 'metallb.io/v1beta2',
      kind: 'BGPPeer',
      metadata: { name: 'by-hand' },
      ...peerWith('in-cluster', '192.0.2.1'),
    })
    const values = {
      netbox: { url: 'https://netbox.example', tokenSecret: 'netbox-token', pools: ['lan'] },
      bgpPeers: { tor: peerWith('in-values', '192.0.2.2') },
    }
    const { code, out, said } = await helm.run('install', 'clarion', values, ['--dry-run=server'])
    assert.equal(code, 0, said)
    assert.match(out, /resourceNames: \["in-cluster","in-values"\]/)
  })

  describe('its objects are accepted by the API server', () => {
    before(() => {
      const args = ['--kubeconfig', lane.server.kubeconfig('admin'), 'apply', '-f', '-']
      assert.equal(spawnSync(toolPath('kubectl'), args, { input: OPERATOR_KINDS }).status, 0)
    })
    for (const [what, values] of Object.entries(RENDERED)) {
      test(what, async () => {
        const objects = await helm.template('clarion', values)
        assert.ok(objects.length > 0)
        const args = ['apply', '--server-side', '--force-conflicts', '--dry-run=server', '--validate=strict', '-f', '-']
        const { status, stderr } = spawnSync(toolPath('kubectl'), ['--kubeconfig', lane.server.kubeconfig('admin'), ...args], {
          input: objects.map((one) => stringify(one, { version: '1.1' })).join('---\n'),
          encoding: 'utf8',
        })
        assert.deepEqual([status, stderr], [0, ''])
      })
    }
  })

  test('it installs on a cluster that has BGPPeers', async () => {
    const spec = { myASN: 64_512, peerASN: 64_513, peerAddress: '192.0.2.1' }
    const peer = { apiVersion: 'metallb.io/v1beta2', kind: 'BGPPeer', metadata: { name: 'router' }, spec }
    const path = `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`
    await lane.admin('POST', path, peer)
    await answered(helm.run('install', 'clarion', {}, ['--dry-run=server']))
    await lane.admin('DELETE', `${path}/router`)
  })

  test('an installation by Helm on a cluster with the CRDs does not refuse its own pools', async () => {
    for (const configurationHook of ['auto', 'never']) {
      const values = { configurationHook, l2Advertisements: { new: {} } }
      const { code, out, said } = await helm.run('install', 'clarion', values, ['--dry-run=server'])
      assert.equal(code, 0, said)
      const webhooks = out.split('\n---\n').find((text) => /^kind: ValidatingWebhookConfiguration$/m.test(text))
      assert.deepEqual(new Set(webhooks?.match(/(?<=failurePolicy: '?)\w+/g)), new Set(['Ignore']))
      assert.equal(out.includes('helm.sh/hook:'), configurationHook === 'auto')
    }
  })

  test('one upgrade repairs a failed installation, and the webhooks refuse once a controller has run', async () => {
    const webhooksAt = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/metallb-webhook-configuration'
    const values = { addressPools: { repaired: { spec: { addresses: ['203.0.113.0/28'] } } } }
    const renderedPolicy = async () => {
      const { out } = await helm.run('upgrade', 'clarion', values, ['--dry-run=server'])
      return /^kind: ValidatingWebhookConfiguration$.*?failurePolicy: '?(\w+)/ms.exec(out)?.[1]
    }
    assert.equal((await helm.run('install', 'clarion', values, ['--wait', '--timeout=1s'])).code, 1)
    await answered(helm.run('upgrade', 'clarion', values))
    assert.ok(await uidOf('repaired'))

    await makeReady('deployments', 'controller')
    assert.equal(await renderedPolicy(), 'Fail')
    const working = {
      name: 'ipaddresspoolvalidationwebhook.metallb.io',
      failurePolicy: 'Fail',
      clientConfig: { caBundle: 'AAAA' },
    }
    await lane.admin('PATCH', webhooksAt, { webhooks: [working] }, 'application/strategic-merge-patch+json')
    const status = { readyReplicas: 0, availableReplicas: 0 }
    await lane.admin('PATCH', `/apis/apps/v1/namespaces/${NAMESPACE}/deployments/clarion-controller/status`, { status }, MERGE)
    assert.equal(await renderedPolicy(), 'Fail')
  })

  test('the controller creates the gossip Secret that speakers mount and may read', async () => {
    const objects = await helm.template('clarion')
    const find = (kind: string, name: string) =>
      objects.find((one) => one.kind === kind && textAt(one, 'metadata', 'name') === name)
    const [controller, speaker] = [find('Deployment', 'clarion-controller'), find('DaemonSet', 'clarion-speaker')]
    assert.ok(controller !== undefined && speaker !== undefined)
    for (const workload of [controller, speaker])
      assert.equal(envOf(podOf(workload).container, ANY_FIELD).METALLB_ML_SECRET_NAME, 'clarion-memberlist')
    assert.match(JSON.stringify(podOf(speaker).spec.volumes), /"secretName":"clarion-memberlist"/)
    const readers = objects.filter(
      ({ kind, rules }) => kind === 'Role' && JSON.stringify(rules).includes('"resourceNames":["clarion-memberlist"]'),
    )
    assert.equal(readers.length, 1)
  })

  test('the NetworkPolicy opens the port of the readiness probe where there is no other probe', async () => {
    const controller = { livenessProbe: { enabled: false }, readinessProbe: { port: 8_080 } }
    const objects = await helm.template('clarion', { controller, networkpolicies: { enabled: true } })
    const workload = objects.find(({ kind }) => kind === 'Deployment')
    assert.ok(workload !== undefined)
    assert.match(JSON.stringify(podOf(workload).container.args), /"--health-probe-port=8080"/)
    assert.match(JSON.stringify(objects.find(({ kind }) => kind === 'NetworkPolicy')), /"port":8080/)
  })

  test('a release with the name metallb has the names and selectors of MetalLB’s chart', async () => {
    const objects = await helm.template('metallb', { nameOverride: 'metallb' })
    const names = (kind: string) => objects.filter((one) => one.kind === kind).map((one) => textAt(one, 'metadata', 'name'))
    assert.deepEqual(names('Deployment'), ['metallb-controller'])
    assert.deepEqual(names('DaemonSet'), ['metallb-speaker'])
    assert.deepEqual(new Set(names('ServiceAccount')), new Set(['metallb-controller', 'metallb-speaker']))
    for (const name of ['metallb-controller', 'metallb-pod-lister']) assert.ok(names('Role').includes(name), name)
    assert.deepEqual(names('ConfigMap'), ['metallb-excludel2'])
    for (const one of objects.filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet')) {
      const component = one.kind === 'Deployment' ? 'controller' : 'speaker'
      assert.deepEqual(at(one, 'spec', 'selector', 'matchLabels'), {
        'app.kubernetes.io/name': 'metallb',
        'app.kubernetes.io/instance': 'metallb',
        'app.kubernetes.io/component': component,
      })
      assert.equal(podOf(one).spec.serviceAccountName, `metallb-${component}`)
    }
  })

  async function answered(running: ReturnType<Helm['run']>): Promise<void> {
    const { code, said } = await running
    assert.equal(code, 0, said)
  }
  const uidOf = async (pool: string) => textAt(await lane.admin('GET', `${METALLB_AT}/ipaddresspools/${pool}`), 'metadata', 'uid')
  /** No pods run here: the test writes the status that the cluster's own controllers would write. */
  async function makeReady(kind: string, program: string): Promise<void> {
    const path = `/apis/apps/v1/namespaces/${NAMESPACE}/${kind}/clarion-${program}`
    await eventually(`${path} to be there`, async () => (await lane.ask('GET', path)).status === 200)
    await lane.admin('PATCH', `${path}/status`, { status: kind === 'deployments' ? DEPLOYED : ON_NODES }, MERGE)
  }
})

const condition = (type: string, reason: string) => ({ type, reason, status: 'True', message: '' })
const DEPLOYED: PlainObject = {
  observedGeneration: 1,
  replicas: 1,
  updatedReplicas: 1,
  readyReplicas: 1,
  availableReplicas: 1,
  conditions: [condition('Available', 'MinimumReplicasAvailable'), condition('Progressing', 'NewReplicaSetAvailable')],
}
const ON_NODES: PlainObject = {
  observedGeneration: 1,
  currentNumberScheduled: 1,
  desiredNumberScheduled: 1,
  updatedNumberScheduled: 1,
  numberMisscheduled: 0,
  numberReady: 1,
  numberAvailable: 1,
}
