/** Reads the details of a Service that a diagnosis needs and the watch cache lacks: ports, source ranges, pods and workloads. */

import { setTimeout as delay } from 'node:timers/promises'
import type { ServiceView } from '@clarion/core'
import { type Cidr, parseCidr } from '@clarion/inet'
import type { Fits, MisfitsOf, V1Deployment, V1EndpointSlice, V1Pod, V1Service } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import * as z from 'zod'

const LIST_WITHIN_MS = 5_000
const MAX_PODS = 20
const MAX_WORKLOADS = 200
const RANGES_ANNOTATION = 'service.beta.kubernetes.io/load-balancer-source-ranges'
const WORKLOAD_KINDS = ['Deployment', 'StatefulSet', 'DaemonSet']

const dictionary = z.record(z.string(), z.string()).default({})
const named = z.object({ name: z.string() })
const portNumber = z.int().min(1).max(65_535)
const port = z.object({
  name: z.string().default(''),
  protocol: z.string().default('TCP'),
  appProtocol: z.string().optional(),
  port: portNumber,
  targetPort: z.union([z.number(), z.string()]),
  nodePort: portNumber.optional(),
})
const service = z.object({
  metadata: z.object({ annotations: dictionary }),
  spec: z.object({
    ports: z.array(port),
    selector: dictionary,
    loadBalancerSourceRanges: z.array(z.string()).optional(),
    sessionAffinity: z.string().optional(),
  }),
})
const slice = z.object({
  ports: z.array(port.pick({ name: true })).nullish(),
  endpoints: z.array(z.object({ addresses: z.array(z.string()) })).nullish(),
})
const pod = z.object({ metadata: z.object({ labels: dictionary }) })
const workload = z.object({ metadata: named, spec: z.object({ replicas: z.number().optional(), template: pod }) })

export type Labels = Readonly<Record<string, string>>
export type Named = Pick<ServiceView, 'namespace' | 'name'>
export type ServicePort = z.output<typeof port>

export interface ServiceSpec {
  /** The ports in ascending order, so that their order in the Service does not affect a test. */
  readonly ports: readonly ServicePort[]
  readonly selector: Labels
  readonly sourceRanges: readonly Cidr[]
  /** All connections of one client go to the same pod. */
  readonly hasAffinity: boolean
}

/**
 * Lists the objects at an API path, or returns undefined if that fails or times out. A single Service is listed too, because the
 * role clarion-view may list Services, but not get them.
 */
export type ListObjects = <T>(path: string, item: z.ZodType<T>) => Promise<readonly T[] | undefined>

/** Returns a `ListObjects` with a cache, which requests each path once. */
export function openLists(client: Pick<ApiClient, 'request'>): ListObjects {
  const answers = new Map<string, ReturnType<typeof readObjects>>()
  return async (path, item) => {
    if (!answers.has(path)) answers.set(path, readObjects(client, path))
    const answer = await Promise.race([answers.get(path), delay(LIST_WITHIN_MS, undefined, { ref: false })])
    return answer && 'objects' in answer ? z.array(item).safeParse(answer.objects).data : undefined
  }
}

export async function readSpec({ namespace, name }: Named, list: ListObjects): Promise<ServiceSpec | undefined> {
  const [object] = (await list(`/api/v1/namespaces/${namespace}/services?fieldSelector=metadata.name%3D${name}`, service)) ?? []
  if (object === undefined) return undefined
  const ranges = object.spec.loadBalancerSourceRanges ?? object.metadata.annotations[RANGES_ANNOTATION]?.split(',') ?? []
  return {
    ports: object.spec.ports.sort((a, b) => a.port - b.port),
    selector: object.spec.selector,
    sourceRanges: ranges.flatMap((text) => parseCidr(text.trim()) ?? []),
    hasAffinity: object.spec.sessionAffinity === 'ClientIP',
  }
}

export function pathOfSlices({ namespace, name }: Named): string {
  const query = new URLSearchParams({ labelSelector: `kubernetes.io/service-name=${name}` })
  return `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?${query}`
}

const listSlices = async (view: Named, list: ListObjects): Promise<readonly z.output<typeof slice>[]> =>
  (await list(pathOfSlices(view), slice)) ?? []

export async function endpointsLackPort(view: Named, wanted: ServicePort, list: ListObjects): Promise<boolean> {
  const slices = await listSlices(view, list)
  return slices.length > 0 && !slices.some(({ ports }) => ports?.some((slicePort) => slicePort.name === wanted.name))
}

const writeSelector = (selector: Labels): string =>
  Object.entries(selector)
    .map((pair) => pair.join('='))
    .join()

export async function listPodLabels(
  namespace: string,
  selector: Labels,
  list: ListObjects,
): Promise<readonly Labels[] | undefined> {
  const labelSelector = writeSelector(selector)
  if (labelSelector === '') return undefined
  const query = new URLSearchParams({ labelSelector, limit: `${MAX_PODS}` })
  return (await list(`/api/v1/namespaces/${namespace}/pods?${query}`, pod))?.map(({ metadata }) => metadata.labels)
}

/** The state of the workload behind a Service that has no ready pod. */
export type Workload =
  | { readonly is: 'scaled to zero'; readonly kind: string; readonly name: string }
  | { readonly is: 'missing' | 'not ready'; readonly selector: string }
  | { readonly is: 'unreadable' }

export type Workloads = ReadonlyMap<string, Workload | undefined>

export async function readWorkloads(services: readonly ServiceView[], client: ApiClient | undefined): Promise<Workloads> {
  const list = client && openLists(client)
  const reading = services
    .slice(0, MAX_WORKLOADS)
    .map(async (view) => [view.key, list && (await findWorkload(view, list))] as const)
  return new Map(await Promise.all(reading))
}

/**
 * Finds out why a Service has no ready pod. Returns undefined if it has no selector, so that another program writes its
 * endpoints.
 */
export async function findWorkload(view: Named, list: ListObjects): Promise<Workload | undefined> {
  const labels = (await readSpec(view, list))?.selector
  if (labels === undefined) return { is: 'unreadable' }
  const selector = writeSelector(labels)
  if (selector === '') return undefined
  const listSelected = async (kind: string) =>
    (await list(`/apis/apps/v1/namespaces/${view.namespace}/${kind.toLowerCase()}s`, workload))
      ?.filter(({ spec }) => Object.entries(labels).every(([key, value]) => spec.template.metadata.labels[key] === value))
      .map(({ metadata, spec }) => ({ kind, name: metadata.name, replicas: spec.replicas }))
  const [pods, ...lists] = await Promise.all([listPodLabels(view.namespace, labels, list), ...WORKLOAD_KINDS.map(listSelected)])
  const workloads = lists.flatMap((some) => some ?? [])
  const [first] = workloads
  if (first && workloads.every(({ replicas }) => replicas === 0))
    return { is: 'scaled to zero', kind: first.kind, name: first.name }
  if (first || pods?.length) return { is: 'not ready', selector }
  if (pods !== undefined && !lists.includes(undefined)) return { is: 'missing', selector }
  // Pods or workloads could not be listed. The role clarion-view may still list EndpointSlices, which have unready pods too.
  const hasPods = (await listSlices(view, list)).some(({ endpoints }) => endpoints?.length)
  return hasPods ? { is: 'not ready', selector } : { is: 'unreadable' }
}

/** This type compiles only if the schemas above agree with Kubernetes' own types. */
export type Misfits = [
  Fits<MisfitsOf<typeof service, V1Service>>,
  Fits<MisfitsOf<typeof slice, V1EndpointSlice>>,
  Fits<MisfitsOf<typeof pod, V1Pod>>,
  Fits<MisfitsOf<typeof workload, V1Deployment>>,
]
