/** Reads what decides the service proxy's choice of a pod, and early marking's. No rule of the speakers needs it, so the facts lack it. */

import type { BackendSlice, ServiceKey } from '@clarion/core'
import { type Fits, type MisfitsOf, readBackends, serviceKey, type V1EndpointSlice, type V1Service } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import { readObjects } from '../cluster/read-objects.ts'

const names = z.array(z.object({ name: z.string() })).nullish()
const endpoint = z.object({
  nodeName: z.string().optional(),
  conditions: z.object({ ready: z.boolean().optional() }).default({}),
  hints: z.object({ forNodes: names, forZones: names }).default({}),
})
const slice = z.object({ addressType: z.string(), endpoints: z.array(endpoint).nullish() })
const service = z.object({
  metadata: z.object({ namespace: z.string(), name: z.string() }),
  spec: z.object({ publishNotReadyAddresses: z.boolean().optional() }),
})

export type Endpoint = z.output<typeof endpoint>

export interface Backends {
  /** The ready endpoints of each Service. One with two address families has those of the first. */
  readonly ready: ReadonlyMap<ServiceKey, readonly Endpoint[]>
  /** The slices of Services of every type, by namespace. */
  readonly slices: ReadonlyMap<string, readonly BackendSlice[]>
  /** The Services with publishNotReadyAddresses. */
  readonly neverUnready: ReadonlySet<ServiceKey>
}

/** Reads one namespace, or all. Returns the server's message if it refuses a list. */
export async function fetchBackends(client: Pick<ApiClient, 'request'>, namespace?: string): Promise<Backends | string> {
  const scope = namespace === undefined ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  const [ofSlices, ofServices] = await Promise.all([
    readObjects(client, `/apis/discovery.k8s.io/v1${scope}/endpointslices`),
    readObjects(client, `/api/v1${scope}/services`, 'spec.type=LoadBalancer'),
  ])
  if ('failure' in ofSlices) return ofSlices.failure
  if ('failure' in ofServices) return ofServices.failure
  const slices = ofSlices.objects.flatMap((object) => {
    const [forMarking, forProxy] = [readBackends(object), slice.safeParse(object).data]
    return 'view' in forMarking && forProxy !== undefined ? { ...forMarking.view, ...forProxy } : []
  })
  const services = ofServices.objects.flatMap((object) => service.safeParse(object).data ?? [])
  const published = services.filter(({ spec }) => spec.publishNotReadyAddresses)
  const byService = Map.groupBy(slices, (one) => one.service)
  return {
    ready: new Map(Array.from(byService, ([key, own]) => [key, listReady(own)])),
    slices: Map.groupBy(slices, (one) => one.service.slice(0, one.service.indexOf('/'))),
    neverUnready: new Set(published.map(({ metadata }) => serviceKey(metadata.namespace, metadata.name))),
  }
}

function listReady(slices: readonly z.output<typeof slice>[]): readonly Endpoint[] {
  const filled = slices.filter(({ endpoints }) => endpoints?.length)
  const ofOneFamily = filled.filter(({ addressType }) => addressType === filled[0]?.addressType)
  return ofOneFamily.flatMap(({ endpoints }) => endpoints ?? []).filter(({ conditions }) => conditions.ready !== false)
}

/** The endpoints among which the proxy of a node chooses. As in kube-proxy, hints count only if every endpoint has them. */
export function chooseEndpoints(ready: readonly Endpoint[], node: string, zone: string | undefined): readonly Endpoint[] {
  const hinted = (kind: 'forNodes' | 'forZones', wanted: string | undefined) =>
    ready.every(({ hints }) => hints[kind]?.length)
      ? ready.filter(({ hints }) => hints[kind]?.some(({ name }) => name === wanted))
      : []
  return [hinted('forNodes', node), hinted('forZones', zone)].find(({ length }) => length > 0) ?? ready
}

export type Misfits = [Fits<MisfitsOf<typeof slice, V1EndpointSlice>>, Fits<MisfitsOf<typeof service, V1Service>>]
