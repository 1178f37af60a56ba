/**
 * Reads the details of EndpointSlices and Services that decide which pods the service proxy uses, and which ones the controller
 * would mark NotReady. The speakers do not need them, so the watch cache lacks them.
 */

import type { ClusterFacts } from '@clarion/cluster'
import type { BackendSlice, EndpointView, ServiceKey, ServiceView, Workload } from '@clarion/core'
import { type Ip, parseIp } from '@clarion/inet'
import {
  type Fits,
  type MisfitsOf,
  readBackends,
  readWorkload,
  serviceKey,
  textAt,
  type V1EndpointSlice,
  type V1Service,
} from '@clarion/kinds'
import { type ApiClient, type Listed, readObjects } from '@clarion/kube'
import * as z from 'zod'
import type { ClusterConnection } from '../cluster/connection.ts'
import { ifRead, type Reading } from '../cluster/reading.ts'
import { countPodsByNode } from '../cluster/ready-pods.ts'
import { listHostIps } from '../connect/vantage.ts'

const names = z.array(z.object({ name: z.string() })).nullish()
const endpoint = z.object({
  addresses: z.array(z.string()),
  nodeName: z.string().optional(),
  targetRef: z.object({ name: z.string().optional() }).optional(),
  conditions: z.object({ ready: z.boolean().optional() }).default({}),
  hints: z.object({ forNodes: names, forZones: names }).default({}),
})
const labels = z.record(z.string(), z.string()).default({})
const labelled = z.object({ labels })
const daemonSet = z.object({
  metadata: z.object({ namespace: z.string() }),
  spec: z.object({ template: z.object({ metadata: labelled }) }),
})
const slice = z.object({ metadata: labelled, addressType: z.string(), endpoints: z.array(endpoint).nullish() })
const service = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({ publishNotReadyAddresses: z.boolean().optional(), selector: labels }),
})

/** The `managed-by` label of the EndpointSlices that Kubernetes keeps up to date. */
export const ENDPOINT_SLICE_CONTROLLER = 'endpointslice-controller.k8s.io'
/** This controller only copies the Endpoints that somebody else has written, so it removes no dead ones. */
const MIRRORING_CONTROLLER = 'endpointslicemirroring-controller.k8s.io'
const LABELS_OF_ONE_POD = ['statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index']

export interface Endpoint extends Pick<z.output<typeof endpoint>, 'nodeName' | 'hints' | 'targetRef'> {
  /** The program that updates the endpoint's slice, if any does. */
  readonly manager: string | undefined
}

export interface Backends {
  /** The ready endpoints of each Service. With dual stack, `fetchBackends` takes one family, and `assumeBackends` both. */
  readonly ready: ReadonlyMap<ServiceKey, readonly Endpoint[]>
  /** The slices of Services of every type, by namespace. `assumeBackends` leaves this and the following fields empty. */
  readonly slices: ReadonlyMap<string, readonly BackendSlice[]>
  /** The Services with publishNotReadyAddresses. */
  readonly neverUnready: ReadonlySet<ServiceKey>
  /** The DaemonSets and StatefulSets by namespace, or undefined if they cannot be listed. */
  readonly workloads: ReadonlyMap<string, readonly Workload[]> | undefined
  /** The kind of workload that each Service's selector selects, if that is known. */
  readonly selected: ReadonlyMap<ServiceKey, 'one pod' | 'DaemonSet' | undefined>
}

/** Reads the Services' namespace, or all if they are in several. Workloads only refine the result, so their lists may fail. */
export async function fetchBackends(
  { facts }: ClusterConnection,
  client: Pick<ApiClient, 'request'>,
  views: readonly ServiceView[],
): Promise<Reading<Backends>> {
  const [namespace, another] = new Set(views.map((view) => view.namespace))
  const scope = namespace === undefined || another !== undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  const [sliceList, serviceList, daemonSetList, statefulSetList] = await Promise.all([
    readObjects(client, `/apis/discovery.k8s.io/v1${scope}/endpointslices`),
    readObjects(client, `/api/v1${scope}/services`, 'spec.type=LoadBalancer'),
    readObjects(client, `/apis/apps/v1${scope}/daemonsets`),
    readObjects(client, `/apis/apps/v1${scope}/statefulsets`),
  ])
  if ('failure' in sliceList) return sliceList
  if ('failure' in serviceList) return serviceList
  const slices = sliceList.objects.flatMap((object) => {
    const forMarking = readBackends(object)
    const forProxy = slice.safeParse(object).data
    return 'view' in forMarking && forProxy !== undefined ? { ...forMarking.view, ...forProxy } : []
  })
  const services = serviceList.objects.flatMap((object) => service.safeParse(object).data ?? [])
  const published = services.filter(({ spec }) => spec.publishNotReadyAddresses)
  const byService = Map.groupBy(slices, (slice) => slice.service)
  const daemonSets = ifRead(daemonSetList)?.objects.flatMap((object) => daemonSet.safeParse(object).data ?? []) ?? []
  const nodeByIp = new Map(facts.nodes.values().flatMap((node) => listHostIps(node).map((ip) => [ip, node.name] as const)))
  return {
    selected: new Map(
      services.map((service) => [
        serviceKey(service.metadata.namespace, service.metadata.name),
        findSelectedWorkload(service, daemonSets),
      ]),
    ),
    workloads: groupWorkloads(daemonSetList, statefulSetList),
    ready: new Map(Array.from(byService, ([key, own]) => [key, listReady(own, nodeByIp)])),
    slices: Map.groupBy(slices, (slice) => slice.service.slice(0, slice.service.indexOf('/'))),
    neverUnready: new Set(published.map(({ metadata }) => serviceKey(metadata.namespace, metadata.name))),
  }
}

/** Approximates the backends from the watch cache alone, with the defaults of Kubernetes for all that it lacks. */
export function assumeBackends({ endpoints }: ClusterFacts): Backends {
  const listEndpoints = (slices: readonly EndpointView[]): readonly Endpoint[] => {
    const nodes = [...countPodsByNode(slices)].flatMap(([node, count]) => Array<string | undefined>(count).fill(node))
    if (slices.some(({ servingElsewhere }) => servingElsewhere)) nodes.push(undefined)
    return nodes.map((nodeName) => ({ nodeName, hints: {}, manager: ENDPOINT_SLICE_CONTROLLER }))
  }
  const ready = new Map(Array.from(endpoints, ([key, slices]) => [key, listEndpoints(slices)]))
  return { ready, slices: new Map(), neverUnready: new Set(), workloads: new Map(), selected: new Map() }
}

function groupWorkloads(daemonSets: Listed, statefulSets: Listed): Backends['workloads'] {
  if ('failure' in daemonSets || 'failure' in statefulSets) return undefined
  const byNamespace = new Map<string, Workload[]>()
  const add = (kind: Workload['kind'], object: unknown): void => {
    const [namespace = '', workload] = [textAt(object, 'metadata', 'namespace'), readWorkload(kind, object)]
    if (workload !== undefined) byNamespace.set(namespace, [...(byNamespace.get(namespace) ?? []), workload])
  }
  for (const object of daemonSets.objects) add('DaemonSet', object)
  for (const object of statefulSets.objects) add('StatefulSet', object)
  return byNamespace
}

function findSelectedWorkload(
  { metadata, spec }: z.output<typeof service>,
  daemonSets: readonly z.output<typeof daemonSet>[],
): 'one pod' | 'DaemonSet' | undefined {
  const wanted = Object.entries(spec.selector)
  if (wanted.some(([label]) => LABELS_OF_ONE_POD.includes(label))) return 'one pod'
  const isSelected = (candidate: z.output<typeof daemonSet>) =>
    candidate.metadata.namespace === metadata.namespace &&
    wanted.every(([label, value]) => candidate.spec.template.metadata.labels[label] === value)
  return wanted.length > 0 && daemonSets.some(isSelected) ? 'DaemonSet' : undefined
}

/** Lists the ready endpoints of one IP family. A hand-written endpoint often lacks a nodeName, so its node is found by its IP. */
function listReady(
  slices: readonly z.output<typeof slice>[],
  nodeByIp: ReadonlyMap<Ip | undefined, string>,
): readonly Endpoint[] {
  const filled = slices.filter(({ endpoints }) => endpoints?.length)
  const ofOneFamily = filled.filter(({ addressType }) => addressType === filled[0]?.addressType)
  return ofOneFamily.flatMap(({ metadata, endpoints }) => {
    const label = metadata.labels['endpointslice.kubernetes.io/managed-by']
    const manager = label === MIRRORING_CONTROLLER ? undefined : label
    const ready = endpoints?.filter(({ conditions }) => conditions.ready !== false) ?? []
    return ready.map((endpoint) => ({
      ...endpoint,
      manager,
      nodeName: endpoint.nodeName ?? nodeByIp.get(parseIp(endpoint.addresses[0] ?? '')),
    }))
  })
}

/** The endpoints among which the proxy of a node chooses. As in kube-proxy, hints count only if every endpoint has them. */
export function chooseEndpoints(ready: readonly Endpoint[], node: string, zone: string | undefined): readonly Endpoint[] {
  const hinted = (kind: 'forNodes' | 'forZones', wanted: string | undefined) => {
    if (!ready.every(({ hints }) => hints[kind]?.length)) return []
    return ready.filter(({ hints }) => hints[kind]?.some(({ name }) => name === wanted))
  }
  const forNode = hinted('forNodes', node)
  if (forNode.length > 0) return forNode
  const forZone = hinted('forZones', zone)
  return forZone.length > 0 ? forZone : ready
}

/** This type compiles only if the schemas above agree with Kubernetes' own types. */
export type Misfits = [Fits<MisfitsOf<typeof slice, V1EndpointSlice>>, Fits<MisfitsOf<typeof service, V1Service>>]
