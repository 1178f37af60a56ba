/** Reads what a diagnosis needs and no rule does: a Service's ports, source ranges, network policies and workloads. */

import { setTimeout as delay } from 'node:timers/promises'
import type { ServiceView } from '@clarion/core'
import { type Cidr, parseCidr } from '@clarion/inet'
import type { Fits, MisfitsOf, V1Deployment, V1EndpointSlice, V1NetworkPolicy, V1Pod, V1Service } from '@clarion/kinds'
import { type ApiClient, readObjects } from '@clarion/kube'
import * as z from 'zod'

const LIST_WITHIN_MS = 5_000
const MOST_PODS = 20
const MOST_WORKLOADS = 200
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
const requirement = z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).default([]) })
const podSelector = z.object({ matchLabels: dictionary, matchExpressions: z.array(requirement).default([]) }).prefault({})
const policy = z.object({ metadata: named, spec: z.object({ podSelector, policyTypes: z.array(z.string()) }) })

type Labels = Readonly<Record<string, string>>
type Named = Pick<ServiceView, 'namespace' | 'name'>
export type ServicePort = z.output<typeof port>

export interface ServiceSpec {
  /** The lowest comes first, so that their order in the Service does not matter. */
  readonly ports: readonly ServicePort[]
  readonly selector: Labels
  readonly sourceRanges: readonly Cidr[]
  /** All connections of one client go to the same pod. */
  readonly hasAffinity: boolean
}

/** Gives undefined if the list is forbidden or late. The role clarion-view may list objects, but not get them. */
export type ListObjects = <T>(path: string, item: z.ZodType<T>) => Promise<readonly T[] | undefined>

/** It requests each path once. */
export function openLists(client: Pick<ApiClient, 'request'>): ListObjects {
  const answers = new Map<string, ReturnType<typeof readObjects>>()
  return async (path, item) => {
    if (!answers.has(path)) answers.set(path, readObjects(client, path))
    const answer = await Promise.race([answers.get(path), delay(LIST_WITHIN_MS, undefined, { ref: false })])
    return answer && 'objects' in answer ? z.array(item).safeParse(answer.objects).data : undefined
  }
}

export async function readSpec({ namespace, name }: Named, list: ListObjects): Promise<ServiceSpec | undefined> {
  const [found] = (await list(`/api/v1/namespaces/${namespace}/services?fieldSelector=metadata.name%3D${name}`, service)) ?? []
  if (found === undefined) return undefined
  const ranges = found.spec.loadBalancerSourceRanges ?? found.metadata.annotations[RANGES_ANNOTATION]?.split(',') ?? []
  return {
    ports: found.spec.ports.sort((a, b) => a.port - b.port),
    selector: found.spec.selector,
    sourceRanges: ranges.flatMap((text) => parseCidr(text.trim()) ?? []),
    hasAffinity: found.spec.sessionAffinity === 'ClientIP',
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
  return slices.length > 0 && !slices.some(({ ports }) => ports?.some((one) => one.name === wanted.name))
}

const writeSelector = (selector: Labels): string =>
  Object.entries(selector)
    .map((pair) => pair.join('='))
    .join()

async function listPodLabels(namespace: string, selector: Labels, list: ListObjects): Promise<readonly Labels[] | undefined> {
  const labelSelector = writeSelector(selector)
  if (labelSelector === '') return undefined
  const query = new URLSearchParams({ labelSelector, limit: `${MOST_PODS}` })
  return (await list(`/api/v1/namespaces/${namespace}/pods?${query}`, pod))?.map(({ metadata }) => metadata.labels)
}

export interface Policy {
  readonly name: string
  /** False: its selector was not read, so it may be meant for other pods. */
  readonly selectsPods: boolean
}

/** Finds a policy that may keep clients from the pods. Its rules are not judged, because proxies change the source address. */
export async function findPolicy({ namespace }: Named, selector: Labels, list: ListObjects): Promise<Policy | undefined> {
  const ofPlugins = [
    `cilium.io/v2/namespaces/${namespace}/ciliumnetworkpolicies`,
    'cilium.io/v2/ciliumclusterwidenetworkpolicies',
    `crd.projectcalico.org/v1/namespaces/${namespace}/networkpolicies`,
    'crd.projectcalico.org/v1/globalnetworkpolicies',
  ]
  const [pods = [], policies, ...others] = await Promise.all([
    listPodLabels(namespace, selector, list),
    list(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`, policy),
    ...ofPlugins.map((path) => list(`/apis/${path}?limit=1`, z.unknown())),
  ])
  if (policies === undefined) return { name: 'a NetworkPolicy (they could not be listed)', selectsPods: false }
  const found = policies.find(({ spec }) => spec.policyTypes.includes('Ingress') && selectsAny(spec.podSelector, pods, selector))
  if (found !== undefined) return { name: `NetworkPolicy ${found.metadata.name}`, selectsPods: true }
  return others.some((items) => items?.length) ? { name: 'a policy of Cilium or Calico', selectsPods: false } : undefined
}

/** If the pods cannot be read, only the labels in the Service's selector are known, and any other label may match. */
function selectsAny(
  { matchLabels, matchExpressions }: z.output<typeof podSelector>,
  pods: readonly Labels[],
  known: Labels,
): boolean {
  const all = [
    ...matchExpressions,
    ...Object.entries(matchLabels).map(([key, value]) => ({ key, operator: 'In', values: [value] })),
  ]
  if (pods.length === 0) return all.every((one) => known[one.key] === undefined || meets(known, one))
  return pods.some((labels) => all.every((one) => meets(labels, one)))
}

function meets(labels: Labels, { key, operator, values }: z.output<typeof requirement>): boolean {
  const value = labels[key]
  const isThere = value !== undefined && (values.length === 0 || values.includes(value))
  return isThere === (operator === 'In' || operator === 'Exists')
}

/** What stands behind a Service without a ready pod. */
export type Workload =
  | { readonly is: 'scaled to zero'; readonly kind: string; readonly name: string }
  | { readonly is: 'missing' | 'not ready'; readonly selector: string }
  | { readonly is: 'unreadable' }

export type Workloads = ReadonlyMap<string, Workload | undefined>

export async function readWorkloads(views: readonly ServiceView[], client: ApiClient | undefined): Promise<Workloads> {
  const list = client && openLists(client)
  const reading = views
    .slice(0, MOST_WORKLOADS)
    .map(async (view) => [view.key, list && (await findWorkload(view, list))] as const)
  return new Map(await Promise.all(reading))
}

/** Returns undefined for a Service without a selector, whose endpoints another program writes. */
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
  const selected = lists.flatMap((some) => some ?? [])
  const [first] = selected
  if (first && selected.every(({ replicas }) => replicas === 0))
    return { is: 'scaled to zero', kind: first.kind, name: first.name }
  if (first || pods?.length) return { is: 'not ready', selector }
  if (pods !== undefined && !lists.includes(undefined)) return { is: 'missing', selector }
  // The role clarion-view may read EndpointSlices, and they list unready pods too.
  const hasPods = (await listSlices(view, list)).some(({ endpoints }) => endpoints?.length)
  return hasPods ? { is: 'not ready', selector } : { is: 'unreadable' }
}

export type Misfits = [
  Fits<MisfitsOf<typeof service, V1Service>>,
  Fits<MisfitsOf<typeof slice, V1EndpointSlice>>,
  Fits<MisfitsOf<typeof pod, V1Pod>>,
  Fits<MisfitsOf<typeof workload, V1Deployment>>,
  Fits<MisfitsOf<typeof policy, V1NetworkPolicy>>,
]
