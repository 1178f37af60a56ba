/** The schemas of fields that several kinds share, and helpers to parse an object and to build its view. */
import { BGP_ANNOTATIONS, type ConfigObject, POOL_ANNOTATIONS } from '@clarion/core'
import * as z from 'zod'

const LABEL = '[a-z0-9](?:[-a-z0-9]*[a-z0-9])?'

/** RFC 1123 subdomain, as the inside of a regular expression. */
export const dnsName = `${LABEL}(?:\\.${LABEL})*`

/** An object's name (RFC 1123 subdomain). The check is strict because folder mode uses names as file names. */
export const objectName = z
  .string()
  .max(253)
  .regex(new RegExp(`^${dnsName}$`), 'is not a lower-case DNS name')

/** The name of a namespace or a Service (RFC 1123 label). */
export const dnsLabel = z
  .string()
  .max(63)
  .regex(new RegExp(`^${LABEL}$`), 'is not a lower-case DNS label')

/** Labels or annotations. */
export const stringMap = z.record(z.string(), z.string('is not text: put the value in quotes'))

/** Base64 that may contain line breaks. The `base64` command writes them, and Go's decoder accepts them. */
export const base64 = z
  .string()
  .transform((text) => text.replace(/[\r\n]/g, ''))
  .pipe(z.base64())

/** RFC 3339, as milliseconds since the epoch. */
export const timestamp = z.iso.datetime({ offset: true }).transform((text) => Date.parse(text))

/** Metadata of a namespaced object. A missing namespace becomes `default`, as with kubectl if its context names none. */
export const namespacedMeta = z.object({
  name: objectName,
  namespace: dnsLabel.default('default'),
  uid: z.string().optional(),
  resourceVersion: z.string().optional(),
  creationTimestamp: timestamp.optional(),
  generation: z.int().optional(),
  labels: stringMap.default({}),
  annotations: stringMap.default({}),
})

/** Metadata of a cluster-scoped object. */
export const clusterMeta = namespacedMeta.omit({ namespace: true })

/** An integer with the format `int32` in the CRD, and optionally narrower bounds. */
export function int32({ min = -(2 ** 31), max = 2 ** 31 - 1 }: { min?: number; max?: number } = {}) {
  return z.int().min(min).max(max).meta({ format: 'int32' })
}

/** An autonomous system number. Unsigned 32 bits do not fit into int32, so the CRD has `int64`. */
export function asn(min: 0 | 1) {
  return z.int().min(min).max(4_294_967_295).meta({ format: 'int64' })
}

const INT64_MAX = 2n ** 63n - 1n

/** An int64, parsed to a bigint. JSON.parse rounds the largest int64 up to 2^63, so that value is mapped back. */
export const int64 = z
  .preprocess((value) => {
    if (typeof value !== 'number' || !Number.isInteger(value)) return value
    return value === 2 ** 63 ? INT64_MAX : BigInt(value)
  }, z.int64())
  .meta({ type: 'integer', format: 'int64' })

/**
 * A CEL validation rule, for the API server to enforce. Our schemas do not evaluate it, so folder/src/manifests/server-rules.ts
 * repeats the rules of the kinds that users write.
 */
export interface CelRule {
  readonly rule: string
  readonly message: string
}

/** Returns the argument for zod's `.meta()` that attaches CEL rules to a field or object. */
export function validations(...rules: readonly CelRule[]): { readonly 'x-kubernetes-validations': readonly CelRule[] } {
  return { 'x-kubernetes-validations': rules }
}

/** The CEL rule that forbids changing a field. Setting it for the first time is allowed. */
export function immutable(message: string): ReturnType<typeof validations> {
  return validations({ rule: 'self == oldSelf', message })
}

/** A list with a key field: the server refuses duplicates and merges by key. */
export function listMap(...keys: readonly string[]): Readonly<Record<string, unknown>> {
  return { 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': keys }
}

const atomic = { 'x-kubernetes-list-type': 'atomic' }

/** metav1.LabelSelector. Any operator passes here, because core validates it and reports a named fault. */
export const labelSelector = z
  .object({
    matchLabels: stringMap.describe('Labels with the value each must have.').optional(),
    matchExpressions: z
      .array(
        z.object({
          key: z.string().describe('A label.'),
          operator: z.string().describe('In, NotIn, Exists or DoesNotExist.'),
          values: z.array(z.string()).meta(atomic).describe('For In and NotIn; empty otherwise.').optional(),
        }),
      )
      .meta(atomic)
      .describe('Conditions, all of which must hold.')
      .optional(),
  })
  .meta({ 'x-kubernetes-map-type': 'atomic' })
  .describe('Matches what fulfils all of its conditions; an empty one matches everything.')

/**
 * A list of strings that is parsed as empty if it is missing. The CRD gets no such default, so the stored object stays as
 * written.
 */
export const texts = z.array(z.string()).default([])

/** Selectors, of which any may match; a missing list is empty. */
export const selectors = z.array(labelSelector).default([])

/** The status of a kind that has none: an empty object that no program writes. */
export const noStatus = z.object({}).describe('Not in use.').optional()

/** metav1.Condition, with the API server's own limits. */
export const condition = z.object({
  type: z
    .string()
    .max(316)
    .regex(new RegExp(`^(${dnsName}/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$`))
    .describe('The statement that the condition is about.'),
  status: z.enum(['True', 'False', 'Unknown']).describe('Whether it holds.'),
  reason: z
    .string()
    .min(1)
    .max(1024)
    .regex(/^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/)
    .describe('Why, in one word for programs.'),
  message: z.string().max(32_768).describe('Why, for people; may be empty.'),
  lastTransitionTime: timestamp.describe('Since when the status is as it is.'),
  observedGeneration: int64.meta({ minimum: 0 }).describe('metadata.generation of what was judged.').optional(),
})

const immutableText = (description: string) => z.string().meta(immutable('Value is immutable')).describe(description).optional()

/** The fields of a status that name its Service and node: there is one object per pair, so they never change. */
export const announcedService = {
  node: immutableText('The node that announces.'),
  serviceName: immutableText('The Service’s name.'),
  serviceNamespace: immutableText('The Service’s namespace.'),
}

/** The spec of kinds with only a status. */
export const noSpec = z.object({}).describe('Not in use.').optional()

interface Configured<Spec> {
  readonly metadata: {
    readonly name: string
    readonly labels: Readonly<Record<string, string>>
    readonly annotations: Readonly<Record<string, string>>
    readonly creationTimestamp?: number | undefined
  }
  readonly spec: Spec
}

/** Builds the view of a configuration object: its uninterpreted spec, its labels, and the annotations that Clarion knows. */
export function viewConfig<Spec>({ metadata, spec }: Configured<Spec>): ConfigObject<Spec> {
  const knownAnnotations = Object.entries(metadata.annotations).filter(
    ([name]) => POOL_ANNOTATIONS.includes(name) || BGP_ANNOTATIONS.includes(name),
  )
  const annotations = knownAnnotations.length > 0 && { annotations: Object.fromEntries(knownAnnotations) }
  const { name, creationTimestamp: created } = metadata
  return { name, labels: new Map(Object.entries(metadata.labels)), ...annotations, ...(created && { created }), spec }
}

/** Parses a value by a schema, or returns a message about its first three invalid fields. It does not quote their values. */
export function parseAs<S extends z.ZodType>(schema: S, value: unknown): { object: z.output<S> } | { invalid: string } {
  const result = schema.safeParse(value)
  if (result.success) return { object: result.data }
  const issues = result.error.issues.map(
    (issue) => `${formatFieldPath(issue.path)}: ${issue.message.replace(/^Invalid input: /, '')}`,
  )
  const more = issues.length > 3 ? ` (and ${issues.length - 3} more)` : ''
  return { invalid: `${issues.slice(0, 3).join('; ')}${more}` }
}

const MAX_FIELD_PATH_LENGTH = 120

function formatFieldPath(path: readonly PropertyKey[]): string {
  const field = path.map(String).join('.') || 'the object'
  return field.length <= MAX_FIELD_PATH_LENGTH ? field : `${field.slice(0, MAX_FIELD_PATH_LENGTH)}…`
}

/** Returns the metadata that the views of reservations and quotas share. */
export function identityOf({ name, labels, uid, creationTimestamp, generation }: z.output<typeof clusterMeta>) {
  return {
    name,
    labels: new Map(Object.entries(labels)),
    uid: uid ?? '',
    created: creationTimestamp ?? 0,
    generation,
  }
}
