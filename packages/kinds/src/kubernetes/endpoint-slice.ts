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

/** The label that names an EndpointSlice's Service. */
export const SERVICE_OF_SLICE = 'kubernetes.io/service-name'

/** Reduces an EndpointSlice to the nodes that can serve. Returns undefined if it belongs to no Service. */
export function viewEndpoints({ metadata, addressType, endpoints }: EndpointSliceObject): EndpointView | undefined {
  const service = metadata.labels[SERVICE_OF_SLICE]
  if (service === undefined) return undefined
  // As in MetalLB, a terminating endpoint counts while it is still serving (metallb-compatibility.md#election).
  const serving = endpoints.filter(({ conditions }) => conditions.ready !== false || conditions.serving === true)
  const readyByNode = new Map<string, number>()
  for (const { nodeName, conditions } of serving) {
    if (nodeName) readyByNode.set(nodeName, (readyByNode.get(nodeName) ?? 0) + (conditions.ready === false ? 0 : 1))
  }
  const readyCounts = [...readyByNode.values()]
  return {
    slice: `${metadata.namespace}/${metadata.name}`,
    service: serviceKey(metadata.namespace, service),
    family: addressType === 'IPv4' ? 'ipv4' : addressType === 'IPv6' ? 'ipv6' : undefined,
    servingNodes: [...readyByNode.keys()],
    // The counts are left out in the usual case of one ready endpoint per node.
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
 * Parses an EndpointSlice for early marking, which sets the pods of a dead node to not ready. The namespace of `targetRef` is
 * ignored, so that a forged slice cannot get another namespace's pods marked.
 */
export function readBackends(object: unknown): { readonly view: BackendSlice } | { readonly invalid: string } {
  const { data, error } = backendSliceSchema.safeParse(object)
  if (data === undefined) return { invalid: z.prettifyError(error) }
  const { namespace, labels } = data.metadata
  // A port is named like `IPv4/http`. A slice without ports counts as having one unnamed port.
  const ports = (data.ports?.length ? data.ports : [{ name: '' }]).map(({ name }) => `${data.addressType}/${name}`)
  const backends = (data.endpoints ?? []).map(({ nodeName, targetRef, conditions }) => ({
    node: nodeName,
    pod: targetRef && { namespace, name: targetRef.name, uid: targetRef.uid },
    // With publishNotReadyAddresses, `ready` is always true, and only `serving` shows the pod's readiness.
    isReady: conditions.ready !== false && conditions.serving !== false,
  }))
  return { view: { service: serviceKey(namespace, labels[SERVICE_OF_SLICE]), ports, backends } }
}
