/**
 * What the visitor of a website sees when a node loses power. Traefik and each application have a pod on every node:
 *
 *     visitor ──► LoadBalancer Service, Cluster or Local ──► Traefik ──► the endpoints of the application's ClusterIP Service
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { epoch } from '@clarion/lab/instruments/epoch'
import { eventually } from '@clarion/lab/machine/eventually'
import type { LogLine } from '@clarion/lab/machine/log-lines'
import { nodeProgram, start } from '@clarion/lab/machine/processes'
import type { KubeCluster, KubeNode } from '../cluster.ts'
import { PAUSE_IMAGE } from '../containerd.ts'
import { WEB_IMAGE } from '../images.ts'
import { RECIPE, renderIngress } from './ingress.ts'
import { cutPower, findAddressOf, UNTIL_NOTICED_MS } from './power-cut.ts'
import { findOwner, LAN_POOL, waitForPods } from './site.ts'
import { bringTraefik, TRAEFIK } from './traefik.ts'

export const REQUESTS_PER_SECOND = 10
export const POLICIES = ['Cluster', 'Local'] as const
/** Each of these namespaces has one application. */
export const [LISTED, UNLISTED] = ['shop', 'blog']
/** The Helm values with which marking covers the application in LISTED. */
export const MARKING_APPLICATIONS = { markPodsOfLostNodes: { enabled: true, clusterIPNamespaces: [LISTED] } }

/** A controller that has missed a node needs one of its routine probes, every 10 s, before it believes that node's next death. */
const CALM_MS = 11_000
const READY_WITHIN_MS = 600_000

/** What the visitors of one application saw, through the ingress's Service with one policy. */
export interface Visits {
  readonly policy: (typeof POLICIES)[number]
  readonly namespace: string
  readonly failed: number
  /** The number of requests that were answered after more than a second. */
  readonly slow: number
  /** The time from the power cut to the request after the last failed or slow one, or 0. */
  readonly outageMs: number
}

function renderApplication(namespace: string): string {
  const labels = { app: 'application' }
  const metadata = { namespace, name: 'application', labels }
  const selector = { matchLabels: labels }
  const apart = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: selector }]
  const pod = {
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } },
    containers: [{ name: 'application', image: WEB_IMAGE, readinessProbe: { httpGet: { port: 8000 }, timeoutSeconds: 5 } }],
  }
  const backend = { service: { name: 'application', port: { number: 8000 } } }
  const rules = [{ host: namespace, http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }]
  return renderAll([
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: { replicas: 3, selector, template: { metadata: { labels }, spec: pod } },
    },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 8000 }] } },
    { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', metadata, spec: { rules } },
  ])
}

const renderAll = (objects: readonly object[]): string => objects.map((object) => JSON.stringify(object)).join('')

/** Installs Traefik and the applications. The load balancer must be running. */
export async function openWebsite(cluster: KubeCluster, namespaces: readonly string[]): Promise<void> {
  await bringTraefik(cluster)
  await cluster.kubectl.apply(renderIngress(TRAEFIK, RECIPE) + namespaces.map(renderApplication).join(''))
  await waitForPods(cluster)
  await cluster.kubectl.apply(LAN_POOL)
}

/** Adds pods in LISTED to the node. Each has a ClusterIP Service of its own, whose second endpoint is one pod on another node. */
export async function crowdNode({ kubectl, nodes }: KubeCluster, crowded: KubeNode, count: number): Promise<void> {
  const names = Array.from({ length: count }, (_, i) => `a${i}`)
  const renderPod = (name: string, node: KubeNode | undefined, services: readonly string[]) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: LISTED, name, labels: Object.fromEntries(services.map((service) => [service, 'true'])) },
    spec: { nodeName: node?.host.name, automountServiceAccountToken: false, containers: [{ name: 'idle', image: PAUSE_IMAGE }] },
  })
  const renderService = (name: string) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: LISTED, name },
    spec: { selector: { [name]: 'true' }, ports: [{ port: 80 }] },
  })
  const spare = renderPod(
    'spare',
    nodes.find((node) => node !== crowded),
    names,
  )
  await kubectl.apply(renderAll([spare, ...names.flatMap((name) => [renderPod(name, crowded, [name]), renderService(name)])]))
}

/** Cuts the power of a node that also owns the ingress's addresses, and watches until Kubernetes has noticed. The node stays off. */
export async function measureVisits(
  cluster: KubeCluster,
  dying: KubeNode,
  namespaces: readonly string[],
): Promise<readonly Visits[]> {
  await waitForAllPods(cluster)
  const addresses = await exposeIngress(cluster, dying)
  const sites = POLICIES.flatMap((policy, i) =>
    namespaces.map((namespace) => ({ policy, namespace, site: `${namespace}@${addresses[i]}` })),
  )
  const program = nodeProgram(join(import.meta.dirname, 'visitor.ts'), [
    `${REQUESTS_PER_SECOND}`,
    ...sites.map(({ site }) => site),
  ])
  const { log, tell, kill } = start({ name: 'visitor', host: cluster.lan.client, urgent: true, ...program }, cluster.lifetime)
  const awaitRequests = () => {
    tell('check')
    return log.message('checked', { within: READY_WITHIN_MS, since: log.mark() })
  }
  try {
    await awaitRequests()
    const isCalm = async () => epoch() - (log.lines.at(-1)?.at ?? 0) > CALM_MS
    await eventually('all requests to work', isCalm, READY_WITHIN_MS)
    const isOwner = async () => (await findOwner(cluster, addresses)) === dying.host
    await eventually(`${dying.host.name} to own the addresses`, isOwner)
    const [since, cutAt] = [log.mark(), epoch()]
    await Promise.all([cutPower(cluster, dying), sleep(UNTIL_NOTICED_MS)])
    await awaitRequests()
    const linesOf = (site: string) => log.lines.slice(since).filter(({ fields }) => fields.site === site)
    return sites.map(({ policy, namespace, site }) => ({ policy, namespace, ...countHarm(site, linesOf(site), cutAt) }))
  } finally {
    await kill()
  }
}

async function waitForAllPods({ kubectl }: KubeCluster): Promise<void> {
  const isReady = async () => {
    const states = await kubectl('get pods -A -o jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}')
    const names = await kubectl('get pods -A -o name')
    return states.split(' ').filter((state) => state === 'True').length === names.trim().split('\n').length
  }
  await eventually('all pods to be ready', isReady, READY_WITHIN_MS, 2_000)
}

/** The addresses of earlier runs. One that has moved would not return to the node. */
const usedAddresses = new WeakMap<KubeCluster, readonly string[]>()

/** Gives Traefik a new Service with each policy, and returns their addresses, for which the node comes first. */
async function exposeIngress(cluster: KubeCluster, owner: KubeNode): Promise<readonly string[]> {
  const { kubectl } = cluster
  await kubectl('delete service -l app=ingress')
  const addresses: string[] = []
  for (const policy of POLICIES) {
    const used = usedAddresses.get(cluster) ?? []
    const loadBalancerIP = findAddressOf(cluster, owner, used)
    usedAddresses.set(cluster, [...used, loadBalancerIP])
    addresses.push(loadBalancerIP)
    const labels = { app: 'ingress' }
    const ports = [{ port: 80, targetPort: 8000 }]
    const spec = { type: 'LoadBalancer', loadBalancerIP, externalTrafficPolicy: policy, selector: labels, ports }
    const metadata = { name: `${policy.toLowerCase()}-${used.length}`, labels }
    await kubectl.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata, spec }))
  }
  return addresses
}

/** It also prints the seconds in which requests suffered, because the figures do not tell one long outage from a straggler. */
function countHarm(site: string, lines: readonly LogLine[], cutAt: number): Pick<Visits, 'failed' | 'slow' | 'outageMs'> {
  const times = lines.map(({ fields }) => Math.round(Number(fields.at) - cutAt))
  const seconds = new Set(times.toSorted((a, b) => a - b).map((ms) => Math.floor(ms / 1_000)))
  const causes = new Set(lines.map(({ fields }) => fields.cause ?? 'slow'))
  if (lines.length > 0) console.error(`  visitor of ${site}: ${[...causes].join(', ')} in the seconds ${[...seconds].join(' ')}`)
  const slow = lines.filter(({ fields }) => fields.msg === 'slow').length
  return { failed: lines.length - slow, slow, outageMs: Math.max(0, ...times.map((ms) => ms + 1_000 / REQUESTS_PER_SECOND)) }
}
