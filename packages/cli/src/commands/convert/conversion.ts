/**
 * The types and helpers that the readers of `clarion convert` share. Each read-*.ts converts objects of another load balancer.
 */
import { RESTART_SECONDS } from '@clarion/core'
import { cidrLast, ipFromInt, parseCidr } from '@clarion/inet'
import { at, isPlainObject } from '@clarion/kinds'
import * as z from 'zod'

/** The result of a conversion, as a value. `-o json` prints it. */
export interface Conversion {
  /** Objects of metallb.io, ready to be applied. */
  readonly objects: readonly Converted[]
  readonly refusals: readonly ConversionRefusal[]
  /** Advice on what the operator still has to do. Notes do not change the exit code. */
  readonly notes: readonly string[]
}

export interface Converted {
  readonly apiVersion: 'metallb.io/v1beta1' | 'metallb.io/v1beta2'
  readonly kind: 'IPAddressPool' | 'L2Advertisement' | 'BGPAdvertisement' | 'BGPPeer' | 'BFDProfile' | 'Community'
  readonly metadata: { readonly name: string; readonly namespace: string; readonly annotations?: Annotations }
  readonly spec: Spec
}

type Annotations = Readonly<Record<string, string>>

/** Undefined fields are left out of the result. */
export type Spec = Readonly<Record<string, unknown>>

/**
 * Names a part of the input that is not converted. A readable pool with a refused setting is still written, because its Services
 * would lose their IPs without it.
 */
export interface ConversionRefusal {
  /** The source object, such as `Eip/web`, or its position in the files. */
  readonly object: string
  readonly why: WhyNot
  readonly message: string
}

export type WhyNot =
  | 'Unreadable' // no YAML, or no object
  | 'FieldUnknown' // the object has a field that the command does not know
  | 'KindWithoutEquivalent'
  | 'FieldWithoutEquivalent'
  | 'ReferenceMissing' // the object needs another one, which is not among the files
  | 'OtherRoutes' // routes of pods, cluster IPs or interfaces
  | 'ListeningPort'
  | 'RoutingPolicy'
  | 'PeersInEnvironment'
  | 'VipMode'
  | 'InterfaceByReach'
  | 'PoolDisabled'
  | 'KnownIPs'
  | 'PinnedOtherwise'
  | 'ExternalIpam'
  | 'SharingByKey'
  | 'NoAddresses'
  | 'NameTwice'
  | 'NothingToConvert'
  | 'ConfigurationFault' // the controller would refuse the result

/** Describes one pool and how it is announced. It becomes an IPAddressPool with its advertisements. */
export interface PoolDraft {
  readonly name: string
  readonly addresses: readonly string[]
  readonly autoAssign: boolean
  readonly avoidBuggyIPs?: boolean
  /** The interfaces of the pool's L2Advertisement. An empty list means all. */
  readonly interfaces: readonly string[]
  /** Selects the Services that may use the pool, as in an IPAddressPool. */
  readonly serviceAllocation?: Spec | undefined
  /** The specs of the pool's BGPAdvertisements. If undefined, it gets an L2Advertisement. If empty, it gets no advertisement. */
  readonly routes?: readonly Spec[] | undefined
}

/** An object of the result, without its namespace. */
export interface Draft extends Pick<Converted, 'kind' | 'spec'> {
  readonly name: string
  readonly annotations?: Annotations
}

export type Refused = Omit<ConversionRefusal, 'object'>
export type PoolOrRefusal = PoolDraft | Refused
/** One item of a reader's result: a pool, another object, a refusal or a note. */
export type ReaderResult = PoolOrRefusal | Draft | { readonly note: string }

/** Returns all objects of a kind that are among the files. */
export type ObjectsOfKind = (kind: string) => readonly unknown[]

export const named = z.object({ name: z.string(), labels: z.record(z.string(), z.string()).default({}) })

export const labelSelector = z.strictObject({
  matchLabels: z.record(z.string(), z.string()).optional(),
  matchExpressions: z
    .array(z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).optional() }))
    .optional(),
})

/** Parses a number of seconds into a duration such as `90s`. */
export const seconds = z.coerce
  .number()
  .transform((n) => `${n}s`)
  .optional()

export const DISABLED_POOL_MESSAGE = 'an IPAddressPool cannot be disabled, so it still assigns IPs on request'

export const LISTENING_PORT_REFUSAL: Refused = {
  why: 'ListeningPort',
  message: 'speakers listen on no port: the router must accept their connections',
}

/** Turns a free-form name, such as that of a peer in a list, into the characters that `metadata.name` allows. */
export const toObjectName = (name: string): string => name.toLowerCase().replace(/[^a-z0-9.-]+/g, '-')

/** The default time of a graceful restart. Other load balancers' CRDs fill it into every export, so it gets no annotation. */
const USUAL_RESTART_SECONDS = 120

/**
 * Returns a note that lists those of the `fields` that are set. Use it for settings that have no equivalent, and do not affect
 * which Service gets which IP.
 */
export function noteLeftOut(object: string, fields: Spec): readonly ReaderResult[] {
  const names = Object.keys(fields).filter((name) => [fields[name]].flat().some(Boolean))
  return names.length === 0 ? [] : [{ note: `${object}: these settings are left out: ${names.join(', ')}` }]
}

/** Drafts a BGPPeer. Its password is never printed: the peer names a Secret, and a note asks the operator to create that. */
export function draftPeer(
  name: string,
  spec: Spec,
  secret: string | undefined,
  restartSeconds?: number,
): readonly ReaderResult[] {
  const hasOwnTime = Boolean(spec.enableGracefulRestart && restartSeconds) && restartSeconds !== USUAL_RESTART_SECONDS
  const peer: Draft = {
    kind: 'BGPPeer',
    name,
    spec,
    ...(hasOwnTime && { annotations: { [RESTART_SECONDS]: `${restartSeconds}` } }),
  }
  if (secret === undefined) return [peer]
  const note = `BGPPeer/${name} needs the Secret ${secret} in its namespace, of type kubernetes.io/basic-auth with the key password`
  return [{ ...peer, spec: { ...spec, passwordSecret: { name: secret } } }, { note }]
}

/** Turns a schema error into a refusal that names the field, but not its value. */
export function unreadable({ issues: [issue] }: z.ZodError): Refused {
  const path = issue?.path.join('.') || 'the object'
  if (issue?.code !== 'unrecognized_keys') return { why: 'Unreadable', message: `${path}: ${issue?.message ?? 'cannot be read'}` }
  return { why: 'FieldUnknown', message: `${path}: unknown: ${issue.keys.join(', ')}` }
}

export const refuseIf = (applies: boolean | undefined, why: WhyNot, message: string): readonly Refused[] =>
  applies ? [{ why, message }] : []

/**
 * Parses an object that defines pools, and converts it with `convert`. Unknown fields are dropped and reported. Such a field may
 * be a restriction, so the pools then assign IPs only on request. One within a serviceSelector refuses the whole object.
 */
export function readPools<T>(
  schema: z.ZodType<T>,
  object: unknown,
  convert: (data: T) => readonly ReaderResult[],
): readonly ReaderResult[] {
  const firstTry = schema.safeParse(object)
  if (firstTry.success) return convert(firstTry.data)
  const stripped = structuredClone(object)
  const unknownFields: string[] = []
  for (const issue of firstTry.error.issues) {
    const path = issue.path.map(String)
    const parent = path.reduce((value, key) => (Array.isArray(value) ? value[Number(key)] : at(value, key)), stripped)
    // A selector would select more Services without one of its fields.
    if (issue.code !== 'unrecognized_keys' || !isPlainObject(parent) || path.includes('serviceSelector')) continue
    for (const key of issue.keys) Reflect.deleteProperty(parent, key)
    unknownFields.push(...issue.keys.map((key) => [...path, key].join('.')))
  }
  const secondTry = schema.safeParse(stripped)
  if (!secondTry.success) return [unreadable(secondTry.error)]
  return [
    {
      why: 'FieldUnknown',
      message: `unknown fields are left out, so autoAssign is false until you change it: ${unknownFields.join(', ')}. If they restrict the pool, add a serviceAllocation, because Services can still request it`,
    },
    ...convert(secondTry.data).map((item) => ('addresses' in item ? { ...item, autoAssign: false } : item)),
  ]
}

/** Warns that the converted pool is stricter. OpenELB and PureLB let any namespace request a pool that is bound to others. */
export const noteRestriction = (pool: string): ReaderResult => ({
  note: `pool ${pool} now refuses the Services of other namespaces, even if they request it: check them with clarion plan -f`,
})

/** Returns a CIDR as a range without its first and last address. Ranges, and CIDRs of one or two addresses, stay as they are. */
export function withoutEnds(entry: string): string {
  const range = parseCidr(entry)
  if (range === undefined) return entry
  const { first, family } = range
  const last = cidrLast(range)
  return last - first < 2n ? entry : `${ipFromInt(first + 1n, family)}-${ipFromInt(last - 1n, family)}`
}
