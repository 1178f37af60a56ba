/**
 * MetalLB as `helm install` runs it without values: beside each speaker a pod of frr-k8s with FRR, even if only layer 2 is used. Those pods
 * need kubelets, and so root. This machine's FRR stands in for the chart's.
 */
import { NAMESPACE } from '@clarion/lab/cluster/manifests'
import { FULL, kubernetesBinaries } from '../../test/apiserver/kubernetes/binaries.ts'
import { metallbModule } from '../../test/apiserver/metallb/module.ts'
import { type KubeCluster, openCluster } from '../../test/kubernetes/cluster.ts'
import { bringFrrK8s, buildFrrK8s, whyNoFrrK8s } from '../../test/kubernetes/frr-k8s.ts'
import { openClusterHelm } from '../../test/kubernetes/helm.ts'
import { buildImages, WEB_IMAGE } from '../../test/kubernetes/images.ts'
import { bringImages, chartOf, configure } from '../../test/kubernetes/metallb.ts'
import { whyNoKubelets } from '../../test/kubernetes/why-no-kubelets.ts'
import type { Installation, Workload } from './weigh.ts'

const READY_WITHIN_MS = 600_000

export const whyNoDefaultChart = (): string | undefined => whyNoKubelets() ?? whyNoFrrK8s()

/** The nodes' images are made from dist/, so the bundles must be built first. */
export async function buildDefaultChart(): Promise<void> {
  await kubernetesBinaries(console.error, FULL)
  await buildFrrK8s(console.error)
  await buildImages()
}

/** Resolves when `services` Services are announced. */
export async function installDefaultChart(services: number): Promise<Installation & { end(): Promise<void> }> {
  const module = await metallbModule(console.error)
  const cluster = await openCluster('nftables', { hasDefaultTimers: true })
  const helm = openClusterHelm(cluster, NAMESPACE)
  await bringImages(cluster, module)
  await bringFrrK8s(cluster, await helm(`template ${chartOf(module)}`))
  await helm(`install metallb ${chartOf(module)} --create-namespace --wait --timeout ${READY_WITHIN_MS}ms`)
  await configure(cluster)
  await announceServices(cluster, services)
  return {
    name: 'MetalLB, default chart',
    controller: await findPods(cluster, 'controller'),
    speaker: await findPods(cluster, 'speaker'),
    frr: await findPods(cluster, 'frr-k8s'),
    end: () => cluster.end(),
  }
}

async function announceServices({ kubectl }: KubeCluster, count: number): Promise<void> {
  const pod = `{apiVersion: v1, kind: Pod, metadata: {name: web, labels: {app: web}}, spec: {containers: [{name: web, image: '${WEB_IMAGE}'}]}}`
  const writeService = (n: number): string =>
    `{apiVersion: v1, kind: Service, metadata: {name: lb-${n}}, spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}}`
  await kubectl.apply([pod, ...Array.from({ length: count }, (_, n) => writeService(n))].join('\n---\n'))
  const listStatuses = ['-n', NAMESPACE, 'get', 'servicel2statuses', '-o', 'name']
  const isComplete = (text: string): boolean => text.match(/^servicel2status/gm)?.length === count
  await kubectl.until('the announcements of MetalLB’s default chart', listStatuses, isComplete, READY_WITHIN_MS)
}

async function findPods(cluster: KubeCluster, component: string): Promise<readonly Workload[]> {
  const columns = 'custom-columns=UID:.metadata.uid,NODE:.spec.nodeName'
  const listed = await cluster.kubectl(
    `-n ${NAMESPACE} get pods -l app.kubernetes.io/component=${component} --no-headers -o ${columns}`,
  )
  const pods = listed.split('\n').filter(Boolean)
  if (pods.length === 0) throw new Error(`MetalLB’s default chart has no pod of ${component}`)
  return pods.map((line) => {
    const [uid = '', node = ''] = line.split(/\s+/)
    return cluster.node(node).machine.cgroup.findPod(uid)
  })
}
