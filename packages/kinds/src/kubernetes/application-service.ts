import type { ApplicationService } from '@clarion/core'
import * as z from 'zod'

const applicationServiceSchema = z.object({
  spec: z.object({
    type: z.string().default('ClusterIP'),
    clusterIP: z.string().optional(),
    publishNotReadyAddresses: z.boolean().default(false),
    internalTrafficPolicy: z.string().optional(),
    externalTrafficPolicy: z.string().optional(),
  }),
})

/** Parses a Service of any type for early marking, in a namespace whose ClusterIP Services are covered. */
export function readApplicationService(object: unknown): { readonly view: ApplicationService } | { readonly invalid: string } {
  const { data, error } = applicationServiceSchema.safeParse(object)
  if (data === undefined) return { invalid: z.prettifyError(error) }
  const { type, clusterIP, publishNotReadyAddresses, internalTrafficPolicy, externalTrafficPolicy } = data.spec
  const isLocal = internalTrafficPolicy === 'Local' || externalTrafficPolicy === 'Local'
  const picksItsPods = clusterIP === 'None' || publishNotReadyAddresses || isLocal
  return { view: { isClusterIp: type === 'ClusterIP', hasInterchangeablePods: !picksItsPods } }
}
