/** Reads the pods and events of one Service. The pods come from its EndpointSlices, which the role clarion-view may list. */
import type { ServiceView } from '@clarion/core'
import * as z from 'zod'
import { type ListObjects, pathOfSlices } from './service-objects.ts'

const MAX_EVENTS_READ = 500

const endpoint = z.object({
  addresses: z.array(z.string()),
  nodeName: z.string().optional(),
  targetRef: z.object({ name: z.string().optional() }).optional(),
  conditions: z.object({ ready: z.boolean().default(true), terminating: z.boolean().default(false) }).prefault({}),
})
const slice = z.object({ endpoints: z.array(endpoint).nullish() })
const event = z.object({
  metadata: z.object({ creationTimestamp: z.string() }),
  type: z.string().optional(),
  reason: z.string().default(''),
  message: z.string().default(''),
  lastTimestamp: z.string().nullish(),
  series: z.object({ lastObservedTime: z.string() }).nullish(),
})

export interface ServicePod {
  /** The pod's name, or the address of an endpoint that names no pod. */
  readonly name: string
  readonly node: string | undefined
  readonly state: 'ready' | 'not ready' | 'terminating'
}

export interface ServiceEvent {
  /** When the event last happened, in milliseconds since the epoch. */
  readonly at: number
  readonly isWarning: boolean
  readonly reason: string
  readonly message: string
}

/** Lists each pod of the Service once, although with dual stack it is in two slices. Returns undefined if the list fails. */
export async function readServicePods(service: ServiceView, list: ListObjects): Promise<readonly ServicePod[] | undefined> {
  const pods = (await list(pathOfSlices(service), slice))
    ?.flatMap(({ endpoints }) => endpoints ?? [])
    .map(
      ({ addresses, nodeName, targetRef, conditions }): ServicePod => ({
        name: targetRef?.name ?? addresses.join(', '),
        node: nodeName,
        state: podStateOf(conditions),
      }),
    )
  return pods && [...new Map(pods.map((pod) => [pod.name, pod])).values()]
}

function podStateOf({ ready, terminating }: z.output<typeof endpoint>['conditions']): ServicePod['state'] {
  if (terminating) return 'terminating'
  return ready ? 'ready' : 'not ready'
}

/** Lists the Service's events, newest first. Returns undefined if the list fails. */
export async function readServiceEvents(
  { namespace, name }: ServiceView,
  list: ListObjects,
): Promise<readonly ServiceEvent[] | undefined> {
  const fieldSelector = `involvedObject.kind=Service,involvedObject.name=${name}`
  const query = new URLSearchParams({ fieldSelector, limit: `${MAX_EVENTS_READ}` })
  return (await list(`/api/v1/namespaces/${namespace}/events?${query}`, event))
    ?.map(({ metadata, type, reason, message, lastTimestamp, series }) => ({
      at: Date.parse(series?.lastObservedTime ?? lastTimestamp ?? metadata.creationTimestamp),
      isWarning: type === 'Warning',
      reason,
      message,
    }))
    .sort((a, b) => a.at - b.at)
    .reverse()
}
