/** An ingress controller behind a Service with policy Local, and what its updates cost a client. */
import { parse } from 'yaml'
import { readExample } from '../../handbook/example.ts'
import { waitForAddress } from '../clarion.ts'
import type { KubeCluster } from '../cluster.ts'
import { WEB_IMAGE } from '../images.ts'
import { findOwner } from './site.ts'
import { type Harm, startTraffic, type Traffic } from './traffic.ts'

/** A program that serves HTTP on port 8000. */
export interface Server {
  readonly image: string
  readonly args?: readonly string[]
  readonly pingPort: number
}

export const SMALL_SERVER: Server = { image: WEB_IMAGE, pingPort: 8000 }

/** The part of the values of Traefik's chart that decides about updates. */
export interface IngressValues {
  readonly deployment: { readonly kind: string; readonly replicas?: number; readonly lifecycle?: object | undefined }
  readonly updateStrategy: object
  readonly service: { readonly spec: object }
}

export const RECIPE: IngressValues = parse(readExample('docs/recipes.md', 'traefik-values.yaml'))

export const asDeployment = (replicas: number, sleeps: boolean): IngressValues => ({
  ...RECIPE,
  deployment: { kind: 'Deployment', replicas, lifecycle: sleeps ? RECIPE.deployment.lifecycle : undefined },
})

export interface Ingress {
  readonly cluster: KubeCluster
  readonly address: string
  readonly traffic: Traffic
}

export type IngressEvent = (ingress: Ingress) => Promise<unknown>

const WORKLOAD = 'daemonset,deployment -l app=ingress'

/** Installs the server, counts the harm of the event, and removes the server again. */
export async function measureIngress(
  cluster: KubeCluster,
  server: Server,
  values: IngressValues,
  event: IngressEvent,
): Promise<Harm> {
  const { kubectl } = cluster
  await kubectl.apply(renderIngress(server, values))
  await waitForRollout(cluster)
  await kubectl.apply(renderService(values)) // A Service that comes first starts on whichever node has a ready pod first.
  const address = await waitForAddress(kubectl, 'ingress')
  const traffic = startTraffic(cluster, [`http://${address}`])
  try {
    return await traffic.measureHarm(() => event({ cluster, address, traffic }))
  } finally {
    await traffic.stop()
    await kubectl(`delete service,${WORKLOAD}`)
    await kubectl('delete pods -l app=ingress --grace-period=1 --ignore-not-found')
  }
}

export const updateIngress: IngressEvent = async ({ cluster }) => {
  await cluster.kubectl(`rollout restart ${WORKLOAD}`)
  await waitForRollout(cluster)
}

/** In layer 2 the pod on the owner goes. */
export const scaleIngressDown: IngressEvent = async ({ cluster, address }) => {
  const { name } = (await findOwner(cluster, [address])) ?? {}
  const cheapest = 'controller.kubernetes.io/pod-deletion-cost=-1'
  if (name !== undefined) await cluster.kubectl(`annotate pods -l app=ingress --field-selector spec.nodeName=${name} ${cheapest}`)
  await cluster.kubectl('scale deployment ingress --replicas=1')
  await waitForRollout(cluster)
}

/** `rollout status` does not wait for the old pods to end. */
async function waitForRollout({ kubectl }: KubeCluster): Promise<void> {
  await kubectl(`rollout status ${WORKLOAD} --timeout=180s`)
  const ending = await kubectl('get pods -l app=ingress -o jsonpath={.items[?(@.metadata.deletionTimestamp)].metadata.name}')
  if (ending !== '') await kubectl(`wait --for=delete --timeout=90s pods ${ending}`)
}

const labels = { app: 'ingress' }
const metadata = { name: 'ingress', labels }

/** The probe and the grace period are those of Traefik's chart. No two pods of a Deployment share a node, so each update moves the IP. */
export function renderIngress({ image, args, pingPort }: Server, { deployment, updateStrategy }: IngressValues): string {
  const { kind, replicas, lifecycle } = deployment
  const httpGet = { path: '/ping', port: pingPort }
  const readinessProbe = { httpGet, failureThreshold: 1, initialDelaySeconds: 2, periodSeconds: 10, timeoutSeconds: 2 }
  const containers = [{ name: 'ingress', image, args, lifecycle, readinessProbe, resources: { requests: { cpu: '200m' } } }]
  const selector = { matchLabels: labels }
  const apart = {
    requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname', labelSelector: selector }],
  }
  const affinity = kind === 'DaemonSet' ? {} : { podAntiAffinity: apart }
  const template = { metadata: { labels }, spec: { containers, affinity, terminationGracePeriodSeconds: 60 } }
  const updates = kind === 'DaemonSet' ? { updateStrategy } : { replicas, strategy: updateStrategy }
  return JSON.stringify({ apiVersion: 'apps/v1', kind, metadata, spec: { selector, template, ...updates } })
}

function renderService({ service }: IngressValues): string {
  const spec = { type: 'LoadBalancer', selector: labels, ports: [{ port: 80, targetPort: 8000 }], ...service.spec }
  return JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec })
}
