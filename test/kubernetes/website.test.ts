/** Marking reaches the application behind a real Traefik if its namespace is listed, and a short cut destroys no pod. */
import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '@clarion/lab/machine/eventually'
import { faultsOf } from '@clarion/lab/network/faults'
import type { KubeCluster } from './cluster.ts'
import { restorePower } from './connections/power-cut.ts'
import { installChart, openSite } from './connections/site.ts'
import { LISTED, MARKING_APPLICATIONS, measureVisits, openWebsite, UNLISTED } from './connections/website.ts'
import { WEB_IMAGE } from './images.ts'
import { whyNoKubelets } from './why-no-kubelets.ts'

/** Kubernetes needs at least 40 s to notice a death. */
const UNMARKED_MS = 35_000
/** The kubelet makes a marked pod ready again within 10 s. */
const UNDONE_WITHIN_MS = 30_000
const WORKLOADS = {
  daemonset: { kind: 'DaemonSet' },
  deployment: { kind: 'Deployment', replicas: 3 },
  statefulset: { kind: 'StatefulSet', replicas: 3, podManagementPolicy: 'Parallel' },
}

/** The workload has a pod on every node, and a ClusterIP Service. */
function renderWorkload([name, { kind, ...spec }]: readonly [string, { readonly kind: string }]): string {
  const labels = { workload: name }
  const metadata = { namespace: LISTED, name, labels }
  const selector = { matchLabels: labels }
  const apart = { topologyKey: 'kubernetes.io/hostname', maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector: selector }
  const containers = [{ name: 'web', image: WEB_IMAGE, imagePullPolicy: 'Never' }]
  const template = { metadata: { labels }, spec: { containers, topologySpreadConstraints: kind === 'DaemonSet' ? [] : [apart] } }
  const workload = { apiVersion: 'apps/v1', kind, metadata, spec: { selector, template, ...spec } }
  const service = { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 80 }] } }
  return JSON.stringify(workload) + JSON.stringify(service)
}

describe('marking in the namespaces of applications', { skip: whyNoKubelets() ?? false, timeout: 1_500_000 }, () => {
  let cluster: KubeCluster

  before(async () => {
    cluster = await openSite('iptables')
    await installChart(cluster, MARKING_APPLICATIONS)
    await openWebsite(cluster, [LISTED, UNLISTED])
  })
  after(() => cluster?.end())

  test('a node dies: the listed application is back several times as soon as the other, with either policy', async () => {
    const visits = await measureVisits(cluster, cluster.node('n1'), [LISTED, UNLISTED])
    console.log(`  figures: ${JSON.stringify(visits)}`)
    for (const { namespace, policy, outageMs } of visits) {
      const isExpected = namespace === LISTED ? outageMs < UNMARKED_MS / 3 : outageMs > UNMARKED_MS
      assert.ok(isExpected, `${namespace} through ${policy} suffered for ${outageMs} ms`)
    }
    await restorePower(cluster, cluster.node('n1'))
  })

  test('a short cut during stuck updates deletes no pod, and marks only that of the Deployment', async () => {
    const { kubectl, lan } = cluster
    const listPods = async (fields: string, path: string) =>
      (await kubectl(`-n ${LISTED} get pods -l workload --field-selector=${fields} -o jsonpath={.items[*].${path}}`))
        .split(' ')
        .filter(Boolean)
    const listRunning = (path: string) => listPods('status.phase=Running', path)
    const readMarks = () =>
      kubectl(`-n ${LISTED} get events --field-selector=reason=ClarionNodeLost -o jsonpath={.items[*].involvedObject.name}`)
    await kubectl.apply(Object.entries(WORKLOADS).map(renderWorkload).join(''))
    await kubectl(`-n ${LISTED} rollout status daemonset,deployment,statefulset --timeout=300s`)
    await kubectl(`-n ${LISTED} set image daemonset,deployment,statefulset -l workload web=localhost/missing:1`)
    const isStuck = async () => (await listPods('status.phase=Pending', 'metadata.name')).length === 3
    await eventually('three new pods to be stuck', isStuck, 120_000, 1_000)

    // One of the three nodes has kept an old pod of each workload.
    const [healthy, hosts] = [await listRunning('metadata.uid'), await listRunning('spec.nodeName')]
    const node = lan.nodes.find(({ name }) => hosts.filter((host) => host === name).length === 3) ?? assert.fail(hosts.join())
    faultsOf(lan).pullCable(node)
    await eventually('a mark', async () => (await readMarks()).includes('deployment-'))
    faultsOf(lan).plugCable(node)
    await sleep(UNDONE_WITHIN_MS)
    assert.deepEqual(await listRunning('metadata.uid'), healthy)
    assert.deepEqual(await listRunning('metadata.deletionTimestamp'), [])
    assert.doesNotMatch(await readMarks(), /daemonset-|statefulset-/)
  })
})
