/** frr-k8s runs the BGP sessions that its FRRConfigurations describe. MetalLB writes one for each node, and users can add their own. */
import { type ApiClient, readObjects } from '@clarion/kube'
import * as z from 'zod'
import type { Reading } from './reading.ts'

export const FRR_K8S_API = 'frrk8s.metallb.io/v1beta1'

export interface FrrConfiguration {
  readonly name: string
  readonly namespace: string
  /** The node for which MetalLB has written it. It is undefined if somebody else is the author. */
  readonly node: string | undefined
  /** The address of each router, or its interface if the session is unnumbered. */
  readonly routers: readonly string[]
  readonly prefixes: readonly string[]
}

/** A router's address or interface. It ends up in a command for FRR's shell, so a value with other characters is dropped. */
const shellSafeWord = z
  .string()
  .regex(/^[\w.:-]+$/)
  .optional()
  .catch(undefined)
const instance = z.object({
  neighbors: z.array(z.object({ address: shellSafeWord, interface: shellSafeWord })).catch([]),
  prefixes: z.array(z.string()).catch([]),
})
const frrConfiguration = z.object({
  metadata: z.object({ name: z.string(), namespace: z.string() }),
  spec: z
    .object({
      nodeSelector: z.object({ matchLabels: z.record(z.string(), z.string()).optional() }).optional(),
      bgp: z.object({ routers: z.array(instance).nullish() }).optional(),
    })
    .catch({}),
})

export async function readFrrConfigurations(client: Pick<ApiClient, 'request'>): Promise<Reading<readonly FrrConfiguration[]>> {
  // Discovery comes first, because every account may use it. A forbidden list would not tell whether frr-k8s is installed.
  const group = await client.request({ method: 'GET', path: `/apis/${FRR_K8S_API}` })
  if (!group.ok) return group.status === 404 ? [] : { failure: group.message }
  const list = await readObjects(client, `/apis/${FRR_K8S_API}/frrconfigurations`)
  return 'failure' in list ? list : list.objects.map(viewFrrConfiguration)
}

function viewFrrConfiguration(object: unknown): FrrConfiguration {
  const { metadata, spec } = frrConfiguration.parse(object)
  const selectedNode = spec.nodeSelector?.matchLabels?.['kubernetes.io/hostname']
  const instances = spec.bgp?.routers ?? []
  return {
    ...metadata,
    node: metadata.name === `metallb-${selectedNode}` ? selectedNode : undefined,
    routers: instances.flatMap(({ neighbors }) => neighbors.flatMap((neighbor) => neighbor.address ?? neighbor.interface ?? [])),
    prefixes: instances.flatMap(({ prefixes }) => prefixes),
  }
}
