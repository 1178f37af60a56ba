import type { BackendSlice, EndpointView } from '@clarion/core'
import * as z from 'zod'
import { namespacedMeta } from '../fields.ts'
import { serviceKey } from './service.ts'

const endpoint = z.object({
  nodeName: z.string().optional(),
  conditions: z.object({ ready: z.boolean().optional(), serving: z.boolean().optional() }).default({}),
})

/** discovery.k8s.io/v1 EndpointSlice. */
export const endpointSliceSchema = z.object({
  metadata: namespacedMeta,
  addressType: z.string().optional(),
  endpoints: z
    .array(endpoint)
    .nullish()
    .transform((list) => list ?? []), // a slice without endpoints is written with `endpoints: null`
})

export type EndpointSliceObject = z.output<typeof endpointSliceSchema>

/** Label: the Service of a slice. */
export const SERVICE_OF_SLICE = 'kubernetes.io/service-name'

/** The nodes that can serve, or undefined for a slice that belongs to no Service. */
export function viewEndpoints({ metadata, addressType, endpoints }: EndpointSliceObject): EndpointView | undefined {
  const service = metadata.labels[SERVICE_OF_SLICE]
  if (service === undefined) return undefined
  const serving = endpoints.filter(({ conditions }) => conditions.ready !== false || conditions.serving === true) // metallb-compatibility.md#election
  const ready = new Map<string, number>()
  for (const { nodeName, conditions } of serving) {
    if (nodeName) ready.set(nodeName, (ready.get(nodeName) ?? 0) + (conditions.ready === false ? 0 : 1))
  }
  const readyCounts = [...ready.values()]
  return {
    slice: `${metadata.namespace}/${metadata.name}`,
    service: serviceKey(metadata.namespace, service),
    family: addressType === 'IPv4' ? 'ipv4' : addressType === 'IPv6' ? 'ipv6' : undefined,
    servingNodes: [...ready.keys()],
    ...(readyCounts.some((count) => count !== 1) && { readyCounts }),
    servingElsewhere: serving.some(({ nodeName }) => !nodeName),
  }
}

const backendSliceSchema = z.object({
  metadata: z.object({ namespace: z.string(), labels: z.object({ [SERVICE_OF_SLICE]: z.string() }) }),
  addressType: z.string(),
  ports: z.array(z.object({ name: z.string().default('') })).nullish(),
  endpoints: z
    .array(
      endpoint.extend({
        targetRef: z
          .object({ kind: z.literal('Pod'), name: z.string(), uid: z.string().min(1) })
          .optional()
          .catch(undefined),
      }),
    )
    .nullish(),
})

/**
 * A slice as early marking reads it. Its pods count as pods of its own namespace, so a slice cannot get those of others marked. With
 * publishNotReadyAddresses, only `serving` shows whether a pod is ready.
 */
export function readBackends(object: unknown): { readonly view: BackendSlice } | { readonly invalid: string } {
  const { data, error } = backendSliceSchema.safeParse(object)
  if (data === undefined) return { invalid: z.prettifyError(error) }
  const { namespace, labels } = data.metadata
  const ports = (data.ports?.length ? data.ports : [{ name: '' }]).map(({ name }) => `${data.addressType}/${name}`)
  const backends = (data.endpoints ?? []).map(({ nodeName, targetRef, conditions }) => ({
    node: nodeName,
    pod: targetRef && { namespace, name: targetRef.name, uid: targetRef.uid },
    isReady: conditions.ready !== false && conditions.serving !== false,
  }))
  return { view: { service: serviceKey(namespace, labels[SERVICE_OF_SLICE]), ports, backends } }
}
