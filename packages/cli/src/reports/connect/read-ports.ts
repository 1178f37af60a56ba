/** Reads what a connection needs and no rule does: ports, source ranges and network policies. */
import { setTimeout as delay } from 'node:timers/promises'
import type { ServiceView } from '@clarion/core'
import { type Cidr, parseCidr } from '@clarion/inet'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'

const dictionary = z.record(z.string(), z.string()).default({})
const portNumber = z.int().min(1).max(65_535)
const port = z.object({
  name: z.string().default(''),
  protocol: z.string().default('TCP'),
  port: portNumber,
  targetPort: z.union([z.number(), z.string()]),
  nodePort: portNumber.optional(),
})
const service = z.object({
  metadata: z.object({ annotations: dictionary }),
  spec: z.object({ ports: z.array(port), selector: dictionary, loadBalancerSourceRanges: z.array(z.string()).optional() }),
})
const slice = z.object({ ports: z.array(port.pick({ name: true })).nullish() })
const policy = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ podSelector: z.object({ matchLabels: dictionary }).optional(), policyTypes: z.array(z.string()) }),
})

const RANGES_ANNOTATION = 'service.beta.kubernetes.io/load-balancer-source-ranges'

/** The first TCP port of a Service. Later ones often have no listener, as in gateways that serve no TLS. */
export interface ServicePort extends z.output<typeof port> {
  readonly selector: Readonly<Record<string, string>>
  readonly sourceRanges: readonly Cidr[]
}

/** Gives undefined if the list is forbidden or late. The role clarion-view may list objects, but not get them. */
export type ListObjects = <T>(path: string, item: z.ZodType<T>) => Promise<readonly T[] | undefined>

/** It requests each path once. */
export function listUntil(client: Pick<ApiClient, 'request'>, deadline: number): ListObjects {
  const answers = new Map<string, ReturnType<ApiClient['request']>>()
  return async (path, item) => {
    if (!answers.has(path)) answers.set(path, client.request({ method: 'GET', path }))
    const late = delay(Math.max(0, deadline - performance.now()), undefined, { ref: false })
    const answer = await Promise.race([answers.get(path), late])
    return answer?.ok ? z.object({ items: z.array(item) }).safeParse(answer.body).data?.items : undefined
  }
}

export async function readPort({ namespace, name }: ServiceView, list: ListObjects): Promise<ServicePort | undefined> {
  const [found] = (await list(`/api/v1/namespaces/${namespace}/services?fieldSelector=metadata.name%3D${name}`, service)) ?? []
  const first = found?.spec.ports.find(({ protocol }) => protocol === 'TCP')
  if (found === undefined || first === undefined) return undefined
  const ranges = found.spec.loadBalancerSourceRanges ?? found.metadata.annotations[RANGES_ANNOTATION]?.split(',') ?? []
  return { ...first, selector: found.spec.selector, sourceRanges: ranges.flatMap((text) => parseCidr(text.trim()) ?? []) }
}

export async function endpointsLackPort(
  { namespace, name }: ServiceView,
  wanted: ServicePort,
  list: ListObjects,
): Promise<boolean> {
  const query = new URLSearchParams({ labelSelector: `kubernetes.io/service-name=${name}` })
  const slices = (await list(`/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?${query}`, slice)) ?? []
  return slices.length > 0 && !slices.some(({ ports }) => ports?.some((one) => one.name === wanted.name))
}

/** Names a policy that may keep clients from the pods. Its rules are not judged, because proxies change the source address. */
export async function findPolicy(
  { namespace }: ServiceView,
  { selector }: ServicePort,
  list: ListObjects,
): Promise<string | undefined> {
  const ofPlugins = [
    `cilium.io/v2/namespaces/${namespace}/ciliumnetworkpolicies`,
    'cilium.io/v2/ciliumclusterwidenetworkpolicies',
    `crd.projectcalico.org/v1/namespaces/${namespace}/networkpolicies`,
    'crd.projectcalico.org/v1/globalnetworkpolicies',
  ]
  const [policies, ...others] = await Promise.all([
    list(`/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies`, policy),
    ...ofPlugins.map((path) => list(`/apis/${path}?limit=1`, z.unknown())),
  ])
  if (policies === undefined) return 'a NetworkPolicy (they could not be listed)'
  const maySelect = (labels: Readonly<Record<string, string>> = {}): boolean =>
    Object.entries(labels).every(([key, value]) => (selector[key] ?? value) === value)
  const found = policies.find(({ spec }) => spec.policyTypes.includes('Ingress') && maySelect(spec.podSelector?.matchLabels))
  if (found !== undefined) return `NetworkPolicy ${found.metadata.name}`
  return others.some((items) => items?.length) ? 'a policy of Cilium or Calico' : undefined
}
