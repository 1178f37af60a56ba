/** `clarion plan --node-failure` agrees with what a client sees when that node loses power. One death tests all kinds of Service. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { eventually } from '@clarion/lab/machine/eventually'
import type { NodeFailure, Outcome } from '../../packages/diagnosis/src/prediction/outage.ts'
import { CLARION } from '../apiserver/support/clarion.ts'
import type { KubeCluster } from './cluster.ts'
import { findAddressOf, measurePowerCut, UNTIL_NOTICED_MS } from './connections/power-cut.ts'
import { installChart, LAN_POOL, openSite, waitForPods } from './connections/site.ts'
import { type Harm, NEW_PER_SECOND } from './connections/traffic.ts'
import { WEB_IMAGE } from './images.ts'
import { outputOf } from './output-of.ts'
import { assertDoctorPasses } from './shell.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

const LOCAL = { externalTrafficPolicy: 'Local' }
const SAME_NODE = { trafficDistribution: 'PreferSameNode' }
/** A workload has one pod on each of these nodes. Early marking covers only the namespace `marked`. */
const WORKLOADS = {
  'default/all': ['n1', 'n2', 'n3'],
  'default/pair': ['n1', 'n2'],
  'default/single': ['n1'],
  'marked/all': ['n1', 'n2', 'n3'],
  'marked/needed': ['n1', 'n2'],
}
/** n1 dies. */
const KINDS: readonly (readonly [name: string, workload: keyof typeof WORKLOADS, owner: string, spec: object, Outcome])[] = [
  ['local', 'default/all', 'n1', LOCAL, 'BackWithinSecond'],
  ['local-elsewhere', 'default/all', 'n2', LOCAL, 'Unaffected'],
  ['same-node', 'default/all', 'n1', SAME_NODE, 'BackWithinSecond'],
  ['same-node-without-pod', 'default/pair', 'n3', SAME_NODE, 'ShareFailsUntilNoticed'],
  ['defaults', 'default/all', 'n2', {}, 'ShareFailsUntilNoticed'],
  ['marked', 'marked/all', 'n1', {}, 'ShareFailsUntilMarked'],
  ['spared', 'marked/needed', 'n2', {}, 'ShareFailsUntilNoticed'],
  ['published', 'default/all', 'n2', { publishNotReadyAddresses: true }, 'ShareFailsUntilNodeReturns'],
  ['one-pod', 'default/single', 'n2', {}, 'DownUntilPodReplaced'],
  ['one-node', 'default/all', 'n1', {}, 'NoOtherNode'],
  ['fixed', 'default/pair', 'n1', {}, 'BackWithinSecond'],
]
const ADVERTISEMENTS = `${LAN_POOL.replace('[lan]}', '[lan], serviceSelectors: [{matchExpressions: [{key: kind, operator: NotIn, values: [one-node]}]}]}')}
---
apiVersion: metallb.io/v1beta1
kind: L2Advertisement
metadata: {name: one-node, namespace: ${NAMESPACE}}
spec: {serviceSelectors: [{matchLabels: {kind: one-node}}], nodeSelectors: [{matchLabels: {kubernetes.io/hostname: n1}}]}
`

function renderPods([key, nodes]: readonly [string, readonly string[]]): string {
  const [namespace, workload] = key.split('/')
  const containers = [{ name: 'echo', image: WEB_IMAGE }]
  const render = (nodeName: string) => {
    const metadata = { namespace, name: `${workload}-${nodeName}`, labels: { workload, node: nodeName } }
    return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec: { nodeName, containers } })
  }
  return nodes.map(render).join('')
}

function renderService(name: string, key: string, spec: object): string {
  const [namespace, workload] = key.split('/')
  const metadata = { namespace, name, labels: { kind: name } }
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Service',
    metadata,
    spec: { selector: { workload }, ports: [{ port: 7 }], ...spec },
  })
}

describe('the prediction for a dead node', { skip: whyNoKubelets() ?? false, timeout: 900_000 }, () => {
  let cluster: KubeCluster
  let predicted: ReadonlyMap<string, NodeFailure>
  let seen: ReadonlyMap<string, Harm | undefined>

  const clarion = (...args: readonly string[]) => {
    const command = ['netns', 'exec', cluster.lan.others[0]?.ns ?? '', process.execPath, CLARION]
    return outputOf('ip', [...command, ...args, '--kubeconfig', cluster.kubeconfig('admin')])
  }
  const plan = (...args: readonly string[]) => clarion('plan', '--node-failure', ...args)
  const predict = async (...args: readonly string[]) => {
    const { services }: { services: readonly NodeFailure[] } = JSON.parse(await plan(...args, '-o', 'json'))
    return new Map(services.map((one) => [one.service.split('/')[1] ?? '', one]))
  }

  before(async () => {
    cluster = await openSite('iptables')
    const { kubectl } = cluster
    await kubectl('create namespace marked')
    await installChart(cluster, {
      markPodsOfLostNodes: { enabled: true, namespaces: ['marked'] },
      speaker: { failoverReturnAfter: 2 },
    })
    await kubectl.apply(Object.entries(WORKLOADS).map(renderPods).join(''))
    await kubectl('wait pod -A -l workload --for=condition=Ready --timeout=180s')
    await waitForPods(cluster)
    await kubectl.apply(ADVERTISEMENTS)
    const addresses: string[] = []
    for (const [, , owner] of KINDS) addresses.push(findAddressOf(cluster, cluster.node(owner), addresses))
    const services = KINDS.map(([name, key, , spec], i) =>
      renderService(name, key, { type: 'LoadBalancer', loadBalancerIP: addresses[i], ...spec }),
    )
    await kubectl.apply(
      services.join('') + renderService('needs-n1', 'marked/needed', { selector: { workload: 'needed', node: 'n1' } }),
    )
    await kubectl('wait service -A -l kind,kind!=needs-n1 --for=condition=clarion.dev/Announced --timeout=120s')
    await assertDoctorPasses(cluster)

    // The operator asks for the worst node, and follows the fix.
    console.log(await plan())
    assert.match((await predict()).get('fixed')?.remedy ?? '', /^set externalTrafficPolicy: Local in the Service/)
    const explained = await clarion('explain', 'fixed')
    console.log(explained)
    assert.match(explained, /^If a node dies\n.*set externalTrafficPolicy: Local in the Service/ms)
    await kubectl.run(['patch', 'service', 'fixed', '-p', JSON.stringify({ spec: LOCAL })])
    const isSettled = async () => {
      predicted = await predict('n1')
      return KINDS.every(([name, , , , outcome]) => predicted.get(name)?.outcome === outcome)
    }
    await eventually('the expected outcomes', isSettled, 60_000).finally(async () => console.log(await plan('n1')))
    const harms = await measurePowerCut(cluster, cluster.node('n1'), addresses)
    seen = new Map(KINDS.map(([name], i) => [name, harms.get(addresses[i] ?? '')]))
  })
  after(() => cluster?.end())

  for (const [name] of KINDS)
    test(name, () => {
      const { outcome, seconds, share } = predicted.get(name) ?? assert.fail('no prediction')
      const { failed, failingMs } = seen.get(name) ?? assert.fail('no measurement')
      const [lasted, watched] = [failingMs / 1_000, UNTIL_NOTICED_MS / 1_000]
      console.log(`  figures: ${name}, ${outcome}: ${failed} connections failed in ${lasted} s`)
      if (seconds !== null && seconds <= 3) return assert.ok(lasted <= 2 * seconds, `it lasted ${lasted} s`)
      const isExpected = outcome === 'ShareFailsUntilNoticed' ? lasted > 35 && lasted < watched - 3 : lasted > watched - 3
      assert.ok(isExpected, `it lasted ${lasted} s`)
      const failing = failed / (NEW_PER_SECOND * lasted)
      assert.ok(Math.abs(failing - share) < 0.15, `a share of ${failing} failed, and not ${share}`)
    })
})
