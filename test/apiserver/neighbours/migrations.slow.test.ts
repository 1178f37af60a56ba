/** The manual's orders for leaving Cilium and kube-vip. Neither program runs: the tests imitate their writes to Services. */
import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { stringify } from 'yaml'
import type { PlanReport } from '../../../packages/cli/src/commands/plan/report.ts'
import { at, type PlainObject, textAt } from '../../../packages/kinds/src/plain.ts'
import { openPageFolder } from '../../handbook/folder.ts'
import { readCommands } from '../../kubernetes/shell.ts'
import { statusAddresses } from '../allocation/assignments.ts'
import { whyNoKubectl } from '../kubernetes/kubectl.ts'
import { FRR_K8S_CRD } from '../migration/former-objects.ts'
import { MERGE, objectOf, SERVICES_AT, serviceObject } from '../support/lane.ts'
import { ALL_SERVICES, openStage, POOLS_AT, type Stage } from '../support/stage.ts'

const OPTIONS = { skip: whyNoKubectl() ?? false, timeout: HUNG_AFTER_MS }
const FINALIZER = 'service.kubernetes.io/load-balancer-cleanup'
const readSection = (heading: string) => readCommands('docs/reference/other-load-balancers.md', heading).join('')

/** The cluster has Clarion's CRDs, but neither its controller nor a pool. The old configuration is converted. */
async function openOldCluster(t: TestContext, configuration: PlainObject) {
  const stage = await openStage(['198.51.100.0/28'])
  t.after(() => stage.end())
  await stage.lane.admin('DELETE', `${POOLS_AT}/web`)
  const folder = openPageFolder(stage.lane.server.kubeconfig('admin'), stage.lifetime)
  const shell = async (script: string): Promise<string> => {
    const { printed, code } = await folder.run(script)
    assert.equal(code, 0, `${script}\n${printed}`)
    return printed
  }
  folder.write('old.yaml', stringify(configuration))
  await shell('clarion convert -f old.yaml > converted.yaml')
  const plan = async (more = ''): Promise<PlanReport> => JSON.parse((await folder.run(`clarion plan -o json ${more}`)).printed)
  const install = async () => (await stage.programs.controller()).log.message('leading', { within: 60_000 })
  return { stage, shell, plan, install }
}

/** Returns each IP that the status of the Service has shown since its first one, and '' for an empty status. */
function shownBy({ witness }: Stage, name: string): readonly string[] {
  const own = witness.writes.filter(({ path, object }) => path === ALL_SERVICES && textAt(object, 'metadata', 'name') === name)
  const shown = own.map(({ object }) => statusAddresses(object).join())
  return shown.slice(shown.findIndex(Boolean)).filter((ip, i, all) => ip !== all[i - 1])
}

const adopted = (stage: Stage, names: readonly string[]) =>
  stage.witness.until('Clarion to adopt all IPs', () =>
    names.every((name) => at(stage.service(name), 'metadata', 'annotations', 'metallb.io/ip-allocated-from-pool')),
  )
const changesIn = ({ changes }: PlanReport) =>
  changes.filter(({ from, to }) => from.join() !== to.join()).map(({ service }) => service)

test('from Cilium, no status changes while its operator still writes', OPTIONS, async (t) => {
  const { stage, shell, plan, install } = await openOldCluster(t, {
    apiVersion: 'cilium.io/v2',
    kind: 'CiliumLoadBalancerIPPool',
    metadata: { name: 'lan' },
    spec: { blocks: [{ cidr: '192.0.2.128/28' }] },
  })
  const ips = { plain: '192.0.2.137', pinned: '192.0.2.133', other: '192.0.2.130' }
  const writeAsOperator = async () => {
    const lastTransitionTime = '2026-01-01T00:00:00Z'
    const satisfied = {
      type: 'cilium.io/IPAMRequestSatisfied',
      status: 'True',
      reason: 'satisfied',
      message: '',
      lastTransitionTime,
    }
    for (const [name, ip] of Object.entries(ips)) {
      const status = { loadBalancer: { ingress: [{ ip }] }, conditions: [satisfied] }
      const path = `${SERVICES_AT}/${name}/status?fieldManager=cilium-operator-lb-ipam`
      await stage.lane.admin('PATCH', path, { status }, 'application/strategic-merge-patch+json')
    }
  }
  for (const name of Object.keys(ips))
    await stage.makeService(name, {}, name === 'pinned' ? { 'lbipam.cilium.io/ips': ips.pinned } : {})
  await writeAsOperator()

  await install()
  await writeAsOperator()
  assert.deepEqual(changesIn(await plan('-f converted.yaml')), [])
  await shell('kubectl apply -f converted.yaml')
  await adopted(stage, Object.keys(ips))
  await writeAsOperator()

  await stage.makeService('later')
  assert.equal(await stage.assigned('later'), '192.0.2.128')
  for (const [name, ip] of Object.entries(ips)) assert.deepEqual(shownBy(stage, name), [ip])
  assert.match((await plan()).warnings.join('\n'), /pinned.*lbipam\.cilium\.io\/ips has no effect/)
})

test('from kube-vip, Services keep their IPs, and can be deleted afterwards', OPTIONS, async (t) => {
  const { stage, shell, plan, install } = await openOldCluster(t, {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'kubevip' },
    data: { 'range-global': '192.0.2.130-192.0.2.140' },
  })
  const ips = { web: '192.0.2.135', http: '192.0.2.133', https: '192.0.2.133' }
  for (const [i, [name, ip]] of Object.entries(ips).entries()) {
    const annotations = { 'kube-vip.io/loadbalancerIPs': ip, 'kube-vip.io/vipHost': 'n1' }
    const metadata = { name, annotations, labels: { implementation: 'kube-vip' }, finalizers: [FINALIZER] }
    await stage.lane.admin('POST', SERVICES_AT, {
      ...serviceObject(name, { loadBalancerIP: ip, ports: [{ port: 80 + i }] }),
      metadata,
    })
    await stage.setStatus(name, [ip])
  }
  await stage.makeService('classed', { loadBalancerClass: 'kube-vip.io/kube-vip-class', loadBalancerIP: '192.0.2.139' })
  await stage.setStatus('classed', ['192.0.2.139'])

  await install()
  assert.equal(changesIn(await plan('-f converted.yaml')).length, 1, 'one of the sharers would lose its IP')
  const sharing = { metadata: { annotations: { 'metallb.io/allow-shared-ip': 'web' } } }
  for (const name of ['http', 'https']) await stage.lane.admin('PATCH', `${SERVICES_AT}/${name}`, sharing, MERGE)
  assert.deepEqual(changesIn(await plan('-f converted.yaml')), [])
  await shell(readSection('Change the class of a Service').replaceAll('NAME', 'classed').replace('"IP"', '"192.0.2.139"'))
  await shell('kubectl apply -f converted.yaml')
  await adopted(stage, [...Object.keys(ips), 'classed'])

  const left = async () => (await plan()).warnings.filter((warning) => warning.includes('kube-vip'))
  assert.match(
    (await left()).join('\n'),
    new RegExp(`^Service default/http, default/https, default/web: the finalizer ${FINALIZER}`, 'm'),
  )
  await shell(readSection('Migrate from kube-vip'))
  assert.deepEqual(await left(), [])
  for (const [name, ip] of Object.entries(ips)) assert.deepEqual(shownBy(stage, name), [ip])
  assert.deepEqual(shownBy(stage, 'classed'), ['192.0.2.139', '', '192.0.2.139'])
  await stage.remove('web')
  await stage.witness.until('the Service to be gone', () => stage.service('web') === undefined)
})

test('from OpenELB, a pinned Service changes its class, and no finalizer blocks the removal', OPTIONS, async (t) => {
  const group = 'network.kubesphere.io'
  const { stage, shell, plan, install } = await openOldCluster(t, {
    apiVersion: `${group}/v1alpha2`,
    kind: 'Eip',
    metadata: { name: 'lan', finalizers: ['finalizer.ipam.kubesphere.io/v1alpha1'] },
    spec: { address: '192.0.2.130-192.0.2.140', protocol: 'layer2', namespaces: ['default'], priority: 100 },
  })
  const versions = [{ ...FRR_K8S_CRD.spec.versions[0], name: 'v1alpha2' }]
  const kinds = { eips: 'Eip', bgpconfs: 'BgpConf', bgppeers: 'BgpPeer' }
  const crds = Object.keys(kinds)
    .map((plural) => `crd/${plural}.${group}`)
    .join(' ')
  for (const [plural, kind] of Object.entries(kinds)) {
    await stage.lane.admin('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name: `${plural}.${group}` },
      spec: { group, scope: 'Cluster', names: { kind, plural }, versions },
    })
  }
  await shell(`kubectl wait --for=condition=Established ${crds}; kubectl apply -f old.yaml`)
  for (const [plural, kind] of Object.entries(kinds).slice(1)) {
    const metadata = { name: 'default', finalizers: ['finalizer.lb.kubesphere.io/v1alpha1'] }
    await stage.lane.admin('POST', `/apis/${group}/v1alpha2/${plural}`, { apiVersion: `${group}/v1alpha2`, kind, metadata })
  }
  const labels = { 'eip.openelb.kubesphere.io/v1alpha2': 'lan' }
  const metadata = { name: 'web', labels, finalizers: ['finalizer.lb.kubesphere.io/v1alpha1'] }
  await stage.lane.admin('POST', SERVICES_AT, { ...serviceObject('web'), metadata })
  await stage.setStatus('web', ['192.0.2.135'])
  const restricted = { loadBalancerSourceRanges: ['198.51.100.0/24'], externalTrafficPolicy: 'Local' }
  const annotations = {
    'metallb.io/loadBalancerIPs': '192.0.2.139',
    'service.beta.kubernetes.io/load-balancer-source-ranges': '198.51.100.0/24',
  }
  const classed = await stage.makeService('classed', { loadBalancerClass: 'example.com/old', ...restricted }, annotations)
  await stage.setStatus('classed', ['192.0.2.139'])

  await install()
  assert.deepEqual(changesIn(await plan('-f converted.yaml')), [])
  await shell('kubectl apply -f converted.yaml')
  await shell(readSection('Change the class of a Service').replaceAll('NAME', 'classed').replace('"IP"', '"192.0.2.139"'))
  await adopted(stage, ['web', 'classed'])
  assert.equal(await stage.assigned('classed'), '192.0.2.139')
  const { loadBalancerClass: _, ...allOtherFields } = objectOf(classed.spec)
  assert.deepEqual(stage.service('classed')?.spec, allOtherFields)
  for (const [name, value] of Object.entries(annotations))
    assert.equal(textAt(stage.service('classed'), 'metadata', 'annotations', name), value)

  await shell(readSection('Migrate from OpenELB'))
  assert.deepEqual(shownBy(stage, 'web'), ['192.0.2.135'])
  await shell(`kubectl delete --timeout=30s service/web ${crds}`)
})
