/** Marking reads all slices of a namespace, which must not be repeated for each of its Services. */
import type { ApiClient, ApiRequest } from '@clarion/kube'
import { expect, test } from '@jest/globals'
import { findLostPods } from '../../../../diagnosis/src/checks/cluster/lost-pods.ts'
import type { ClusterConnection } from '../../../../diagnosis/src/cluster/connection.ts'
import { decideCluster } from '../../../../diagnosis/src/cluster/decide.ts'
import type { InstalledProgram } from '../../../../diagnosis/src/cluster/installation.ts'
import { advertisementYaml, nodeYaml, poolYaml, testCluster } from '../../../../diagnosis/src/cluster/testing/test-cluster.ts'
import type { Evidence } from '../../../../diagnosis/src/evidence/evidence.ts'
import type { NodeFailure } from '../../../../diagnosis/src/prediction/outage.ts'
import { ENDPOINT_SLICE_CONTROLLER, fetchBackends } from '../../../../diagnosis/src/prediction/read-backends.ts'
import { type NodeFailureOptions, planNodeFailure } from './node-failure.ts'

const NODES = ['n1', 'n2', 'n3']
/** Linear work takes ten times as long for ten times the Services, and quadratic work a hundred times. */
const MAX_GROWTH = 30

/** Each Service has a pod on every node, and marking is on. */
async function openCluster(count: number): Promise<ClusterConnection> {
  const metadataOf = (i: number) => ({
    name: `s${i}`,
    namespace: 'shop',
    labels: { 'kubernetes.io/service-name': `s${i}`, 'endpointslice.kubernetes.io/managed-by': ENDPOINT_SLICE_CONTROLLER },
  })
  const services = Array.from({ length: count }, (_, i) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadataOf(i),
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
    status: { loadBalancer: { ingress: [{ ip: `198.18.${i >> 8}.${i & 255}` }] } },
  }))
  const endpointslices = services.map(({ metadata }) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata,
    addressType: 'IPv4',
    endpoints: NODES.map((nodeName) => {
      const name = `${metadata.name}-${nodeName}`
      return { addresses: ['192.0.2.9'], nodeName, targetRef: { kind: 'Pod', name, uid: name } }
    }),
  }))
  const lists: Readonly<Record<string, readonly object[]>> = { services, endpointslices }
  const request = async ({ path }: ApiRequest) => ({
    ok: true,
    body: { metadata: {}, items: lists[/(\w+)(\?|$)/.exec(path)?.[1] ?? ''] ?? [] },
  })
  const flags = new Map(Object.entries({ 'ml-labels': 'app', 'mark-pods-of-lost-nodes': 'true', 'report-lost-nodes': 'true' }))
  const programs = ['speaker', 'controller'].flatMap((role) =>
    NODES.map((node) => ({ role, node, isClarion: true, labels: {}, flags, env: new Map() }) as unknown as InstalledProgram),
  )
  const objects = [...services, ...endpointslices].map((object) => `---\n${JSON.stringify(object)}\n`)
  const manifests = [
    poolYaml('lan', '198.18.0.0/16'),
    advertisementYaml('lan'),
    ...NODES.map((node) => nodeYaml(node)),
    ...objects,
  ]
  return testCluster(manifests.join(''), { client: { request } as ApiClient, installation: { programs, isKnown: true } })
}

async function measureCpuMs(work: () => unknown): Promise<number> {
  const before = process.threadCpuUsage()
  await work()
  const { user, system } = process.threadCpuUsage(before)
  return Math.round((user + system) / 1_000)
}

async function measure(count: number): Promise<Readonly<Record<'plan' | 'page', number>>> {
  const connection = await openCluster(count)
  const plan = await measureCpuMs(async () => {
    const { value } = await planNodeFailure(connection, { nodeFailure: true } as NodeFailureOptions)
    const { services } = value as { services: readonly NodeFailure[] }
    expect(services.filter(({ outcome }) => outcome === 'ShareFailsUntilMarked').length).toBe(count)
  })
  const views = [...connection.facts.services.values()]
  const backends = await fetchBackends(connection, connection.client as ApiClient, views)
  const known = { connection, backends, allocation: decideCluster(connection), speakers: { owners: [] } }
  const services = { announced: views, unanswered: [] }
  const evidence = { ...known, services, deadNodes: new Set(['n1']) } as unknown as Evidence
  const page = await measureCpuMs(() =>
    expect(findLostPods(evidence).filter(({ message }) => message.includes('marks its dead pods')).length).toBe(count),
  )
  return { plan, page }
}

test('with marking, the plan and the page’s check of lost pods take linear time in one namespace', async () => {
  const [few, many] = [await measure(1_000), await measure(10_000)]
  console.log(`CPU ms for 1,000 and 10,000 Services: plan ${few.plan} and ${many.plan}, page ${few.page} and ${many.page}`)
  expect(many.plan).toBeLessThan(MAX_GROWTH * few.plan)
  expect(many.page).toBeLessThan(MAX_GROWTH * few.page)
}, 600_000)
