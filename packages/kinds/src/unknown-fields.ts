/**
 * Warns about objects and fields in manifests that no program reads, or that do not do what they seem to. An API server would
 * refuse or prune most of them, but files have not passed one.
 */
import * as z from 'zod'
import { KINDS } from './kinds.ts'
import type { V1ServiceSpec } from './kubernetes/core-types.ts'
import { hasRequest } from './kubernetes/service.ts'
import { serviceHints } from './kubernetes/service-hints.ts'
import { bgpPeerV1beta1Schema, isOldBgpPeer } from './metallb/bgp-peer-v1beta1.ts'
import { at, isPlainObject, type Plain, textAt } from './plain.ts'
import { didYouMean, isMistyped, unknownAnnotations } from './unknown-names.ts'

const OUR_GROUPS = ['metallb.io', 'clarion.dev']
const METALLB_OPERATOR_KIND = 'MetalLB'
/** The limit of the warnings in one list, so that one object cannot flood the output. */
const MAX_UNKNOWN_FIELDS = 10

/** Returns the warnings about one object, each beginning with `Kind/name`. */
export function manifestWarnings(object: Plain): readonly string[] {
  const kind = textAt(object, 'kind') ?? ''
  const name = textAt(object, 'metadata', 'name') ?? ''
  return findWarnings(object, kind).map((warning) => `${kind}/${name}: ${warning}`)
}

function findWarnings(object: Plain, kind: string): readonly string[] {
  const apiVersion = textAt(object, 'apiVersion') ?? ''
  const group = apiVersion.slice(0, Math.max(0, apiVersion.indexOf('/')))
  const isOldConfig = kind === 'ConfigMap' && /^\s*address-pools\s*:/m.test(textAt(object, 'data', 'config') ?? '')
  if (isOldConfig || (group === 'metallb.io' && kind === 'AddressPool'))
    return [`only MetalLB up to ${isOldConfig ? '0.12' : '0.14'} reads it; \`clarion convert\` makes IPAddressPools of it`]

  const annotations = textsOf(at(object, 'metadata', 'annotations'))
  const annotationWarnings = unknownAnnotations({ annotations, labels: textsOf(at(object, 'metadata', 'labels')) })
  if (!OUR_GROUPS.includes(group)) {
    const isService = kind === 'Service' && apiVersion === 'v1'
    const serviceWarnings = isService ? checkService(object, annotations) : checkMistypedService(apiVersion, kind)
    return [...checkApiVersion(apiVersion, kind), ...annotationWarnings, ...serviceWarnings]
  }

  if (kind === METALLB_OPERATOR_KIND) return []
  const kindsOfGroup = new Map(Object.entries(KINDS).filter(([, entry]) => entry.apiVersion.startsWith(`${group}/`)))
  const definition = kindsOfGroup.get(kind)
  if (definition === undefined) return [`${group} has no kind ${kind}${didYouMean(kind, [...kindsOfGroup.keys()])}`]
  const schema = isPlainObject(object) && isOldBgpPeer(object) ? bgpPeerV1beta1Schema : definition.schema
  return [
    ...annotationWarnings,
    ...strayFields(at(object, 'metadata'), METADATA_FIELDS, 'metadata.'),
    ...unknownFields(object, jsonSchemaOf(schema), ''),
    ...checkSecretNamespace(object),
  ].slice(0, MAX_UNKNOWN_FIELDS)
}

/** Speakers read the password of a BGPPeer only in their own namespace, as MetalLB's do. */
function checkSecretNamespace(peer: Plain): readonly string[] {
  const peerNamespace = textAt(peer, 'metadata', 'namespace')
  const secretNamespace = textAt(peer, 'spec', 'passwordSecret', 'namespace')
  return peerNamespace && secretNamespace && secretNamespace !== peerNamespace
    ? [`field spec.passwordSecret.namespace has no effect: the Secret must be in the namespace ${peerNamespace}`]
    : []
}

/** Warns if one of our kinds has no API group, or one that begins like ours. With any other group it is another project's kind. */
function checkApiVersion(apiVersion: string, kind: string): readonly string[] {
  const ourVersion = Object.entries(KINDS).find(([knownKind]) => knownKind === kind)?.[1].apiVersion ?? ''
  const isOurs = OUR_GROUPS.some((group) => ourVersion.startsWith(`${group}/`))
  return isOurs && /^[^/]*$|^(metallb|clarion)[^/]*\//.test(apiVersion)
    ? [`apiVersion is ${apiVersion}: write ${ourVersion}`]
    : []
}

/**
 * Warns about an object that was meant as a v1 Service. Groups with a dot are skipped, because other projects have a kind Service
 * too.
 */
function checkMistypedService(apiVersion: string, kind: string): readonly string[] {
  const isMeant = !apiVersion.includes('.') && isMistyped(kind, 'Service')
  return isMeant ? [`${apiVersion} has no kind ${kind}: write apiVersion v1 and kind Service`] : []
}

const METADATA_FIELDS = [
  ...['name', 'namespace', 'labels', 'annotations', 'generateName', 'finalizers', 'ownerReferences', 'managedFields', 'uid'],
  ...['resourceVersion', 'generation', 'selfLink', 'creationTimestamp', 'deletionTimestamp', 'deletionGracePeriodSeconds'],
]
const PORT_FIELDS = ['name', 'protocol', 'appProtocol', 'port', 'targetPort', 'nodePort']

/** Warns about the keys of a map that are not `known`. They are mistyped, or wrongly indented. */
function strayFields(map: unknown, known: readonly string[], path: string): readonly string[] {
  return Object.keys(isPlainObject(map) ? map : {})
    .filter((name) => !known.includes(name))
    .slice(0, MAX_UNKNOWN_FIELDS)
    .map((name) => `field ${path}${name} is unknown and has no effect${suggestPlace(name) || didYouMean(name, known)}`)
}

function suggestPlace(name: string): string {
  if (name === 'annotations' || name === 'labels' || name === 'namespace') return ': it belongs into metadata'
  if (name.includes('/')) return ': it belongs into metadata.annotations or metadata.labels'
  return Object.hasOwn(SERVICE_FIELDS, name) ? ': it belongs into the spec of a Service' : ''
}

/** The fields of a Service's spec. It is a Record so that the compiler reports a missing one. */
const SERVICE_FIELDS: Readonly<Record<keyof V1ServiceSpec, null>> = {
  allocateLoadBalancerNodePorts: null,
  clusterIP: null,
  clusterIPs: null,
  externalIPs: null,
  externalName: null,
  externalTrafficPolicy: null,
  healthCheckNodePort: null,
  internalTrafficPolicy: null,
  ipFamilies: null,
  ipFamilyPolicy: null,
  loadBalancerClass: null,
  loadBalancerIP: null,
  loadBalancerSourceRanges: null,
  ports: null,
  publishNotReadyAddresses: null,
  selector: null,
  sessionAffinity: null,
  sessionAffinityConfig: null,
  trafficDistribution: null,
  type: null,
}

/**
 * Returns the warnings for a Service. An unknown field of its spec needs a suggestion to be reported, because it may be from a
 * newer Kubernetes.
 */
function checkService(service: Plain, annotations: Readonly<Record<string, string>>): readonly string[] {
  const spec = at(service, 'spec')
  if (!isPlainObject(spec)) return []
  const names = Object.keys(SERVICE_FIELDS)
  const mistyped = Object.keys(spec).flatMap((name) => {
    const suggestion = names.includes(name) ? '' : suggestPlace(name) || didYouMean(name, names)
    return suggestion === '' ? [] : [`field spec.${name} is unknown and has no effect${suggestion}`]
  })
  const { type, externalIPs, loadBalancerClass, loadBalancerIP } = spec
  const fields = { type, externalIPs, loadBalancerClass, annotations }
  const ports = Array.isArray(spec.ports) ? spec.ports : []
  const stray = [
    ...strayFields(service, [...STANDARD_TOP_FIELDS, 'spec'], ''),
    ...strayFields(at(service, 'metadata'), METADATA_FIELDS, 'metadata.'),
    ...ports.flatMap((port, i) => strayFields(port, PORT_FIELDS, `spec.ports[${i}].`)),
  ]
  return [...stray, ...mistyped, ...serviceHints(fields, (name) => hasRequest(name, annotations, loadBalancerIP))]
}

const textsOf = (map: unknown): Readonly<Record<string, string>> =>
  isPlainObject(map) ? Object.fromEntries(Object.entries(map).map(([key, value]) => [key, String(value)])) : {}

const JSON_SCHEMAS = new Map<z.ZodType, unknown>()

/** Converts a zod schema, with a cache: the conversion takes milliseconds, and a file may have hundreds of objects of one kind. */
function jsonSchemaOf(schema: z.ZodType): unknown {
  if (!JSON_SCHEMAS.has(schema)) JSON_SCHEMAS.set(schema, z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' }))
  return JSON_SCHEMAS.get(schema)
}

/** The top-level fields that every object may have. They are not compared with our schemas. */
const STANDARD_TOP_FIELDS = ['apiVersion', 'kind', 'metadata', 'status']

function unknownFields(value: Plain, schema: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => unknownFields(item, at(schema, 'items'), `${path}[${i}]`))
  const properties = at(schema, 'properties')
  if (!isPlainObject(value) || !isPlainObject(properties)) return []
  const names = Object.keys(properties)
  return Object.entries(value).flatMap(([name, field]) => {
    if (path === '' && STANDARD_TOP_FIELDS.includes(name)) return []
    const fieldPath = path === '' ? name : `${path}.${name}`
    return names.includes(name)
      ? unknownFields(field, properties[name], fieldPath)
      : [`field ${fieldPath} is unknown and has no effect${didYouMean(name, names)}`]
  })
}
