/** Schemas for the objects of an installation. The loose ones keep unknown fields, which the migration copies as they are. */
import * as z from 'zod'

export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration'

const stringMap = z.record(z.string(), z.string()).default({})
const listOf = <T extends z.ZodType>(item: T) => z.array(item).default([])
const fields = z.record(z.string(), z.unknown())

export const anyObject = z.looseObject({
  apiVersion: z.string(),
  kind: z.string(),
  metadata: z.object({
    name: z.string(),
    namespace: z.string().optional(),
    labels: stringMap,
    annotations: stringMap,
    ownerReferences: listOf(z.object({ kind: z.string(), name: z.string() })),
    managedFields: listOf(z.object({ manager: z.string().default(''), fieldsV1: z.unknown().optional() })),
  }),
})
export type AnyObject = z.output<typeof anyObject>

const container = z.looseObject({
  name: z.string(),
  image: z.string().default(''),
  command: listOf(z.string()),
  args: listOf(z.string()),
  env: listOf(z.object({ name: z.string(), value: z.string().optional(), valueFrom: fields.optional() })),
  ports: listOf(z.looseObject({ name: z.string().optional(), containerPort: z.number() })),
  volumeMounts: listOf(z.looseObject({ name: z.string(), mountPath: z.string() })),
  resources: z.object({ requests: stringMap, limits: stringMap }).prefault({}),
  securityContext: fields.default({}),
})
export type Container = z.output<typeof container>

const podSpec = z.looseObject({
  containers: z.array(container),
  initContainers: listOf(container),
  volumes: listOf(z.looseObject({ name: z.string() })),
  nodeSelector: stringMap,
  tolerations: listOf(z.looseObject({ key: z.string().optional(), effect: z.string().optional() })),
  securityContext: fields.default({}),
})
export type PodSpec = z.output<typeof podSpec>
export type Volume = PodSpec['volumes'][number]

const requirement = z.object({ key: z.string(), operator: z.string(), values: listOf(z.string()) })
const selector = z.object({ matchLabels: stringMap, matchExpressions: z.array(requirement).exactOptional() })

export const workloadObject = anyObject.extend({
  spec: z.object({
    replicas: z.number().optional(),
    updateStrategy: z.object({ type: z.string() }).optional(),
    selector,
    template: z.object({ metadata: z.object({ labels: stringMap, annotations: stringMap }), spec: podSpec }),
  }),
})
export type WorkloadObject = z.output<typeof workloadObject>

export const binding = anyObject.extend({
  roleRef: z.object({ kind: z.string(), name: z.string() }),
  subjects: listOf(z.looseObject({ kind: z.string(), name: z.string(), namespace: z.string().optional() })),
})
export type Binding = z.output<typeof binding>

export const webhookConfiguration = anyObject.extend({
  webhooks: listOf(
    z.looseObject({
      name: z.string(),
      clientConfig: z.looseObject({ service: z.looseObject({ namespace: z.string() }).optional() }),
      rules: listOf(z.looseObject({ apiGroups: listOf(z.string()) })),
    }),
  ),
})
export type WebhookConfiguration = z.output<typeof webhookConfiguration>

const policyPort = z.object({
  protocol: z.string().default('TCP'),
  port: z.union([z.number(), z.string()]).optional(),
  endPort: z.number().optional(),
})
export const networkPolicy = anyObject.extend({
  spec: z.object({
    podSelector: selector.prefault({}),
    policyTypes: listOf(z.string()),
    ingress: listOf(z.object({ ports: listOf(policyPort), from: listOf(fields) })),
  }),
})
export type NetworkPolicy = z.output<typeof networkPolicy>

export const nameOf = ({ kind, metadata }: AnyObject): string => `${kind}/${metadata.name}`

/**
 * Returns Kind/name, with the API group for MetalLB's kinds. Otherwise kubectl could pick a namesake, such as Calico's BGPPeer.
 */
export const nameForKubectl = (object: AnyObject): string =>
  object.apiVersion.startsWith('metallb.io/') ? `${object.kind}.metallb.io/${object.metadata.name}` : nameOf(object)

export const omit = <T>(record: Readonly<Record<string, T>>, ...keys: readonly string[]): Record<string, T> =>
  Object.fromEntries(Object.entries(record).filter(([key]) => !keys.includes(key)))
