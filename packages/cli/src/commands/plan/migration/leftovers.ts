/** Warns of the finalizers, labels and annotations that a former load balancer leaves on Services. */

import { readObjects } from '@clarion/diagnosis'
import type { Fits, MisfitsOf, V1Service } from '@clarion/kinds'
import { hasRequest, serviceHints } from '@clarion/kinds'
import type { ApiClient } from '@clarion/kube'
import * as z from 'zod'
import { someOf } from '../render.ts'
import type { Caveats } from './bgp-modes.ts'

const texts = z.record(z.string(), z.string()).default({})
const service = z.object({
  metadata: z.object({
    namespace: z.string(),
    name: z.string(),
    finalizers: z.array(z.string()).default([]),
    labels: texts,
    annotations: texts,
  }),
  spec: z.object({ loadBalancerClass: z.string().optional(), loadBalancerIP: z.string().optional() }),
})
type Service = z.output<typeof service>

const KUBE_VIP_STEPS = 'docs/reference/other-load-balancers.md#migrate-from-kube-vip'
const K3S_STEPS = 'docs/reference/platforms.md#replace-servicelb'

const LEFTOVERS: readonly (readonly [isOn: (metadata: Service['metadata']) => boolean, text: string])[] = [
  [
    ({ finalizers }) => finalizers.includes('service.kubernetes.io/load-balancer-cleanup'),
    `the finalizer service.kubernetes.io/load-balancer-cleanup of a cloud provider, such as kube-vip's or K3s', blocks the Service's deletion: remove it once that provider is gone (${KUBE_VIP_STEPS}, ${K3S_STEPS})`,
  ],
  [
    ({ finalizers }) => finalizers.includes('finalizer.lb.kubesphere.io/v1alpha1'),
    "OpenELB's finalizer finalizer.lb.kubesphere.io/v1alpha1 blocks the Service's deletion: remove it once OpenELB is gone",
  ],
  [
    ({ labels, annotations }) => labels.implementation === 'kube-vip' || 'kube-vip.io/vipHost' in annotations,
    `kube-vip has left its label implementation or its annotation kube-vip.io/vipHost, which have no effect (${KUBE_VIP_STEPS})`,
  ],
]

/** Checks only the Services of `lbClass`, because those of another class still belong to their own load balancer. */
export async function checkLeftovers(client: ApiClient, lbClass: string | undefined): Promise<Caveats> {
  const result = await readObjects(client, '/api/v1/services', 'spec.type=LoadBalancer')
  if ('failure' in result)
    return { warnings: [], unchecked: [`what other load balancers have left on Services: ${result.failure}`] }
  const ourServices = result.objects
    .map((object) => service.parse(object))
    .filter(({ spec }) => spec.loadBalancerClass === (lbClass || undefined))
  const leftovers = ourServices.flatMap((ourService) =>
    findLeftovers(ourService).map((text) => ({ key: `${ourService.metadata.namespace}/${ourService.metadata.name}`, text })),
  )
  const byText = [...Map.groupBy(leftovers, ({ text }) => text)]
  return {
    warnings: byText.map(([text, affected]) => `Service ${someOf(affected.map(({ key }) => key))}: ${text}`),
    unchecked: [],
  }
}

function findLeftovers({ metadata, spec }: Service): readonly string[] {
  const { annotations } = metadata
  return [
    ...LEFTOVERS.flatMap(([isOn, text]) => (isOn(metadata) ? text : [])),
    ...serviceHints({ type: 'LoadBalancer', annotations }, (name) => hasRequest(name, annotations, spec.loadBalancerIP)),
  ]
}

/** Fails to compile if the schema disagrees with Kubernetes' type of a Service. */
export type Misfits = [Fits<MisfitsOf<typeof service, V1Service>>]
