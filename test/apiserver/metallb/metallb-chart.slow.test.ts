/** A release of MetalLB's own chart with default values, so with frr-k8s. Ours replaces it in the release; no pods run here. */

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { HUNG_AFTER_MS } from '@clarion/lab/machine/hung'
import { type Lifetime, openLifetime } from '@clarion/lab/machine/lifetime'
import { textAt } from '../../../packages/kinds/src/plain.ts'
import { type Helm, openHelm, writeChart } from '../kubernetes/helm.ts'
import { toolPath, whyNoKubectl } from '../kubernetes/kubectl.ts'
import { type ApiServerLane, eventually, MERGE, METALLB_AT, openLane } from '../support/lane.ts'
import { listOf } from '../support/stage.ts'
import { makeObject } from './metallb.ts'
import { metallbModule, whyNoMetalLB } from './module.ts'

const APPS_AT = `/apis/apps/v1/namespaces/${NAMESPACE}`
const PEERS_AT = `/apis/metallb.io/v1beta2/namespaces/${NAMESPACE}/bgppeers`
const WEBHOOKS_AT = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations'

describe('a release of MetalLB’s chart', { skip: whyNoKubectl() ?? whyNoMetalLB() ?? false, timeout: HUNG_AFTER_MS }, () => {
  let lane: ApiServerLane
  let lifetime: Lifetime
  let theirs: Helm
  let ours: Helm
  let pool: string | undefined
  const names = async (path: string) => listOf(await lane.admin('GET', path)).map((one) => textAt(one, 'metadata', 'name'))
  const images = async () => {
    const workloads = [`${APPS_AT}/deployments`, `${APPS_AT}/daemonsets`].map((path) => lane.admin('GET', path))
    return JSON.stringify(await Promise.all(workloads)).match(/"image":"[^"]+"/g) ?? []
  }
  const answered = async (running: ReturnType<Helm['run']>) => {
    const { code, said } = await running
    assert.equal(code, 0, said)
  }

  before(async () => {
    const { source } = await metallbModule((line) => console.log(`  ${line}`))
    lane = await openLane({ bare: true })
    lifetime = openLifetime()
    theirs = openHelm(NAMESPACE, lifetime, lane.server.kubeconfig('admin'), join(source, 'charts', 'metallb'))
    ours = openHelm(NAMESPACE, lifetime, lane.server.kubeconfig('admin'), writeChart('metallb', lifetime))
    await answered(theirs.run('install', 'metallb', {}, ['--create-namespace']))
    await lane.admin('DELETE', WEBHOOKS_AT) // no pod answers them
    await eventually('its kinds to be served', async () => (await lane.ask('GET', `${METALLB_AT}/ipaddresspools`)).status === 200)
    pool = textAt(await makeObject(lane, 'IPAddressPool', 'lan', { addresses: ['192.0.2.128/25'] }), 'metadata', 'uid')
  })
  after(async () => {
    lifetime?.end()
    await lane?.end()
  })

  test('is one of MetalLB and frr-k8s', async () => {
    const all = (await images()).join()
    for (const image of ['metallb/controller', 'metallb/speaker', 'metallb/frr-k8s']) assert.ok(all.includes(image), all)
  })

  test('is not upgraded without CRDs, because Helm would delete them with all pools', async () => {
    const values = { crds: { enabled: false } }
    const { code, said } = await ours.run('upgrade', 'metallb', values, ['--reset-values'])
    assert.equal(code, 1)
    assert.match(said, /crds\.enabled=false: .* Helm would delete them and all pools/)
  })

  test('takes the chart clarion only with nameOverride, because all speakers would be replaced at once', async () => {
    const clarion = openHelm(NAMESPACE, lifetime, lane.server.kubeconfig('admin'))
    const upgrade = (nameOverride: string) => clarion.run('upgrade', 'metallb', { nameOverride }, ['--dry-run=server'])
    assert.match((await upgrade('')).said, /Use Clarion's chart metallb, or set nameOverride=metallb/)
    await answered(upgrade('metallb'))
  })

  test('is not upgraded while frr-k8s has a handwritten FRRConfiguration, even without BGP', async () => {
    const path = `/apis/frrk8s.metallb.io/v1beta1/namespaces/${NAMESPACE}/frrconfigurations`
    const spec = { nodeSelector: { matchLabels: { 'kubernetes.io/hostname': 'n1' } } }
    for (const name of ['metallb-n1', 'mine'])
      await lane.admin('POST', path, {
        apiVersion: 'frrk8s.metallb.io/v1beta1',
        kind: 'FRRConfiguration',
        metadata: { name },
        spec,
      })
    const { said } = await ours.run('upgrade', 'metallb', { bgp: { ignore: true } }, ['--reset-values'])
    assert.match(said, /would delete frr-k8s/)
    await lane.admin('DELETE', `${path}/mine`)
  })

  test('becomes ours by one upgrade: no program of MetalLB’s is left, and the pool is the same', async () => {
    await answered(ours.run('upgrade', 'metallb', {}, ['--reset-values']))
    assert.deepEqual(await names(`${APPS_AT}/deployments`), ['metallb-controller'])
    assert.deepEqual(await names(`${APPS_AT}/daemonsets`), ['metallb-speaker'])
    assert.ok(
      (await images()).every((image) => /clarion/.test(image)),
      (await images()).join(),
    )
    assert.equal(textAt(await lane.admin('GET', `${METALLB_AT}/ipaddresspools/lan`), 'metadata', 'uid'), pool)
    assert.deepEqual(await names(WEBHOOKS_AT), ['metallb-webhook-configuration'])
  })

  test('becomes MetalLB’s again by another upgrade, which leaves annotated pools of the values', async () => {
    await lane.admin('DELETE', WEBHOOKS_AT) // no pod answers them
    const values = {
      controller: { webhookMode: 'disabled' },
      addressPools: { lan: { spec: { addresses: ['192.0.2.128/25'] } } },
    }
    await answered(ours.run('upgrade', 'metallb', values, ['--reset-values', '--take-ownership']))
    const annotations = { 'helm.sh/resource-policy': 'keep' }
    await lane.admin('PATCH', `${METALLB_AT}/ipaddresspools/lan`, { metadata: { annotations } }, MERGE)
    await answered(theirs.run('upgrade', 'metallb', {}, ['--reset-values']))
    assert.equal(textAt(await lane.admin('GET', `${METALLB_AT}/ipaddresspools/lan`), 'metadata', 'uid'), pool)
    assert.ok((await images()).every((image) => !/clarion/.test(image)))
  })

  test('with peers is upgraded only after the printed command, which keeps every object of frr-k8s', async () => {
    const kubeconfig = lane.server.kubeconfig('admin')
    const kubectl = (args: readonly string[], input = '') =>
      execFileSync(toolPath('kubectl'), ['--kubeconfig', kubeconfig, '--cache-dir', lane.server.folder, ...args], { input })
    await lane.admin('DELETE', `${WEBHOOKS_AT}/metallb-webhook-configuration`) // no pod answers it
    const spec = { myASN: 64_512, peerASN: 64_513, peerAddress: '192.0.2.1' }
    const peer = { apiVersion: 'metallb.io/v1beta2', kind: 'BGPPeer', metadata: { name: 'router' }, spec }
    await eventually('the peer to be accepted', async () => (await lane.ask('POST', PEERS_AT, peer)).status === 201)
    const upgrade = (...more: readonly string[]) => ours.run('upgrade', 'metallb', {}, ['--reset-values', ...more])

    await answered(upgrade('--dry-run=server', '--set', 'bgp.ignore=true'))
    const { code, said } = await upgrade()
    assert.equal(code, 1)
    kubectl(/^kubectl (.*)/m.exec(said)?.[1]?.split(' ') ?? assert.fail(said))
    await answered(upgrade())

    const documents = (await theirs.run('template', 'metallb')).out.split(/^---$/m)
    const ofFrrK8s = documents.filter((text) => text.includes('# Source: metallb/charts/frr-k8s/'))
    assert.ok(ofFrrK8s.length > 10)
    kubectl(['get', '-n', NAMESPACE, '-f', '-'], ofFrrK8s.join('---')) // fails if one is missing
  })
})
